#include "clustercontrol/rpc.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdio.h>

#include "base/listener.h"
#include "clustercontrol/timing.h"

CURL *
rpc_prepare(struct transfer *rpc, const struct endpoint *endpoint, const char *path,
    int milliseconds)
{
	static char type[] = "Content-Type: application/json";
	static struct curl_slist headers = {.data = type};
	static atomic_ulong count;
	CURL *easy = transfer_prepare(rpc, endpoint, path, milliseconds, REPLY_LIMIT);
	char stamp[CLOCK_STAMP_MAX], request[128];

	snprintf(request, sizeof(request),
	    "{\"operation\":\"ping\",\"request_created\":\"%s\",\"request_id\":%lu}",
	    clock_stamp(stamp), ++count);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, &headers);
	curl_easy_setopt(easy, CURLOPT_COPYPOSTFIELDS, request);
	return easy;
}

void
rpc_start(struct transfer *rpc, CURLM *multi, const struct endpoint *endpoint,
    const char *path, int milliseconds)
{
	rpc_prepare(rpc, endpoint, path, milliseconds);
	transfer_start(rpc, multi);
}

static enum reason
failure_reason(const struct transfer *rpc)
{
	long system_error = 0;

	curl_easy_getinfo(rpc->easy, CURLINFO_OS_ERRNO, &system_error);
	switch ((int)rpc->code) {
	case CURLE_OPERATION_TIMEDOUT:
		return REASON_TIME_OUT;
	case CURLE_COULDNT_CONNECT:
		return system_error == ECONNREFUSED ? REASON_REFUSED : REASON_NO_ANSWER;
	case CURLE_SSL_CONNECT_ERROR:
	case CURLE_SSL_CIPHER:
	case CURLE_SSL_ENGINE_NOTFOUND:
	case CURLE_PEER_FAILED_VERIFICATION:
		return REASON_TLS_FAILURE;
	case CURLE_SSL_PINNEDPUBKEYNOTMATCH:
		return REASON_WRONG_PIN;
	case CURLE_WRITE_ERROR:
		return REASON_TOO_LARGE;
	case CURLE_INTERFACE_FAILED: /* this host has lost the source address */
	case CURLE_GOT_NOTHING:
	case CURLE_SEND_ERROR:
		return REASON_NO_ANSWER;
	case CURLE_RECV_ERROR: /* also what libcurl calls broken chunks */
		return rpc->status ? REASON_MALFORMED : REASON_NO_ANSWER;
	default: /* libcurl has several codes for a reply that is not HTTP */
		return REASON_MALFORMED;
	}
}

struct reply
rpc_result(const struct transfer *rpc)
{
	struct reply reply = rpc_reply_none(failure_reason(rpc));

	if (rpc->code == CURLE_OK)
		rpc_reply_parse(rpc->status, text_string(&rpc->body.text),
		    rpc->body.text.length, &reply);
	else if (reply.reason == REASON_MALFORMED || reply.reason == REASON_TLS_FAILURE)
		rpc_reply_set_detail(&reply, "", curl_easy_strerror(rpc->code));
	reply.has_response = rpc->status && reply.reason != REASON_TIME_OUT;
	return reply;
}

struct reply
rpc_ask(const struct endpoint *endpoint, const char *path, int milliseconds)
{
	struct transfer request = {0};
	struct reply reply;

	rpc_prepare(&request, endpoint, path, milliseconds);
	transfer_perform(&request);
	reply = rpc_result(&request);
	transfer_clear(&request);
	return reply;
}

bool
rpc_replies_here(int port)
{
	struct endpoint own = {.port = port, .tls = true};
	AUTO(listeners) all = {0};

	listeners_read(&all);
	FOR_EACH_IN (one, &all)
		if (one->port == port)
			own.address = one->is_any ? address_loopback : one->address;
	return own.address.family != AF_UNSPEC &&
	       rpc_ask(&own, RPC_PING, REPLY_MS).is_from_cmon;
}

int
rpc_find_port(const struct cluster *cluster)
{
	int usual = cluster->rpc_port, moved = cluster_moved_port(cluster);

	return !listener_is_there(&address_any, usual) && rpc_replies_here(moved)
		   ? moved
		   : usual;
}
