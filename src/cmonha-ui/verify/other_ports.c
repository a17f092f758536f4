#include "base/member.h"
#include "base/text.h"
#include "base/waiting.h"
#include "cluster/browsers.h"
#include "clustercontrol/rpc.h"
#include "clustercontrol/timing.h"
#include "overview/cluster_state.h"
#include "verify/verification.h"

/*
 * A controller that listens only on loopback is not offered to the network. Returns the
 * remedy, or NULL if there is no such controller.
 */
static const char *
find_loopback_remedy(const struct verification *verification)
{
	for (size_t i = 0; i < verification->cluster->node_count; i++)
		FOR_EACH_ITEM (
		    problem, member(verification->answers[i].status, "problems"))
			if (member_is(problem, "kind", "loopback"))
				return member_text(problem, "remedy");
	return NULL;
}

static void
try_rpc_address(struct verification *verification, const struct address *vip)
{
	struct endpoint at = verify_endpoint(verification->cluster, vip,
	    verification->facts->has_nft ? verification->cluster->rpc_port
					 : RPC_ADDRESS_PORT);
	struct transfer request = {0};

	at.tls = true;
	rpc_prepare(&request, &at, RPC_PING, REPLY_MS);
	transfer_perform(&request);
	if (rpc_result(&request).is_from_cmon)
		json_array_append_new(verification->seen,
		    json_sprintf("API clients reach a controller at %s:%d",
			ADDRESS_URL(vip), at.port));
	else
		finding_add(verification->findings, "no-service",
		    find_loopback_remedy(verification),
		    "API clients reach no controller at %s:%d, the rpc_address (%s)",
		    ADDRESS_URL(vip), at.port,
		    request.status ? FORMAT("HTTP status %ld", request.status)
				   : curl_easy_strerror(request.code));
	transfer_clear(&request);
}

/* Nothing is sent: the protocol is not known, or a password would be needed. */
static void
try_connection(struct verification *verification, const char *what,
    const struct address *address, int port)
{
	struct endpoint at = verify_endpoint(verification->cluster, address, port);
	struct transfer request = {0};

	curl_easy_setopt(transfer_prepare(&request, &at, "/", VERIFY_MS, 0),
	    CURLOPT_CONNECT_ONLY, 1L);
	transfer_perform(&request);
	if (request.code == CURLE_OK)
		json_array_append_new(
		    verification->seen, json_sprintf("%s accepts connections at %s:%d",
					    what, ADDRESS_URL(address), port));
	else
		finding_add(verification->findings, "no-service", NULL,
		    "%s accepts no connection at %s:%d (%s)", what,
		    ADDRESS_URL(address), port, curl_easy_strerror(request.code));
	transfer_clear(&request);
}

void
verify_other_ports(struct verification *verification)
{
	const struct cluster *cluster = verification->cluster;
	const struct node *self = verification->self;
	const struct cluster_state state =
	    cluster_state_find(cluster, verification->answers);
	const struct prefix_list entrances = cluster_state_entrances(&state);
	WAITING("connections to the other forwarded ports");

	FOR_EACH_IN (vip, &entrances) {
		if (cluster->rpc_address)
			try_rpc_address(verification, &vip->address);
		FOR_EACH_IN (forward, &cluster->forwards)
			if (!browsers_use_forward(forward))
				try_connection(verification, "a /tcp forward",
				    &vip->address, forward->listen);
	}
	/*
	 * Only this node's page is tried, since firewalls need not open its port
	 * between the nodes.
	 */
	if (cluster->stats && self->roles & NODE_PROXY &&
	    cluster->stats_bind != STATS_LOCALHOST)
		try_connection(verification, "this node's cluster page", &self->address,
		    cluster->stats);
}
