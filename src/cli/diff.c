#include <errno.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sysexits.h>
#include <unistd.h>

#include "apply/context.h"
#include "apply/recovery.h"
#include "apply/transaction.h"
#include "base/file.h"
#include "base/process.h"
#include "cli/command.h"

#define DIFF_MS 10000

/*
 * A file in memory that a child inherits: passwords are not written to the disk, and
 * not shown. `before` as for passwords_mask().
 */
static int
mask_in_memory(const char *target, const struct text *text, const struct text *before)
{
	int fd = memfd_create("cmonha-ui", 0);
	AUTO(text) masked = {0};

	if (text)
		passwords_mask(target, text, before, &masked);
	if (fd < 0 ||
	    write(fd, text_string(&masked), masked.length) != (ssize_t)masked.length)
		log_fatal(EX_OSERR, "cannot write to memory");
	return fd;
}

static void
print_difference(void *context, const struct difference *difference)
{
	const char *target = difference->target;
	AUTO_CLOSE int before = mask_in_memory(target, difference->before, NULL);
	AUTO_CLOSE int after =
	    mask_in_memory(target, difference->after, difference->before);
	AUTO(process_result) result = process_capture(
	    ARGV("diff", "-u", "--label", difference->before ? target : "/dev/null",
		"--label", difference->after ? target : "/dev/null",
		PATH("/proc/self/fd/%d", before), PATH("/proc/self/fd/%d", after)),
	    DIFF_MS);

	(void)context;
	if (result.end == PROCESS_EXITED && result.status <= 1)
		fputs(text_string(&result.output), stdout);
	else
		printf("%s differs\n", target);
}

int
command_diff(const struct arguments *arguments)
{
	AUTO_CONTEXT *context = context_create(&arguments->inputs);
	int differences = 0;
	int status = context_find_self(context);

	if (status == 0)
		status = context_plan(context, context->self, FOR_PREVIEW);
	if (status == 0)
		differences = apply_differences(
		    &context->machine, &context->plan, print_difference, NULL);
	if (differences < 0)
		status = errno == EACCES || errno == EPERM ? EX_NOPERM : EX_UNAVAILABLE;
	if (status == 0 && recovery_is_interrupted(&context->machine)) {
		log_warnx(RECOVERY_INTERRUPTED);
		status = 1;
	}
	if (status == 0 && differences > 0)
		status = 1;
	return status;
}
