#include "watch/user_care.h"

#include "haproxy/haproxy_socket.h"
#include "haproxy/haproxy_stat.h"

/* Short, since the watcher has a virtual IP to look after meanwhile. */
#define COMMAND_MS 100

static void
command(const char *words, struct text *output)
{
	haproxy_query("", HAPROXY_SOCKET, words, clock_now() + COMMAND_MS, output);
}

void
user_care_forget_nodes(const struct cluster *cluster)
{
	AUTO(text) words = {0}, output = {0};

	if (!cluster_keeps_users(cluster) || cluster_count(cluster, NODE_PROXY) < 2)
		return;
	FOR_EACH_IN (forward, &cluster->forwards)
		text_addf(&words, "%sclear table cmonha_ui_%d_servers",
		    words.length ? ";" : "", forward->listen);
	command(text_string(&words), &output);
}

static bool
is_closed_backend(const struct cluster *cluster, const char *backend)
{
	FOR_EACH_IN (forward, &cluster->forwards) {
		AUTO_FREE char *name = format_string("cmonha_ui_%d_%s", forward->listen,
		    forward->found ? "tls" : "servers");

		if (cluster_closes_without_leader(cluster, forward) &&
		    streq(backend, name))
			return true;
	}
	return false;
}

void
user_care_close_connections(const struct cluster *cluster, const struct text *report)
{
	AUTO(text) words = {0}, output = {0};
	AUTO_FREE char *copy = copy_string(text_string(report));
	struct haproxy_server server;
	char *rest = copy;

	while (cluster->cut_sessions && haproxy_next_server(&rest, &server))
		if (server.sessions && is_closed_backend(cluster, server.backend))
			text_addf(&words, "%sshutdown sessions server %s/%s",
			    words.length ? ";" : "", server.backend, server.name);
	if (!words.length)
		return;
	command("get var proc.leaderless", &output);
	if (!strstr(text_string(&output), "value=<1>"))
		return;
	log_info(
	    "no controller has led for longer than an election: closing the users' connections");
	command(words.data, &output);
}
