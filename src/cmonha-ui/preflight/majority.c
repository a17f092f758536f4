#include "preflight/majority.h"

#include "base/file.h"
#include "cluster/keys.h"
#include "clustercontrol/cmon_env.h"
#include "clustercontrol/rpc.h"
#include "overview/cluster_state.h"

/* Every command comes here, and only a warning depends on the answer. */
#define QUERY_MS 500

static struct reply
ask_controller(const struct cluster *cluster, const char *path)
{
	const struct endpoint own = {
	    .address = address_loopback, .port = cluster->rpc_port, .tls = true};
	struct transfer request = {0};
	struct reply reply;

	rpc_prepare(&request, &own, path, QUERY_MS);
	transfer_perform(&request);
	reply = rpc_result(&request);
	transfer_clear(&request);
	return reply;
}

/* Before the first apply no check runs, so the local controller is asked instead. */
static bool
runs_as_pool(const struct cluster *cluster)
{
	AUTO_ANSWERS(answers);
	struct reply reply;
	enum mode mode;

	query_nodes(cluster, QUERY_MS, -1, answers);
	mode = cluster_state_find(cluster, answers).mode;
	if (mode == MODE_HA || mode == MODE_POOL)
		return mode == MODE_POOL;
	if (ask_controller(cluster, RPC_PING).role != ROLE_UNKNOWN)
		return false;
	reply = ask_controller(cluster, RPC_INFO);
	return !reply.shows_ha && (*reply.pool_id || reply.pool_size);
}

void
majority_check(const struct machine *machine, const struct cluster *cluster,
    const struct local_addresses *addresses, struct problems *problems)
{
	AUTO(text) defaults = {0};
	struct cmon_env options;
	const char *reason;

	if (cluster_count(cluster, NODE_CONTROLLER) != 2 || !cluster->quorum ||
	    cluster->show == SHOW_ANY)
		return;
	file_read_below(machine->root, CMON_ENV_FILE, &defaults);
	cmon_env_parse(&defaults, &options);
	if (options.pool == POOL_ON ||
	    (machine->services &&
		cluster_find_self(cluster, NULL, addresses, &reason) &&
		runs_as_pool(cluster)))
		return;
	problem_warning(problems, key_place(cluster, SECTION_CHECK, "quorum"),
	    "with two controllers the loss of one leaves no majority, and so no leader: add a third one, or set quorum = no");
}
