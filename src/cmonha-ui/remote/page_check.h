/*
 * Checks whether a page is served through each virtual IP after `apply --cluster`. A
 * node that does not hold the address requests the page, because the holder's own
 * request would pass neither the network nor a firewall.
 */
#ifndef CMONHA_REMOTE_PAGE_CHECK_H
#define CMONHA_REMOTE_PAGE_CHECK_H

#include "remote/session.h"

/* The results, from best to worst. */
enum page_check_result { PAGE_CHECK_SERVED, PAGE_CHECK_UNTRIED, PAGE_CHECK_FAILED };

/*
 * Asks the agents to request the pages, and gives new health checks time to find the
 * leader. Returns the worst result, and appends a line for each virtual IP that has not
 * served a page.
 */
enum page_check_result page_check_all(
    struct sessions *sessions, const struct cluster *cluster, struct text *faults);

#endif
