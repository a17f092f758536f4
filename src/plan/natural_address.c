#include "plan/natural_address.h"

struct natural_address
natural_address_find(const struct cluster *cluster)
{
	struct natural_address natural = {NULL, NULL};

	for (size_t i = cluster->forwards.count; i-- > 0;) {
		const struct forward *forward = &cluster->forwards.at[i];

		if (forward->bytes)
			continue;
		natural.http = forward;
		if (forward->found || !forward->http || *cluster->certificate)
			natural.tls = forward;
	}
	if (cluster_uses_port(cluster, UI_TLS_PORT) ||
	    cluster_uses_port(cluster, NATURAL_TLS_PORT))
		natural.tls = NULL;
	if (cluster_uses_port(cluster, 80) ||
	    cluster_uses_port(cluster, NATURAL_HTTP_PORT))
		natural.http = NULL;
	return natural;
}
