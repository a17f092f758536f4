#include "ui/package.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#include "apply/machine.h"
#include "apply/outdated.h"
#include "apply/upgrade.h"
#include "base/file.h"
#include "base/process.h"
#include "cluster/ini.h"
#include "plan/plan.h"
#include "ui/command.h"
#include "ui/context.h"

#define START_MS    5000
#define XINETD_FILE "/etc/xinetd.d/cmonhachk"
#define NEW_FILE    CLUSTER_FILE ".new"
#define OLD_FILE    CLUSTER_FILE ".dpkg-old"
#define NOT_APPLIED "not applied; fix " CLUSTER_FILE " and run: cmonha-ui apply"
#define NOT_UPGRADED                                                                   \
	"not upgraded, the applied files stay in use; see the message above, then "    \
	"run: cmonha-ui apply"

/* Which applies as soon as this host has its address. */
static void
start_setup(void)
{
	const char *argv[] = {
	    "systemctl", "--no-block", "start", "cmonha-ui-setup.service", NULL};
	const struct process_options how = {
	    .milliseconds = START_MS, .capture_stderr = true};
	struct process_result result;

	process_run(argv, &how, &result);
	text_free(&result.output);
}

static void
apply_first(const struct arguments *arguments)
{
	const struct arguments how = {.defer = true, .no_start = arguments->no_start};

	if (command_apply(&how) != 0)
		log_warnx(NOT_APPLIED);
	if (file_exists(SETUP_PENDING_FILE) && machine_at(NULL).services &&
	    !arguments->no_start)
		start_setup();
}

/* What is applied is rendered again. What was stopped, disabled or removed stays so. */
static void
apply_upgrade(const struct arguments *arguments)
{
	const struct arguments how = {.upgrade = true, .no_start = arguments->no_start};

	if (command_apply(&how) != 0)
		log_warnx(NOT_UPGRADED);
}

static void
run_installed_programs(const struct arguments *arguments)
{
	const struct machine machine = machine_at(NULL);

	if (machine.services && !arguments->no_start && outdated_replace(&machine) != 0)
		log_warnx("not all services run what is installed; see: cmonha-ui "
			  "status");
}

static int
installed(const struct arguments *arguments)
{
	bool configured = file_exists(CLUSTER_FILE);

	if (configured && file_exists(SETUP_PENDING_FILE)) {
		apply_first(arguments);
	} else if (configured || file_exists(CLUSTER_FILE_APPLIED)) {
		apply_upgrade(arguments);
		/* dpkg calls no trigger for what it upgraded before this package. */
		run_installed_programs(arguments);
	} else {
		file_remove(SETUP_PENDING_FILE);
		log_info(
		    "nothing is configured yet. To configure this node, create " CLUSTER_FILE
		    " (see cmonha-ui init) and run: cmonha-ui apply");
	}
	return 0;
}

/* Whoever removes xinetd (autoremove, a hardening role) does not think of the check. */
static int
triggered(const struct arguments *arguments)
{
	if (file_exists(XINETD_FILE) && !file_exists("/usr/sbin/xinetd")) {
		apply_upgrade(arguments);
		if (file_exists(XINETD_FILE))
			log_warnx("xinetd is not installed, so the check is not "
				  "served; see: cmonha-ui status");
	}
	run_installed_programs(arguments);
	return 0;
}

/* Calls `use` for each setting of the file. False if it cannot be read. */
static bool
read_settings(const char *path, void (*use)(const struct ini *setting, void *context),
    void *context)
{
	struct ini *ini = allocate(sizeof(*ini));
	struct problems problems = {.file = path};
	struct text content = {0};
	bool usable = file_read(path, FILE_LIMIT, &content) == 0;

	ini_begin(ini, &content, &problems);
	while (usable && ini_next(ini))
		if (ini->key)
			use(ini, context);
	usable = usable && !problems.errors;
	problems_free(&problems);
	text_free(&content);
	free(ini);
	return usable;
}

struct answers {
	struct text lines, nodes;
	bool others; /* the file has settings that are not asked for */
};

static void
add_answer(const struct ini *setting, void *context)
{
	struct answers *answers = context;
	char *name = format_string("%s.%s", setting->kind, setting->key);

	if (strcmp(name, "node.address") == 0)
		text_addf(&answers->nodes, "%s%s=%s", answers->nodes.length ? ", " : "",
		    setting->label, setting->value);
	else if (strcmp(name, "cluster.vip") == 0 || strcmp(name, "ui.forward") == 0 ||
		 strcmp(name, "ui.follow") == 0)
		text_addf(&answers->lines, "%s %s\n", setting->key, setting->value);
	else if (strcmp(name, "check.services_line") == 0)
		text_addf(&answers->lines, "services-line %s\n",
		    strcmp(setting->value, "no") == 0 ? "false" : "true");
	else
		answers->others = true;
	free(name);
}

static int
print_answers(const struct arguments *arguments)
{
	struct answers answers = {.others = false};
	int status = EX_CONFIG;

	(void)arguments;
	if (read_settings(CLUSTER_FILE, add_answer, &answers) && !answers.others) {
		printf("%snodes %s\n", text_string(&answers.lines),
		    text_string(&answers.nodes));
		status = 0;
	} else {
		log_warnx(CLUSTER_FILE " has settings that are not asked for, and was "
				       "not changed; edit it and run: cmonha-ui apply");
	}
	text_free(&answers.lines);
	text_free(&answers.nodes);
	return status;
}

/* Comments do not count, nor a default that is written. */
static void
add_setting(const struct ini *setting, void *context)
{
	if (strcmp(setting->key, "follow") != 0 || strcmp(setting->value, "no") != 0)
		text_addf(context, "%s.%s=%s\n", setting->section, setting->key,
		    setting->value);
}

static bool
has_same_settings(const char *path, const char *other)
{
	struct text first = {0}, second = {0};
	bool same = read_settings(path, add_setting, &first) &&
		    read_settings(other, add_setting, &second) &&
		    text_equal(&first, &second);

	text_free(&first);
	text_free(&second);
	return same;
}

/* The file before is kept beside it. */
static int
reconfigured(const struct arguments *arguments)
{
	const struct arguments how = {.no_start = arguments->no_start};
	struct text before = {0};

	if (has_same_settings(CLUSTER_FILE, NEW_FILE)) {
		file_remove(NEW_FILE);
		return 0;
	}
	if (file_read(CLUSTER_FILE, FILE_LIMIT, &before) == 0 &&
	    file_replace(OLD_FILE, &before, 0644) == 0 &&
	    file_rename(NEW_FILE, CLUSTER_FILE) == 0) {
		log_info("wrote " CLUSTER_FILE "; copy it to every node and run "
			 "\"cmonha-ui apply\" there");
		if (command_apply(&how) != 0)
			log_warnx(NOT_APPLIED);
	}
	text_free(&before);
	return 0;
}

static int
leave_generations(const struct arguments *arguments)
{
	struct context *context = context_create(arguments);
	int lock, status = context_lock(context, &lock);

	if (status == 0 && upgrade_leave_generations(&context->machine) < 0)
		status = EX_CANTCREAT;
	machine_unlock(lock);
	context_free(context);
	return status;
}

package_event *
package_find_event(const char *name)
{
	static const struct {
		const char *name;
		package_event *event;
	} events[] = {
	    {"installed", installed},
	    {"triggered", triggered},
	    {"answers", print_answers},
	    {"reconfigured", reconfigured},
	    {"plain-files", leave_generations},
	};

	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++)
		if (strcmp(events[i].name, name) == 0)
			return events[i].event;
	return NULL;
}
