#include "lister/client.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/wait.h>

#include "base/file.h"
#include "probe/timing.h"

#define SYSTEM_FILE    "/etc/s9s.conf"
#define USER_DIRECTORY "%s/.s9s"

/* Allocated. */
static char *
find_roots_home(void)
{
	const struct passwd *root = getpwuid(0);

	return copy_string(root ? root->pw_dir : "/root");
}

/* A file of another account decides what s9s does, so it must not run as root then. */
static bool
run_unprivileged(const struct config *config, struct s9s_run *run)
{
	const struct passwd *user = getpwnam(CHECK_USER);
	AUTO_CLOSE int from_child = -1;
	ssize_t length;
	int ends[2];
	pid_t child;

	_Static_assert(sizeof(*run) <= PIPE_BUF, "one read must get all of it");
	if (!user || pipe2(ends, O_CLOEXEC) < 0)
		return false;
	from_child = ends[0];
	child = fork();
	if (child == 0) {
		if (setgroups(0, NULL) < 0 || setgid(user->pw_gid) < 0 ||
		    setuid(user->pw_uid) < 0)
			_exit(1);
		s9s_query(config, config->cluster.s9s_home, S9S_MS, run);
		_exit(write(ends[1], run, sizeof(*run)) < 0);
	}
	close(ends[1]);
	if (child < 0)
		return false;
	length = read(from_child, run, sizeof(*run));
	waitpid(child, NULL, 0);
	return length == sizeof(*run);
}

void
client_run(const struct config *config, struct s9s_run *run)
{
	const char *home = config->cluster.s9s_home;
	AUTO_FREE char *roots_home = NULL;

	if (!config->root_lists) {
		s9s_query(config, home, S9S_MS, run);
		return;
	}
	if (file_exists(PATH(USER_DIRECTORY, home)) && run_unprivileged(config, run) &&
	    run->login != S9S_NO_LOGIN)
		return;
	roots_home = find_roots_home();
	s9s_query(config, roots_home, S9S_MS, run);
}

/*
 * Sums are added, so that the order of a directory does not matter. Comments and
 * headings do not count: the client's first run writes a file of nothing else.
 */
static uint64_t
sum_file(const char *path)
{
	AUTO(text) content = {0}, settings = {0};

	file_read(path, FILE_LIMIT, &content);
	FOR_EACH_WORD (line, text_string(&content), "\r\n")
		if (!strchr("#;[", line[strspn(line, " \t")]))
			text_addf(&settings, "%s\n", line);
	return settings.length ? text_sum(&settings, TEXT_SUM_START) : 0;
}

/* Not s9s.state, which the client itself rewrites. */
static uint64_t
sum_home(const char *home)
{
	AUTO_FREE char *names = file_list(PATH(USER_DIRECTORY, home));
	uint64_t sum = 0;

	FOR_EACH_WORD (name, names, "/")
		if (streq(name, "s9s.conf") || ends_with(name, ".key"))
			sum += sum_file(PATH(USER_DIRECTORY "/%s", home, name));
	return sum;
}

uint64_t
client_sum_credentials(const struct config *config)
{
	AUTO_FREE char *roots_home = find_roots_home();

	return sum_file(SYSTEM_FILE) + sum_home(config->cluster.s9s_home) +
	       (config->root_lists ? sum_home(roots_home) : 0);
}
