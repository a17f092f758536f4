#include "apply/ccmgr.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "apply/ccmgr_conf.h"
#include "base/file.h"
#include "probe/transfer.h"
#include "probe/web_ui.h"

#define RELOAD_MS     5000
#define URL_LINES_MAX (2 * CCMGR_URL_MAX)

/* ccmgr.yaml as it is, and what it says. */
struct installed {
	char *path;
	struct text content;
	struct stat status;
	struct ccmgr_conf conf;
};

static void
installed_free(struct installed *installed)
{
	text_free(&installed->content);
	free(installed->path);
}

/* NULL, or why the web UI cannot be pointed at another controller. */
static const char *
installed_read(const struct machine *machine, struct installed *installed)
{
	*installed = (struct installed){.path = machine_path(machine, CCMGR_FILE)};
	if (file_read(installed->path, FILE_LIMIT, &installed->content) < 0 ||
	    stat(installed->path, &installed->status) < 0)
		return errno == ENOENT || errno == ENOTDIR
			   ? "ClusterControl's web UI server (ccmgr) is not installed"
			   : "its file " CCMGR_FILE " cannot be read";
	ccmgr_conf_parse(&installed->content, &installed->conf);
	return installed->conf.fault;
}

/* The reload tells nothing of its success; it also logs nobody out. */
static void
reload(const struct installed *installed)
{
	struct endpoint endpoint = {.address = address_loopback,
	    .port = installed->conf.port ? installed->conf.port : 443,
	    .tls = true};
	struct http_body body = {.limit = FILE_LIMIT};

	/* One that does not run reads its file when it starts. */
	if (http_get(&endpoint, "/proxy/admin/reload", RELOAD_MS, &body) < 0 &&
	    errno != ECONNREFUSED)
		log_warnx("port %d: %s; the web UI uses its changed file after "
			  "\"systemctl restart cmon-proxy\", which logs its users out",
		    endpoint.port, strerror(errno));
	text_free(&body.text);
}

/* Changes the URL alone; owner and mode of the file stay. 0, or -1 after a message. */
static int
set_url(
    const struct machine *machine, const struct installed *installed, const char *url)
{
	char *staged = file_staged_name(installed->path);
	struct text changed = {0};
	int result;

	ccmgr_conf_replace(&installed->content, &installed->conf, url, &changed);
	result = file_write(staged, &changed, installed->status.st_mode & 07777,
	    installed->status.st_uid, installed->status.st_gid);
	if (result == 0)
		result = file_rename(staged, installed->path);
	if (result == 0 && machine->services)
		reload(installed);
	text_free(&changed);
	free(staged);
	return result;
}

/* The two lines of CCMGR_FORMER_FILE; false if there are none. */
static bool
read_former(const struct machine *machine, char written[static CCMGR_URL_MAX],
    char former[static CCMGR_URL_MAX])
{
	char *path = machine_path(machine, CCMGR_FORMER_FILE);
	struct text lines = {0};
	bool found = file_read(path, URL_LINES_MAX, &lines) == 0 &&
		     sscanf(text_string(&lines), "%255s %255s", written, former) == 2;

	text_free(&lines);
	free(path);
	return found;
}

static int
write_line(const struct machine *machine, const char *target, const char *line)
{
	char *path = machine_path(machine, target);
	struct text content = {0}, before = {0};
	int result = 0;

	text_addf(&content, "%s\n", line);
	/* The check starts again when the file changes. */
	if (file_read(path, FILE_LIMIT, &before) < 0 || !text_equal(&before, &content))
		result = file_replace(path, &content, 0644);
	text_free(&before);
	text_free(&content);
	free(path);
	return result;
}

static int
remove_line(const struct machine *machine, const char *target)
{
	char *path = machine_path(machine, target);
	int result = file_remove(path);

	free(path);
	return result;
}

static void
format_leader_url(const struct cluster *cluster, char url[static CCMGR_URL_MAX])
{
	snprintf(url, CCMGR_URL_MAX, "127.0.0.1:%d", cluster->leader_port);
}

/* Whether the URL leads to one of the cluster's controllers, and so may be changed. */
static bool
is_of_cluster(const struct cluster *cluster, const char *url)
{
	char host[CCMGR_URL_MAX + 32];
	struct address address;
	char *end;

	if (strncmp(url, "https://", 8) == 0)
		url += 8;
	snprintf(host, sizeof(host), "%s", *url == '[' ? url + 1 : url);
	end = strchr(host, *url == '[' ? ']' : ':');
	if (end)
		*end = '\0';
	if (strcmp(host, "localhost") == 0)
		return true;
	if (address_parse(host, &address))
		return false;
	if (address_is_loopback(&address))
		return true;
	for (size_t i = 0; i < cluster->node_count; i++)
		if (address_equal(&cluster->nodes[i].address, &address))
			return true;
	return false;
}

/* Why it does not follow, in `reason`; false if it does. */
static bool
find_reason(const struct cluster *cluster, const struct installed *installed,
    const char *fault, struct text *reason)
{
	char url[CCMGR_URL_MAX];

	format_leader_url(cluster, url);
	if (fault)
		text_addf(reason, "%s", fault);
	else if (!installed->conf.is_recent)
		text_addf(reason, "its server (ccmgr) is older than 2.4, which logs "
				  "its users in again by itself");
	else if (strcmp(installed->conf.url, url) != 0)
		text_addf(reason, "it uses the controller at %s, by " CCMGR_FILE,
		    installed->conf.url);
	return reason->length > 0;
}

static void
note(const struct machine *machine, const struct cluster *cluster)
{
	struct installed installed;
	struct text reason = {0};
	const char *fault = installed_read(machine, &installed);
	bool follows = !find_reason(cluster, &installed, fault, &reason);

	write_line(
	    machine, WEB_UI_FILE, follows ? WEB_UI_FOLLOWS : text_string(&reason));
	text_free(&reason);
	installed_free(&installed);
}

void
ccmgr_follow(
    const struct machine *machine, const struct cluster *cluster, bool by_request)
{
	char url[CCMGR_URL_MAX], written[CCMGR_URL_MAX], former[CCMGR_URL_MAX];
	struct installed installed;
	bool was_changed = read_former(machine, written, former), is_ours;
	const char *fault = installed_read(machine, &installed);
	const char *now = installed.conf.url;

	format_leader_url(cluster, url);
	is_ours = was_changed && strcmp(now, written) == 0;
	if (!fault && installed.conf.is_recent && strcmp(now, url) != 0 &&
	    (is_ours ||
		(is_of_cluster(cluster, now) && (by_request || !was_changed)))) {
		char *lines = format_string("%s\n%s", url, is_ours ? former : now);

		/* Noted first: what was changed can always be taken back. */
		if (write_line(machine, CCMGR_FORMER_FILE, lines) == 0 &&
		    set_url(machine, &installed, url) == 0)
			log_info("the web UI of this node follows the leader now");
		free(lines);
	}
	installed_free(&installed);
	note(machine, cluster);
}

int
ccmgr_restore(const struct machine *machine)
{
	char written[CCMGR_URL_MAX], former[CCMGR_URL_MAX];
	struct installed installed;
	int result = 0;

	if (read_former(machine, written, former)) {
		if (!installed_read(machine, &installed) &&
		    strcmp(installed.conf.url, written) == 0)
			result = set_url(machine, &installed, former);
		installed_free(&installed);
	}
	if (result == 0)
		result = remove_line(machine, CCMGR_FORMER_FILE);
	if (remove_line(machine, WEB_UI_FILE) < 0)
		result = -1;
	return result;
}
