#include "programs/transparent.h"

#include <linux/capability.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/file.h"
#include "base/process.h"
#include "cluster/services.h"
#include "plan/default_ports.h"
#include "plan/plan.h"

#define SOCKETS_MS 5000

/* Lists the ports for address.nft that haproxy.cfg binds with, or without, the word. */
static struct ports
list_bound(const char *root, bool is_transparent)
{
	static const int inner[] = {
	    REDIRECT_TLS_PORT, REDIRECT_HTTP_PORT, RPC_ADDRESS_PORT};
	struct ports ports = {0};
	AUTO(text) content = {0};

	file_read_below(root, HAPROXY_CFG, &content);
	FOR_EACH_LINE (line, text_string(&content)) {
		char first;

		line[strcspn(line, "#")] = '\0';
		if (sscanf(line, " bind %c", &first) != 1 ||
		    (strstr(line, "transparent") != NULL) != is_transparent)
			continue;
		FOR_EACH_OF (port, inner)
			if (strstr(line, FORMAT(":%d", *port)))
				ports_add(&ports, *port);
	}
	return ports;
}

bool
transparent_is_missing(const char *root)
{
	AUTO(text) rules = {0};

	file_read_below(root, CONFIG_DIRECTORY "/address.nft", &rules);
	return plan_uses_tproxy(&rules) && list_bound(root, false).count > 0;
}

static bool
lacks_capability(pid_t pid)
{
	struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, pid};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {0};

	return syscall(SYS_capget, &header, sets) == 0 &&
	       !(sets[0].effective & CAP_TO_MASK(CAP_NET_RAW));
}

static int
set_option_of(pid_t pid, int number)
{
	const int yes = 1;
	AUTO_CLOSE int process = (int)syscall(SYS_pidfd_open, pid, 0);
	AUTO_CLOSE int listener = (int)syscall(SYS_pidfd_getfd, process, number, 0);

	return setsockopt(listener, IPPROTO_IP, IP_TRANSPARENT, &yes, sizeof(yes));
}

/* Fails also if HAProxy does not listen at the port yet. */
static int
set_option_at(int port)
{
	AUTO_FREE char *filter = format_string("sport = :%d", port);
	AUTO_FREE char *sockets =
	    process_read(ARGV("ss", "-Hltnp", filter), SOCKETS_MS);
	const char *holder = strstr(sockets, "(\"haproxy\",");
	int pid, number;

	if (!holder || sscanf(holder, "(\"haproxy\",pid=%d,fd=%d", &pid, &number) != 2)
		return -1;
	return set_option_of(pid, number);
}

int
transparent_prepare_reload(const char *root)
{
	struct ports ports = list_bound(root, true);
	pid_t master = process_read_pid(root, service_row(SERVICE_HAPROXY)->pid_file);

	if (master <= 0 || !lacks_capability(master))
		return 0;
	FOR_EACH_IN (port, &ports)
		if (set_option_at(*port) < 0)
			return log_warnx(
			    "the running HAProxy cannot get a transparent listener at port %d: run \"systemctl restart %s\", and apply again",
			    *port, service_unit(SERVICE_HAPROXY));
	return 0;
}
