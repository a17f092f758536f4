#include "overview/query.h"

#include <curl/curl.h>
#include <stdio.h>

#include "base/clock.h"
#include "base/network.h"
#include "clustercontrol/timing.h"
#include "base/member.h"
#include "http/transfer.h"

/*
 * libcurl does not tell why socket(2) has failed, as it does under
 * RestrictAddressFamilies.
 */
static bool
gets_socket(int family)
{
	AUTO_CLOSE int fd = socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);

	return fd >= 0;
}

static void
read_answer(const struct transfer *query, const struct address *address, int port,
    struct answer *answer)
{
	const char *fault = "its answer is not that of cmonhachk";
	json_auto_t *status = json_loadb(text_string(&query->body.text),
	    query->body.text.length, JSON_REJECT_DUPLICATES, NULL);
	long system_error = 0;

	curl_easy_getinfo(query->easy, CURLINFO_OS_ERRNO, &system_error);
	*answer = (struct answer){.is_closed = system_error == ECONNREFUSED,
	    .refused = query->status == 403,
	    .lacks_socket = query->code != CURLE_OK && !gets_socket(address->family),
	    .is_forbidden = system_error == EACCES || system_error == EPERM};
	if (answer->lacks_socket)
		fault = "this process gets no socket, as in a sandbox";
	else if (query->code == CURLE_OPERATION_TIMEDOUT)
		snprintf(answer->fault, QUERY_FAULT_MAX,
		    "no answer in time on %s:%d: down, firewalled or overloaded",
		    ADDRESS_URL(address), port);
	else if (answer->is_forbidden)
		fault = "this host forbids the connection, as by SELinux or a route";
	else if (query->code == CURLE_COULDNT_CONNECT)
		snprintf(answer->fault, QUERY_FAULT_MAX, "no answer on %s:%d: %s",
		    ADDRESS_URL(address), port,
		    answer->is_closed ? "stopped, firewalled or not installed"
				      : "down, firewalled or overloaded");
	else if (query->code != CURLE_OK)
		fault = curl_easy_strerror(query->code);
	else if (query->status == 403)
		fault = "this machine is not in \"allow\" of its cluster file";
	else if (query->status != 200)
		snprintf(
		    answer->fault, QUERY_FAULT_MAX, "HTTP status %ld", query->status);
	else if (json_is_object(status))
		answer->status = json_incref(status);
	if (!answer->status && !*answer->fault)
		snprintf(answer->fault, QUERY_FAULT_MAX, "%s", fault);
}

void
query_paths(const struct cluster *cluster, const char *const paths[static NODES_MAX],
    int milliseconds, int stop, struct answer answers[static NODES_MAX])
{
	clock_ms_t deadline = clock_now() + milliseconds;
	AUTO_FREE struct transfer *queries = allocate(NODES_MAX * sizeof(*queries));
	AUTO_FREE struct local_addresses *local = allocate(sizeof(*local));
	CURLM *multi = transfer_create_multi();

	network_local_addresses(local);
	for (size_t i = 0; i < NODES_MAX; i++)
		answers[i] = (struct answer){0};
	for (size_t i = 0; i < cluster->node_count; i++) {
		struct endpoint check = {
		    .address = cluster->nodes[i].address, .port = cluster->check_port};
		const struct address *source =
		    cluster_source(cluster, local, &check.address);

		if (!paths[i])
			continue;
		if (source)
			check.source = *source;
		transfer_prepare(
		    &queries[i], &check, paths[i], milliseconds, QUERY_LIMIT);
		transfer_start(&queries[i], multi);
	}
	transfer_wait(multi, stop, deadline);
	for (size_t i = 0; i < cluster->node_count; i++) {
		if (!paths[i])
			continue;
		read_answer(&queries[i], &cluster->nodes[i].address,
		    cluster->check_port, &answers[i]);
		transfer_clear(&queries[i]);
	}
	curl_multi_cleanup(multi);
	curl_global_cleanup();
}

void
query_path(const struct cluster *cluster, const char *path, int milliseconds, int stop,
    struct answer answers[static NODES_MAX])
{
	const char *paths[NODES_MAX];

	FOR_EACH_OF (each, paths)
		*each = path;
	query_paths(cluster, paths, milliseconds, stop, answers);
}

int
query_time_limit(const struct cluster *cluster)
{
	return cluster->deadline + QUERY_EXTRA_MS;
}

void
query_nodes(const struct cluster *cluster, int milliseconds, int stop,
    struct answer answers[static NODES_MAX])
{
	query_path(cluster, "/status", milliseconds, stop, answers);
}

void
query_free(struct answer answers[static NODES_MAX])
{
	for (size_t i = 0; i < NODES_MAX; i++) {
		json_decref(answers[i].status);
		answers[i].status = NULL;
	}
}

void query_release(struct answer (*answers)[NODES_MAX])
{
	query_free(*answers);
}

int
query_rpc_port(const struct cluster *cluster, const struct answer *answer)
{
	int moved = cluster_moved_port(cluster);

	return member_integer(answer->status, "controller.port") == moved
		   ? moved
		   : cluster->rpc_port;
}
