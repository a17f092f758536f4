#include <sysexits.h>

#include "apply/context.h"
#include "apply/recovery.h"
#include "apply/transaction.h"
#include "base/member.h"
#include "cli/command.h"
#include "fleet/kept_keys.h"
#include "overview/query.h"
#include "plan/applied.h"

#define QUERY_MS 1000

/*
 * The other nodes find the leader by its check. A package must be removable all the
 * same.
 */
static void
warn_if_leader(const struct machine *machine)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	const struct cluster *cluster = &applied->cluster;
	AUTO(text) others = {0};
	AUTO_ANSWERS(answers);

	if (!applied->self)
		return;
	query_nodes(cluster, QUERY_MS, -1, answers);
	for (size_t i = 0; i < cluster->node_count; i++)
		if (answers[i].status && &cluster->nodes[i] != applied->self)
			text_add_item(&others, cluster->nodes[i].name);
	if (others.length && member_is(answers[applied->self - cluster->nodes].status,
				 "claim", "leader"))
		log_warnx(
		    "this node is the leader, and the others (%s) cannot find it without "
		    "cmonha-ui. Their users and the virtual IP get no data until another "
		    "controller leads (\"systemctl restart cmon\" here), or cmonha-ui is "
		    "removed there too. This node's own web UI keeps working",
		    others.data);
}

int
command_remove(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = context_create(&arguments->inputs);
	bool image = *context->machine.root;
	int status = context_require_root(context, "remove");

	if (status == 0)
		status = context_lock(context);
	if (status == 0 &&
	    recovery_run(&context->machine, WHOLE_SCOPE) == RECOVERY_FAILED && image)
		status = EX_UNAVAILABLE;
	if (status == 0 && context->machine.services)
		warn_if_leader(&context->machine);
	/* On this machine services were stopped: a package must be removable now. */
	if (status == 0 && apply_remove(&context->machine) != APPLY_DONE)
		status = image ? EX_SOFTWARE : 0;
	if (status == 0)
		kept_keys_settle(&context->machine);
	return status;
}
