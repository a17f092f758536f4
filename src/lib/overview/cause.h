/*
 * The names and sentences that explain why users are not served, or why that is not
 * known.
 */
#ifndef CMONHA_OVERVIEW_CAUSE_H
#define CMONHA_OVERVIEW_CAUSE_H

#include "cluster/cluster.h"

enum cause {
	CAUSE_NONE,
	CAUSE_TWO_LEADERS,
	CAUSE_NO_MAJORITY,
	CAUSE_NO_WEB_UI,
	CAUSE_ELECTION,
	CAUSE_LEADER_OUTSIDE,
	CAUSE_NO_LEADER,
	CAUSE_NO_NODE,
	CAUSE_NO_HOLDER,
	CAUSE_NO_SERVER,
	CAUSE_BROKEN_PATH,
	CAUSE_CERTIFICATE_EXPIRED,
	CAUSE_CERTIFICATE_EARLY,
	CAUSE_REQUESTS_FAIL,
	/* These causes leave open whether users are served. */
	CAUSE_SILENT_CHECKS,
	CAUSE_RECOVERING,
	CAUSE_NO_ANSWER,
	CAUSE_NO_REPORT,
	CAUSE_UNDECIDED,
	CAUSE_NOT_MEASURED,
};

/*
 * Both return NULL for CAUSE_NONE. Everybody may read the sentence, also without a
 * login.
 */
const char *cause_name(enum cause cause);
const char *cause_sentence(enum cause cause, const struct cluster *cluster);

#endif
