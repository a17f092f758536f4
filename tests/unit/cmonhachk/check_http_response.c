/*
 * The bytes of each response: status, headers, and a body whose length is the one that
 * was announced.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "host/promotion.h"
#include "scratch.h"
#include "server/http_response.h"
#include "unit.h"

static struct config *config;
static struct verdict verdict;
static struct counters counters;
static struct node_state node;
static struct text response;

static void
begin(void)
{
	config = allocate(sizeof(*config));
	snprintf(config->name, sizeof(config->name), "cc1");
	verdict_init(&verdict, REASON_LEADER, clock_now());
	counters = (struct counters){.started = clock_now(), .since = clock_now()};
	node_state_init(&node, "/nonexistent");
	response = (struct text){0};
}

static void
end(void)
{
	text_free(&response);
	node_state_clear(&node);
	free(config);
}

static struct http_request
parse(const char *bytes)
{
	struct http_request request;

	http_request_init(&request);
	http_request_parse(&request, bytes, strlen(bytes));
	return request;
}

static void
respond(const struct http_request *request)
{
	struct status status = {
	    config, &verdict, &counters, &node, NULL, request, NULL, NULL};

	http_response_make(&response, &status);
}

/* Everything after the empty line; fails unless Content-Length says how long it is. */
static const char *
body(bool is_sent)
{
	const char *length = strstr(response.data, "\r\nContent-Length: ");
	char *found = strstr(response.data, "\r\n\r\n");

	ck_assert_ptr_nonnull(length);
	ck_assert_ptr_nonnull(found);
	if (is_sent)
		ck_assert_uint_eq(strtoul(length + 18, NULL, 10), strlen(found + 4));
	else
		ck_assert_uint_eq(strlen(found + 4), 0);
	return found + 4;
}

static void
expect(const char *status, const char *has)
{
	char *line = format_string("HTTP/1.1 %s\r\n", status);

	ck_assert_msg(
	    strncmp(response.data, line, strlen(line)) == 0, "%s", response.data);
	ck_assert_msg(strstr(response.data, has) != NULL, "no \"%s\" in:\n%s", has,
	    response.data);
	ck_assert_ptr_nonnull(strstr(response.data, "\r\nConnection: close\r\n"));
	ck_assert_ptr_nonnull(strstr(response.data, "\r\nCache-Control: no-store\r\n"));
	free(line);
}

static void
query(const char *path, enum role role, enum reason reason)
{
	char *bytes = format_string("GET %s HTTP/1.0\r\n\r\n", path);
	struct http_request request = parse(bytes);

	verdict.role = verdict.claim = role;
	verdict.reason = reason;
	ck_assert_int_eq(route_find(&request)->need, NEED_VERDICT);
	respond(&request);
	free(bytes);
}

static const struct {
	const char *path;
	enum role role;
	enum reason reason;
	const char *status;
	const char *has;
} answers[] = {
    {"/", ROLE_LEADER, REASON_LEADER, "200 OK", "This node is a leader. "},
    {"/leader", ROLE_LEADER, REASON_LEADER, "200 OK", "X-Cmonha-Role: leader\r\n"},
    {"/leader", ROLE_FOLLOWER, REASON_FOLLOWER, "503 Service Unavailable",
	"This node is a follower. "},
    {"/leader", ROLE_UNKNOWN, REASON_NO_QUORUM, "503 Service Unavailable",
	"X-Cmonha-Reason: no-quorum\r\n"},
    {"/", ROLE_UNKNOWN, REASON_REFUSED, "503 Service Unavailable",
	"This node is in an unknown state. "},
    {"/follower", ROLE_FOLLOWER, REASON_FOLLOWER, "200 OK", "X-Cmonha-Node: cc1\r\n"},
    {"/follower", ROLE_LEADER, REASON_LEADER, "503 Service Unavailable", "leader"},
    {"/health", ROLE_FOLLOWER, REASON_FOLLOWER, "200 OK", "follower"},
    {"/health", ROLE_UNKNOWN, REASON_TIME_OUT, "503 Service Unavailable", "time-out"},
    {"/controller", ROLE_FOLLOWER, REASON_FOLLOWER, "503 Service Unavailable",
	"This controller does not show the cluster. "},
    {"/reaches-leader", ROLE_LEADER, REASON_LEADER, "503 Service Unavailable",
	"leader"},
    {"/status", ROLE_UNKNOWN, REASON_TIME_OUT, "200 OK",
	"Content-Type: application/json\r\n"},
};

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST_EACH(each_path_has_its_status, COUNT_OF(answers))
{
	query(answers[_i].path, answers[_i].role, answers[_i].reason);
	expect(answers[_i].status, answers[_i].has);
	body(true);
}

/* A controller that claims to lead is healthy, whatever this node makes of it. */
TEST(health_is_the_controllers_own_word)
{
	struct http_request request = parse("GET /health HTTP/1.0\r\n\r\n");

	verdict.claim = ROLE_LEADER;
	verdict.reason = REASON_TWO_LEADERS;
	respond(&request);
	expect("200 OK", "X-Cmonha-Reason: two-leaders\r\n");
}

TEST(head_announces_a_body_and_sends_none)
{
	struct http_request request = parse("HEAD / HTTP/1.1\r\n\r\n");

	respond(&request);
	ck_assert_ptr_null(strstr(response.data, "\r\nContent-Length: 0\r\n"));
	body(false);
}

TEST(options_lists_the_methods)
{
	struct http_request request = parse("OPTIONS * HTTP/1.1\r\n\r\n");

	respond(&request);
	expect("503 Service Unavailable", "\r\nAllow: GET, HEAD, OPTIONS\r\n");
}

/* A host's name is whatever the kernel was given; it must not end the header. */
TEST(name_cannot_break_the_header)
{
	snprintf(config->name, sizeof(config->name), "cc1\r\nX-Evil: yes \x7f");
	query("/", ROLE_LEADER, REASON_LEADER);
	ck_assert_ptr_null(strstr(response.data, "\r\nX-Evil"));
	expect("200 OK", "\r\nX-Cmonha-Node: cc1??X-Evil:?yes??\r\n");
}

static const struct {
	const char *bytes;
	const char *status;
	const char *has;
} errors[] = {
    {"GET /nothing HTTP/1.0\r\n\r\n", "404 Not Found", "/leader/wait, /follower"},
    {"POST / HTTP/1.0\r\n\r\n", "405 Method Not Allowed", "\r\nAllow: GET, HEAD"},
    {"nonsense\r\n\r\n", "400 Bad Request", "Bad request. "},
};

TEST_EACH(errors_name_the_fault, COUNT_OF(errors))
{
	struct http_request request = parse(errors[_i].bytes);

	ck_assert_ptr_null(route_find(&request));
	respond(&request);
	expect(errors[_i].status, errors[_i].has);
	body(true);
}

TEST(long_request_line_is_414)
{
	char bytes[700];
	struct http_request request;

	memset(bytes, 'x', sizeof(bytes) - 1);
	memcpy(bytes, "GET /", 5);
	bytes[sizeof(bytes) - 1] = '\0';
	request = parse(bytes);
	respond(&request);
	expect("414 URI Too Long", "512 bytes");
	body(true);
}

/* Whatever is wrong with it: refused, malformed, slow or too long. */
TEST(head_gets_no_body_with_an_error)
{
	static const char *const requests[] = {"HEAD / HTTP/1.0\r\n\r\n",
	    "HEAD / HTTP/1.0\r\nno header\r\n\r\n", "HEAD / HTTP/1.0\r\n"};
	char bytes[700];
	struct http_request request;

	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++) {
		request = parse(requests[i]);
		if (request.state == REQUEST_COMPLETE)
			request.state = REQUEST_REFUSED;
		respond(&request);
		body(false);
	}
	memset(bytes, 'x', sizeof(bytes) - 1);
	memcpy(bytes, "HEAD /", 6);
	bytes[sizeof(bytes) - 1] = '\0';
	request = parse(bytes);
	respond(&request);
	body(false);
}

TEST(slow_and_refused_clients)
{
	struct http_request request = parse("GET / HTTP/1.1\r\nHost:");

	ck_assert_ptr_null(route_find(&request));
	respond(&request);
	expect("408 Request Timeout", "in time");
	body(true);
	request = parse("GET / HTTP/1.0\r\n\r\n");
	request.state = REQUEST_REFUSED;
	ck_assert_ptr_null(route_find(&request));
	respond(&request);
	expect("403 Forbidden", "\"allow\" in section [check]");
	body(true);
}

static const struct {
	const char *accept;
	bool open;
} collectors[] = {
    {"*/*", true},
    {"text/html,application/xml;q=0.9,*/*;q=0.8", true},
    {"application/openmetrics-text;version=1.0.0;q=0.5,application/openmetrics-text;"
     "version=0.0.1;q=0.2,text/plain;version=0.0.4;q=0.3,*/*;q=0.1",
	true},
    {"text/plain, application/openmetrics-text", true},
    {"text/plain;q=0", true},
    {"text/plain;version=0.0.4", false},
    {"application/vnd.google.protobuf;q=0.7,text/plain;version=0.0.4;q=0.3", false},
    {"application/openmetrics-text; Q=0.1, Text/Plain ; version=0.0.4", false},
    {"application/openmetrics-text;q=0, */*", false},
    {"application/json\r\naccept: text/*", false},
};

TEST_EACH(metrics_are_negotiated, COUNT_OF(collectors))
{
	char *bytes = format_string(
	    "GET /metrics HTTP/1.1\r\nAccept: %s\r\n\r\n", collectors[_i].accept);
	struct http_request request = parse(bytes);
	bool open = collectors[_i].open;

	respond(&request);
	expect("200 OK", open ? "Type: application/openmetrics-text; version=1.0.0"
			      : "Type: text/plain; version=0.0.4");
	expect("200 OK", open ? "cmonha_build info\n" : "cmonha_build_info gauge\n");
	ck_assert_int_eq(strstr(body(true), "# EOF") != NULL, open);
	free(bytes);
}

TEST_CASE(files)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, end);
}

static const struct {
	const char *query;
	bool is_told;
} watchers[] = {
    {"?cluster=2001:db8::200", true},
    {"?cluster=2001:db8::201", false},
    {"", true},
};

TEST_EACH(a_promotion_is_not_told_to_another_cluster, COUNT_OF(watchers))
{
	struct cluster *cluster = &config->cluster;
	struct http_request request =
	    parse(FORMAT("HEAD /leader%s HTTP/1.0\r\n\r\n", watchers[_i].query));

	cluster->nodes[cluster->node_count++] =
	    (struct node){.name = "cc1", .roles = NODE_CONTROLLER | NODE_PROXY};
	address_parse(
	    "2001:db8::200", &cluster->vips.at[cluster->vips.count++].address);
	scratch_put(PROMOTION_FILE, "{\"time_ms\": 7}", 0644);
	node_state_clear(&node);
	node_state_init(&node, scratch);
	respond(&request);
	ck_assert_int_eq(strstr(response.data, "\r\nX-Cmonha-Promoted: 7\r\n") != NULL,
	    watchers[_i].is_told);
}
