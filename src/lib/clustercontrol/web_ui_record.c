#include "clustercontrol/web_ui_record.h"

#include <stdio.h>

#include "base/file.h"
#include "base/process.h"
#include "base/value.h"

void
web_ui_record_read(const char *root, struct web_ui_record *record)
{
	AUTO(text) content = {0};
	AUTO_FREE char *state = NULL, *pid = NULL, *name = NULL, *registration = NULL;
	int64_t number = 0;

	*record = (struct web_ui_record){.stale_pid = 0};
	if (file_read_below(root, WEB_UI_RECORD_FILE, &content) < 0)
		return;
	state = copy_first_line(text_string(&content));
	pid = copy_first_line(text_find_directive(&content, "stale-pid"));
	name = copy_first_line(text_find_directive(&content, "server-name"));
	registration = copy_first_line(text_find_directive(&content, "registration"));
	snprintf(record->registration, sizeof(record->registration), "%s",
	    registration ? registration : "");
	snprintf(record->state, sizeof(record->state), "%s", state);
	snprintf(
	    record->server_name, sizeof(record->server_name), "%s", name ? name : "");
	record->needs_action = text_find_directive(&content, "astray") != NULL;
	record->is_confirmed = text_find_directive(&content, "confirmed") != NULL;
	if (pid && !value_number(pid, 1, PID_LAST, &number))
		record->stale_pid = (int)number;
}

void
web_ui_record_write(const struct web_ui_record *record, struct text *content)
{
	text_addf(content, "%s\n", record->state);
	if (record->needs_action)
		text_addf(content, "astray yes\n");
	if (record->is_confirmed)
		text_addf(content, "confirmed yes\n");
	if (record->stale_pid)
		text_addf(content, "stale-pid %d\n", record->stale_pid);
	if (*record->registration)
		text_addf(content, "registration %s\n", record->registration);
	if (*record->server_name)
		text_addf(content, "server-name %s\n", record->server_name);
}
