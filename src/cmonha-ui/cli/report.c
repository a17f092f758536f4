#include <fcntl.h>
#include <stdio.h>
#include <sysexits.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "cli/command.h"
#include "plan/applied.h"
#include "report/contents.h"

/* Returns an allocated name such as "cmonha-ui-report-cc1-20260301-220000". */
static char *
make_name(void)
{
	AUTO_FREE char *node = applied_node("");
	char stamp[CLOCK_STAMP_MAX];

	clock_format_as(time(NULL), "%Y%m%d-%H%M%S", stamp);
	return format_string(
	    "cmonha-ui-report-%s%s%s", node ? node : "", node ? "-" : "", stamp);
}

static int
write_archive(int fd, const char *name, const char *path)
{
	AUTO(text) archive = {0};

	contents_collect(name, &archive);
	if (file_write_descriptor(fd, &archive) < 0)
		return log_warn("%s: cannot write", path);
	return 0;
}

/*
 * No file is replaced and no link is followed, because root may run this in a
 * world-writable directory.
 */
static int
write_file(const char *name, const char *path)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), result;

	if (fd < 0) {
		log_warnx("%s: cannot create: %s; name a new file with --output", path,
		    strerror(errno));
		return EX_CANTCREAT;
	}
	result = write_archive(fd, name, path);
	if (close(fd) < 0 && result == 0)
		result = log_warn("%s: cannot write", path);
	if (result < 0) {
		unlink(path);
		return EX_CANTCREAT;
	}
	printf("wrote %s\n", path);
	puts(
	    "passwords, keys and comments are removed, but it has names and addresses: "
	    "look through it before you send it");
	return 0;
}

int
command_report(const struct arguments *arguments)
{
	AUTO_FREE char *name = make_name();
	const char *path = arguments->output ? arguments->output : PATH("%s.tar", name);

	if (streq(path, "-") && isatty(STDOUT_FILENO))
		return usage_error(
		    "report", "--output - needs a pipe or a file, not a terminal");
	/* Another user could not read the secrets, and so could not recognize them. */
	if (geteuid() != 0) {
		log_warnx("report must be run as root");
		return EX_NOPERM;
	}
	if (!streq(path, "-"))
		return write_file(name, path);
	return write_archive(STDOUT_FILENO, name, "standard output") < 0 ? EX_CANTCREAT
									 : 0;
}
