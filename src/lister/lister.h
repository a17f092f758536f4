/*
 * Runs "s9s controller --list" for the check, which must neither wait for it nor know a
 * password, and publishes the result (probe/listing.h).
 *
 * Each run is a login, and all nodes together may cause FAILED_LOGINS_MAX failed ones.
 * A node first publishes that it is about to log in, and then adds up the refusals and
 * the logins under way that the other nodes report. Of any three nodes that go ahead
 * the last would have seen the other two. A refusal counts until the credentials
 * change, or somebody applies.
 */
#ifndef CMONHA_LISTER_LISTER_H
#define CMONHA_LISTER_LISTER_H

#include "probe/listing.h"

/* What the check wants: the members of that name of its verdict. */
struct list_demand {
	bool needs_list, lacks_list;
};

struct lister {
	const struct config *config;
	clock_ms_t ended;     /* the last run; or NEVER */
	bool was_accepted;    /* its login */
	bool may_try_again;   /* the one refusal may have been a change of the leader */
	uint64_t credentials; /* that were refused, where no file keeps them */
	int refusals[NODES_MAX]; /* that each node has last reported */
};

void lister_init(struct lister *lister, const struct config *config);

enum lister_result {
	LISTER_RAN,
	LISTER_NOT_NOW, /* other logins are under way */
	LISTER_REFUSED, /* and so s9s was not run */
};

/* One run if it is safe; `listing` is its result, or says why there is none. */
enum lister_result lister_ask(struct lister *lister, struct listing *listing);

/* Runs s9s if that is due, and returns after a pause. To be called again and again. */
void lister_turn(struct lister *lister, struct list_demand demand);

/* How long after a run the next is due. `is_served`: some node has the data. Pure. */
int lister_pause(const struct listing *last, struct list_demand demand, bool is_served);

#endif
