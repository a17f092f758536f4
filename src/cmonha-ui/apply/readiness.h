/*
 * Whether the services serve what was planned. They are queried, because a reload that
 * systemctl reports as successful may have left an old process serving.
 */
#ifndef CMONHA_APPLY_READINESS_H
#define CMONHA_APPLY_READINESS_H

#include <jansson.h>
#include <sys/types.h>

#include "plan/plan.h"
#include "deploy/machine.h"

#define READINESS_MS 5000

/*
 * Whether the service needs a reload even if the plan changes none of its files, as
 * after the restore of a backup. To be asked before the files are switched.
 */
bool readiness_runs_other_files(
    const struct machine *machine, const struct plan *plan, enum service service);

/*
 * The process that answers for the service, by which a later one can be told from it: a
 * HAProxy that cannot bind a port goes on with its old worker. 0 if there is none, it
 * is not known, or the service's process stays when it reads a change (keepalived).
 * `check_port`: where cmonhachk listens now.
 */
pid_t readiness_process(const struct machine *machine, const struct plan *plan,
    enum service service, int check_port);

/*
 * Queries the service until it serves the plan, at most for `milliseconds`, by a
 * process other than `before` (0: by any). A warning says if an administrator's
 * template has removed what proves it. 0, or -1 after a message with the reason.
 */
int readiness_service(const struct machine *machine, const struct plan *plan,
    enum service service, pid_t before, int milliseconds);

/*
 * Waits, at most for `milliseconds`, until every virtual IP accepts a connection from
 * the node's address `own`, and reports if one does not: no reason to roll back, since
 * the other nodes may not have been applied yet.
 */
void readiness_vips(const struct address *own, const struct prefix_list *vips, int port,
    int milliseconds);

/*
 * Waits, at most for `milliseconds`, until this node's check reports that its web UI
 * reaches the leader. The proxies need that moment to notice the node, and a shared
 * login that comes sooner gets no session there.
 */
void readiness_web_ui(const struct plan *plan, int milliseconds);

/*
 * Waits, at most for `milliseconds`, until cmonhachk no longer answers. xinetd leaves
 * it running; a request makes it notice that its cluster file is gone, and exit. 0, or
 * -1 after a message if it goes on.
 */
int readiness_check_stopped(const struct address *address, int port, int milliseconds);

/*
 * Waits, at most for `milliseconds`, until nothing listens on the port: xinetd closes
 * it some time after its reload, and the cmonhachk that it started after the next
 * request. Port 0: returns at once.
 */
void readiness_port_free(int port, int milliseconds);

/*
 * What cmonhachk reports at /status: a JSON object, which the caller frees with
 * json_decref(); or NULL, and `reason` (a static string, or strerror's) if it does not
 * answer within `milliseconds`.
 */
json_t *readiness_query_check(
    const struct address *address, int port, int milliseconds, const char **reason);

/* Whether a check answers at this port of loopback within `milliseconds`. */
bool readiness_check_is_alive(int port, int milliseconds);

#endif
