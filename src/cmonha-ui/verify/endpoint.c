#include "base/network.h"
#include "verify/verification.h"

struct endpoint
verify_endpoint(const struct cluster *cluster, const struct address *address, int port)
{
	AUTO_FREE struct local_addresses *local = allocate(sizeof(*local));
	struct endpoint endpoint = {.address = *address, .port = port};
	const struct address *source;

	network_local_addresses(local);
	source = cluster_source(cluster, local, address);
	if (source)
		endpoint.source = *source;
	return endpoint;
}
