#include "remote/ssh_route.h"

#include <stdio.h>
#include <strings.h>

#include "base/waiting.h"
#include "remote/agent_command.h"

/*
 * The time limits of "ssh -G", whose configuration may run programs, and of a name's
 * lookup. Two runs of ssh and one lookup together stay below CHANNEL_SILENCE_MS.
 */
#define SETTINGS_MS 8000
#define LOOKUP_MS   3000

/*
 * Returns a setting from the output of "ssh -G", or "" if it is missing. The caller
 * frees it.
 */
static char *
find_setting(const char *settings, const char *name)
{
	FOR_EACH_LINE (line, settings)
		if (starts_with(line, name) && line[strlen(name)] == ' ')
			return copy_string(line + strlen(name) + 1);
	return copy_string("");
}

static bool
is_set_to(const char *settings, const char *name, const char *value)
{
	AUTO_FREE char *found = find_setting(settings, name);

	return streq(found, value);
}

static char *
read_settings(const char *host)
{
	return process_read(ARGV("ssh", "-G", "--", host), SETTINGS_MS);
}

static void
add_route(struct ssh_routes *routes, const char *host, const char *settings)
{
	struct ssh_route *route = &routes->at[routes->count++];
	AUTO_FREE char *real = find_setting(settings, "hostname");

	*route = (struct ssh_route){.is_chosen = *real && strcasecmp(real, host) != 0,
	    .is_strict = is_set_to(settings, "stricthostkeychecking", "true"),
	    .has_time_limit = !is_set_to(settings, "connecttimeout", "none") &&
			      !is_set_to(settings, "connecttimeout", ""),
	    .forgets_keys = is_set_to(settings, "userknownhostsfile", "/dev/null")};
	snprintf(route->host, sizeof(route->host), "%s", host);
}

/* Resolves the name by getent(1), which unlike getaddrinfo(3) can have a time limit. */
void
ssh_routes_find(const struct node *node, struct ssh_routes *routes)
{
	WAITING("ssh's settings for %s, and the lookup of that name", node->name);
	const char *address = ADDRESS_TEXT(&node->address);
	AUTO_FREE char *settings = read_settings(node->name);
	AUTO_FREE char *host = find_setting(settings, "hostname");
	AUTO_FREE char *found =
	    process_read(ARGV("getent", "ahosts", "--", host), LOOKUP_MS);
	bool is_relayed = !is_set_to(settings, "proxyjump", "") ||
			  !is_set_to(settings, "proxycommand", "");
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
		free(settings);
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
