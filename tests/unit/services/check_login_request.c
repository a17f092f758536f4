/*
 * The reader of the login service. tests/hosts/cases/login.sh runs the service behind
 * HAProxy.
 */
#include "login/login_request.h"
#include "unit.h"

#define OWN    "X-Cmonha-Task: login\r\nX-Cmonha-Forward: 81\r\n"
#define BEGIN  "POST /a?b HTTP/1.1\r\n" OWN
#define CHUNKS BEGIN "Transfer-Encoding: chunked\r\n\r\n"

static enum login_reading
parse(struct login_request *request, const char *bytes, size_t length)
{
	AUTO(text) text = {0};

	text_add_bytes(&text, bytes, length);
	return login_request_parse(request, &text);
}

TEST(headers_are_sorted)
{
	const char bytes[] =
	    BEGIN "host: cc\r\ncookie: a=1\r\nCookie: sid=2\r\n"
		  "x-cmonha-nodes: cc1=1 a.b=0 \r\nx-cmonha-node: cc1\r\n"
		  "x-cmonha-sessions: ~cc1:s\r\nX-Cmonha-Other: 1\r\n"
		  "connection: close\r\naccept-encoding: br\r\n"
		  "x-forwarded-for: 10.0.0.50\r\n\r\n";
	AUTO(login_request) request = {0};

	ck_assert_int_eq(parse(&request, bytes, strlen(bytes)), READING_COMPLETE);
	ck_assert_int_eq(request.task, TASK_LOGIN);
	ck_assert_int_eq(request.forward, 81);
	ck_assert_str_eq(request.target, "/a?b");
	ck_assert_str_eq(request.home, "cc1");
	ck_assert_str_eq(request.sessions, "~cc1:s");
	ck_assert_str_eq(request.cookies.data, "a=1;sid=2;");
	ck_assert_str_eq(
	    request.headers.data, "host: cc\nx-forwarded-for: 10.0.0.50\n");
	ck_assert_uint_eq(request.node_count, 2);
	ck_assert_str_eq(request.nodes[1].name, "a.b");
	ck_assert(request.nodes[0].is_up && !request.nodes[1].is_up);
}

static const struct {
	const char *bytes, *body;
} whole[] = {
    {BEGIN "\r\n", ""},
    {BEGIN "Content-Length: 0\r\n\r\n", ""},
    {BEGIN "content-length:4 \r\n\r\n\r\n\r\n", "\r\n\r\n"},
    {CHUNKS "0\r\n\r\n", ""},
    {CHUNKS "2\r\nab\r\nA\r\n0123456789\r\n0\r\nTrailer: x\r\n\r\n", "ab0123456789"},
};

TEST_EACH(only_the_last_byte_completes_a_request, COUNT_OF(whole))
{
	const char *bytes = whole[_i].bytes;
	AUTO(login_request) request = {0};

	for (size_t length = 0; length < strlen(bytes); length++)
		ck_assert_int_eq(parse(&request, bytes, length), READING_PARTIAL);
	ck_assert_int_eq(parse(&request, bytes, strlen(bytes)), READING_COMPLETE);
	ck_assert_str_eq(text_string(&request.body), whole[_i].body);
}

static const struct {
	const char *bytes, *fault;
} bad[] = {
    {"\r\n\r\n", "The request line"},
    {"POST /\r\n" OWN "\r\n", "The request line"},
    {"POST / HTTP/2\r\n" OWN "\r\n", "The request line"},
    {"POST / HTTP/1.1\r\n\r\n", "X-Cmonha-Task or"},
    {BEGIN "X-Cmonha-Task: other\r\n\r\n", "X-Cmonha-Task or"},
    {BEGIN "X-Cmonha-Forward: ../81\r\n\r\n", "X-Cmonha-Forward must"},
    {BEGIN "X-Cmonha-Nodes: cc1\r\n\r\n", "X-Cmonha-Nodes must"},
    {BEGIN "X-Cmonha-Nodes: =1\r\n\r\n", "X-Cmonha-Nodes must"},
    {BEGIN "A: b\nC: d\r\n\r\n", "A line must"},
    {BEGIN "A b: c\r\n\r\n", "A header line"},
    {BEGIN "Content-Length: -1\r\n\r\n", "Content-Length must"},
    {BEGIN "Content-Length: 131073\r\n\r\n", "Content-Length must"},
    {BEGIN "Content-Length: 1\r\nContent-Length: 1\r\n\r\na", "Content-Length must"},
    {BEGIN "Transfer-Encoding: gzip\r\n\r\n", "The only transfer coding"},
    {BEGIN "Transfer-Encoding: chunked\r\nContent-Length: 1\r\n\r\n", "A chunked body"},
    {CHUNKS "-1\r\n", "A chunk must"},
    {CHUNKS "ffffffffffffffffff\r\n", "A chunk must"},
    {CHUNKS "1\r\nab\r\n", "A chunk is longer"},
};

TEST_EACH(faults_are_named, COUNT_OF(bad))
{
	AUTO(login_request) request = {0};

	ck_assert_int_eq(
	    parse(&request, bad[_i].bytes, strlen(bad[_i].bytes)), READING_BAD);
	ck_assert_msg(starts_with(request.fault, bad[_i].fault), "%s", request.fault);
}

TEST(limits)
{
	const char nul[] = BEGIN "A: \0\r\n\r\n";
	AUTO(login_request) request = {0};
	AUTO(text) endless = {0}, nodes = {0};

	ck_assert_int_eq(parse(&request, nul, sizeof(nul) - 1), READING_BAD);
	text_addf(&endless, "%*s", LOGIN_REQUEST_LIMIT - 1, "");
	ck_assert_int_eq(login_request_parse(&request, &endless), READING_PARTIAL);
	text_addf(&endless, " ");
	ck_assert_int_eq(login_request_parse(&request, &endless), READING_BAD);
	text_addf(&nodes, BEGIN);
	for (int i = 0; i <= NODES_MAX; i++)
		text_addf(&nodes, "X-Cmonha-Nodes: cc%d=1\r\n", i);
	text_addf(&nodes, "\r\n");
	ck_assert_int_eq(login_request_parse(&request, &nodes), READING_BAD);
	ck_assert_uint_eq(request.node_count, NODES_MAX);
}
