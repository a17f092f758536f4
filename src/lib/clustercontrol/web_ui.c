#include "clustercontrol/web_ui.h"

#include <stdio.h>

#include "base/file.h"
#include "base/process.h"
#include "base/value.h"

void
web_ui_read(const char *root, struct web_ui *web_ui)
{
	AUTO(text) content = {0};
	AUTO_FREE char *state = NULL, *pid = NULL, *name = NULL, *registration = NULL;
	int64_t number = 0;

	*web_ui = (struct web_ui){.stale_pid = 0};
	if (file_read_below(root, WEB_UI_FILE, &content) < 0)
		return;
	state = copy_first_line(text_string(&content));
	pid = copy_first_line(text_find_directive(&content, "stale-pid"));
	name = copy_first_line(text_find_directive(&content, "server-name"));
	registration = copy_first_line(text_find_directive(&content, "registration"));
	snprintf(web_ui->registration, sizeof(web_ui->registration), "%s",
	    registration ? registration : "");
	snprintf(web_ui->state, sizeof(web_ui->state), "%s", state);
	snprintf(
	    web_ui->server_name, sizeof(web_ui->server_name), "%s", name ? name : "");
	web_ui->is_astray = text_find_directive(&content, "astray") != NULL;
	web_ui->is_confirmed = text_find_directive(&content, "confirmed") != NULL;
	if (pid && !value_number(pid, 1, PID_LAST, &number))
		web_ui->stale_pid = (int)number;
}

void
web_ui_write(const struct web_ui *web_ui, struct text *content)
{
	text_addf(content, "%s\n", web_ui->state);
	if (web_ui->is_astray)
		text_addf(content, "astray yes\n");
	if (web_ui->is_confirmed)
		text_addf(content, "confirmed yes\n");
	if (web_ui->stale_pid)
		text_addf(content, "stale-pid %d\n", web_ui->stale_pid);
	if (*web_ui->registration)
		text_addf(content, "registration %s\n", web_ui->registration);
	if (*web_ui->server_name)
		text_addf(content, "server-name %s\n", web_ui->server_name);
}
