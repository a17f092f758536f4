#include "host/event_log.h"

#include <fcntl.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "base/network.h"

#define OLDER    ".1"
#define TEXT_MAX 200
/* Every line that we write begins with this text. */
#define TIME_FIRST "{\"time_ms\":"

static const char *const all_logs[] = {
    EVENT_LOG_COMMANDS, EVENT_LOG_WATCHER, EVENT_LOG_OUTAGES, EVENT_LOG_SPARE};

json_t *
event_log_make(const char *kind, const char *node, const char *observer)
{
	return json_pack("{s:I, s:s, s:s?, s:s}", "time_ms", (json_int_t)clock_wall(),
	    "kind", kind, "node", node, "observer", observer);
}

void
event_log_set_text(json_t *event, const char *name, const char *text)
{
	AUTO_FREE char *cut = NULL;

	if (!text || !*text)
		return;
	cut = format_string(
	    "%.*s%s", TEXT_MAX, text, strlen(text) > TEXT_MAX ? "..." : "");
	member_set_string(event, name, text_make_printable(cut));
}

const char *
event_log_author(void)
{
	/* "apply --cluster" passes the first one to the other nodes. */
	const char *const names[] = {
	    getenv("CMONHA_UI_AUTHOR"), getenv("SUDO_USER"), getlogin()};

	FOR_EACH_OF (name, names)
		if (*name && **name)
			return *name;
	return "root";
}

int
event_log_write(const char *path, const struct text *lines)
{
	AUTO_CLOSE int fd = -1;
	AUTO(text) bytes = {0};
	struct stat status;
	char last = '\n';

	if (file_make_parents(path) < 0)
		return -1;
	fd = open(path, O_RDWR | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (fd < 0 || fstat(fd, &status) < 0 ||
	    (status.st_size > 0 && pread(fd, &last, 1, status.st_size - 1) < 0))
		return log_warn("%s: cannot record an event", path);
	/* A truncated last line must not corrupt the next one. */
	text_addf(&bytes, "%s%s", last == '\n' ? "" : "\n", text_string(lines));
	errno = ENOSPC; /* A short write does not set errno. */
	if (write(fd, bytes.data, bytes.length) != (ssize_t)bytes.length ||
	    fsync(fd) < 0)
		return log_warn("%s: cannot record an event", path);
	return 0;
}

int
event_log_append(const char *path, const struct text *lines)
{
	struct stat status;

	if (stat(path, &status) == 0 &&
	    (size_t)status.st_size + lines->length >= EVENT_LOG_LIMIT &&
	    file_rename(path, PATH("%s" OLDER, path)) < 0)
		return -1;
	return event_log_write(path, lines);
}

void
event_log_keep(const char *path, const struct text *line)
{
	if (event_log_append(path, line) < 0)
		event_log_append(EVENT_LOG_SPARE, line);
}

void
event_log_record(const json_t *event, const struct address *observer)
{
	AUTO(text) line = {0};

	if (!network_has(observer))
		return;
	members_print(&line, event, JSON_COMPACT);
	event_log_keep(EVENT_LOG_COMMANDS, &line);
}

/* Inserts the event after all that are not later. */
static void
insert(json_t *events, json_t *event)
{
	json_int_t time = member_integer(event, "time_ms");
	size_t low = 0, high = json_array_size(events);

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (member_integer(json_array_get(events, middle), "time_ms") > time)
			high = middle;
		else
			low = middle + 1;
	}
	json_array_insert(events, low, event);
}

/*
 * Reads the file from its end, since /status needs only a few events. Prepends them
 * until there are `count`.
 */
static void
read_backwards(const char *path, size_t count, json_t *events)
{
	AUTO(text) content = {0};

	file_read(path, EVENT_LOG_LIMIT, &content);
	for (size_t end = content.length; end > 0 && json_array_size(events) < count;) {
		const char *newline = memrchr(content.data, '\n', end - 1);
		size_t begin = newline ? (size_t)(newline + 1 - content.data) : 0;
		json_auto_t *event =
		    json_loadb(content.data + begin, end - begin, 0, NULL);

		if (member_integer(event, "time_ms") > 0 && member_text(event, "kind"))
			json_array_insert(events, 0, event);
		end = begin;
	}
}

json_t *
event_log_read(const char *root, size_t count)
{
	json_t *events = json_array();

	FOR_EACH_OF (log, all_logs) {
		json_auto_t *own = json_array();

		read_backwards(BELOW(root, *log), count, own);
		if (json_array_size(own) < count)
			read_backwards(PATH("%s%s" OLDER, root, *log), count, own);
		FOR_EACH_ITEM (event, own)
			insert(events, event);
	}
	while (json_array_size(events) > count)
		json_array_remove(events, 0);
	return events;
}

static bool
is_wanted(const struct event_scan *scan, int64_t time)
{
	return time > 0 && time >= scan->since && time < scan->until;
}

void
event_log_scan_file(const char *path, const struct event_scan *scan)
{
	AUTO(text) content = {0};

	file_read(path, FILE_LIMIT, &content);
	for (size_t begin = 0, length; begin < content.length; begin += length + 1) {
		const char *line = content.data + begin;
		const char *newline = memchr(line, '\n', content.length - begin);
		json_auto_t *event = NULL;

		length = newline ? (size_t)(newline - line) : content.length - begin;
		/* Parsing takes most of the time. */
		if (starts_with(line, TIME_FIRST) &&
		    !is_wanted(scan, strtoll(line + strlen(TIME_FIRST), NULL, 10)))
			continue;
		event = json_loadb(line, length, 0, NULL);
		if (is_wanted(scan, member_integer(event, "time_ms")))
			scan->take(event, scan->context);
	}
}

void
event_log_scan_rotated(const char *path, const struct event_scan *scan)
{
	event_log_scan_file(PATH("%s" OLDER, path), scan);
	event_log_scan_file(path, scan);
}

void
event_log_scan(const char *root, const struct event_scan *scan)
{
	FOR_EACH_OF (log, all_logs)
		event_log_scan_rotated(BELOW(root, *log), scan);
}

uint64_t
event_log_stamp(const char *root)
{
	uint64_t stamp = 0;

	FOR_EACH_OF (log, all_logs)
		stamp ^= file_stamp(BELOW(root, *log));
	return stamp;
}
