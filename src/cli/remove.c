#include <sysexits.h>

#include "apply/context.h"
#include "apply/recovery.h"
#include "apply/transaction.h"
#include "cli/command.h"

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
	/* On this machine services were stopped: a package must be removable now. */
	if (status == 0 && apply_remove(&context->machine) != APPLY_DONE)
		status = image ? EX_SOFTWARE : 0;
	return status;
}
