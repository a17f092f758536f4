/*
 * The reader of the login service: the first byte says where the rest is cut in two,
 * and what is decided on the first piece must stay so.
 */
#include "cluster/session_cookie.h"
#include "fuzz.h"
#include "login/login_request.h"

/* Nothing that is passed on can begin another line, or pass for HAProxy's word. */
static void
check_passed_on(const struct login_request *request)
{
	assert(request->task != TASK_NONE && request->forward > 0);
	assert(*request->target && !strpbrk(request->target, " \r\n"));
	assert(!strpbrk(request->home, "\r\n"));
	FOR_EACH_WORD (line, text_string(&request->headers), "\n")
		assert(!strchr(line, '\r') && !header_is_local(line) &&
		       !header_value(line, "Cookie"));
	FOR_EACH (node, request->nodes, request->node_count) {
		AUTO_FREE char *session =
		    session_cookie_find(request->sessions, node->name);

		assert(*node->name && !node->name[cluster_name_span(node->name)]);
		assert(!session || (*session && !strpbrk(session, "~\r\n")));
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO(login_request) early = {0}, late = {0};
	AUTO(text) piece = {0}, whole = {0};
	enum login_reading first, second;

	if (!size)
		return 0;
	piece = fuzz_text(data + 1, (size - 1) * data[0] / UINT8_MAX);
	whole = fuzz_text(data + 1, size - 1);
	first = login_request_parse(&early, &piece);
	second = login_request_parse(&late, &whole);
	assert(first == READING_PARTIAL || first == second);
	assert((second == READING_BAD) == (late.fault != NULL));
	assert(late.body.length <= whole.length);
	if (first == READING_COMPLETE)
		fuzz_same(&early.body, &late.body);
	if (second == READING_COMPLETE)
		check_passed_on(&late);
	return 0;
}
