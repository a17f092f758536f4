#include "hooks/login_service.h"

#include <sys/prctl.h>

#include "hooks/forking_server.h"
#include "login/shared_login.h"

static void
serve(int fd, void *context)
{
	(void)context;
	shared_login_serve(fd);
}

int
login_service_run(const struct machine *machine)
{
	(void)machine;
	/* Passwords stay out of core dumps, and out of reach of the same account. */
	prctl(PR_SET_DUMPABLE, 0);
	return forking_server_run("login", serve, NULL);
}
