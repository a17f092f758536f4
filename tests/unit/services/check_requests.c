/*
 * The requests of the history service, against a web UI and a health check on loopback.
 */
#include "listening.h"
#include "measurement/requests.h"
#include "parsed.h"
#include "scratch.h"

#define HEAD(status)    "HTTP/1.1 " status "\r\nConnection: close\r\n\r\n"
#define REPORT(is_slow) HEAD("200 OK") "{\"time_ms\":1,\"has_slow_web_ui\":" is_slow "}"

static struct applied applied;
static struct requests requests;

/* One node, whose HAProxy passes plain HTTP on. Without a login, ccmgr answers 401. */
static void
begin(void)
{
	struct cluster *cluster = &applied.cluster;

	scratch_empty();
	scratch_put("web-ui", HEAD("401 Unauthorized"), 0644);
	ck_assert_int_eq(parsed_from(VIP "[ui]\nforward = 81:80/tcp\n" NODES), 0);
	*cluster = *parsed_cluster;
	cluster->node_count = 1;
	ck_assert_ptr_null(address_parse("127.0.0.1", &cluster->nodes->address));
	cluster->vips.at->address = cluster->nodes->address;
	cluster->forwards.at->listen = listening_tcp("127.0.0.1", "web-ui");
	cluster->check_port = listening_tcp("127.0.0.1", "check");
	applied.self = cluster->nodes;
	requests_open(&requests, &applied);
}

static void
end(void)
{
	requests_close(&requests);
	listening_stop();
}

/* Takes one sample, and asserts the path that its request has asked for. */
static void
expect_path(const char *path)
{
	struct sample sample = {.holds = true};
	clock_ms_t deadline = clock_now() + PATIENCE;
	AUTO(text) request = {0};

	unlink(scratch_path("web-ui.requests"));
	requests_start(&requests, &sample);
	while (sample.outcome == OUTCOME_OPEN || !requests_have_reports(&requests)) {
		ck_assert_int_gt(clock_left(deadline), 0);
		requests_run(&requests, deadline);
	}
	ck_assert_int_eq(
	    file_read(scratch_path("web-ui.requests"), FILE_LIMIT, &request), 0);
	ck_assert_msg(
	    starts_with(request.data, FORMAT("GET %s ", path)), "%.80s", request.data);
}

TEST_CASE(requests)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
	tcase_add_checked_fixture(tcase, begin, end);
}

/* Each request follows the reports of the sample before it. */
TEST(the_page_is_requested_only_while_a_web_ui_is_slow)
{
	scratch_put("check", REPORT("true"), 0644);
	expect_path("/proxy/auth/check");
	scratch_put("check", REPORT("false"), 0644);
	expect_path("/");
	expect_path("/proxy/auth/check");
}
