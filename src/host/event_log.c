#include "host/event_log.h"

#include <fcntl.h>
#include <time.h>

#include "base/file.h"
#include "base/member.h"

#define OLDER    ".1"
#define TEXT_MAX 200

int64_t
event_log_time(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

json_t *
event_log_make(const char *kind, const char *node, const char *observer)
{
	return json_pack("{s:I, s:s, s:s?, s:s}", "time_ms",
	    (json_int_t)event_log_time(), "kind", kind, "node", node, "observer",
	    observer);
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
event_log_append(const char *path, const struct text *line)
{
	AUTO_CLOSE int fd = -1;
	AUTO(text) bytes = {0};
	struct stat status;
	char last = '\n';

	if (file_make_parents(path) < 0)
		return -1;
	if (stat(path, &status) == 0 &&
	    (size_t)status.st_size + line->length >= EVENT_LOG_LIMIT &&
	    file_rename(path, PATH("%s" OLDER, path)) < 0)
		return -1;
	fd = open(path, O_RDWR | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0644);
	if (fd < 0 || fstat(fd, &status) < 0 ||
	    (status.st_size > 0 && pread(fd, &last, 1, status.st_size - 1) < 0))
		return log_warn("%s: cannot record an event", path);
	/* A line that was torn must not take the next one with it. */
	text_addf(&bytes, "%s%s", last == '\n' ? "" : "\n", text_string(line));
	errno = ENOSPC; /* A short write sets none. */
	if (write(fd, bytes.data, bytes.length) != (ssize_t)bytes.length ||
	    fsync(fd) < 0)
		return log_warn("%s: cannot record an event", path);
	return 0;
}

void
event_log_record(const json_t *event)
{
	AUTO(text) line = {0};

	members_print(&line, event, JSON_COMPACT);
	event_log_append(EVENT_LOG_COMMANDS, &line);
}

void
event_log_insert(json_t *events, json_t *event)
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

/* From its end, since /status wants only a few. Returns how many it has prepended. */
static size_t
read_backwards(const char *path, size_t count, json_t *events)
{
	AUTO(text) content = {0};
	size_t found = 0;

	file_read(path, EVENT_LOG_LIMIT, &content);
	for (size_t end = content.length; end > 0 && found < count;) {
		const char *newline = memrchr(content.data, '\n', end - 1);
		size_t begin = newline ? (size_t)(newline + 1 - content.data) : 0;
		json_auto_t *event =
		    json_loadb(content.data + begin, end - begin, 0, NULL);

		if (member_integer(event, "time_ms") > 0 &&
		    member_text(event, "kind")) {
			json_array_insert(events, 0, event);
			found++;
		}
		end = begin;
	}
	return found;
}

json_t *
event_log_read(const char *root, size_t count)
{
	static const char *const logs[] = {EVENT_LOG_COMMANDS, EVENT_LOG_WATCHER};
	json_t *events = json_array();

	FOR_EACH_OF (log, logs) {
		json_auto_t *own = json_array();
		size_t found = read_backwards(BELOW(root, *log), count, own);

		if (found < count)
			read_backwards(
			    PATH("%s%s" OLDER, root, *log), count - found, own);
		FOR_EACH_ITEM (event, own)
			event_log_insert(events, event);
	}
	while (json_array_size(events) > count)
		json_array_remove(events, 0);
	return events;
}
