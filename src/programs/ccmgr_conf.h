/*
 * The text of ccmgr.yaml, the file of ClusterControl's web UI server (2.x): which
 * controller the web UI uses, and where in the text that stands. ccmgr writes the file
 * itself, in YAML's block style; what is not in that style is not understood, and then
 * nothing is changed. Knows no machine and no plan.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_CONF_H
#define CMONHA_PROGRAMS_CCMGR_CONF_H

#include <stdbool.h>

#include "base/text.h"

#define CCMGR_URL_MAX 256

struct ccmgr_conf {
	char url[CCMGR_URL_MAX]; /* of the controller that users get; "": not found */
	size_t start, length;    /* of that value in the text, with its quotes */
	const char *fault;       /* why it was not found; static */
	int port;                /* of the web UI; 0: not given */
	bool is_recent;          /* written by ccmgr 2.4 or later */
};

void ccmgr_conf_parse(const struct text *content, struct ccmgr_conf *conf);

/* Appends the text with another URL in the place of that one. */
void ccmgr_conf_replace(const struct text *content, const struct ccmgr_conf *conf,
    const char *url, struct text *changed);

#endif
