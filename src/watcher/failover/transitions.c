#include "failover/transitions.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/failed_reads.h"
#include "base/file.h"
#include "base/text.h"
#include "host/watch_report.h"
#include "plan/plan.h"
#include "vrrp/vrrp_directory.h"

static const char *const names[VRRP_STATES] = {WATCH_REPORT_STATES};

const char *
vrrp_state_name(enum vrrp_state state)
{
	return names[state];
}

/* keepalived says STOP when it ends, and DELETED when a reload ends the instance. */
enum vrrp_state
vrrp_state_find(const char *name)
{
	for (int i = 0; i < VRRP_STATES; i++)
		if (strcasecmp(name, names[i]) == 0)
			return (enum vrrp_state)i;
	return streq(name, "STOP") || streq(name, "DELETED") ? VRRP_STOPPED
							     : VRRP_UNKNOWN;
}

void
transitions_open(struct transitions *transitions, const char *root)
{
	AUTO_CLOSE int fd =
	    open(BELOW(root, VRRP_FIFO), O_RDWR | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW);
	struct stat status;

	if (fd >= 0 && fstat(fd, &status) == 0 && S_ISFIFO(status.st_mode)) {
		int before = transitions->fd;

		transitions->fd = fd;
		fd = before;
	}
}

/*
 * An administrator's included file is not read, and is assumed to name the FIFO. The
 * packaged template includes a file of VRRP_DIRECTORY, which never names it.
 */
static bool
lacks_fifo(const char *root)
{
	AUTO(text) content = {0};

	if (file_read_below(root, KEEPALIVED_CONF, &content) < 0)
		return false;
	FOR_EACH_LINE (line, text_string(&content)) {
		line[strcspn(line, "#!")] = '\0';
		if (strstr(line, VRRP_FIFO) ||
		    (strstr(line, "include") && !strstr(line, VRRP_DIRECTORY)))
			return false;
	}
	return true;
}

static void
read_changed_file(struct transitions *transitions, const char *root)
{
	uint64_t stamp = file_stamp(BELOW(root, KEEPALIVED_CONF));
	COLLECT_FAILED_READS(failed);
	bool is_unreported;

	if (stamp == transitions->file_stamp)
		return;
	is_unreported = lacks_fifo(root);
	if (failed_reads_report(&failed))
		return;
	transitions->is_unreported = is_unreported;
	transitions->file_stamp = stamp;
}

bool
transitions_follow_file(struct transitions *transitions, const char *root)
{
	read_changed_file(transitions, root);
	if (!transitions->is_unreported || transitions->state == VRRP_UNKNOWN)
		return false;
	log_info("VRRP: the state is unknown, because %s does not refer to %s",
	    KEEPALIVED_CONF, VRRP_FIFO);
	transitions->state = VRRP_UNKNOWN;
	transitions->since = 0;
	return true;
}

/* INSTANCE "NAME" STATE PRIORITY; other lines and words are no states. */
static bool
note(struct transitions *transitions, const char *line)
{
	char word[32];
	enum vrrp_state state;

	if (sscanf(line, "INSTANCE \"%*[^\"]\" %31[A-Z_]", word) != 1)
		return false;
	state = vrrp_state_find(word);
	if (state == VRRP_UNKNOWN || state == transitions->state)
		return false;
	log_info("VRRP: %s, was %s", names[state], names[transitions->state]);
	transitions->state = state;
	transitions->since = time(NULL);
	return true;
}

/* keepalived writes whole lines, and a FIFO holds no more than this: pipe(7). */
bool
transitions_read(struct transitions *transitions)
{
	static char lines[64 * 1024 + 1];
	ssize_t got = read(transitions->fd, lines, sizeof(lines) - 1);
	bool changed = false;

	lines[got > 0 ? got : 0] = '\0';
	FOR_EACH_LINE (line, lines)
		changed |= note(transitions, line);
	return changed;
}
