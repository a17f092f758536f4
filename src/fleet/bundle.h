/*
 * The administrator's files, which `apply --cluster` makes the same on all nodes. Which
 * files these are follows from the cluster file alone, so a node accepts no other path.
 * A file that the bundle names but does not have is removed where it is written.
 */
#ifndef CMONHA_FLEET_BUNDLE_H
#define CMONHA_FLEET_BUNDLE_H

#include <jansson.h>

#include "plan/plan.h"
#include "deploy/machine.h"

enum bundle_kind {
	BUNDLE_CLUSTER,
	BUNDLE_TEMPLATE,
	BUNDLE_PASSWORDS,
	BUNDLE_CERTIFICATE
};

struct bundle_file {
	char *path;
	enum bundle_kind kind;
	struct plan_file file; /* content, mode and owner; `wanted`: it exists */
};

/* The first is the cluster file. A zeroed one is empty. */
struct bundle {
	struct bundle_file at[PLAN_FILES_MAX + 8];
	size_t count;
};

/*
 * Reads the files of that cluster from the machine. 0, or -1 after a message, also if
 * the certificate is not valid. Free the bundle in both cases.
 */
int bundle_collect(const struct cluster *cluster, const struct machine *machine,
    struct bundle *bundle);
void bundle_free(struct bundle *bundle);

/* `copy` gets the same files as the machine has them. 0, or -1 after a message. */
int bundle_read(
    const struct bundle *bundle, const struct machine *machine, struct bundle *copy);

/*
 * A file that has the content already keeps its mode and owner. Writes all that it can.
 * 0, or -1 after a message.
 */
int bundle_write(const struct bundle *bundle, const struct machine *machine);

/* Makes new passwords if the cluster needs some and there are none; true if it did. */
bool bundle_make_passwords(struct bundle *bundle);

/* The mode goes with each file, but is 0600 for one that has a password or a key. */
json_t *bundle_pack(const struct bundle *bundle);
/* 0, or -1 after a message. Free the bundle in both cases. */
int bundle_unpack(const json_t *packed, struct bundle *bundle);

bool bundle_file_equal(const struct plan_file *a, const struct plan_file *b);
/* The last part of its path; of a template, the last two. */
const char *bundle_file_name(const struct bundle_file *file);

/*
 * Reads the copy that the last apply has made of the file. False if there is no such
 * record, as of secrets, or on a node that was never applied.
 */
bool bundle_file_read_applied(const struct bundle_file *file,
    const struct machine *machine, struct plan_file *applied);

#endif
