#include "login/login_request.h"

#include <strings.h>

#include "base/value.h"

#define CRLF       "\r\n"
#define OWN_PREFIX "X-Cmonha-"
#define HEX_DIGITS "0123456789abcdefABCDEF"

/* The headers that determine where the body ends. */
struct framing {
	/* This is the Content-Length, or -1 if the request has none. */
	int64_t length;
	bool is_chunked;
};

const char *
header_value(const char *line, const char *name)
{
	size_t length = strlen(name);

	if (strncasecmp(line, name, length) != 0 || line[length] != ':')
		return NULL;
	return line + length + 1 + strspn(line + length + 1, " \t");
}

bool
header_is_local(const char *line)
{
	static const char *const names[] = {"Accept-Encoding", "Connection",
	    "Content-Encoding", "Content-Length", "Expect", "Keep-Alive", "TE",
	    "Trailer", "Transfer-Encoding", "Upgrade"};

	FOR_EACH_OF (name, names)
		if (header_value(line, *name))
			return true;
	return strncasecmp(line, OWN_PREFIX, strlen(OWN_PREFIX)) == 0;
}

static enum login_reading
reject(struct login_request *request, const char *fault)
{
	request->fault = fault;
	return READING_BAD;
}

static enum login_task
find_task(const char *word)
{
	static const char *const words[] = {[TASK_LOGIN] = "login",
	    [TASK_LOGOUT] = "logout",
	    [TASK_RENEWAL] = "renewal",
	    [TASK_PROBE] = "probe"};
	enum login_task task = TASK_PROBE;

	while (task != TASK_NONE && !streq(word, words[task]))
		task--;
	return task;
}

/*
 * Parses "NAME=1 NAME=0 ...", where 1 means that the node is up. Returns NULL, or a
 * sentence on what is wrong.
 */
static const char *
parse_nodes(struct login_request *request, char *list)
{
	char *rest;

	for (char *name = strtok_r(list, " ", &rest); name;
	     name = strtok_r(NULL, " ", &rest)) {
		char *state = name + cluster_name_span(name);

		if (state == name || (!streq(state, "=0") && !streq(state, "=1")))
			return "X-Cmonha-Nodes must be a list of NAME=0 and NAME=1.";
		if (request->node_count == NODES_MAX)
			return "X-Cmonha-Nodes lists more nodes than a cluster can have.";
		request->nodes[request->node_count++] =
		    (struct login_node){.name = name, .is_up = state[1] == '1'};
		*state = '\0';
	}
	return NULL;
}

/* Parses one header line. Returns NULL, or a sentence on what is wrong. */
static const char *
parse_header(struct login_request *request, struct framing *framing, char *line)
{
	const char *value;
	int64_t port;

	if (*line == ':' || line[strcspn(line, ": \t")] != ':')
		return "A header line must be a name, a colon and a value.";
	if ((value = header_value(line, "Content-Length"))) {
		if (framing->length >= 0 ||
		    value_number(value, 0, LOGIN_REQUEST_LIMIT, &framing->length))
			return "Content-Length must be one number, of 128 KiB at most.";
	} else if ((value = header_value(line, "Transfer-Encoding"))) {
		if (strcasecmp(value, "chunked") != 0)
			return "The only transfer coding is chunked.";
		framing->is_chunked = true;
	} else if ((value = header_value(line, OWN_PREFIX "Forward"))) {
		if (value_number(value, 1, 65535, &port))
			return "X-Cmonha-Forward must be a port.";
		request->forward = (int)port;
	} else if ((value = header_value(line, OWN_PREFIX "Nodes"))) {
		return parse_nodes(request, line + (value - line));
	} else if ((value = header_value(line, OWN_PREFIX "Task"))) {
		request->task = find_task(value);
	} else if ((value = header_value(line, OWN_PREFIX "Node"))) {
		request->home = value;
	} else if ((value = header_value(line, OWN_PREFIX "Sessions"))) {
		request->sessions = value;
	} else if ((value = header_value(line, "Cookie"))) {
		text_addf(&request->cookies, "%s;", value);
	} else if (!header_is_local(line)) {
		text_addf(&request->headers, "%s\n", line);
	}
	return NULL;
}

static const char *
parse_request_line(struct login_request *request, char *line)
{
	const char *method = strsep(&line, " ");

	request->target = strsep(&line, " ");
	if (!line || !*method || !*request->target ||
	    (!streq(line, "HTTP/1.1") && !streq(line, "HTTP/1.0")))
		return "The request line must be a method, a target and HTTP/1.x.";
	return NULL;
}

/*
 * Parses the request line and the headers, each of which ends in CRLF. Returns NULL, or
 * a sentence on what is wrong.
 */
static const char *
parse_head(struct login_request *request, struct framing *framing)
{
	const char *fault = NULL;

	for (char *line = request->head, *end; !fault && (end = strstr(line, CRLF));
	     line = end + strlen(CRLF)) {
		*end = '\0';
		if (strpbrk(line, CRLF))
			return "A line must end in CRLF.";
		fault = line == request->head
			    ? parse_request_line(request, line)
			    : parse_header(request, framing, value_trim(line));
	}
	if (fault)
		return fault;
	if (framing->is_chunked && framing->length >= 0)
		return "A chunked body must not have a Content-Length.";
	if (!request->task || !request->forward)
		return "X-Cmonha-Task or X-Cmonha-Forward is missing: compare haproxy.cfg "
		       "with the packaged template.";
	return NULL;
}

/*
 * Parses chunks (RFC 9112, 7.1) as HAProxy writes them, without extensions. Trailers
 * are ignored.
 */
static enum login_reading
parse_chunks(struct login_request *request, const char *at, const char *end)
{
	for (;;) {
		size_t digits = strspn(at, HEX_DIGITS), size = strtoul(at, NULL, 16);

		at += digits;
		if (end - at < 2)
			return READING_PARTIAL;
		if (!digits || size > LOGIN_REQUEST_LIMIT || !starts_with(at, CRLF))
			return reject(request, "A chunk must begin with its size.");
		if (!size)
			return memmem(at, (size_t)(end - at), CRLF CRLF, 4)
				   ? READING_COMPLETE
				   : READING_PARTIAL;
		at += 2;
		if ((size_t)(end - at) < size + 2)
			return READING_PARTIAL;
		if (!starts_with(at + size, CRLF))
			return reject(request, "A chunk is longer than its size.");
		text_add_bytes(&request->body, at, size);
		at += size + 2;
	}
}

static enum login_reading
parse(struct login_request *request, const char *bytes, size_t length)
{
	const char *body = memmem(bytes, length, CRLF CRLF, 4), *fault;
	struct framing framing = {.length = -1};

	if (!body)
		return READING_PARTIAL;
	body += 4;
	if (memchr(bytes, '\0', (size_t)(body - bytes)))
		return reject(request, "The request's head contains a NUL byte.");
	request->head = format_string("%.*s", (int)(body - bytes) - 2, bytes);
	fault = parse_head(request, &framing);
	if (fault)
		return reject(request, fault);
	/*
	 * Only a login uses its body. A body that never comes must not hold a process.
	 */
	if (request->task != TASK_LOGIN)
		return READING_COMPLETE;
	if (framing.is_chunked)
		return parse_chunks(request, body, bytes + length);
	if (bytes + length - body < framing.length)
		return READING_PARTIAL;
	if (framing.length > 0)
		text_add_bytes(&request->body, body, (size_t)framing.length);
	return READING_COMPLETE;
}

enum login_reading
login_request_parse(struct login_request *request, const struct text *bytes)
{
	enum login_reading reading;

	login_request_free(request);
	*request = (struct login_request){.home = "", .sessions = ""};
	reading = parse(request, text_string(bytes), bytes->length);
	if (reading == READING_PARTIAL && bytes->length >= LOGIN_REQUEST_LIMIT)
		return reject(request, "The request is larger than 128 KiB.");
	return reading;
}

void
login_request_free(struct login_request *request)
{
	text_free(&request->headers);
	text_free(&request->cookies);
	text_free(&request->body);
	free(request->head);
}
