#include "deploy/machine.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sysexits.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/file_place.h"
#include "base/process.h"
#include "base/waiting.h"

#define RETRY_LOCK_MS 50
#define POLICY        "/usr/sbin/policy-rc.d"
#define POLICY_MS     5000

struct machine
machine_at(const char *root)
{
	struct machine machine = {.root = root && !streq(root, "/") ? root : ""};

	machine.validate = !*machine.root;
	machine.services = !*machine.root && file_exists("/run/systemd/system");
	return machine;
}

int
machine_remove(const struct machine *machine, const char *target)
{
	const char *path = BELOW(machine->root, target);

	return file_discard_staged(path) | (file_exists(path) ? file_remove(path) : 0);
}

static bool
is_below(const char *path, const char *root)
{
	size_t length = strlen(root);

	return strncmp(path, root, length) == 0 &&
	       (!path[length] || path[length] == '/');
}

bool
machine_leads_out(const struct machine *machine, const char *path)
{
	AUTO_FREE char *root = *machine->root ? realpath(machine->root, NULL) : NULL;
	AUTO_FREE char *place = copy_string(path), *real = NULL;
	struct stat status;

	/* Resolve the path itself, or else its nearest existing parent. */
	while (root && !(real = realpath(place, NULL)) && strrchr(place, '/') > place) {
		if (lstat(place, &status) == 0 && S_ISLNK(status.st_mode))
			break;
		*strrchr(place, '/') = '\0';
	}
	if (!root || (real && is_below(real, root)))
		return false;
	if (real)
		log_warnx("%s: points to %s, outside of %s", path, real, machine->root);
	else
		log_warnx("%s: is a link to nothing in %s", place, machine->root);
	errno = EXDEV;
	return true;
}

bool
machine_has_links_out_of(const struct machine *machine, const char *directory)
{
	AUTO_FREE char *names = NULL;

	if (machine_leads_out(machine, directory))
		return true;
	names = file_list(directory);
	FOR_EACH_WORD (name, names, "/")
		if (machine_leads_out(machine, PATH("%s/%s", directory, name)))
			return true;
	return false;
}

bool
machine_has_links_out(const struct machine *machine)
{
	static const char *const directories[] = {CONFIG_DIRECTORY,
	    CONFIG_DIRECTORY "/templates", TEMPLATES_APPLIED, CMONHA_DATADIR,
	    CMONHA_DATADIR "/templates", STATE_DIRECTORY, STATE_DIRECTORY "/before"};

	FOR_EACH_OF (directory, directories)
		if (*machine->root &&
		    machine_has_links_out_of(machine, BELOW(machine->root, *directory)))
			return true;
	return false;
}

bool
machine_owns(const struct machine *machine, const char *target)
{
	AUTO(file_place) own = FILE_PLACE_NONE, place = FILE_PLACE_NONE;

	if (!is_below(target, CONFIG_DIRECTORY) || strstr(target, "/../"))
		return false;
	/* After ENOENT the path is that of the first directory that is missing. */
	if ((file_place_find(
		 &own, BELOW(machine->root, CONFIG_DIRECTORY), FILE_TARGET) < 0 &&
		errno != ENOENT) ||
	    (file_place_find(&place, BELOW(machine->root, target), FILE_TARGET) < 0 &&
		errno != ENOENT))
		return false;
	return is_below(place.path, own.path);
}

int
machine_lock(const struct machine *machine, int milliseconds)
{
	const char *path = BELOW(machine->root, LOCK_FILE);
	clock_ms_t deadline = clock_now() + milliseconds;
	int fd;
	WAITING("another command of cmonha-ui to finish");

	if (machine_leads_out(machine, BELOW(machine->root, STATE_DIRECTORY)) ||
	    file_make_parents(path) < 0)
		return -1;
	while ((fd = file_lock(path)) < 0 && errno == EWOULDBLOCK &&
	       clock_left(deadline) > 0)
		poll(NULL, 0, RETRY_LOCK_MS);
	if (fd < 0 && errno != EWOULDBLOCK)
		return log_warn("%s: cannot lock", path);
	return fd;
}

bool
machine_has(const struct machine *machine, const char *target)
{
	return file_exists(BELOW(machine->root, target));
}

bool
machine_await_unlock(const struct machine *machine, int milliseconds)
{
	clock_ms_t deadline = clock_now() + milliseconds;

	while (applied_is_changing(machine->root)) {
		if (clock_left(deadline) == 0)
			return false;
		poll(NULL, 0, RETRY_LOCK_MS);
	}
	return true;
}

int
machine_require_lock(const struct machine *machine, int milliseconds, int *lock)
{
	*lock = machine_lock(machine, milliseconds);
	if (*lock >= 0)
		return 0;
	if (errno != EWOULDBLOCK)
		return EX_CANTCREAT;
	log_warnx(
	    "another instance is running (lock file %s" LOCK_FILE ")", machine->root);
	return EX_TEMPFAIL;
}

bool
machine_policy_forbids(const char *action)
{
	if (access(POLICY, X_OK) < 0)
		return false;
	FOR_EACH_WORD (service, "cmonha-ui-haproxy cmonha-ui-keepalived", " ") {
		/*
		 * env(1) can also run the common "exit 101" script that has no "#!"
		 * line.
		 */
		AUTO(process_result) result =
		    process_capture(ARGV("env", POLICY, service, action), POLICY_MS);

		if (result.end == PROCESS_EXITED && result.status == 101)
			return true;
	}
	return false;
}
