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
	int port, http_port;     /* from the file or the unit's environment */
};

/* `server` is zeroed, or has what an earlier call has read. */
void ccmgr_server_read(const struct machine *machine, struct ccmgr_server *server);
void ccmgr_server_free(struct ccmgr_server *server);

/*
 * Replaces the file with `content`, keeping its owner and mode, and advises a restart
 * if a reload will not be enough. Returns 0, or -1 after logging an error.
 */
int ccmgr_server_write(const struct machine *machine, struct ccmgr_server *server);

/* Returns the PID of ccmgr's main process, or 0 if it is not running. */
int ccmgr_server_pid(const struct machine *machine);

/*
 * Waits for up to 10 s while ccmgr runs but does not listen yet. During its
 * start it writes back the file that it has read, which would undo an edit.
 */
void ccmgr_server_await_start(const struct machine *machine);

/*
 * Makes ccmgr reload its file, which logs nobody out. Returns true if it has reloaded,
 * or is not running and so will read the file at startup. Otherwise it returns false,
 * and logs an error unless services are to be left alone.
 */
bool
ccmgr_server_reload(const struct machine *machine, const struct ccmgr_server *server);

#endif
