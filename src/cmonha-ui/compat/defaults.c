#include "compat/defaults.h"

#include "base/network.h"
#include "host/ports.h"
#include "plan/applied.h"
#include "plan/plan.h"

/*
 * Version 0.1.0 trusted every listener. On a controller, the current listeners are
 * those of the controller and the web UI, so their users are recorded.
 */
static void
add_listener_users(const struct machine *machine, struct text *defaults)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	AUTO_FREE struct local_addresses *addresses = allocate(sizeof(*addresses));
	const struct node *self = applied->self;
	AUTO(text) users = {0};
	const char *reason;

	if (!self && network_local_addresses(addresses) == 0)
		self = cluster_find_self(&applied->cluster, NULL, addresses, &reason);
	/* An image does not have the listeners of this host. */
	if (self && (machine->services || !*machine->root))
		ports_add_foreign_users(&applied->cluster, self, &users);
	if (users.length)
		text_addf(defaults, "\n[check]\nlistener_users = %s%s\n",
		    applied->cluster.listener_users, users.data);
}

void
defaults_find(const struct machine *machine, struct text *defaults)
{
	if (file_read_below(machine->root, CLUSTER_DEFAULTS, defaults) < 0 &&
	    !machine_has(machine, NODE_FILE)) {
		text_addf(defaults,
		    "# Made by the upgrade from version 0.1.0, for keys that the "
		    "cluster file lacks.\n\n[ui]\nclient_connections = off\n");
		add_listener_users(machine, defaults);
	}
}
