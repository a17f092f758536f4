/*
 * Limits how many processes of the login service work for clients that have shown no
 * password, so that such clients cannot keep others from logging in. That service sits
 * behind HAProxy, and repeats each login, logout and session keep-alive at
 * ClusterControl's web server (the "web UI") on every node (shared_login.h). It starts
 * one process for each request.
 *
 * Anybody can make up a cookie, and send logouts or session keep-alives with it.
 * HAProxy's maxconn does not limit those, because a process may go on waiting for a
 * slow node after it has answered. Such processes could use up the TasksMax of the
 * service's systemd unit. So each needs one of a fixed number of "slots", and the rest
 * of TasksMax is left for logins. A slot is a lock on one byte of a shared file, so the
 * kernel releases it however the process ends.
 *
 * For example, the web UI of cc3 hangs, and at 10:00:00 a client begins to flood the
 * service with logouts. Up to 150 of them wait for cc3 at a time, for 1.8 s each. After
 * their answers, up to 50 wait for another 15 s. A logout that gets no slot asks no
 * node, and is answered at once with an error.
 */
#ifndef CMONHA_LOGIN_SLOTS_H
#define CMONHA_LOGIN_SLOTS_H

#include <stdbool.h>

/*
 * Each kind has its own slots: 50 for keep-alives, 150 for logouts, 50 for late ones.
 */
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
 * the process exits. `slots` is the descriptor from slots_open(). Returns false if no
 * slot of that kind is free.
 */
bool slots_claim(int slots, enum slot_kind kind);

#endif
