#include "clustercontrol/peer_check.h"

#include "base/http_head.h"
#include "base/value.h"
#include "clustercontrol/timing.h"

#define HEAD_LIMIT 8192

void
peer_check_ask(struct transfer *request, CURLM *multi, const struct config *config,
    size_t peer, const char *path)
{
	const struct endpoint *controller = &config->peers[peer].endpoint;
	/* The peer's check knows this node by the address in the cluster file. */
	struct endpoint check = {.address = controller->address,
	    .port = rollout_asked_port(&config->rollout, &config->cluster),
	    .source = controller->source};
	CURL *easy;

	if (request->running)
		return;
	easy = transfer_prepare(request, &check, path, PEER_CHECK_MS, HEAD_LIMIT);
	/* The head becomes the body: Enterprise Linux 9 lacks curl_easy_header(). */
	curl_easy_setopt(easy, CURLOPT_NOBODY, 1L);
	curl_easy_setopt(easy, CURLOPT_HEADER, 1L);
	transfer_start(request, multi);
}

char *
peer_check_header(const struct transfer *ended, const char *name)
{
	return ended->code == CURLE_OK
		   ? http_head_find(text_string(&ended->body.text), name)
		   : NULL;
}

int64_t
peer_check_number(const struct transfer *ended, const char *name)
{
	AUTO_FREE char *header = peer_check_header(ended, name);
	int64_t number;

	return header && !value_number(header, 0, INT32_MAX, &number) ? number : -1;
}
