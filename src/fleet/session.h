/*
 * The connection of `apply --cluster` to the agent on one node: a child process that is
 * ssh (see ssh_route.h), or for this host the agent itself.
 */
#ifndef CMONHA_FLEET_SESSION_H
#define CMONHA_FLEET_SESSION_H

#include <signal.h>

#include "cluster/cluster.h"
#include "fleet/channel.h"

struct session {
	const char *name; /* of the node, for messages; not owned */
	bool is_remote;   /* by ssh */
	bool is_misled;   /* ssh by that name has reached a host without its address */
	bool has_used_password; /* the operator was asked for it, or sudo has got it */
	pid_t pid;              /* 0: not connected */
	struct channel channel;
	int errors;       /* the child's standard error */
	struct text said; /* there */
	char *fault;      /* why it is not connected any more, with the remedy */
};

/* All sessions of a run: while one is waited for, the others are kept alive. */
struct sessions {
	struct session at[NODES_MAX + 1];
	size_t count;
	volatile sig_atomic_t *is_interrupted; /* ends the wait for a login */
	struct text password; /* for sudo; empty until a node asks for it */
};

/*
 * Logs in to the node, or starts the agent here if `node` is NULL, and waits for its
 * greeting. Never NULL: after a failure the session has a fault. If it has used
 * the password too, the caller opens no other, since each refusal counts towards
 * locking the account.
 */
struct session *
session_open(struct sessions *sessions, const char *name, const struct node *node);

/* To be called when all sessions are open. */
void sessions_forget_password(struct sessions *sessions);

/* The reply, for json_decref(); or NULL, and the session has a fault. */
json_t *session_ask(struct sessions *sessions, struct session *session,
    const json_t *request, int milliseconds);

/* To be called every CHANNEL_PULSE_MS or so during other work. */
void sessions_pulse(struct sessions *sessions);

/* Ends all, and waits until the agents have released their locks. */
void sessions_free(struct sessions *sessions);

#endif
