#include "host/inspection_report.h"

#include <fcntl.h>
#include <time.h>

#include "base/file.h"
#include "base/member.h"

#define REPORT_FILE     RUNTIME_DIRECTORY "/inspection.json"
#define PUBLISH_LOCK    RUNTIME_DIRECTORY "/publish.lock"
#define LAST_APPLY_FILE RUNTIME_DIRECTORY "/inspection-era"

void
inspection_request(const char *root)
{
	int fd = open(BELOW(root, INSPECTION_DUE_FILE),
	    O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);

	if (fd >= 0)
		close(fd);
}

/* The directory is missing on a node whose services have never run. */
static void
renew_stamp(const char *root, const char *file)
{
	if (file_exists(BELOW(root, RUNTIME_DIRECTORY)))
		file_replace(BELOW(root, file), &(struct text){0}, 0644);
}

void
inspection_mark_done(const char *root)
{
	renew_stamp(root, INSPECTION_DONE_FILE);
}

uint64_t
inspection_last_apply(const char *root)
{
	return file_stamp(BELOW(root, LAST_APPLY_FILE));
}

int
inspection_publish(const char *root, const char *file, const json_t *value)
{
	AUTO_CLOSE int lock = file_lock(BELOW(root, PUBLISH_LOCK));

	/*
	 * Without the lock, either no service runs or another process is publishing.
	 * The next inspection then writes the file.
	 */
	return lock < 0 ? 0 : members_write(BELOW(root, file), value);
}

int
inspection_report_write(const char *root, const struct cluster *cluster,
    uint64_t last_apply, json_t *findings)
{
	json_auto_t *report = json_pack("{s:I, s:s, s:I, s:O}", "updated",
	    (json_int_t)time(NULL), "checksum", cluster->checksum, "era",
	    (json_int_t)last_apply, "findings", findings);

	return inspection_publish(root, REPORT_FILE, report);
}

json_t *
inspection_report_read(const char *root, const struct cluster *cluster)
{
	json_auto_t *report = members_read(BELOW(root, REPORT_FILE));
	json_t *findings = member(report, "findings");

	if (!json_is_array(findings) ||
	    !member_is(report, "checksum", cluster->checksum) ||
	    member_integer(report, "era") != (json_int_t)inspection_last_apply(root) ||
	    llabs(time(NULL) - member_integer(report, "updated")) >
		2LL * INSPECTION_SECONDS)
		return json_array();
	return json_incref(findings);
}

void
inspection_report_discard(const char *root)
{
	unlink(BELOW(root, REPORT_FILE));
	renew_stamp(root, LAST_APPLY_FILE);
	inspection_request(root);
}
