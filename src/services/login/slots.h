/*
 * Limits how many processes of the login service work for clients that have shown no
 * password, so that such clients cannot keep others from logging in.
 *
 * Anybody can make up a cookie, and send logouts or session keep-alives with it.
 * HAProxy's maxconn does not limit those, because a process may go on waiting for a
 * slow node after it has answered. Such processes could use up the unit's TasksMax. So
 * each needs one of a fixed number of "slots", and the rest of TasksMax is left for
 * logins.
 *
 * For example, the web UI of cc3 hangs, and at 10:00:00 a client begins to flood the
 * service with logouts. Up to 150 of them wait for cc3 at a time, for 1.8 s each. After
 * their answers, up to 50 wait for another 15 s. A logout that gets no slot asks no
 * node, and is answered at once with an error.
 */
#ifndef CMONHA_LOGIN_SLOTS_H
#define CMONHA_LOGIN_SLOTS_H

#include <stdbool.h>

enum slot_kind {
	SLOT_RENEWAL,     /* The process keeps a client's sessions alive. */
	SLOT_LOGOUT,      /* The client of a logout waits for its answer. */
	SLOT_LATE_LOGOUT, /* A logout goes on after its client has got the answer. */
};

/*
 * Creates the slots. Returns a descriptor that all processes must inherit, or -1 after
 * logging an error.
 */
int slots_open(void);

/*
 * Releases the slot that this process has, if any, and claims one of that kind until
 * the process exits. Returns false if no slot of that kind is free.
 */
bool slots_claim(int slots, enum slot_kind kind);

#endif
