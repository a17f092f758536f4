/*
 * What root has found out about the web UI server of this node, whose own file is not
 * for the check's user to read.
 */
#ifndef CMONHA_PROBE_WEB_UI_H
#define CMONHA_PROBE_WEB_UI_H

#include "base/paths.h"
#include "base/text.h"

/* Earlier versions read only its first line, which is `state`. */
#define WEB_UI_FILE STATE_DIRECTORY "/web-ui"

#define WEB_UI_FOLLOWS "follows the leader"

struct web_ui {
	char state[384]; /* WEB_UI_FOLLOWS, or why it does not; "": not known */
	/* It could follow, so an administrator has something to do. */
	bool is_astray;
	/* It has loaded its file on request; some versions noted the state unasked. */
	bool is_confirmed;
	int stale_pid; /* this process has not loaded its changed file; 0: none */
	/*
	 * Of its first administrator: "open" to anybody, "closed", or "" if not known.
	 */
	char registration[8];
	char server_name[256]; /* that TLS clients must ask for; "": any */
};

/* Reads the file of the machine below `root`. Without it all members are empty. */
void web_ui_read(const char *root, struct web_ui *web_ui);

/* Appends the text of the file. */
void web_ui_write(const struct web_ui *web_ui, struct text *content);

#endif
