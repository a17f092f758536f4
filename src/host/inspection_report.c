#include "host/inspection_report.h"

#include <fcntl.h>
#include <sys/file.h>
#include <time.h>

#include "base/file.h"
#include "base/member.h"

#define REPORT_FILE RUNTIME_DIRECTORY "/inspection.json"

void
inspection_request(const char *root)
{
	int fd = open(BELOW(root, INSPECTION_DUE_FILE),
	    O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);

	if (fd >= 0)
		close(fd);
}

int
inspection_report_write(
    const char *root, const struct cluster *cluster, json_t *findings)
{
	json_auto_t *report =
	    json_pack("{s:I, s:s, s:O}", "updated", (json_int_t)time(NULL), "checksum",
		cluster->checksum, "findings", findings);
	AUTO_CLOSE int lock =
	    open(BELOW(root, RUNTIME_DIRECTORY), O_RDONLY | O_CLOEXEC);

	/* Another inspection is writing the same. */
	if (flock(lock, LOCK_EX | LOCK_NB) < 0)
		return 0;
	return members_write(BELOW(root, REPORT_FILE), report);
}

json_t *
inspection_report_read(const char *root, const struct cluster *cluster)
{
	json_auto_t *report = members_read(BELOW(root, REPORT_FILE));
	json_t *findings = member(report, "findings");

	if (!json_is_array(findings) ||
	    !member_is(report, "checksum", cluster->checksum) ||
	    llabs(time(NULL) - member_integer(report, "updated")) >
		2LL * INSPECTION_SECONDS)
		return json_array();
	return json_incref(findings);
}

void
inspection_report_discard(const char *root)
{
	unlink(BELOW(root, REPORT_FILE));
}
