/*
 * ClusterControl's web UI server on this machine (ccmgr, 2.x): its file, its ports and
 * its process. The file and its directory belong to another user.
 */
#ifndef CMONHA_PROGRAMS_CCMGR_SERVER_H
#define CMONHA_PROGRAMS_CCMGR_SERVER_H

#include "programs/ccmgr_conf.h"
#include "deploy/machine.h"

#define CCMGR_FILE "/usr/share/ccmgr/ccmgr.yaml"
#define CCMGR_UNIT "cmon-proxy.service"

struct ccmgr_server {
	bool is_installed;
	const char *fault; /* what is wrong with its file; static */
	struct text content;
	struct stat status;
	struct ccmgr_conf *conf; /* never NULL */
	int port, http_port;     /* by the file, or by the unit's environment */
};

void ccmgr_server_read(const struct machine *machine, struct ccmgr_server *server);
void ccmgr_server_free(struct ccmgr_server *server);

/* Replaces the file by `content`; owner and mode stay. 0, or -1 after a message. */
int ccmgr_server_write(const struct machine *machine, struct ccmgr_server *server);

/* Its main process; 0 if none runs. */
int ccmgr_server_pid(const struct machine *machine);

/*
 * Has it load its file, which logs nobody out. True if it has, or if it does not run
 * and so will at its start; false after a message, unless it was not to be asked.
 */
bool
ccmgr_server_reload(const struct machine *machine, const struct ccmgr_server *server);

#endif
