/*
 * Bounds the processes of the login service that work for clients without a password.
 * Anybody can make up a cookie, and a process may outlive its connection, so HAProxy's
 * maxconn is no bound. What is left of the unit's TasksMax is for logins.
 */
#ifndef CMONHA_LOGIN_SLOTS_H
#define CMONHA_LOGIN_SLOTS_H

#include <stdbool.h>

enum slot_kind {
	SLOT_RENEWAL,
	SLOT_LOGOUT,
	SLOT_LATE_LOGOUT, /* a logout whose client already has its answer */
};

/* Returns the descriptor that all processes inherit, or -1 after logging an error. */
int slots_open(void);

/*
 * Gives this process a slot in place of the one that it had, until it exits. Returns
 * false if none of that kind is free.
 */
bool slots_claim(int slots, enum slot_kind kind);

#endif
