#include <stdio.h>

#include "apply/context.h"
#include "cli/command.h"
#include "cli/verify.h"

int
command_check(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = NULL;
	struct arguments own = *arguments;
	int status;

	/* Also beside --config, which wrappers add to every command. */
	if (own.words.count)
		own.config = own.words.at[0];
	context = context_create(&own);
	status = own.live ? context_find_self(context) : context_read(context);
	if (status == 0 && own.live)
		status = context_plan(context, context->self, false);
	if (status == 0 && own.live)
		status = context_preflight(context);
	if (status == 0 && own.live && !*context->machine.root)
		verify_print_host_security(context);
	if (status == 0)
		printf("%s: %zu node%s, no errors\n", context->file,
		    context->cluster.node_count,
		    context->cluster.node_count == 1 ? "" : "s");
	return status;
}
