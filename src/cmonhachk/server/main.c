/*
 * cmonhachk: reports whether this node's controller is the leader. The kind of
 * descriptor 0 decides how it is queried. With a listening socket it keeps running
 * until its configuration, its program or a library changes, and the next request then
 * starts it again. With a connection it answers one request. Otherwise it prints its
 * result once.
 */
#include <sys/socket.h>
#include <sysexits.h>

#include "base/log.h"
#include "base/paths.h"
#include "base/process.h"
#include "server/once.h"
#include "server/options.h"
#include "server/privileges.h"
#include "server/server.h"

enum input { INPUT_OTHER, INPUT_LISTENER, INPUT_CONNECTION };

/* A stream socket of another family is a terminal's or ssh's, not a client's. */
static enum input
find_input(void)
{
	struct sockaddr_storage address;
	socklen_t length = sizeof(address);
	int type = 0, listens = 0;
	socklen_t size = sizeof(int);

	if (getsockopt(0, SOL_SOCKET, SO_TYPE, &type, &size) < 0 ||
	    type != SOCK_STREAM ||
	    getsockname(0, (struct sockaddr *)&address, &length) < 0 ||
	    (address.ss_family != AF_INET && address.ss_family != AF_INET6))
		return INPUT_OTHER;
	size = sizeof(int);
	if (getsockopt(0, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) == 0 && listens)
		return INPUT_LISTENER;
	return INPUT_CONNECTION;
}

int
main(int argc, char **argv)
{
	enum input input;
	AUTO_FREE struct config *config = NULL;
	struct options options;
	int fd = -1, status;

	process_prepare();
	input = find_input();
	if (input == INPUT_OTHER) {
		log_to_stderr("cmonhachk");
	} else {
		log_to_syslog("cmonhachk");
		fd = privileges_detach_socket();
	}
	options_parse(argc, argv, &options);
	if (*options.config.fault && input == INPUT_OTHER)
		log_fatal(EX_USAGE, "%s (try --help)", options.config.fault);
	privileges_drop(CHECK_USER);
	privileges_limit();
	if (options.end_with_parent)
		privileges_exit_with_parent();
	options.config.is_resident = input == INPUT_LISTENER;
	options.config.is_command = input == INPUT_OTHER;
	config = config_create(&options.config);
	if (input != INPUT_OTHER)
		status = server_run(config, fd, input == INPUT_LISTENER);
	else if (config->unusable == REASON_NOT_CONFIGURED ||
		 config->unusable == REASON_NOT_A_NODE)
		status = EX_CONFIG;
	else
		status = once_print(config, options.json);
	return status;
}
