#include "host/ports.h"

#include <unistd.h>

#include "base/listener.h"
#include "base/listener_program.h"
#include "cluster/finding.h"
#include "cluster/services.h"

#define PROGRAMS_MAX 4
/* These programs may listen on the ports of the applied configuration. */
#define EXPECTED "haproxy xinetd cmonhachk systemd cmonha-ui"

/* Appends a text such as "nginx (process 4711, user www-data)". */
static void
add_program(struct text *text, const struct listener_program *program)
{
	AUTO_FREE char *user = user_describe(program->user);

	text_addf(text, "%s", text->length ? ", " : "");
	if (program->pid)
		text_addf(text, "%s (process %d, user %s)", program->name, program->pid,
		    user);
	else
		text_addf(text, "a program of user %s", user);
}

void
ports_check(const struct address *address, int port, bool own, struct place place,
    const struct trusted_users *users, port_report *report, struct problems *problems)
{
	struct listener_program programs[PROGRAMS_MAX];
	AUTO(text) who = {0};
	size_t count;

	if (!port || !listener_is_there(address, port))
		return;
	count = listener_programs(address, port, programs, PROGRAMS_MAX);
	FOR_EACH (program, programs, count) {
		/* A program can choose its name, but not its user. */
		bool ours = trusted_users_have(users, port, program->user) &&
			    (!program->pid || program->inherited ||
				has_word(EXPECTED, program->name));

		if (own ? !ours : program->pid != 0)
			add_program(&who, program);
	}
	if (who.length)
		report(problems, place,
		    "port %d is in use by %s: stop it, or use another port", port,
		    who.data);
	else if (!own)
		report(problems, place,
		    "port %d is in use by another program; "
		    "\"ss -ltnp sport = :%d\" shows which",
		    port, port);
}

bool
ports_is_free(int port)
{
	struct listener_program programs[PROGRAMS_MAX];
	size_t count = listener_programs(&address_any, port, programs, PROGRAMS_MAX);

	/* Only root sees the programs of other users, and `apply` runs as root. */
	FOR_EACH (program, programs, count)
		if (program->pid && !streq(program->name, "haproxy"))
			return false;
	return true;
}

/* Lists those ports of the controller at which the listener's user matters. */
static struct ports
list_controller_ports(const struct cluster *cluster, const struct node *self)
{
	return cluster_ports(
	    cluster, self->roles & NODE_CONTROLLER ? PORT_RPC | PORT_UI : 0);
}

/* Names the programs on that port whose users are not trusted. */
static void
find_foreign(const struct trusted_users *users, const struct listeners *listeners,
    const struct address *address, int port, json_t *findings)
{
	struct listener_program programs[PROGRAMS_MAX];
	AUTO(text) who = {0};
	const struct listener *foreign =
	    trusted_users_find_foreign(users, listeners, address, port);
	size_t count = 0;

	/* Looking for programs takes a process, and only root sees them. */
	if (foreign && geteuid() == 0)
		count = listener_programs(address, port, programs, PROGRAMS_MAX);
	else if (foreign)
		add_program(&who, &(struct listener_program){.user = foreign->user});
	FOR_EACH (program, programs, count)
		if (!trusted_users_have(users, port, program->user))
			add_program(&who, program);
	if (who.length)
		finding_add(findings, "foreign-listener",
		    trusted_users_are_late()
			? "the directory server does not answer; list the user by numeric ID"
			: NULL,
		    "port %d is in use by %s, whose user is not in listener_users, so "
		    "this node gets no users",
		    port, who.data);
}

/*
 * HAProxy shares its ports with every program of root that asks for that, and must:
 * with its option noreuseport, a reload that changes the address of one port would
 * leave it without the others.
 */
static void
find_sharing(const struct listeners *listeners, int port, json_t *findings)
{
	if (listeners_count_services(listeners, port) > 1)
		finding_add(findings, "port",
		    "if that is the manual setup's HAProxy, " REMEDY_MANUAL_SETUP,
		    "another service listens on port %d too, and gets a part of its "
		    "connections: see \"ss -Htlnp sport = :%d\"",
		    port, port);
}

/*
 * On a port that clients reach at every address, any listener counts. On a port of the
 * controller, only one counts that this node and the other proxies would reach.
 */
void
ports_find_foreign(const struct cluster *cluster, const struct node *self,
    const struct trusted_users *users, json_t *findings)
{
	struct ports controller = list_controller_ports(cluster, self);
	AUTO(listeners) now = {0};

	listeners_read(&now);
	find_foreign(users, &now, &address_any, cluster->check_port, findings);
	FOR_EACH_IN (port, &controller)
		find_foreign(users, &now, &self->address, *port, findings);
	FOR_EACH_SERVICE (service) {
		struct ports own = service_ports(service, cluster);

		if (!service_is_wanted(service, service_traits(cluster, self)))
			continue;
		FOR_EACH_IN (port, &own) {
			find_sharing(&now, *port, findings);
			find_foreign(
			    users, &now, service_address(service), *port, findings);
		}
	}
}

static void
add_user(struct text *list, uid_t user)
{
	AUTO_FREE char *name = user_describe(user);

	/* If the cluster file does not allow the name, the numeric ID is used. */
	if (*name && !name[cluster_name_span(name)])
		text_addf(list, ",%s", name);
	else
		text_addf(list, ",%u", (unsigned)user);
}

void
ports_add_foreign_users(
    const struct cluster *cluster, const struct node *self, struct text *list)
{
	struct ports ports = list_controller_ports(cluster, self);
	const struct listener *foreign;
	struct trusted_users users;
	AUTO(listeners) now = {0};

	trusted_users_find(&users, cluster);
	listeners_read(&now);
	FOR_EACH_IN (port, &ports)
		while (users.count < COUNT_OF(users.at) &&
		       (foreign = trusted_users_find_foreign(
			    &users, &now, &self->address, *port))) {
			users.at[users.count++] = foreign->user;
			add_user(list, foreign->user);
		}
}
