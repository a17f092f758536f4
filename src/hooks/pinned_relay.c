#include "hooks/pinned_relay.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sysexits.h>

#include "base/loaded.h"
#include "base/process.h"
#include "base/stream.h"
#include "plan/applied.h"
#include "probe/transfer.h"

#define PROGRAM "/usr/sbin/cmonha-ui"
/*
 * HAProxy names its server in it, and removes the header that a client may have sent.
 */
#define SERVER_HEADER "\r\nX-Cmonha-Controller: "
/* Servers of leader.cfg that stand for this node's controller. */
#define OWN_PREFIX "own:"

#define HEAD_MAX   65536
#define HEAD_MS    10000
#define CONNECT_MS 3000
#define IDLE_MS    600000 /* as the timeouts of leader.cfg */
#define PAUSE_MS   100

/*
 * Reads at least the head of the request. The name of the server, allocated; or NULL.
 */
static char *
read_head(int client, struct text *request)
{
	clock_ms_t deadline = clock_now() + HEAD_MS;
	const char *end, *name;

	while (!(end = strstr(text_string(request), "\r\n\r\n")))
		if (request->length > HEAD_MAX ||
		    stream_wait(client, POLLIN, deadline) < 0 ||
		    text_read(request, client) <= 0)
			return NULL;
	name = strcasestr(text_string(request), SERVER_HEADER);
	if (!name || name >= end)
		return NULL;
	name += strlen(SERVER_HEADER);
	return format_string("%.*s", (int)strcspn(name, "\r"), name);
}

static CURLcode
connect_to(struct transfer *controller, const struct applied *applied,
    const struct node *node, const struct address *address)
{
	const struct address *source = address_source(&applied->self->address, address);
	struct endpoint endpoint = {.address = *address,
	    .port = applied->cluster.rpc_port,
	    .tls = true,
	    .pins = node->pins};

	/* A peer's firewall lets this node in by its address, and no other. */
	if (source && node != applied->self)
		endpoint.source = *source;
	curl_easy_setopt(transfer_prepare(controller, &endpoint, "/", CONNECT_MS, 0),
	    CURLOPT_CONNECT_ONLY, 1L);
	transfer_perform(controller);
	return controller->code;
}

/* NULL, or why nothing may be sent. */
static const char *
connect_verified(
    const struct machine *machine, const char *name, struct transfer *controller)
{
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	bool is_own = starts_with(name, OWN_PREFIX);
	const struct node *node =
	    is_own ? applied->self : cluster_node(&applied->cluster, name);
	CURLcode code;

	if (!node || !applied->self)
		return "it is not in the applied cluster file";
	code = connect_to(controller, applied, node, &node->address);
	/* By default CMON listens on loopback alone. */
	if (code == CURLE_COULDNT_CONNECT && node == applied->self)
		code = connect_to(controller, applied, node, &address_loopback);
	if (code == CURLE_SSL_PINNEDPUBKEYNOTMATCH)
		return "it has another key than its pin";
	return code == CURLE_OK ? NULL : curl_easy_strerror(code);
}

static bool
send_all(CURL *easy, int fd, const char *bytes, size_t length)
{
	while (length) {
		size_t sent = 0;
		CURLcode code = curl_easy_send(easy, bytes, length, &sent);

		if (code != CURLE_OK &&
		    (code != CURLE_AGAIN ||
			stream_wait(fd, POLLOUT, clock_now() + IDLE_MS) < 0))
			return false;
		bytes += sent;
		length -= sent;
	}
	return true;
}

/* Until TLS has nothing more, which poll(2) cannot tell. False at the end. */
static bool
pass_reply(CURL *easy, int client)
{
	char bytes[16384];
	size_t length;
	CURLcode code;

	while ((code = curl_easy_recv(easy, bytes, sizeof(bytes), &length)) == CURLE_OK)
		if (!length || stream_write(client,
				   &(struct text){.data = bytes, .length = length},
				   clock_now() + IDLE_MS) < 0)
			return false;
	return code == CURLE_AGAIN;
}

static void
relay(CURL *easy, int client, struct text *request)
{
	struct pollfd ends[] = {
	    {.fd = client, .events = POLLIN}, {.fd = -1, .events = POLLIN}};

	curl_easy_getinfo(easy, CURLINFO_ACTIVESOCKET, &ends[1].fd);
	while (send_all(easy, ends[1].fd, request->data, request->length) &&
	       pass_reply(easy, client) && poll(ends, COUNT_OF(ends), IDLE_MS) > 0) {
		text_clear(request);
		if (ends[0].revents && text_read(request, client) <= 0)
			return;
	}
}

/* Serves one connection, which has one request. */
static void
serve(const struct machine *machine, int client)
{
	__attribute__((cleanup(transfer_clear))) struct transfer controller = {0};
	AUTO(text) request = {0}, refusal = {0};
	AUTO_FREE char *name = read_head(client, &request);
	const char *fault = name ? connect_verified(machine, name, &controller) : NULL;

	if (name && !fault)
		relay(controller.easy, client, &request);
	if (!fault)
		return;
	log_warnx("nothing is sent to the controller of %s: %s", name, fault);
	text_addf(&refusal,
	    "HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain\r\n"
	    "Connection: close\r\n\r\nThe leader's controller is not used: %s.\n",
	    fault);
	stream_write(client, &refusal, clock_now() + HEAD_MS);
}

int
pinned_relay_run(const struct machine *machine)
{
	if (curl_global_init(CURL_GLOBAL_ALL) != 0)
		log_fatal(EX_SOFTWARE, "cannot initialize libcurl");
	fcntl(STDIN_FILENO, F_SETFL, 0);
	signal(SIGCHLD, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	for (;;) {
		AUTO_CLOSE int client = -1;

		/*
		 * An upgrade takes effect without a restart, which would end the
		 * requests.
		 */
		if (loaded_is_replaced())
			execv(PROGRAM,
			    (char *const *)ARGV(PROGRAM, "hook", "pinned-relay"));
		client = accept4(STDIN_FILENO, NULL, NULL, SOCK_CLOEXEC);
		if (client < 0 && (errno == ENOTSOCK || errno == EINVAL)) {
			log_warnx("standard input is not a listening socket");
			return EX_OSERR;
		}
		if (client < 0) {
			poll(NULL, 0, PAUSE_MS);
		} else if (fork() == 0) {
			close(STDIN_FILENO);
			serve(machine, client);
			_exit(0);
		}
	}
}
