/*
 * cmonha-ui-login, the login service (shared_login.h). systemd passes the listening
 * socket as standard input, and each connection from HAProxy gets a process.
 */
#include <sys/prctl.h>
#include <sysexits.h>

#include "base/forking_server.h"
#include "base/process.h"
#include "http/transfer.h"
#include "login/shared_login.h"
#include "login/slots.h"

static void
serve(int fd, void *context)
{
	shared_login_serve(fd, *(const int *)context);
}

int
main(int argc, char **argv)
{
	AUTO_CLOSE int slots = -1;

	(void)argv;
	process_prepare();
	if (argc > 1)
		log_fatal(EX_USAGE, "this service takes no arguments");
	transfer_init();
	/* Passwords stay out of core dumps, and out of reach of the same account. */
	prctl(PR_SET_DUMPABLE, 0);
	slots = slots_open();
	return slots < 0 ? EX_OSERR : forking_server_run("login", serve, &slots);
}
