#include "preflight/web_ui_ports.h"

#include "base/listener.h"
#include "base/network.h"
#include "clustercontrol/ui.h"
#include "programs/ccmgr_server.h"

/* Another web server may stand in front of ccmgr. */
static bool
leads_to_a_server(
    const struct cluster *cluster, const struct node *self, int own_http_port)
{
	struct ports ports =
	    cluster_ports(cluster, PORT_UI | PORT_SERVICE | PORT_UI_TLS);

	FOR_EACH_IN (port, &ports)
		if (*port != own_http_port && listener_is_there(&self->address, *port))
			return true;
	return false;
}

static bool
web_ui_lacks_tls(const struct cluster *cluster, const struct node *self)
{
	const struct forward *first = cluster->forwards.at;
	char location[UI_LOCATION_MAX];

	return first->found && *cluster->certificate &&
	       !listener_is_there(&self->address, UI_TLS_PORT) &&
	       listener_is_there(&self->address, first->port) &&
	       network_has(&self->address) &&
	       ui_probe(&self->address, first->port, false, location) == UI_HTTP;
}

/*
 * Only a node can find this out. A ccmgr that is installed speaks TLS once it is
 * started.
 */
bool
web_ui_needs_plain_forward(const struct cluster *cluster)
{
	if (file_exists(CCMGR_FILE))
		return false;
	FOR_EACH_NODE (node, cluster)
		if (web_ui_lacks_tls(cluster, node))
			return true;
	return false;
}

void
web_ui_check(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, struct place place, struct problems *problems)
{
	const struct forward *first = cluster->forwards.at;
	AUTO(ccmgr_server) server = {0};
	bool has_certificate = *cluster->certificate;

	ccmgr_server_read(machine, &server);
	if (server.fault || !listener_is_there(&self->address, server.port)) {
		if (web_ui_lacks_tls(cluster, self))
			problem_warning(problems, place,
			    "users are sent to port 443, but this node serves only plain HTTP at port 80: "
			    "if that is the web UI, write \"forward = " WEB_UI_PLAIN_FORWARD
			    "\" in section [ui] on all nodes");
		return;
	}
	if (!leads_to_a_server(cluster, self, server.http_port))
		problem_error(problems, place,
		    "the web UI of this node listens on port %d, to which no forward "
		    "leads: write \"forward = %d:%d\" in section [ui] on all nodes",
		    server.port, first->listen, server.port);
	else if (first->found && !has_certificate &&
		 !listener_is_there(&self->address, first->port))
		problem_warning(problems, place,
		    "the web UI of this node does not listen on port %d, so http:// does not work at the virtual IP: "
		    "write \"forward = %d:%d\" in section [ui] on all nodes",
		    first->port, first->listen, server.port);
	if (*server.conf->server_name && !has_certificate)
		problem_warning(problems, place,
		    "the web UI uses Let's Encrypt, and refuses browsers that do not ask for "
		    "one of its names (%s): point such a name at the virtual IP, or set certificate",
		    server.conf->server_name);
}
