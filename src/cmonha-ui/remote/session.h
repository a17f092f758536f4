/*
 * The connection of `apply --cluster` to the agent on one node: a child process that is
 * ssh (see ssh_route.h), or for this host the agent itself.
 */
#ifndef CMONHA_REMOTE_SESSION_H
#define CMONHA_REMOTE_SESSION_H

#include <signal.h>

#include "cluster/cluster.h"
#include "remote/channel.h"

struct session {
	struct sessions *all;    /* those of the run, including this one */
	const char *name;        /* the node's name, for messages; not owned */
	const struct node *node; /* NULL unless the agent is reached by ssh */
	/* Whether ssh to the node's name has reached a host without its address. */
	bool is_misled;
	/* Whether the operator was asked for the password, or sudo has received it. */
	bool has_used_password;
	pid_t pid; /* the child process; 0 if not connected */
	struct channel channel;
	int errors;       /* the child's standard error */
	struct text said; /* the text that was read from `errors` */
	char *fault;      /* why the session is disconnected, with the remedy */
};

/* All sessions of a run: while one is waited for, the others are kept alive. */
struct sessions {
	struct session at[NODES_MAX + 1];
	size_t count;
	volatile sig_atomic_t *is_interrupted; /* a flag that ends a login's wait */
	struct text password; /* sudo's password; empty until a node asks for it */
};

/*
 * Logs in to the node, or starts the agent here if `node` is NULL, and waits for its
 * greeting. Never returns NULL: after a failure the session has a fault. If that
 * session has also used the password, the caller opens no other session, since each
 * refusal counts towards locking the account.
 */
struct session *
session_open(struct sessions *sessions, const char *name, const struct node *node);

/* Wipes sudo's password. Call this when all sessions are open. */
void sessions_forget_password(struct sessions *sessions);

/*
 * Sends the request. Returns the reply for json_decref(), or NULL if the session has a
 * fault.
 */
json_t *session_ask(struct session *session, const json_t *request, int milliseconds);

/*
 * Prints the reply's messages or the connection's fault, and returns an exit status.
 * With `told`, the lines that are its keys are not repeated, and the others are added.
 */
int session_report(const struct session *session, const json_t *reply, json_t *told);

/* Returns 0, or after an interruption logs it and returns EX_TEMPFAIL. */
int sessions_check_interruption(const struct sessions *sessions);

/*
 * Keeps the sessions alive. Call this about every CHANNEL_PULSE_MS during other work.
 */
void sessions_pulse(struct sessions *sessions);

/* Ends all sessions, and waits until the agents have released their locks. */
void sessions_free(struct sessions *sessions);

#endif
