#include "hooks/login_service.h"

#include <sys/prctl.h>
#include <sysexits.h>

#include "base/file.h"
#include "hooks/forking_server.h"
#include "login/shared_login.h"
#include "login/slots.h"

static void
serve(int fd, void *context)
{
	shared_login_serve(fd, *(const int *)context);
}

int
login_service_run(const struct machine *machine)
{
	AUTO_CLOSE int slots = slots_open();

	(void)machine;
	/* Passwords stay out of core dumps, and out of reach of the same account. */
	prctl(PR_SET_DUMPABLE, 0);
	return slots < 0 ? EX_OSERR : forking_server_run("login", serve, &slots);
}
