#include "remote/ssh_route.h"

#include <stdio.h>
#include <strings.h>

#include "base/member.h"
#include "base/waiting.h"
#include "remote/agent_command.h"

/*
 * The time limits of "ssh -G", whose configuration may run programs, and of a name's
 * lookup. Two runs of ssh and one lookup together stay below CHANNEL_SILENCE_MS.
 */
#define SETTINGS_MS 8000
#define LOOKUP_MS   3000

/*
 * Returns the output of "ssh -G" as an object of strings. Its member `hostname` is
 * empty if ssh has printed none.
 */
static json_t *
read_settings(const char *host)
{
	AUTO_FREE char *output =
	    process_read(ARGV("ssh", "-G", "--", host), SETTINGS_MS);
	json_t *settings = json_pack("{s:s}", "hostname", "");

	FOR_EACH_LINE (line, output) {
		const char *name = strsep(&line, " ");

		if (line && *line)
			json_object_set_new(settings, name, json_string_nocheck(line));
	}
	return settings;
}

static void
add_route(struct ssh_routes *routes, const char *host, const json_t *settings)
{
	struct ssh_route *route = &routes->at[routes->count++];
	const char *real = member_text(settings, "hostname");

	*route = (struct ssh_route){.is_chosen = *real && strcasecmp(real, host) != 0,
	    .is_strict = member_is(settings, "stricthostkeychecking", "true"),
	    .has_time_limit = member(settings, "connecttimeout") &&
			      !member_is(settings, "connecttimeout", "none"),
	    .forgets_keys = member_is(settings, "userknownhostsfile", "/dev/null")};
	snprintf(route->host, sizeof(route->host), "%s", host);
}

/* Resolves the name by getent(1), which unlike getaddrinfo(3) can have a time limit. */
void
ssh_routes_find(const struct node *node, struct ssh_routes *routes)
{
	WAITING("ssh's settings for %s, and the lookup of that name", node->name);
	const char *address = ADDRESS_TEXT(&node->address);
	json_auto_t *settings = read_settings(node->name);
	const char *host = member_text(settings, "hostname");
	AUTO_FREE char *found =
	    process_read(ARGV("getent", "ahosts", "--", host), LOOKUP_MS);
	bool is_relayed =
	    member(settings, "proxyjump") || member(settings, "proxycommand");
	bool is_address = streq(host, address);

	FOR_EACH_WORD (word, found, " \t\n")
		is_address |= streq(word, address);
	routes->count = 0;
	/*
	 * An ssh that printed no settings is a wrapper or is slow, and may still know
	 * the name.
	 */
	if (is_address || is_relayed || *found || strcasecmp(host, node->name) != 0)
		add_route(routes, node->name, settings);
	if (!is_address) {
		json_decref(settings);
		settings = read_settings(address);
		add_route(routes, address, settings);
	}
}

bool
ssh_route_is_under_sudo(void)
{
	const char *user = getenv("SUDO_USER");

	return getuid() == 0 && user && !streq(user, "root");
}

int
ssh_route_connect(const struct ssh_route *route, struct process_peer *peer)
{
	/* With LogLevel=QUIET ssh would not say why it fails. */
	const char *argv[32] = {"ssh", "-T", "-a", "-x", "-o",
	    route->is_strict ? "StrictHostKeyChecking=yes"
			     : "StrictHostKeyChecking=ask",
	    "-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none", "-o",
	    "LogLevel=INFO", "-o", "ServerAliveInterval=5", "-o",
	    "ServerAliveCountMax=3"};
	const char *const rest[] = {"-o", "ConnectTimeout=10", "--", route->host,
	    AGENT_PROGRAM, "hook", AGENT_HOOK};
	size_t count = 0;

	while (argv[count])
		count++;
	for (size_t i = route->has_time_limit ? 2 : 0; i < COUNT_OF(rest); i++)
		argv[count++] = rest[i];
	return process_connect(argv, true, peer);
}
