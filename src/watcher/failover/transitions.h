/*
 * The state of keepalived's VRRP instance, by what keepalived writes to its FIFO:
 * keepalived.conf(5), vrrp_notify_fifo.
 */
#ifndef CMONHA_FAILOVER_TRANSITIONS_H
#define CMONHA_FAILOVER_TRANSITIONS_H

#include <stdbool.h>
#include <stdint.h>
#include <time.h>

enum vrrp_state {
	VRRP_UNKNOWN, /* nothing was heard yet */
	VRRP_MASTER,
	VRRP_BACKUP,
	VRRP_FAULT,
	VRRP_STOPPED,
	VRRP_STATES
};

struct transitions {
	int fd; /* -1: there is no FIFO yet */
	enum vrrp_state state;
	time_t since;       /* real time */
	bool is_unreported; /* keepalived.conf has no FIFO */
	uint64_t file_stamp;
};

/* "master" and so on; and back, also from keepalived's words. */
const char *vrrp_state_name(enum vrrp_state state);
enum vrrp_state vrrp_state_find(const char *name);

/*
 * Opens the FIFO below the directory `root` for reading and writing, so that keepalived
 * never waits for a reader and no end of file comes when it exits; what it wrote
 * meanwhile is read. To be called now and then, since it may be another one.
 */
void transitions_open(struct transitions *transitions, const char *root);

/*
 * An administrator's keepalived.conf may have no FIFO. The state is unknown as long as
 * that is so. Returns whether this call has discarded a state.
 */
bool transitions_follow_file(struct transitions *transitions, const char *root);

/* Reads the lines that have come in and logs each change; returns whether there was
 * one. */
bool transitions_read(struct transitions *transitions);

#endif
