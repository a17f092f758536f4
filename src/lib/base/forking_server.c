#include "base/forking_server.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sysexits.h>

#include "base/loaded.h"
#include "base/process.h"

#define PROGRAM  "/usr/sbin/cmonha-ui"
#define PAUSE_MS 100

int
forking_server_run(
    const char *hook, void (*serve)(int fd, void *context), void *context)
{
	fcntl(STDIN_FILENO, F_SETFL, 0);
	signal(SIGCHLD, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	for (;;) {
		AUTO_CLOSE int client = -1;
		pid_t child;

		/* A restart for an upgrade would end the requests. */
		if (loaded_is_replaced())
			execv(PROGRAM, (char *const *)ARGV(PROGRAM, "hook", hook));
		client =
		    accept4(STDIN_FILENO, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
		if (client < 0 && (errno == ENOTSOCK || errno == EINVAL)) {
			log_warnx("standard input is not a listening socket");
			return EX_OSERR;
		}
		if (client < 0) {
			poll(NULL, 0, PAUSE_MS);
		} else if ((child = fork()) < 0) {
			log_warn("a connection is closed: cannot start a process");
		} else if (child == 0) {
			close(STDIN_FILENO);
			serve(client, context);
			_exit(0);
		}
	}
}
