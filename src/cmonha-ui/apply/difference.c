#include "apply/difference.h"

#include <sys/mman.h>
#include <sysexits.h>

#include "base/file.h"
#include "base/process.h"

#define DIFF_MS 10000

/*
 * Returns the descriptor of an in-memory file that holds the masked text and that a
 * child inherits, so passwords are neither written to the disk nor shown. `before` is
 * passed to passwords_mask().
 */
static int
mask_in_memory(const char *target, const struct text *text, const struct text *before)
{
	int fd = memfd_create("cmonha-ui", 0);
	AUTO(text) masked = {0};

	if (text)
		passwords_mask(target, text, before, &masked);
	if (fd < 0 || file_write_descriptor(fd, &masked) < 0)
		log_fatal(EX_OSERR, "cannot write to memory");
	return fd;
}

void
difference_format(const struct difference *difference, struct text *text)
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

	if (result.end == PROCESS_EXITED && result.status <= 1)
		text_add(text, &result.output);
	else
		text_addf(text, "%s differs\n", target);
}
