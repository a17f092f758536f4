/*
 * Runs "s9s controller --list" for the check, which must neither wait for it nor know a
 * password, and publishes the result (probe/listing.h).
 *
 * Each run is a login, and the third one that fails suspends the account. So a node
 * stops after a refusal of its own, or after two of other nodes (refusals.h). And nodes
 * take turns: one first publishes that it is about to log in, and then adds up the
 * refusals and logins that the others report. Of any three that go ahead the last would
 * have seen the other two. But service ranks higher: after LIST_TURN_MS it goes anyway.
 */
#ifndef CMONHA_LISTER_LISTER_H
#define CMONHA_LISTER_LISTER_H

#include "lister/refusals.h"

/* What the check wants and knows: the members of these names of its verdict. */
struct list_demand {
	bool needs_list, lacks_list;
	size_t endpoint;
	int reply_ms;
};

struct lister {
	const struct config *config;
	struct refusals refusals;
	clock_ms_t ended; /* the last run; or NEVER */
	clock_ms_t
	    began; /* the turn that lasts, which may have waited for others; or NEVER */
	uint64_t sum;    /* of its login */
	int seconds;     /* that a connection needs, by the last runs */
	int error_pause; /* the least pause, after errors in a row; otherwise 0 */
	/* By the nodes' last answers. */
	bool is_served; /* one has the data */
	int slowest_ms; /* the reply time of the slowest controller */
};

void lister_init(struct lister *lister, const struct config *config);
void lister_free(struct lister *lister);

/* Asks this node's check; without an answer it needs nothing. */
struct list_demand lister_find_demand(const struct config *config);

/*
 * One run, unless refusals forbid it and it is no `retry`. `listing` is its result, or
 * says why there is none. Returns whether the login was accepted.
 */
bool lister_ask(struct lister *lister, struct list_demand demand, bool retry,
    struct listing *listing);

/* Runs s9s once for a person, who can wait for the result. */
bool lister_ask_once(const struct config *config, bool retry, struct listing *listing);

/* Runs s9s if that is due, and returns after a pause. To be called again and again. */
void lister_turn(struct lister *lister, struct list_demand demand);

/* How long after a run the next is due. `is_served`: some node has the data. Pure. */
int lister_pause(const struct lister *lister, const struct listing *last,
    struct list_demand demand, bool is_served);

#endif
