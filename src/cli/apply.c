#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sysexits.h>

#include "apply/context.h"
#include "apply/recovery.h"
#include "base/file.h"
#include "base/member.h"
#include "cli/command.h"
#include "cli/node_status.h"
#include "plan/applied.h"
#include "system/service.h"

#define POLL_ADDRESSES_MS 1000

static int
reject_combinations(const struct arguments *arguments)
{
	if (arguments->root && (arguments->defer || arguments->wait))
		return usage_error("apply", "--%s is not possible with --root",
		    arguments->defer ? "defer" : "wait");
	if (arguments->defer + arguments->wait + arguments->dry_run > 1)
		return usage_error(
		    "apply", "--defer, --wait and --dry-run exclude each other");
	if (arguments->upgrade &&
	    (arguments->config || arguments->node || arguments->dry_run ||
		arguments->defer || arguments->wait))
		return usage_error("apply",
		    "--upgrade excludes --config, --node, --dry-run, --defer and "
		    "--wait");
	return 0;
}

/* Whether cmonha-ui-setup.service has something to do at the next boot. */
static bool
is_pending(const struct context *context)
{
	return machine_has(&context->machine, SETUP_PENDING_FILE);
}

static bool
has_node_address(const struct context *context)
{
	const char *name = context->arguments->node;
	const struct node *named = name ? cluster_node(&context->cluster, name) : NULL;

	/* A name that the file lacks is an error, and nothing to wait for. */
	if (name)
		return !named || !context->machine.services ||
		       network_find(&context->addresses, &named->address);
	return context_has_node_address(context);
}

/*
 * Returns when this host has the address of a node. The cluster file may be replaced
 * meanwhile. With `pending`, `done` becomes true if another run of `apply` or `remove`
 * has made the wait superfluous.
 */
static int
wait_for_address(struct context *context, bool pending, bool *done)
{
	struct stat before = {0}, now = {0};
	bool reported = false;
	int status = 0;

	for (;;) {
		if (stat(context->file, &now) < 0 ||
		    memcmp(&now.st_ctim, &before.st_ctim, sizeof(now.st_ctim)) != 0) {
			status = context_read(context);
			before = now;
		} else if (network_local_addresses(&context->addresses) < 0) {
			status = EX_OSERR;
		}
		if (status || has_node_address(context))
			return status;
		*done = pending && !is_pending(context);
		if (*done)
			return 0;
		if (!reported)
			log_info(
			    "%s: waiting until this host has the address of a node",
			    context->file);
		reported = true;
		poll(NULL, 0, POLL_ADDRESSES_MS);
	}
}

static void
print_urls(const struct context *context)
{
	json_auto_t *urls =
	    node_status_urls(&context->machine, &context->cluster, &context->facts);

	FOR_EACH_ITEM (url, urls)
		printf("the UI is at %s\n", json_string_value(url));
}

/* With the lock held. `systemd`: it runs there, whether or not it is to be used. */
static int
apply(struct context *context, struct arguments *arguments, bool systemd)
{
	const struct machine *machine = &context->machine;
	int status = 0;
	char *node;

	if (arguments->upgrade) {
		if (!file_exists(context->file)) {
			log_info("nothing is applied on this host, and nothing was "
				 "changed (to apply %s: cmonha-ui apply)",
			    CLUSTER_FILE);
			return 0;
		}
		/* For the node that the file was applied for. */
		node = applied_node(machine->root);
		arguments->node = node;
		status = context_find_self(context);
		arguments->node = NULL;
		free(node);
	}
	if (status == 0)
		status = context_apply(
		    context, systemd && !arguments->force && !arguments->upgrade);
	if (status)
		return status;
	if (arguments->upgrade)
		context_report_edit(context);
	if (arguments->wait)
		log_info("applied for node %s", context->self->name);
	if (machine->services || *machine->root) {
		if (machine->services && !arguments->upgrade)
			print_urls(context);
		return 0;
	}
	if (systemd && service_reload_units() < 0)
		return EX_UNAVAILABLE;
	if (systemd)
		log_info("nothing was started or reloaded, because of --no-start");
	else if (!arguments->upgrade)
		log_info("systemd is not running: the services start at the next boot");
	return 0;
}

/*
 * The first apply of a package's installation. 0 too, with `pending` true, if this host
 * has no node's address yet, so that nothing can be applied now.
 */
static int
defer(struct context *context, bool *pending)
{
	int status = context_read(context);

	*pending = status == 0 && !has_node_address(context);
	if (!*pending)
		return status;
	if (!is_pending(context) &&
	    file_replace(SETUP_PENDING_FILE, &(struct text){0}, 0644) < 0)
		return EX_CANTCREAT;
	log_info("%s: this host does not have the address of a node yet; "
		 "cmonha-ui-setup.service applies the file as soon as it has one",
	    context->file);
	return 0;
}

int
command_apply(const struct arguments *arguments)
{
	struct arguments own = *arguments;
	AUTO_CONTEXT *context = NULL;
	AUTO_FREE char *applied = NULL;
	bool pending = false, done = false, systemd;
	int status = reject_combinations(&own);

	if (status == 0 && own.dry_run) {
		status = command_diff(&own);
		/* That there are differences is no failure. */
		return status == 1 ? 0 : status;
	}
	if (status)
		return status;
	if (own.upgrade)
		own.config = applied = format_string(
		    "%s%s", own.root ? own.root : "", CLUSTER_FILE_APPLIED);
	context = own.upgrade ? context_follow(&own) : context_create(&own);
	systemd = context->machine.services;
	context->machine.services = systemd && !own.no_start;
	context->machine.keep_enabled = own.upgrade;
	context->machine.keep_server = own.upgrade;
	context->machine.xinetd_stops = own.xinetd_stops;
	status = context_require_root(context, "apply");
	/* Before the cluster file is read: it may have errors, or not exist. */
	if (status == 0 && recovery_is_due(&context->machine)) {
		status = context_recover(context);
		close_descriptor(&context->lock);
	}
	if (status == 0 && own.wait) {
		pending = is_pending(context);
		status = wait_for_address(context, pending, &done);
	} else if (status == 0 && own.defer) {
		status = defer(context, &done);
	}
	if (status == 0 && !done && !own.upgrade)
		status = context_find_self(context);
	if (status == 0 && !done)
		status = context_recover(context);
	/* Another run may have been first. */
	if (status == 0 && !done && (!pending || is_pending(context)))
		status = apply(context, &own, systemd);
	/* What cannot be applied needs an administrator, not another try; a lock does.
	 */
	if (own.defer && status != 0 && status != EX_NOPERM && status != EX_TEMPFAIL)
		file_remove(SETUP_PENDING_FILE);
	return status;
}
