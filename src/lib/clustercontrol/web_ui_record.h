/*
 * Root records here what it has found out about this node's web UI server, because the
 * check's user may not read that server's own file.
 */
#ifndef CMONHA_CLUSTERCONTROL_WEB_UI_RECORD_H
#define CMONHA_CLUSTERCONTROL_WEB_UI_RECORD_H

#include "base/paths.h"
#include "base/text.h"

/* The file's first line is `state`. */
#define WEB_UI_RECORD_FILE STATE_DIRECTORY "/web-ui"

#define WEB_UI_FOLLOWS "follows the leader"

struct web_ui_record {
	char state[384]; /* WEB_UI_FOLLOWS, or why it does not; "": not known */
	/* The web UI does not follow the leader although it could. */
	bool needs_action;
	/*
	 * The web UI has loaded its file on request. Some versions recorded the state
	 * without asking it.
	 */
	bool is_confirmed;
	int stale_pid; /* this process has not loaded its changed file; 0: none */
	/*
	 * Registration of the first administrator is "open" to anybody, "closed", or ""
	 * if not known.
	 */
	char registration[8];
	char server_name[256]; /* the name that TLS clients must ask for; "" for any */
};

/* Reads the file of the machine below `root`. Without it all members are empty. */
void web_ui_record_read(const char *root, struct web_ui_record *record);

/* Appends the text of the file. */
void web_ui_record_write(const struct web_ui_record *record, struct text *content);

#endif
