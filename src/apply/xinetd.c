#include "apply/xinetd.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "apply/service.h"
#include "apply/xinetd_conf.h"
#include "base/file.h"

#define UNITS       "/etc/systemd/system"
#define XINETD      "/usr/sbin/xinetd"
#define XINETD_CONF "/etc/xinetd.conf"

int
xinetd_is_installed(const struct machine *machine)
{
	char *path = machine_path(machine, XINETD);
	struct stat status;
	int installed = 0;

	if (stat(path, &status) == 0) {
		installed = (status.st_mode & 0111) != 0;
	} else if (errno != ENOENT && errno != ENOTDIR) {
		log_warnx("%s: cannot read: %s; to serve the check without xinetd, set "
			  "server = systemd in [check]",
		    path, strerror(errno));
		installed = -1;
	}
	free(path);
	return installed;
}

/* A link counts, wherever it leads: in an image systemd's are absolute. */
static bool
has_entry(const struct machine *machine, const char *directory, const char *pattern)
{
	char *path = machine_path(machine, directory);
	DIR *stream = machine_leads_out(machine, path) ? NULL : opendir(path);
	const struct dirent *entry;
	bool found = false;

	while (!found && stream && (entry = readdir(stream)))
		found = fnmatch(pattern, entry->d_name, 0) == 0;
	if (stream)
		closedir(stream);
	free(path);
	return found;
}

static bool
is_masked(const struct machine *machine)
{
	char *path = machine_path(machine, UNITS "/xinetd.service");
	char to[16] = "";
	bool masked =
	    readlink(path, to, sizeof(to) - 1) > 0 && !strcmp(to, "/dev/null");

	free(path);
	return masked;
}

bool
xinetd_is_enabled(const struct machine *machine)
{
	static const char *const levels[] = {
	    "/etc/rc2.d", "/etc/rc3.d", "/etc/rc4.d", "/etc/rc5.d"};
	bool enabled =
	    has_entry(machine, UNITS "/multi-user.target.wants", "xinetd.service");

	for (size_t i = 0; i < 4 && !enabled; i++)
		enabled = has_entry(machine, levels[i], "S[0-9][0-9]xinetd");
	return enabled && !is_masked(machine);
}

/*
 * Adds what in the file at `path` keeps xinetd from serving the check. Returns why it
 * cannot be read, a static string or strerror's, or NULL. Without it xinetd exits at
 * its start, serves nothing (a directory) or hangs (a FIFO).
 */
static const char *
check_conf(const struct machine *machine, const char *path, struct problems *found)
{
	struct text content = {0};
	const char *reason = NULL;

	if (machine_leads_out(machine, path))
		reason = "a link to nothing in the image, or out of it";
	else if (file_read(path, FILE_LIMIT, &content) == 0)
		xinetd_conf_check(machine, &content, found);
	else
		reason = errno == EISDIR ? "not a regular file" : strerror(errno);
	text_free(&content);
	return reason;
}

void
xinetd_check(const struct machine *machine, struct problems *problems)
{
	bool missing = xinetd_is_installed(machine) == 0;
	char *path = machine_path(machine, missing ? XINETD : XINETD_CONF);
	struct problems own = {.file = path};
	const char *reason = missing ? NULL : check_conf(machine, path, &own);

	if (missing)
		problem_error(&own, (struct place){0},
		    "not installed, so nothing serves the check: install xinetd, or set "
		    "server = auto in [check]");
	else if (reason)
		problem_error(&own, (struct place){0},
		    "cannot read: %s, so xinetd does not serve the check: correct it, "
		    "or set server = systemd in [check]",
		    reason);
	problems_append(problems, &own);
	free(path);
}

/* Whether its file can be read and lets it serve the check. */
static bool
lets_serve(const struct machine *machine, struct problems *problems)
{
	char *path = machine_path(machine, XINETD_CONF);
	struct problems found = {.file = path}, own = {.file = path};
	const char *reason = check_conf(machine, path, &found);
	bool lets = !reason && found.errors == 0;

	if (reason)
		problem_warning(&own, (struct place){0},
		    "cannot read: %s, so systemd's socket serves the check and not "
		    "xinetd: correct it, or set server = systemd in [check]",
		    reason);
	problems_append(problems, &own);
	problems_free(&found);
	free(path);
	return lets;
}

int
xinetd_is_usable(const struct machine *machine, struct problems *problems)
{
	int usable = xinetd_is_installed(machine);

	if (usable > 0)
		usable = xinetd_is_enabled(machine);
	if (usable > 0)
		usable = lets_serve(machine, problems);
	return usable;
}

/* Remembered first: if it was interrupted then, xinetd is disabled, as it was. */
int
xinetd_enable(const struct machine *machine)
{
	char *path = machine_path(machine, XINETD_ENABLED_FILE);
	struct text empty = {0};
	int result = 0;

	if (xinetd_is_enabled(machine))
		goto out;
	result = file_replace(path, &empty, 0644);
	if (result == 0)
		result = service_set_enabled(SERVICE_XINETD, true);
	if (result == 0)
		log_info("xinetd.service was not enabled: it is now, so that the check "
			 "is served after a boot; \"cmonha-ui remove\" disables it");
out:
	free(path);
	return result;
}

int
xinetd_restore(const struct machine *machine)
{
	char *path = machine_path(machine, XINETD_ENABLED_FILE);
	int result = 0;

	if (!file_exists(path))
		goto out;
	/* In an image systemctl would run the image's programs for an init script. */
	if ((machine->services || !*machine->root) && xinetd_is_installed(machine) != 0)
		result = service_set_enabled(SERVICE_XINETD, false);
	if (result == 0)
		result = file_remove(path);
out:
	free(path);
	return result;
}
