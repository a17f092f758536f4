#include "programs/xinetd.h"

#include <errno.h>
#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "deploy/systemd.h"
#include "programs/xinetd_conf.h"

#define XINETD      "/usr/sbin/xinetd"
#define XINETD_CONF "/etc/xinetd.conf"

int
xinetd_is_installed(const struct machine *machine)
{
	const char *path = BELOW(machine->root, XINETD);
	struct stat status;

	if (stat(path, &status) == 0)
		return (status.st_mode & 0111) != 0;
	if (errno == ENOENT || errno == ENOTDIR)
		return 0;
	return log_warnx("%s: cannot read: %s; to serve the check without xinetd, set "
			 "server = systemd in [check]",
	    path, strerror(errno));
}

/*
 * A link counts wherever it leads, because systemd's links are absolute even in an
 * image.
 */
static bool
has_entry(const struct machine *machine, const char *directory, const char *pattern)
{
	const char *path = BELOW(machine->root, directory);
	AUTO_FREE char *names =
	    machine_leads_out(machine, path) ? NULL : file_list(path);

	FOR_EACH_WORD (name, names ? names : "", "/")
		if (fnmatch(pattern, name, 0) == 0)
			return true;
	return false;
}

static bool
is_masked(const struct machine *machine)
{
	char to[16] = "";

	return readlink(PATH("%s" UNITS_DIRECTORY "/%s", machine->root,
			    service_unit(SERVICE_XINETD)),
		   to, sizeof(to) - 1) > 0 &&
	       !strcmp(to, "/dev/null");
}

bool
xinetd_is_enabled(const struct machine *machine)
{
	bool enabled = has_entry(machine, UNITS_DIRECTORY "/multi-user.target.wants",
	    service_unit(SERVICE_XINETD));

	for (int level = 2; level <= 5 && !enabled; level++)
		enabled =
		    has_entry(machine, PATH("/etc/rc%d.d", level), "S[0-9][0-9]xinetd");
	return enabled && !is_masked(machine);
}

/*
 * Adds to `found` whatever in the file at `path` keeps xinetd from serving the check.
 * Returns NULL, or why the file cannot be read, as a static string or strerror's.
 * Without a readable file, xinetd exits at startup, serves nothing (a directory) or
 * hangs (a FIFO).
 */
static const char *
check_conf(const struct machine *machine, const char *path, struct problems *found)
{
	AUTO(text) content = {0};

	if (machine_leads_out(machine, path))
		return "it is a link whose target is missing or outside the image";
	if (file_read(path, FILE_LIMIT, &content) < 0)
		return errno == EISDIR ? "not a regular file" : strerror(errno);
	xinetd_conf_check(machine, &content, found);
	return NULL;
}

void
xinetd_check(const struct machine *machine, struct problems *problems)
{
	bool missing = xinetd_is_installed(machine) == 0;
	const char *path = BELOW(machine->root, missing ? XINETD : XINETD_CONF);
	struct problems own = {.file = path};
	const char *reason = missing ? NULL : check_conf(machine, path, &own);

	if (missing)
		problem_error(&own, WHOLE_FILE,
		    "not installed, so nothing serves the check: install xinetd, or set "
		    "server = auto in [check]");
	else if (reason)
		problem_error(&own, WHOLE_FILE,
		    "cannot read: %s, so xinetd does not serve the check: correct it, "
		    "or set server = systemd in [check]",
		    reason);
	problems_append(problems, &own);
}

int
xinetd_is_usable(const struct machine *machine, struct problems *problems)
{
	AUTO(problems) found = {.file = BELOW(machine->root, XINETD_CONF)};
	int installed = xinetd_is_installed(machine);
	const char *reason;

	if (installed <= 0)
		return installed;
	if (!xinetd_is_enabled(machine))
		return 0;
	reason = check_conf(machine, found.file, &found);
	if (reason)
		problem_warning(problems, IN_FILE(found.file),
		    "cannot read: %s, so systemd's socket serves the check and not "
		    "xinetd: correct it, or set server = systemd in [check]",
		    reason);
	return !reason && found.errors == 0;
}

/*
 * The change is recorded first: an interruption after that leaves xinetd disabled, as
 * it was.
 */
int
xinetd_enable(const struct machine *machine)
{
	const char *path = BELOW(machine->root, XINETD_ENABLED_FILE);

	if (xinetd_is_enabled(machine))
		return 0;
	if (file_replace(path, &(struct text){0}, 0644) < 0 ||
	    systemd_set_enabled(SERVICE_XINETD, true) < 0)
		return -1;
	log_info("xinetd.service was not enabled, and has been enabled so that the "
		 "check is served after a boot; \"cmonha-ui remove\" disables it");
	return 0;
}

int
xinetd_restore(const struct machine *machine)
{
	if (!machine_has(machine, XINETD_ENABLED_FILE))
		return 0;
	/* In an image systemctl would run the image's programs for an init script. */
	if ((machine->services || !*machine->root) &&
	    xinetd_is_installed(machine) != 0 &&
	    systemd_set_enabled(SERVICE_XINETD, false) < 0)
		return -1;
	return machine_remove(machine, XINETD_ENABLED_FILE);
}
