/*
 * When a running keepalived must be reloaded or restarted. Seen with keepalived 2.1 to
 * 2.3: an instance whose address was missing stays in the state FAULT when the address
 * comes, until a reload; and one whose interface was deleted and made again says
 * BACKUP, but neither hears nor sends, until a restart. A backup that hangs shows only
 * when it misses an election. Pure, as fitness.h is.
 */
#ifndef CMONHA_FAILOVER_KEEPALIVED_CARE_H
#define CMONHA_FAILOVER_KEEPALIVED_CARE_H

#include <stdbool.h>

struct keepalived_facts {
	bool is_declared_fit; /* by the file that it tracks */
	bool is_in_fault;
	bool is_active;
	bool is_deaf;         /* its interface was made again */
	bool misses_election; /* it stays a backup, though nobody has followed a
				 resignation */
};

/* Zeroed at first. */
struct keepalived_care {
	const char *ailment; /* a sentence; NULL: nothing is wrong */
	int pause;           /* seconds before the next try */
	int seconds;         /* since the last one */
};

/*
 * What systemctl is to do with keepalived, or NULL; to be called once a second. Nothing
 * is done in the first second, in which keepalived may still follow; then again with
 * growing pauses, up to a minute, as long as it does not help.
 */
const char *
keepalived_care(struct keepalived_care *care, const struct keepalived_facts *facts);

#endif
