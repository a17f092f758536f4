#include "deploy/audit.h"

#include <errno.h>
#include <syslog.h>

#include "base/member.h"
#include "host/event_log.h"

#define TAG "cmonha-ui"

/* `machine->services` does not tell, because --no-start clears it on a running host. */
static bool
is_image(const struct machine *machine)
{
	return !machine_at(machine->root).services;
}

/* The text may be invalid UTF-8 here; audit_format_line() repairs that. */
static void
set_text(json_t *object, const char *name, const char *text)
{
	if (text && *text)
		json_object_set_new(object, name, json_string_nocheck(text));
}

static void
set_numbers(json_t *object, const struct audit_entry *entry)
{
	if (entry->generation)
		member_set_integer(object, "generation", entry->generation);
	if (entry->duration_ms)
		member_set_integer(object, "duration_ms", entry->duration_ms);
}

/*
 * JSON escapes the quotes in a user's text, and control characters are replaced, so
 * that such text can neither add a member nor begin another line. The settings come
 * last, because only their values can be so long that a collector cuts the line.
 */
char *
audit_format_line(const struct audit_entry *entry)
{
	json_auto_t *object = json_object();
	AUTO(text) printed = {0};

	set_text(object, "kind", entry->kind);
	set_text(object, "node", entry->self ? entry->self->name : NULL);
	set_text(object, "author", event_log_author());
	set_numbers(object, entry);
	set_text(object, "change", entry->change);
	set_text(object, "reason", entry->reason);
	set_text(object, "trigger", entry->trigger);
	if (json_object_size(entry->settings))
		json_object_set_new(
		    object, "settings", json_deep_copy(entry->settings));
	members_make_printable(object);
	members_print(&printed, object, JSON_COMPACT);
	return copy_first_line(printed.data);
}

void
audit_log(const struct machine *machine, const struct audit_entry *entry)
{
	AUTO_FREE char *line = NULL;

	if (is_image(machine))
		return;
	line = audit_format_line(entry);
	if (log_send(TAG, entry->is_error ? LOG_ERR : LOG_NOTICE, line) < 0)
		log_warnx("warning: this change is missing from syslog (" LOG_SOCKET
			  ": %s): %s",
		    strerror(errno), line);
}

void
audit_log_and_record(
    const struct machine *machine, const struct audit_entry *entry, int64_t time_ms)
{
	const struct node *self = entry->self;
	json_auto_t *event = event_log_make(entry->kind, self->name, self->name);

	if (is_image(machine))
		return;
	/* syslog comes first, since the history waits for the disk. */
	audit_log(machine, entry);
	member_set_integer(event, "time_ms", time_ms);
	set_numbers(event, entry);
	event_log_set_text(event, "change", entry->change);
	event_log_set_text(event, "author", entry->trigger ? NULL : event_log_author());
	event_log_set_text(
	    event, "reason", entry->trigger ? entry->trigger : entry->reason);
	event_log_record(event, &self->address);
}
