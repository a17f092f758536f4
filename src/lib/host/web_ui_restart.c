#include "host/web_ui_restart.h"

#include <errno.h>
#include <signal.h>

#include "base/file.h"
#include "base/member.h"
#include "base/paths.h"
#include "cluster/finding.h"

/* The file has {pid, url}. It outlasts `remove`, as ccmgr does, but not a reboot. */
#define RECORD_FILE RUNTIME_DIRECTORY "/web-ui-start.json"

#define SENTENCE "the web UI's Kubernetes pages keep the previous controller URL"
#define REMEDY                                                                         \
	"if you use them, run \"systemctl restart cmon-proxy\", which ends the "       \
	"logins on this node"

void
web_ui_restart_record(
    const char *root, pid_t pid, const char *before, const char *after)
{
	const char *path = BELOW(root, RECORD_FILE);
	json_auto_t *earlier = members_read(path);
	json_auto_t *record = member_integer(earlier, "pid") == pid
				  ? json_incref(earlier)
				  : json_pack("{s:i, s:s}", "pid", pid, "url", before);

	if (member_is(record, "url", after)) {
		unlink(path);
		return;
	}
	log_info(SENTENCE ": " REMEDY);
	if (file_make_parents(path) == 0)
		members_write(path, record);
}

static bool
is_needed(const char *root)
{
	json_auto_t *record = members_read(BELOW(root, RECORD_FILE));
	pid_t pid = (pid_t)member_integer(record, "pid");

	return pid > 0 && (kill(pid, 0) == 0 || errno != ESRCH);
}

void
web_ui_restart_prune(const char *root)
{
	if (!is_needed(root))
		unlink(BELOW(root, RECORD_FILE));
}

void
web_ui_restart_note(const char *root, json_t *notes)
{
	if (is_needed(root))
		finding_add(notes, "web-ui-restart", REMEDY, SENTENCE);
}
