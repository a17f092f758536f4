/*
 * Reports each change of this node to syslog, as one line of JSON with the tag
 * cmonha-ui. "What is logged" in cmonha-ui-security(7) documents the members.
 *
 * The node's history has most changes too, but it is no audit trail: it cuts long
 * texts, root can edit it, and a purge deletes it. From syslog, a site forwards the
 * line to its central log.
 *
 * Nothing is reported for an image, whether below --root or in a chroot without
 * systemd. The image is not the host whose log would get the line, and its history
 * would become that of every machine that is made from it.
 */
#ifndef CMONHA_DEPLOY_AUDIT_H
#define CMONHA_DEPLOY_AUDIT_H

#include <jansson.h>

#include "cluster/cluster.h"
#include "deploy/machine.h"

/* Members that are NULL, empty or 0 are left out. None may hold a secret. */
struct audit_entry {
	const char *kind;
	const struct node *self;
	int generation;
	int64_t duration_ms;
	const char *change;  /* what has changed, in a few words */
	const char *reason;  /* why an administrator's command has done that */
	const char *trigger; /* the event that has caused an automatic change */
	json_t *settings;    /* see changelog_compare_settings(); not owned */
	bool is_error;       /* the line gets the priority err instead of notice */
};

/* Returns the line for this entry, without a line break. The caller frees it. */
char *audit_format_line(const struct audit_entry *entry);

/*
 * Sends the entry to syslog, with the user who has started this command as its author.
 * It never waits. If syslog does not take the line, a warning shows it instead.
 */
void audit_log(const struct machine *machine, const struct audit_entry *entry);

/*
 * Does the same, and adds the entry to the node's history as an event of that time. The
 * entry needs `self`, and the caller holds the machine's lock.
 */
void audit_log_and_record(
    const struct machine *machine, const struct audit_entry *entry, int64_t time_ms);

#endif
