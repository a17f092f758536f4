#include "programs/ccmgr_server.h"

#include <fcntl.h>
#include <poll.h>

#include "base/listener.h"
#include "base/value.h"
#include "base/waiting.h"
#include "deploy/systemd.h"
#include "http/transfer.h"

#define ENVIRONMENT_FILE "/etc/default/cmon-proxy.env"
#define RELOAD_MS        5000
#define START_MS         10000
#define RETRY_MS         100

/* Content, owner and mode come from one descriptor, and never through a link. */
static const char *
read_file(const struct machine *machine, struct ccmgr_server *server)
{
	const char *path = BELOW(machine->root, CCMGR_FILE);
	AUTO_CLOSE int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

	server->is_installed = fd >= 0 || (errno != ENOENT && errno != ENOTDIR);
	if (fd < 0)
		return errno == ELOOP ? "is a symbolic link" : "cannot be read";
	if (machine_leads_out(machine, path) || fstat(fd, &server->status) < 0 ||
	    file_read_descriptor(fd, FILE_LIMIT, &server->content) < 0)
		return "cannot be read";
	return NULL;
}

/* The environment overrides the file. */
static int
find_port(
    const struct text *environment, const char *variable, int written, int otherwise)
{
	int port = written ? written : otherwise;
	int64_t number;

	FOR_EACH_LINE (line, text_string(environment)) {
		char *value = strchr(line, '=');

		if (!value)
			continue;
		*value++ = '\0';
		value += strspn(value, " \"'");
		value[strcspn(value, " \"'\r")] = '\0';
		if (streq(value_trim(line), variable) &&
		    !value_number(value, 1, 65535, &number))
			port = (int)number;
	}
	return port;
}

void
ccmgr_server_read(const struct machine *machine, struct ccmgr_server *server)
{
	AUTO(text) environment = {0};

	ccmgr_server_free(server);
	*server = (struct ccmgr_server){.fault = NULL};
	server->fault = read_file(machine, server);
	server->conf = ccmgr_conf_parse(&server->content);
	if (!server->fault)
		server->fault = server->conf->fault;
	file_read_below(machine->root, ENVIRONMENT_FILE, &environment);
	server->port = find_port(&environment, "PORT", server->conf->port, UI_TLS_PORT);
	server->http_port =
	    find_port(&environment, "HTTP_PORT", server->conf->http_port, 80);
}

void
ccmgr_server_free(struct ccmgr_server *server)
{
	text_free(&server->content);
	free(server->conf);
}

/*
 * The Kubernetes pages ask a controller directly only if single_controller names its
 * ID. Otherwise they go through ccmgr itself, and the result is "".
 */
static const char *
find_kubernetes_url(const struct ccmgr_conf *conf)
{
	FOR_EACH (instance, conf->instances, conf->count)
		if (*conf->single.text && streq(instance->xid.text, conf->single.text))
			return instance->url.text;
	return "";
}

int
ccmgr_server_write(const struct machine *machine, struct ccmgr_server *server)
{
	AUTO_FREE struct ccmgr_conf *before = server->conf;

	server->conf = ccmgr_conf_parse(&server->content);
	if (file_replace_as(BELOW(machine->root, CCMGR_FILE), &server->content,
		server->status.st_mode & 0666, server->status.st_uid,
		server->status.st_gid) < 0)
		return -1;
	/* A reload does not reach these pages, and a restart is not ours to decide. */
	if (!streq(find_kubernetes_url(before), find_kubernetes_url(server->conf)) &&
	    ccmgr_server_pid(machine) > 0)
		log_info(
		    "the web UI's Kubernetes pages keep the controller URL with which it started: if you use them, run \"systemctl restart cmon-proxy\", which ends the logins on this node");
	return 0;
}

int
ccmgr_server_pid(const struct machine *machine)
{
	/*
	 * The PID is also looked up with --no-start, which only forbids acting on the
	 * service.
	 */
	return machine->services || machine_at(machine->root).services
		   ? systemd_unit_pid(CCMGR_UNIT)
		   : 0;
}

void
ccmgr_server_await_start(const struct machine *machine)
{
	clock_ms_t deadline = clock_now() + START_MS;
	AUTO(ccmgr_server) server = {0};
	WAITING("the web UI to start");

	ccmgr_server_read(machine, &server);
	while (!listener_is_there(&address_loopback, server.port) &&
	       ccmgr_server_pid(machine) && clock_left(deadline) > 0)
		poll(NULL, 0, RETRY_MS);
}

static CURLcode
request_reload(const struct ccmgr_server *server, long *status)
{
	struct endpoint endpoint = {.address = address_loopback,
	    .port = server->port,
	    .tls = true,
	    .server_name = server->conf->server_name};
	struct transfer request = {0};

	transfer_prepare(
	    &request, &endpoint, "/proxy/admin/reload", RELOAD_MS, FILE_LIMIT);
	transfer_perform(&request);
	transfer_clear(&request);
	*status = request.status;
	return request.code;
}

bool
ccmgr_server_reload(const struct machine *machine, const struct ccmgr_server *server)
{
	clock_ms_t deadline = clock_now() + RELOAD_MS;
	CURLcode code;
	long status;
	WAITING("the web UI to load its file");

	if (!machine->services)
		return !ccmgr_server_pid(machine);
	/*
	 * A ccmgr that is starting may have read the file already, but not be listening
	 * yet.
	 */
	while ((code = request_reload(server, &status)) == CURLE_COULDNT_CONNECT) {
		if (!ccmgr_server_pid(machine))
			return true;
		if (clock_left(deadline) == 0)
			break;
		poll(NULL, 0, RETRY_MS);
	}
	if (status == 200)
		return true;
	log_warnx("the web UI on port %d does not load its changed file (%s): run "
		  "\"systemctl restart " CCMGR_UNIT "\", which logs its users out",
	    server->port,
	    status ? FORMAT("HTTP status %ld", status) : curl_easy_strerror(code));
	return false;
}
