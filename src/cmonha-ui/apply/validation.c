#include "apply/validation.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "apply/generation.h"
#include "base/process.h"
#include "deploy/managed_file.h"
#include "plan/fragments.h"
#include "programs/haproxy_secrets.h"
#include "vrrp/vrrp_directory.h"

#define VALIDATOR_MS        15000
#define VALIDATOR_ARGUMENTS 8

/* Both a repaired page and a generation's copy of an own page are below this link. */
#define IN_FORCE CURRENT_LINK "/"

struct test {
	const struct plan_file *file;
	const char *users;     /* the path of a second file for HAProxy, or NULL */
	const char *passwords; /* those that the output must not show, or NULL */
};

/*
 * The tested file is soon gone. So each "PATH:LINE" of the output gets the file's short
 * name, or the fragment's path and line if it lies in a fragment.
 */
static void
rename_places(const struct plan_file *file, const char *path, const char *output,
    struct text *renamed)
{
	const char *wanted = FORMAT("%s:", path), *found;

	while ((found = strstr(output, wanted))) {
		const char *number = found + strlen(wanted);
		size_t digits = strspn(number, "0123456789");
		int line = digits ? (int)strtol(number, NULL, 10) : 0;
		const struct fragment *fragment = fragment_at(&file->content, &line);

		text_add_bytes(renamed, output, (size_t)(found - output));
		if (fragment)
			text_addf(
			    renamed, TEMPLATES_OWN "/%s:%d", fragment->name, line);
		else
			text_addf(renamed, "%s:", file->name);
		output = fragment ? number + digits : number;
	}
	text_addf(renamed, "%s", output);
}

/* Runs the program that will read the file on the content at `path`. */
static struct process_result
run_validator(const struct test *test, const char *path)
{
	/*
	 * keepalived 2.2.7 kills its own test by SIGTERM when a script has a user other
	 * than root: it mistakes its parent for a dead main process. Blocked, that has
	 * no effect, and needs no privilege, as a process namespace would.
	 */
	struct process_options how = {.milliseconds = VALIDATOR_MS,
	    .capture_stderr = true,
	    .block_sigterm = true};
	const struct plan_file *file = test->file;
	const char *argv[VALIDATOR_ARGUMENTS + 3] = {NULL};
	struct process_result result;
	AUTO_FREE char *name = NULL;
	AUTO(text) masked = {0};
	size_t i;

	for (i = 0; file->validator[i] && i < VALIDATOR_ARGUMENTS; i++) {
		const char *place = strstr(file->validator[i], "{}");

		argv[i] = file->validator[i];
		if (place) {
			name = format_string("%.*s%s%s", (int)(place - argv[i]),
			    argv[i], path, place + 2);
			argv[i] = name;
		}
	}
	argv[i] = test->users ? "-f" : NULL;
	argv[i + 1] = test->users;
	result = process_run(argv, how);
	/* The program may quote the line that it rejects. */
	passwords_mask(file->name, &result.output, NULL, test->passwords, &masked);
	text_free(&result.output);
	rename_places(file, path, text_string(&masked), &result.output);
	return result;
}

static int
validate(const struct test *test, const char *path)
{
	AUTO(process_result) result = run_validator(test, path);
	const char *program = test->file->validator[0], *name = test->file->name;
	char words[64];

	if (result.end == PROCESS_NOT_STARTED && result.status == ENOENT)
		return log_warnx(
		    "%s is not installed, so %s cannot be tested", program, name);
	if (!process_succeeded(&result))
		return log_warnx("%s rejects the new %s (%s); nothing was changed\n%s",
		    program, name, process_describe_end(&result, words),
		    text_string(&result.output));
	return 0;
}

/* A fragment stands in the frontend of each forward, so its complaints can repeat. */
static void
print_complaints(const struct text *output)
{
	AUTO(text) printed = {0};

	FOR_EACH_LINE (line, text_string(output)) {
		/* The form is "[WARNING]  (PID) : TEXT". */
		char *text = strstr(line, ") : ");

		if (!text ||
		    !(starts_with(line, "[WARNING]") || starts_with(line, "[ALERT]")) ||
		    strstr(text_string(&printed), FORMAT("%s\n", text)))
			continue;
		text_addf(&printed, "%s\n", text);
		log_warnx("warning: HAProxy says: %s",
		    text_make_printable(text + strlen(") : ")));
	}
}

/*
 * HAProxy accepts many mistakes with a complaint, such as an http-request rule in a
 * frontend for TCP, and then ignores the line. It also complains of each server that is
 * DOWN in the state file, so this test is made without that file.
 */
static void
report_complaints(const struct test *test, const char *path, const struct text *content)
{
	AUTO(text) stateless = {0};
	AUTO(process_result) result = {0};

	FOR_EACH_LINE (line, text_string(content)) {
		const char *directive = line + strspn(line, " \t");
		bool reads_state =
		    starts_with(directive, "server-state-file") ||
		    starts_with(directive, "load-server-state-from-file");

		text_addf(&stateless, "%s\n", reads_state ? "" : line);
	}
	if (file_replace(path, &stateless, 0600) < 0)
		return;
	result = run_validator(test, path);
	print_complaints(&result.output);
}

static bool
is_customized(const struct plan *plan, const struct plan_file *file)
{
	FOR_EACH_OF (fragment, fragments)
		if (fragment_is_in(fragment, &file->content))
			return true;
	return plan_find_template(plan, file->name);
}

/*
 * HAProxy opens the page that its file names, but that of a generation is not in force
 * before the switch. So the content to be tested names the staged page.
 */
static int
read_staged(const char *directory, const struct plan *plan, const char *path,
    struct text *content)
{
	AUTO(text) original = {0};
	const char *at, *found;

	if (file_read(path, FILE_LIMIT, &original) < 0)
		return log_warn("%s: cannot read", path);
	for (at = text_string(&original); (found = strstr(at, IN_FORCE));
	     at = found + strlen(IN_FORCE))
		text_addf(content, "%.*s%s/", (int)(found - at), at, directory);
	text_addf(content, "%s", at);
	if (!plan->repaired_page.length)
		return 0;
	return file_replace(
	    BELOW(directory, "/" NO_LEADER_PAGE), &plan->repaired_page, 0600);
}

static int
validate_haproxy(const char *directory, const struct plan *plan, struct test test)
{
	const struct plan_file *file = test.file;
	const char *path = PATH("%s/%s", directory, file->name);
	const char *copy = PATH("%s.test", path),
		   *users = BELOW(directory, "/users.cfg");
	bool names_staged_page = strstr(text_string(&file->content), IN_FORCE);
	bool customized = is_customized(plan, file);
	AUTO(text) content = {0};
	int result;

	if (streq(file->target, HAPROXY_CFG) && plan_find(plan, "users.cfg")->wanted)
		test.users = users;
	if (!names_staged_page && !customized)
		return validate(&test, path);
	if (read_staged(directory, plan, path, &content) < 0 ||
	    file_replace(copy, &content, 0600) < 0)
		return -1;
	result = validate(&test, copy);
	if (result == 0 && customized)
		report_complaints(&test, copy, &content);
	file_remove(copy);
	return result;
}

/*
 * A host on which the packaged table does not load must still be configurable, so only
 * an own one is tested. Without nftables or the right to use it, as in some containers,
 * nft would reject any file.
 */
static bool
can_test_table(const struct plan *plan)
{
	AUTO(process_result) result = {0};

	if (!plan_find_template(plan, "address.nft"))
		return false;
	result = process_run(ARGV("nft", "--check", "add table inet cmonha_ui"),
	    (struct process_options){
		.milliseconds = VALIDATOR_MS, .capture_stderr = true});
	return process_succeeded(&result);
}

int
validation_run(const struct machine *machine, const char *directory,
    const struct plan *installed, const struct plan *plan)
{
	/* HAProxy tests leader.cfg together with the key that it names. */
	int result = plan->services[SERVICE_LEADER] ? leader_key_ensure(machine) : 0;
	/*
	 * From 2.2.8 on, keepalived rejects a file that it is to track in a missing
	 * directory.
	 */
	const char *tracked = BELOW(machine->root, VRRP_DIRECTORY);
	bool is_temporary = !file_exists(tracked) && mkdir(tracked, 0755) == 0;

	FOR_EACH_FILE (file, plan) {
		AUTO_FREE char *passwords = NULL;
		struct test test = {.file = file};

		if (!file->wanted || !file->validator)
			continue;
		/* HAProxy also reads other files, and those may have changed. */
		if (!streq(file->target, HAPROXY_CFG) &&
		    !managed_file_differs(plan_find(installed, file->name), file))
			continue;
		passwords = generation_find_inserted(machine, plan, file);
		test.passwords = passwords;
		if (streq(file->validator[0], "haproxy"))
			result |= validate_haproxy(directory, plan, test);
		else if (!streq(file->name, "address.nft") || can_test_table(plan))
			result |= validate(&test, PATH("%s/%s", directory, file->name));
	}
	if (is_temporary)
		rmdir(tracked);
	return result;
}
