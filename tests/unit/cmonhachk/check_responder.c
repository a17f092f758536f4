/*
 * The response to a request that cannot wait any longer: nothing in it is left from an
 * earlier verdict.
 */
#include <stdlib.h>
#include <string.h>

#include "server/responder.h"
#include "unit.h"

static struct config *config;
static struct responder responder;

static void
begin(void)
{
	config = allocate(sizeof(*config));
	config->unusable = REASON_NOT_A_CONTROLLER;
	config->cluster.deadline = 400;
	config->cluster.forwards.count = 1;
	responder_start(&responder, config, true);
	responder.verdict.role = responder.verdict.claim = ROLE_LEADER;
	responder.verdict.reason = REASON_LEADER;
	responder.verdict.shown = true;
	responder.verdict.ui_known = responder.verdict.ui_open[0] = true;
	responder.verdict.rounds = 77;
}

static void
end(void)
{
	responder_stop(&responder);
	free(config);
}

static void
expect(const char *path, bool late, const char *begins, const char *has)
{
	char *bytes = format_string("GET %s HTTP/1.0\r\n\r\n", path);
	struct http_request request;
	struct text response = {0};

	http_request_init(&request);
	http_request_parse(&request, bytes, strlen(bytes));
	responder_respond(&responder, &request, NULL, late, &response);
	ck_assert_msg(strncmp(response.data, begins, strlen(begins)) == 0 &&
			  strstr(response.data, has) != NULL,
	    "%s: not \"%s\" with \"%s\":\n%s", path, begins, has, response.data);
	text_free(&response);
	free(bytes);
}

TEST_CASE(responder)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(late_is_unknown)
{
	static const char *const paths[] = {"/", "/leader", "/health", "/ui"};

	for (size_t i = 0; i < 4; i++) {
		expect(paths[i], false, "HTTP/1.1 200 ", "X-Cmonha-Reason: leader\r\n");
		expect(
		    paths[i], true, "HTTP/1.1 503 ", "X-Cmonha-Reason: time-out\r\n");
	}
	expect("/follower", true, "HTTP/1.1 503 ", "X-Cmonha-Reason: time-out\r\n");
	expect("/status", false, "HTTP/1.1 200 ", "\"shown\": true");
	expect("/status", true, "HTTP/1.1 200 ", "\"shown\": false");
	expect("/status", true, "HTTP/1.1 200 ", "\"accepts\": null");
	/* Counters never go back. */
	expect("/status", true, "HTTP/1.1 200 ", "\"rounds\": 77");
}
