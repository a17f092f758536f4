#include "apply/facts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "host/ports.h"
#include "apply/xinetd.h"
#include "base/file.h"
#include "base/process.h"
#include "plan/natural_address.h"

#define VERSION_MS         5000
#define PASSWORDS_FILE_MAX (64 * 1024)
#define CHECK_SOCKET_FILE  "/etc/systemd/system/cmonha-ui-check.socket"
#define PLACEHOLDER        "made-at-first-apply"

/* HAProxy without crypt(3) accepts no hashes; its version text says so. */
static bool
verifies_hashes(void)
{
	AUTO_FREE char *version = process_read(ARGV("haproxy", "-vv"), VERSION_MS);

	return !strstr(version, "-LIBCRYPT") && !strstr(version, "via crypt(3): no");
}

/*
 * keepalived before 2.2.3 refuses the word down_timer_adverts. True also if it is not
 * installed or not to be asked.
 */
static bool
counts_adverts(const struct machine *machine)
{
	AUTO(process_result) result = {0};
	int major, minor, patch;

	if (machine->validate)
		result = process_capture(ARGV("keepalived", "--version"), VERSION_MS);
	return sscanf(text_string(&result.output), "Keepalived v%d.%d.%d", &major,
		   &minor, &patch) != 3 ||
	       major * 10000 + minor * 100 + patch >= 20203;
}

bool
facts_keepalived_differs(const struct machine *machine)
{
	struct text content = {0};
	bool differs = file_read_below(machine->root,
			   CONFIG_DIRECTORY "/keepalived.conf", &content) == 0 &&
		       (strstr(text_string(&content), "down_timer_adverts") != NULL) !=
			   counts_adverts(machine);

	text_free(&content);
	return differs;
}

/* 1: the file was read, 0: it does not exist, -1: after an error in `problems`. */
static int
read_passwords(
    const char *path, bool make, struct host_facts *facts, struct problems *problems)
{
	struct place place = {0};
	struct stat status;

	if (file_read(path, PASSWORDS_FILE_MAX, &facts->passwords_file) == 0 &&
	    stat(path, &status) == 0) {
		facts->passwords_mode = status.st_mode & 0770;
		if (facts->passwords_file.length)
			return passwords_parse(&facts->passwords_file,
				   &facts->passwords, problems) < 0
				   ? -1
				   : 1;
		problem_error(problems, place,
		    "the file is empty: remove it, and apply creates new passwords");
		return -1;
	}
	if (errno == ENOENT && lstat(path, &status) == 0) {
		problem_error(
		    problems, place, "is a link to a file that does not exist");
		return -1;
	}
	/* Only root can read it; the commands that need it require root. */
	if (errno == ENOENT || errno == ENOTDIR || (errno == EACCES && !make))
		return 0;
	problem_error(problems, place, "cannot read: %s; the file is not changed",
	    strerror(errno));
	return -1;
}

/*
 * What is only printed or compared: the hashes that haproxy.cfg has, which is not what
 * is wrong if the file of passwords is; without them, placeholders.
 */
static void
keep_credentials(const struct text *installed, struct host_facts *facts)
{
	facts->passwords = (struct passwords){PLACEHOLDER, PLACEHOLDER};
	if (!passwords_installed("admin", installed, facts->admin_credentials))
		strcpy(facts->admin_credentials, "password " PLACEHOLDER);
	if (!passwords_installed("stats", installed, facts->stats_credentials))
		strcpy(facts->stats_credentials, "password " PLACEHOLDER);
}

/* FACTS_DONE or FACTS_PASSWORDS. */
static enum facts_result
find_passwords(const struct machine *machine, bool make, struct host_facts *facts,
    struct problems *problems)
{
	char *path = machine_path(machine, PASSWORDS_FILE);
	struct problems own = {.file = path};
	struct text installed = {0};
	bool hashed = !machine->validate || verifies_hashes();
	int found = read_passwords(path, make, facts, &own);

	if (found == 0 && make)
		passwords_generate(&facts->passwords);
	file_read_below(machine->root, USERS_FILE, &installed);
	file_read_below(machine->root, CONFIG_DIRECTORY "/haproxy.cfg", &installed);
	if (found > 0 || (found == 0 && make)) {
		passwords_credentials("admin", facts->passwords.admin, hashed,
		    &installed, facts->admin_credentials);
		passwords_credentials("stats", facts->passwords.stats, hashed,
		    &installed, facts->stats_credentials);
	} else {
		keep_credentials(&installed, facts);
	}
	problems_append(problems, &own);
	text_free(&installed);
	free(path);
	return found < 0 ? FACTS_PASSWORDS : FACTS_DONE;
}

static int
find_interface(const struct cluster *cluster, const struct node *self,
    struct host_facts *facts, struct problems *problems)
{
	const char *name = cluster_interface(cluster, self, facts->addresses);

	/* watch.conf must name one, also where there is never a virtual IP. */
	if (!*name && !(self->roles & NODE_PROXY))
		name = "lo";
	snprintf(facts->interface, sizeof(facts->interface), "%s", name);
	if (*name)
		return 0;
	problem_error(problems,
	    (struct place){.section = "cluster", .key = "interface"},
	    "node %s is not this host, so its interface is unknown; set it here",
	    self->name);
	return -1;
}

/* The page is a template too: the administrator's copy comes first. */
static void
find_page(const struct machine *machine, struct host_facts *facts)
{
	char *path = machine_path(machine, TEMPLATES_OWN "/no-leader.http");

	facts->no_leader_own = access(path, R_OK) == 0;
	facts->no_leader_page = format_string("%s/no-leader.http",
	    facts->no_leader_own ? TEMPLATES_OWN : TEMPLATES_PACKAGED);
	free(path);
}

/*
 * Whether xinetd is to serve the check with `server = auto`; -1 after a message. Only
 * an administrator's `apply` takes it from a socket that serves it: not an upgrade,
 * because somebody has installed xinetd meanwhile.
 */
static int
selects_xinetd(const struct machine *machine, struct problems *problems)
{
	bool keeps = machine->keep_server || machine_has(machine, XINETD_STOPPED_FILE);

	if (machine->xinetd_stops || (keeps && machine_has(machine, CHECK_SOCKET_FILE)))
		return 0;
	return xinetd_is_usable(machine, problems);
}

enum facts_result
facts_gather(const struct machine *machine, const struct cluster *cluster,
    const struct node *self, const struct local_addresses *addresses,
    bool make_passwords, struct host_facts *facts, struct problems *problems)
{
	/* Of no concern where the cluster file names the server. */
	int has_xinetd =
	    cluster->server == SERVER_AUTO ? selects_xinetd(machine, problems) : 0;
	enum facts_result result = has_xinetd < 0 ? FACTS_FAILED : FACTS_DONE;

	*facts = (struct host_facts){.self = self, .addresses = addresses};
	former_read(machine->root, &facts->former);
	if (cluster_uses_port(cluster, facts->former.port))
		facts->former.port = 0;
	facts->has_xinetd = has_xinetd > 0;
	/* Not of this host's concern in an image. */
	facts->natural_address =
	    (*machine->root && !machine->services) ||
	    (ports_is_free(NATURAL_TLS_PORT) && ports_is_free(NATURAL_HTTP_PORT));
	facts->counts_adverts = !(self->roles & NODE_PROXY) || counts_adverts(machine);
	find_page(machine, facts);
	facts->templates_own = machine_path(machine, TEMPLATES_OWN);
	facts->templates_packaged = machine_path(machine, TEMPLATES_PACKAGED);
	facts->templates_released = machine_path(machine, TEMPLATES_RELEASED);
	if (find_interface(cluster, self, facts, problems) < 0)
		result = FACTS_FAILED;
	if (self->roles & NODE_PROXY && cluster->stats &&
	    find_passwords(machine, make_passwords, facts, problems) < 0 &&
	    result == FACTS_DONE)
		result = FACTS_PASSWORDS;
	return result;
}

void
facts_free(struct host_facts *facts)
{
	free(facts->no_leader_page);
	free(facts->templates_own);
	free(facts->templates_given);
	free(facts->templates_packaged);
	free(facts->templates_released);
	text_free(&facts->passwords_file);
}
