#include "server/server.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sysexits.h>
#include <unistd.h>

#include "base/loaded.h"
#include "clustercontrol/timing.h"
#include "role/probe_thread.h"
#include "server/access.h"
#include "server/responder.h"

#define READ_BYTES  16384 /* per client and turn: none blocks the others */
#define ACCEPTS_MAX 64    /* per turn, so that accepted clients are served too */
#define HELD_MS     3000  /* how long the path /…/wait waits for another verdict */
#define LINGER_MS   1000  /* for a client to read its response and close its side */
#define EXIT_MS     100   /* for clients that are slow when the server exits */
#define FILES_MS    250   /* how often the files are checked for changes */
#define PROGRAM_MS  2000  /* and the program with its libraries */
#define PAUSE_MS    10    /* when the system has no descriptors or memory left */

/* In the order in which they make room for a new client. */
enum phase {
	PHASE_FREE,
	PHASE_READING,  /* the request */
	PHASE_ANSWERED, /* what still arrives is discarded: a close would be a reset */
	PHASE_HELD,     /* its response is known, but it awaits another verdict */
	PHASE_WAITING,  /* for what the response needs */
	PHASE_WRITING,  /* what the socket did not accept at once */
};

struct client {
	enum phase phase;
	int fd;
	clock_ms_t deadline;
	bool allowed;
	bool sends_much; /* more than was read at once */
	struct address address;
	struct text response;
	size_t sent; /* of the response */
	struct http_request request;
	const struct route *route; /* of that, while it waits or is held */
};

enum { FD_LISTENER, FD_SIGNALS, FD_VERDICT, FD_SURVEY, FD_PORTS, FD_CLIENTS };

struct server {
	const struct config *config;
	struct responder responder;
	int listener; /* -1: the server ends with its last client */
	int linger;   /* milliseconds */
	clock_ms_t check_files_at, check_program_at;
	size_t limit, forbidden;
	size_t used; /* places up to the last client */
	struct pollfd fds[FD_CLIENTS + CONNECTIONS_MAX];
	struct client clients[CONNECTIONS_MAX];
};

static void
close_client(struct server *server, struct client *client)
{
	close(client->fd);
	text_free(&client->response);
	if (!client->allowed)
		server->forbidden--;
	client->phase = PHASE_FREE;
	client->fd = -1;
	client->deadline = INT64_MAX;
}

/*
 * As much as the socket accepts. With MSG_MORE the last bytes and the FIN are one
 * segment, which saves a packet and wakes the client once.
 */
static void
send_response(struct server *server, struct client *client)
{
	const struct text *response = &client->response;
	ssize_t sent = send(client->fd, response->data + client->sent,
	    response->length - client->sent, MSG_NOSIGNAL | MSG_DONTWAIT | MSG_MORE);

	if (sent > 0)
		client->sent += (size_t)sent;
	if (client->sent == response->length) {
		client->phase = PHASE_ANSWERED;
		sent = shutdown(client->fd, SHUT_WR);
	}
	if (sent < 0 && errno != EAGAIN)
		close_client(server, client);
}

/* `late`: what the response needs is not known, and the client cannot wait longer. */
static void
respond(struct server *server, struct client *client, bool late)
{
	responder_respond(&server->responder, &client->request, &client->address, late,
	    &client->response);
	client->sent = 0;
	client->phase = PHASE_WRITING;
	client->deadline = clock_now() + server->linger;
	send_response(server, client);
}

/* What the response needs is known, but the client may await another verdict. */
static void
respond_or_hold(struct server *server, struct client *client)
{
	const struct route *route = client->route;
	bool waits = route->wait == WAIT_LONG ||
		     (route->wait == WAIT_CHECK && client->request.is_down);

	if (server->listener < 0 || !waits ||
	    responder_is_good(&server->responder, route, &client->request)) {
		respond(server, client, false);
		return;
	}
	/* A health check keeps its deadline: HAProxy waits 200 ms longer, no more. */
	if (client->phase != PHASE_HELD && route->wait == WAIT_LONG)
		client->deadline = clock_now() + HELD_MS;
	client->phase = PHASE_HELD;
}

static void
read_client(struct server *server, struct client *client)
{
	struct http_request *request = &client->request;
	char bytes[READ_BYTES];
	ssize_t length = recv(client->fd, bytes, sizeof(bytes), MSG_DONTWAIT);

	if (length < 0 && errno == EAGAIN)
		return;
	client->sends_much = length == sizeof(bytes);
	/* One that closes before it has sent anything gets no response. */
	if (length < 0 || (length == 0 && (client->phase == PHASE_ANSWERED ||
					      request->head_bytes == 0))) {
		close_client(server, client);
		return;
	}
	if (client->phase == PHASE_ANSWERED ||
	    http_request_parse(request, bytes, (size_t)length) < REQUEST_COMPLETE)
		return;
	client->phase = PHASE_WAITING;
	if (!client->allowed)
		request->state = REQUEST_REFUSED;
	client->route = route_find(request);
	if (!client->route) {
		respond(server, client, false);
		return;
	}
	/* A process for one client knows nothing yet: it waits for all nodes. */
	if (client->route->need == NEED_SURVEY && !server->responder.resident)
		client->deadline += 2 * SURVEY_EXTRA_MS;
	if (responder_has(&server->responder, client->route->need))
		respond_or_hold(server, client);
}

/* What these clients wait for is known. */
static void
respond_to_waiting(struct server *server, enum route_need need)
{
	FOR_EACH (client, server->clients, server->used)
		if ((client->phase == PHASE_WAITING || client->phase == PHASE_HELD) &&
		    client->route->need == need)
			respond_or_hold(server, client);
}

static void
handle_event(struct server *server, struct client *client)
{
	if (client->phase == PHASE_READING || client->phase == PHASE_ANSWERED)
		read_client(server, client);
	else if (client->phase == PHASE_WRITING)
		send_response(server, client);
	else if (client->phase != PHASE_FREE)
		close_client(server, client); /* it hung up while it waited */
}

static void
handle_timeout(struct server *server, struct client *client)
{
	if (client->phase == PHASE_WAITING || client->phase == PHASE_HELD ||
	    (client->phase == PHASE_READING && client->request.head_bytes > 0))
		respond(server, client, client->phase != PHASE_HELD);
	else
		close_client(server, client);
}

/* A free place, or that of the client that has the least to lose. */
static struct client *
find_place(struct server *server)
{
	struct client *place = server->clients;

	for (size_t i = 1; i < server->limit && place->phase != PHASE_FREE; i++) {
		struct client *other = &server->clients[i];

		if (other->phase < place->phase ||
		    (other->phase == place->phase && other->deadline < place->deadline))
			place = other;
	}
	return place;
}

static void
add_client(struct server *server, int fd, const struct sockaddr_storage *from)
{
	struct client *client = find_place(server);
	size_t place = (size_t)(client - server->clients);
	struct address address = {.family = AF_UNSPEC};
	bool allowed = address_from_socket((const struct sockaddr *)from, &address) &&
		       access_allows(server->config, &address);

	if (!allowed && server->forbidden >= FORBIDDEN_MAX) {
		server->responder.counters.dropped++;
		close(fd);
		return;
	}
	if (client->phase != PHASE_FREE) {
		server->responder.counters.dropped++;
		close_client(server, client);
	}
	client->phase = PHASE_READING;
	client->fd = fd;
	client->deadline = clock_now() + server->config->cluster.deadline;
	client->allowed = allowed;
	client->address = address;
	http_request_init(&client->request);
	client->request.is_local = address_is_loopback(&address) ||
				   address_equal(&address, &server->config->address);
	server->forbidden += !allowed;
	if (server->used <= place)
		server->used = place + 1;
	read_client(server, client);
}

static void
accept_clients(struct server *server, int most)
{
	for (int i = 0; i < most; i++) {
		struct sockaddr_storage from;
		socklen_t length = sizeof(from);
		int fd = accept4(server->listener, (struct sockaddr *)&from, &length,
		    SOCK_NONBLOCK | SOCK_CLOEXEC);

		if (fd >= 0) {
			add_client(server, fd, &from);
		} else if (errno != ECONNABORTED) {
			if (errno != EAGAIN)
				poll(NULL, 0, PAUSE_MS);
			return;
		}
	}
}

/*
 * Clients that wait for a verdict keep their deadline, and slow ones have EXIT_MS left.
 * Those that await another verdict get the latest, and ask the next process.
 */
static void
begin_exit(struct server *server, const char *why)
{
	clock_ms_t now = clock_now();

	log_info("exiting%s", why);
	close(server->listener);
	server->listener = -1;
	server->linger = EXIT_MS;
	FOR_EACH (client, server->clients, server->used) {
		if (client->phase == PHASE_HELD)
			client->deadline = now;
		else if (client->phase != PHASE_FREE &&
			 client->phase != PHASE_WAITING &&
			 client->deadline > now + EXIT_MS)
			client->deadline = now + EXIT_MS;
	}
}

/* The connections in the listener's queue may have no other server to accept them. */
static void
handle_signal(struct server *server)
{
	struct signalfd_siginfo signal;

	if (read(server->fds[FD_SIGNALS].fd, &signal, sizeof(signal)) < 0 ||
	    server->listener < 0)
		return;
	accept_clients(server, CONNECTIONS_MAX);
	begin_exit(server, signal.ssi_signo == SIGINT ? " on SIGINT" : " on SIGTERM");
}

static bool
is_outdated(struct server *server)
{
	clock_ms_t now = clock_now();

	if (now < server->check_files_at)
		return false;
	server->check_files_at = now + FILES_MS;
	if (now >= server->check_program_at) {
		server->check_program_at = now + PROGRAM_MS;
		if (loaded_is_replaced())
			return !config_is_irreplaceable(server->config);
	}
	return config_is_outdated(server->config);
}

/*
 * The files are checked before connections are accepted, so that the first request
 * after a change is answered by the next process.
 */
static void
handle_listener(struct server *server)
{
	if (is_outdated(server))
		begin_exit(server,
		    ": the configuration, the program or a library has changed");
	else
		accept_clients(server, ACCEPTS_MAX);
}

/*
 * Most clients close soon after their response. The next turn, whatever its reason, is
 * early enough to see that.
 */
static bool
is_done(const struct server *server, const struct client *client)
{
	return client->phase == PHASE_ANSWERED && !client->sends_much &&
	       !client->request.is_page && client->request.state == REQUEST_COMPLETE &&
	       server->listener >= 0;
}

/* Does what is due and lists what to wait for; returns when something will be due. */
static clock_ms_t
prepare_turn(struct server *server)
{
	static const short events[] = {
	    [PHASE_READING] = POLLIN,
	    [PHASE_ANSWERED] = POLLIN,
	    [PHASE_WRITING] = POLLOUT,
	};
	clock_ms_t now = clock_now(), next = INT64_MAX;
	bool held = false;

	for (size_t i = 0; i < server->used; i++) {
		struct client *client = &server->clients[i];
		struct pollfd *fd = &server->fds[FD_CLIENTS + i];

		if (client->deadline <= now)
			handle_timeout(server, client);
		if (client->deadline < next)
			next = client->deadline;
		held = held || client->phase == PHASE_HELD;
		fd->fd = is_done(server, client) ? -1 : client->fd;
		fd->events = events[client->phase];
	}
	while (server->used && server->clients[server->used - 1].phase == PHASE_FREE)
		server->used--;
	/* Held clients await a change of the verdict, though nobody asks for one. */
	probe_thread_repeat(server->responder.probe_thread, held);
	server->fds[FD_LISTENER].fd = server->listener;
	return next;
}

static void
run_loop(struct server *server)
{
	struct pollfd *fds = server->fds;

	for (;;) {
		clock_ms_t next = prepare_turn(server);

		if (server->listener < 0 && server->used == 0)
			return;
		if (poll(fds, FD_CLIENTS + server->used, clock_left(next)) <= 0)
			continue;
		for (size_t i = 0; i < server->used; i++)
			if (fds[FD_CLIENTS + i].revents || fds[FD_CLIENTS + i].fd < 0)
				handle_event(server, &server->clients[i]);
		if (fds[FD_VERDICT].revents) {
			responder_update_verdict(&server->responder);
			respond_to_waiting(server, NEED_VERDICT);
		}
		if (fds[FD_SURVEY].revents) {
			survey_update(&server->responder.survey);
			respond_to_waiting(server, NEED_SURVEY);
		}
		if (fds[FD_PORTS].revents) {
			survey_update(&server->responder.ports);
			respond_to_waiting(server, NEED_PORTS);
		}
		/* These come last: a new client may get the place of one above. */
		if (fds[FD_SIGNALS].revents)
			handle_signal(server);
		else if (fds[FD_LISTENER].revents)
			handle_listener(server);
	}
}

static int
open_signals(void)
{
	sigset_t signals;
	int fd;

	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	signal(SIGPIPE, SIG_IGN);
	signal(SIGHUP, SIG_IGN);
	fd = signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
	if (fd < 0)
		log_fatal(EX_OSERR, "cannot start the server: %s", strerror(errno));
	return fd;
}

int
server_run(const struct config *config, int socket, bool listens)
{
	AUTO_FREE struct server *server = allocate(sizeof(*server));
	struct sockaddr_storage from = {.ss_family = AF_UNSPEC};
	socklen_t length = sizeof(from);
	struct rlimit files = {.rlim_cur = 0};

	log_limit_repeats();
	server->config = config;
	server->listener = listens ? socket : -1;
	server->linger = LINGER_MS;
	/* The response acknowledges the request, which saves a packet in each check. */
	setsockopt(socket, IPPROTO_TCP, TCP_QUICKACK, &(int){0}, sizeof(int));
	/* The queries of controllers and nodes need descriptors too. */
	getrlimit(RLIMIT_NOFILE, &files);
	server->limit =
	    files.rlim_cur / 2 < CONNECTIONS_MAX ? files.rlim_cur / 2 : CONNECTIONS_MAX;
	/* Before the responder's threads, which inherit the signal mask. */
	server->fds[FD_SIGNALS].fd = open_signals();
	responder_start(&server->responder, config, listens);
	server->fds[FD_VERDICT].fd = server->responder.verdict_ready;
	server->fds[FD_SURVEY].fd = server->responder.survey.ready;
	server->fds[FD_PORTS].fd = server->responder.ports.ready;
	for (int i = 0; i < FD_CLIENTS; i++)
		server->fds[i].events = POLLIN;
	if (listens) {
		fcntl(socket, F_SETFL, O_NONBLOCK);
		/* So that its owner, root, can hand the port over without a gap. */
		setsockopt(socket, SOL_SOCKET, SO_REUSEPORT, &(int){1}, sizeof(int));
		/* Of xinetd's queue of 64 places a client that finds it full is late by
		 * 1 s. */
		listen(socket, CONNECTIONS_MAX);
	} else {
		getpeername(socket, (struct sockaddr *)&from, &length);
		add_client(server, socket, &from);
	}
	run_loop(server);
	responder_stop(&server->responder);
	close(server->fds[FD_SIGNALS].fd);
	return 0;
}
