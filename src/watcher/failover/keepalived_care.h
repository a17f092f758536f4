/*
 * Decides when to reload or restart a running keepalived. systemd restarts only a
 * keepalived that has exited, but a running one can also be unable to take over or to
 * let go. The reason for the action is called its "ailment":
 *
 *  - keepalived stays in the FAULT state although the node is fit (fitness.h). Versions
 *    2.1 to 2.3 do so if the node's address was missing at their start. A reload helps.
 *  - Its interface was deleted and created again. keepalived then says BACKUP, but
 *    neither hears nor sends until it is restarted.
 *  - It hangs. On the active node that shows when it keeps the address although the
 *    node is unfit. On a backup it shows only when it misses an election.
 *
 * For example, cc2 boots, and gets its address by DHCP at 0 s, after keepalived has
 * started. At 1 s keepalived is still in the FAULT state, and is reloaded. If that does
 * not help, it is restarted at 3 s. After that it is left alone, since the site's
 * own track_interface or track_script may be the cause. The other ailments get restarts
 * after pauses that double up to a minute.
 *
 * The module does no I/O and reads no clock, so that tests/model can explore all its
 * states.
 */
#ifndef CMONHA_FAILOVER_KEEPALIVED_CARE_H
#define CMONHA_FAILOVER_KEEPALIVED_CARE_H

#include <stdbool.h>

/* After so long without that ailment, a FAULT state gets its two attempts again. */
#define KEEPALIVED_CALM_SECONDS 15

struct keepalived_facts {
	bool lacks_address;   /* so the next FAULT state is a new one */
	bool is_declared_fit; /* by the file that it tracks */
	bool is_in_fault;
	bool is_active;
	bool has_new_interface; /* its interface was made again */
	bool misses_election;   /* it stays a backup, though nobody advertises */
};

/* Zeroed at first. */
struct keepalived_care {
	const char *ailment; /* a sentence; NULL: nothing is wrong */
	int pause;           /* seconds before the next try */
	int seconds;         /* since the last one */
	int attempts;        /* to end the FAULT state */
	int calm_seconds;    /* since keepalived has left that state */
};

/*
 * What systemctl is to do with keepalived, or NULL; to be called once a second. Nothing
 * is done in the first second, in which keepalived may still follow.
 */
const char *
keepalived_care(struct keepalived_care *care, const struct keepalived_facts *facts);

#endif
