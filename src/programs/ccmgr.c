#include "programs/ccmgr.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "probe/transfer.h"
#include "probe/web_ui.h"
#include "programs/ccmgr_conf.h"
#include "system/managed_file.h"

#define RELOAD_MS 5000

/* ccmgr.yaml as it is, and what it says. */
struct installed {
	struct plan_file file;
	struct ccmgr_conf conf;
};

static void
installed_free(struct installed *installed)
{
	plan_file_free(&installed->file);
}

/* NULL, or why the web UI cannot be pointed at another controller. */
static const char *
installed_read(const struct machine *machine, struct installed *installed)
{
	if (managed_file_read(machine, CCMGR_FILE, &installed->file) < 0)
		return "its file " CCMGR_FILE " cannot be read";
	if (!installed->file.wanted)
		return "ClusterControl's web UI server (ccmgr) is not installed";
	ccmgr_conf_parse(&installed->file.content, &installed->conf);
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
	const struct plan_file *file = &installed->file;
	AUTO(text) changed = {0};

	ccmgr_conf_replace(&file->content, &installed->conf, url, &changed);
	/* Never through a link: the directory may be another user's. */
	if (file_replace_as(BELOW(machine->root, CCMGR_FILE), &changed, file->mode,
		file->owner, file->group) < 0)
		return -1;
	if (machine->services)
		reload(installed);
	return 0;
}

/* The two lines of CCMGR_FORMER_FILE; false if there are none. */
static bool
read_former(const struct machine *machine, char written[static CCMGR_URL_MAX],
    char former[static CCMGR_URL_MAX])
{
	AUTO(text) lines = {0};

	return file_read(BELOW(machine->root, CCMGR_FORMER_FILE), 2 * CCMGR_URL_MAX,
		   &lines) == 0 &&
	       sscanf(lines.data, "%255s %255s", written, former) == 2;
}

/* Not if it is so already: the check starts again when a file changes. */
static int
write_line(const struct machine *machine, const char *target, const char *line)
{
	AUTO(plan_file) file = {.wanted = true, .mode = 0644};

	text_addf(&file.content, "%s\n", line);
	return managed_file_write(machine, target, &file);
}

/* Whether the URL leads to one of the cluster's controllers, and so may be changed. */
static bool
is_of_cluster(const struct cluster *cluster, const char *url)
{
	char host[CCMGR_URL_MAX + 32];
	struct address address;
	char *end;

	if (starts_with(url, "https://"))
		url += 8;
	snprintf(host, sizeof(host), "%s", *url == '[' ? url + 1 : url);
	end = strchr(host, *url == '[' ? ']' : ':');
	if (end)
		*end = '\0';
	return streq(host, "localhost") || (!address_parse(host, &address) &&
					       (address_is_loopback(&address) ||
						   cluster_node_at(cluster, &address)));
}

/* Whether it uses this URL now, or why not. */
static void
note(const struct machine *machine, const char *url)
{
	AUTO(installed) installed = {0};
	const char *reason = installed_read(machine, &installed);
	AUTO_FREE char *other = format_string(
	    "it uses the controller at %s, by " CCMGR_FILE, installed.conf.url);

	if (!reason && !installed.conf.is_recent)
		reason =
		    "its server (ccmgr) is older than 2.4, which logs its users in "
		    "again by itself";
	if (!reason)
		reason = streq(installed.conf.url, url) ? WEB_UI_FOLLOWS : other;
	write_line(machine, WEB_UI_FILE, reason);
}

void
ccmgr_follow(
    const struct machine *machine, const struct cluster *cluster, bool by_request)
{
	char url[CCMGR_URL_MAX], written[CCMGR_URL_MAX], former[CCMGR_URL_MAX];
	AUTO(installed) installed = {0};
	bool was_changed = read_former(machine, written, former), is_ours;
	const char *fault = installed_read(machine, &installed);
	const char *now = installed.conf.url;

	snprintf(url, sizeof(url), "127.0.0.1:%d", cluster->leader_port);
	is_ours = was_changed && streq(now, written);
	if (!fault && installed.conf.is_recent && !streq(now, url) &&
	    (is_ours ||
		(is_of_cluster(cluster, now) && (by_request || !was_changed)))) {
		AUTO_FREE char *lines =
		    format_string("%s\n%s", url, is_ours ? former : now);

		/* Noted first: what was changed can always be taken back. */
		if (write_line(machine, CCMGR_FORMER_FILE, lines) == 0 &&
		    set_url(machine, &installed, url) == 0)
			log_info("the web UI of this node follows the leader now");
	}
	note(machine, url);
}

int
ccmgr_restore(const struct machine *machine)
{
	char written[CCMGR_URL_MAX], former[CCMGR_URL_MAX];
	AUTO(installed) installed = {0};
	int result = 0;

	if (read_former(machine, written, former) &&
	    !installed_read(machine, &installed) && streq(installed.conf.url, written))
		result = set_url(machine, &installed, former);
	if (result == 0)
		result = machine_remove(machine, CCMGR_FORMER_FILE);
	return machine_remove(machine, WEB_UI_FILE) | result;
}
