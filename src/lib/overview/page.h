/*
 * A judgement as pages for people, in HTML without scripts: the whole cluster, and what
 * users see while there is no leader. Pure. Nothing that a node reports is believed to
 * be harmless: it is printable text, escaped.
 */
#ifndef CMONHA_OVERVIEW_PAGE_H
#define CMONHA_OVERVIEW_PAGE_H

#include <jansson.h>

#include "base/text.h"
#include "cluster/cluster.h"
#include "history/availability.h"

struct page_view {
	const char *node; /* that surveyed the cluster */
	int64_t second;   /* when, since the Epoch */
	int refresh;      /* after how many seconds the page reloads; 0: never */
	bool is_paused;   /* the user has asked for the page that holds still */
	const struct period *period; /* of the history; NULL: a day */
	/* This is from history/summary.h. Without an end it ends with `second`. */
	struct time_range range;
};

#define PAGE_URL_MAX 32

/* Returns the local URL of the cluster page, as cluster-page.cfg routes it. */
const char *
page_url(bool is_paused, const struct period *period, char buffer[static PAGE_URL_MAX]);
#define PAGE_URL(is_paused, period)                                                    \
	page_url(is_paused, period, (char[PAGE_URL_MAX]){""})

/* Appends a page. `judged` is as by judgement.h; NULL: not known yet. */
typedef void page_maker(struct text *page, const struct cluster *cluster,
    const json_t *judged, const struct page_view *view);

/* The page of the cluster. */
page_maker page_add_overview;

/*
 * The page that everybody gets at the virtual IP without a password while there
 * is no leader: names of nodes and the sentences of verdict.h, and no other text of a
 * node.
 */
page_maker page_add_no_leader;

#endif
