#include "apply/facts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/process.h"
#include "host/ports.h"
#include "plan/default_ports.h"
#include "programs/xinetd.h"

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

/* An own template may never have the setting, whichever version is installed. */
bool
facts_keepalived_differs(const struct machine *machine)
{
	static const char setting[] = "down_timer_adverts";
	AUTO(text) content = {0}, own = {0};

	if (file_read_below(machine->root, TEMPLATES_OWN "/keepalived.conf", &own) ==
		0 &&
	    !strstr(own.data, setting))
		return false;
	return file_read_below(machine->root, KEEPALIVED_CONF, &content) == 0 &&
	       (text_find_directive(&content, setting) != NULL) !=
		   counts_adverts(machine);
}

/* 1: the file was read, 0: it does not exist, -1: after an error in `problems`. */
static int
read_passwords(
    const char *path, bool make, struct host_facts *facts, struct problems *problems)
{
	struct stat status;

	if (file_read(path, PASSWORDS_FILE_MAX, &facts->passwords_file) == 0 &&
	    stat(path, &status) == 0) {
		facts->passwords_mode = status.st_mode & 0770;
		if (!facts->passwords_file.length)
			return problem_error(problems, WHOLE_FILE,
			    "the file is empty: remove it, and apply creates new passwords");
		return passwords_parse(
			   &facts->passwords_file, &facts->passwords, problems) < 0
			   ? -1
			   : 1;
	}
	if (errno == ENOENT && file_has_entry(path))
		return problem_error(
		    problems, WHOLE_FILE, "is a link to a file that does not exist");
	/* Only root can read it; the commands that need it require root. */
	if (errno == ENOENT || errno == ENOTDIR || (errno == EACCES && !make))
		return 0;
	return problem_error(problems, WHOLE_FILE,
	    "cannot read: %s; the file is not changed", strerror(errno));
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
	const char *path = BELOW(machine->root, PASSWORDS_FILE);
	struct problems own = {.file = path};
	AUTO(text) installed = {0};
	bool hashed = !machine->validate || verifies_hashes();
	int found = read_passwords(path, make, facts, &own);

	if (found == 0 && make)
		passwords_generate(&facts->passwords);
	file_read_below(machine->root, USERS_FILE, &installed);
	file_read_below(machine->root, HAPROXY_CFG, &installed);
	if (found > 0 || (found == 0 && make)) {
		passwords_credentials("admin", facts->passwords.admin, hashed,
		    &installed, facts->admin_credentials);
		passwords_credentials("stats", facts->passwords.stats, hashed,
		    &installed, facts->stats_credentials);
	} else {
		keep_credentials(&installed, facts);
	}
	problems_append(problems, &own);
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
	return problem_error(problems,
	    (struct place){.section = "cluster", .key = "interface"},
	    "node %s is not this host, so its interface is unknown; set it here",
	    self->name);
}

/* The page is a template too: the administrator's copy comes first. */
static void
find_page(const struct machine *machine, struct host_facts *facts)
{
	facts->no_leader_own =
	    access(BELOW(machine->root, TEMPLATES_OWN "/no-leader.http"), R_OK) == 0;
	facts->no_leader_page = format_string("%s/no-leader.http",
	    facts->no_leader_own ? TEMPLATES_OWN : TEMPLATES_PACKAGED);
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
	rollout_read(machine->root, &facts->rollout);
	if (cluster_uses_port(cluster, facts->rollout.port))
		facts->rollout.port = 0;
	facts->has_xinetd = has_xinetd > 0;
	/* Not of this host's concern in an image. */
	facts->default_ports =
	    (*machine->root && !machine->services) ||
	    (ports_is_free(REDIRECT_TLS_PORT) && ports_is_free(REDIRECT_HTTP_PORT));
	facts->counts_adverts = !(self->roles & NODE_PROXY) || counts_adverts(machine);
	find_page(machine, facts);
	facts->templates_own = format_string("%s" TEMPLATES_OWN, machine->root);
	facts->templates_packaged =
	    format_string("%s" TEMPLATES_PACKAGED, machine->root);
	facts->templates_released =
	    format_string("%s" TEMPLATES_RELEASED, machine->root);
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
