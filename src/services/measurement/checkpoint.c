#include "measurement/checkpoint.h"

#include <fcntl.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "host/event_log.h"

/*
 * This file has the current span. Its modification time is the span's end, so extending
 * the span writes no data.
 */
#define SPAN_FILE RECORDS_DIRECTORY "/current"
/* The unit deletes this marker whenever the process ends, except at a shutdown. */
#define RUNNING_FILE RECORDS_DIRECTORY "/running"

bool
checkpoint_was_running(void)
{
	return file_exists(RUNNING_FILE);
}

json_t *
checkpoint_recover(void)
{
	json_auto_t *saved = members_read(SPAN_FILE);
	struct span span = span_from_json(saved);
	struct stat status;
	int64_t end;

	if (!span.result || stat(SPAN_FILE, &status) < 0)
		return NULL;
	end = clock_milliseconds(status.st_mtim);
	/* A file that was copied or restored may have any modification time. */
	if (end > span.end && end <= span.begin + 2 * SPAN_LONGEST_MS)
		span.end = end;
	return span_to_json(&span, member_string(saved, "observer"));
}

void
checkpoint_save(const json_t *record)
{
	static struct span tried;
	static bool is_saved;
	struct span span = span_from_json(record);
	const struct timespec end = {span.end / 1000, span.end % 1000 * 1000000};

	if (span.begin != tried.begin || span.result != tried.result) {
		tried = span;
		is_saved = members_write(SPAN_FILE, record) == 0;
		/* An outdated span would make the next downtime begin too early. */
		if (!is_saved)
			file_remove(RUNNING_FILE);
		else if (!file_exists(RUNNING_FILE))
			file_replace(RUNNING_FILE, &(struct text){0}, 0644);
	}
	if (is_saved)
		utimensat(AT_FDCWD, SPAN_FILE, (const struct timespec[]){end, end}, 0);
}
