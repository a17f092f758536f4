/*
 * Describes what is wrong with a file, a node or the cluster, for check, apply, status,
 * pages, metrics and alerts. Each finding is a record whose kind is a row of one table.
 * The row says how bad it is, what to do, and from which other kinds it follows, so
 * that one cause is one finding.
 */
#ifndef CMONHA_CLUSTER_FINDING_H
#define CMONHA_CLUSTER_FINDING_H

#include <jansson.h>

#include "base/text.h"

/* These values are also the exit statuses of a monitoring plugin. */
enum severity { SEVERITY_OK, SEVERITY_WARNING, SEVERITY_CRITICAL };

/* Which apply a remedy advises. Following it blindly could spread the wrong file. */
enum applies { APPLIES_NOTHING, APPLIES_NODE, APPLIES_CLUSTER };

/* These remedies are also given outside the table. Each has its condition. */
#define REMEDY_EDIT                                                                    \
	"see \"cmonha-ui diff\", and if all nodes are to get that edit, run \"cmonha-ui apply --cluster\" on the same node, or without ssh \"cmonha-ui apply\" on each node"
#define REMEDY_TABLE    "run \"systemctl reload " UNIT_ADDRESS "\""
#define REMEDY_VERIFY   "run \"cmonha-ui verify\""
#define REMEDY_NEW_NODE "if it is to serve, run \"cmonha-ui apply\""
#define REMEDY_DIFFERENCE                                                              \
	"see in \"cmonha-ui history\" which node was changed last, and if its files are right, run \"cmonha-ui apply --cluster\" on that node"
/* After a migration, the vendor's manual setup may be started again from habit. */
#define REMEDY_MANUAL_SETUP                                                            \
	"run \"systemctl disable --now haproxy keepalived; systemctl mask haproxy keepalived\", leaving out a service that has other duties"
/* The kernel then drops new connections just as a firewall does. */
#define OR_FULL_TRACKING                                                               \
	"; a full table of tracked connections (nf_conntrack_max) blocks ports too"
/*
 * Linux answers an ARP probe on every interface, although rp_filter or arp_filter keeps
 * a second one from answering for the node's own address.
 */
#define OR_SECOND_INTERFACE                                                            \
	"; but if it is a node's second interface on the segment, set net.ipv4.conf.all.arp_ignore = 1 on all nodes instead"

/* Returns "ok", "warning" or "critical". */
const char *severity_name(enum severity severity);

/*
 * Appends {kind, severity, text, remedy} and returns it. The text is a sentence without
 * a full stop. The remedy says what to do. A `remedy` that is not NULL replaces the
 * row's, and with REMEDY_IN_TEXT the finding has none, because its text says what to
 * do.
 */
#define REMEDY_IN_TEXT ""
json_t *finding_add(json_t *findings, const char *kind, const char *remedy,
    const char *format, ...) PRINTF_LIKE(4, 5);

/*
 * Replaces the remedy by one that differs from the row's in what it applies, and
 * records that in the member `applies`.
 */
void finding_advise(json_t *finding, enum applies applies, const char *remedy);
enum applies finding_applies(const json_t *finding);

/*
 * Appends each finding of `others`, another program's list, whose kind `findings`
 * lacks.
 */
void findings_add_missing(json_t *findings, const json_t *others);

size_t findings_count(const json_t *findings, const char *kind);

/*
 * Returns whether the finding has one of these kinds, which spaces separate. A finding
 * of the kind "node" counts as what that node has reported, which is in
 * `reported_kind`.
 */
bool finding_is_one_of(const json_t *finding, const char *kinds);

/* Returns whether the finding follows from one of the list. */
bool findings_explain(const json_t *findings, const json_t *finding);

/* Reports have this order. An edit is not in force, and so is the cause of no fault. */
enum urgency { URGENCY_CRITICAL, URGENCY_WARNING, URGENCY_EDIT, URGENCY_NOTE };
enum urgency finding_urgency(const json_t *finding);

/* Sorts by urgency and then causes first, and removes the mere consequences. */
void findings_settle(json_t *findings);

/* An unknown severity counts as a warning. */
enum severity finding_severity(const json_t *finding);

/* Returns "SENTENCE: REMEDY". The caller frees the string. */
char *finding_format(const json_t *finding);

/* The same without the "warning:" of advice on a file, for a line with its own label.
 */
char *finding_format_unlabelled(const json_t *finding);

/* Logs each finding as a warning, whatever its severity. */
void findings_warn(const json_t *findings);

/*
 * Returns the kind at `index` among those that cmonhachk reports, or NULL past the last
 * one.
 */
const char *finding_kind(size_t index);
/* The same among all kinds. */
const char *finding_any_kind(size_t index);

#endif
