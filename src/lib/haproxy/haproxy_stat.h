/*
 * HAProxy's output of "show stat", CSV with the servers, and of "show info", lines
 * "Key: value": management guide, sections 9.1 and 9.3.
 */
#ifndef CMONHA_HAPROXY_HAPROXY_STAT_H
#define CMONHA_HAPROXY_HAPROXY_STAT_H

#include <stdbool.h>

/* All strings are in the output. */
struct haproxy_server {
	const char *backend;
	int backend_id, id;
	const char *name;
	const char *tracked;    /* "BACKEND/SERVER" whose state it takes, or "" */
	const char *status;     /* "UP", "UP 1/3", "DOWN", "MAINT", "no check", … */
	const char *check;      /* of the last health check: "L7OK", … or "" */
	const char *check_code; /* with which it was answered, or "" */
	bool is_http;           /* HAProxy reads the requests to it */
	int since;              /* seconds since the last change of UP and DOWN */
	int sessions;           /* at the moment */
	long long total;        /* since this worker has started, those included */
	long long connects;     /* attempts to open a new connection */
	long long retries; /* failed attempts that were repeated, here or elsewhere */
};

/*
 * The next server in the output, of which `rest` is what was not read yet; changes the
 * output. False at the end. Lines that are no servers are skipped, and the servers that
 * are no nodes, but make pages of this one: "page:…" in haproxy.cfg.
 */
bool haproxy_next_server(char **rest, struct haproxy_server *server);

/* The counter at the start of the text; 0 if it is negative or absurdly large. */
long long haproxy_count(const char *digits);

/* By the name of a server. */
bool haproxy_is_node(const char *server);

/* The value of a key; NULL if there is none. The caller frees it. */
char *haproxy_info(const char *output, const char *key);

/* A server's state as /status has it, "up" for "UP 1/3" say; and back, "UP". */
const char *haproxy_state(const char *status);
const char *haproxy_status(const char *state);

#endif
