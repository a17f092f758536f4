#include "own_network.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/macros.h"
#include "base/text.h"
#include "fake_cmon.h"
#include "skip.h"
#include "unit.h"

#define IP_PATH "/usr/sbin:/usr/bin:/sbin:/bin"

void
own_network_ip(const char *words, ...)
{
	struct text command = {0};
	va_list arguments;

	text_addf(&command, "PATH=" IP_PATH " exec ip ");
	va_start(arguments, words);
	text_vaddf(&command, words, arguments);
	va_end(arguments);
	ck_assert_msg(system(command.data) == 0, "%s", command.data);
	text_free(&command);
}

static bool
write_setting(const char *path, const char *value)
{
	AUTO_CLOSE int fd = open(path, O_WRONLY | O_CLOEXEC);

	return fd >= 0 && write(fd, value, strlen(value)) > 0;
}

/* As an ambient capability it is inherited by ip(8), which the test runs. */
static bool
pass_on_net_admin(void)
{
	struct __user_cap_header_struct header = {
	    .version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];

	if (syscall(SYS_capget, &header, sets) < 0)
		return false;
	sets[0].inheritable = 1U << CAP_NET_ADMIN;
	return syscall(SYS_capset, &header, sets) == 0 &&
	       prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_ADMIN, 0, 0) == 0;
}

bool
enter_user_namespace(void)
{
	AUTO_FREE char *user = format_string("%u %u 1", geteuid(), geteuid());
	AUTO_FREE char *group = format_string("%u %u 1", getegid(), getegid());

	return unshare(CLONE_NEWUSER) == 0 &&
	       write_setting("/proc/self/setgroups", "deny") &&
	       write_setting("/proc/self/uid_map", user) &&
	       write_setting("/proc/self/gid_map", group) && pass_on_net_admin();
}

bool
own_network_enter(void)
{
	if ((geteuid() != 0 && !enter_user_namespace()) || unshare(CLONE_NEWNET) < 0) {
		AUTO_FREE char *reason =
		    format_string("no network namespace (%s)", strerror(errno));

		skip_test(reason);
		return false;
	}
	/* A package's build root need not have it. */
	if (system("PATH=" IP_PATH " command -v ip >/dev/null") != 0) {
		skip_test("ip(8) is not installed");
		return false;
	}
	own_network_ip("link set lo up");
	return true;
}

bool
own_network_enter_with_two_addresses(int port, int *listener)
{
	if (!own_network_enter())
		return false;
	own_network_ip("address add 10.9.0.1/24 dev lo");
	own_network_ip("address add 10.9.0.101/24 dev lo");
	*listener = fake_cmon_listen("10.9.0.1", &port);
	return true;
}

const char *
own_network_client(int listener, char text[static ADDRESS_TEXT_MAX])
{
	struct pollfd wait = {.fd = listener, .events = POLLIN};
	struct sockaddr_storage from;
	socklen_t length = sizeof(from);
	struct address address;
	int client;

	ck_assert_msg(poll(&wait, 1, 0) == 1, "nobody has connected");
	client = accept(listener, (struct sockaddr *)&from, &length);
	ck_assert_int_ge(client, 0);
	close(client);
	ck_assert(address_from_socket((struct sockaddr *)&from, &address));
	return address_format(&address, text);
}

bool
own_network_enter_with_peer(void)
{
	int here, there;

	if (!own_network_enter())
		return false;
	here = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	ck_assert_int_ge(here, 0);
	ck_assert_int_eq(unshare(CLONE_NEWNET), 0);
	there = open("/proc/self/ns/net", O_RDONLY);
	ck_assert_int_ge(there, 0);
	ck_assert_int_eq(setns(here, CLONE_NEWNET), 0);
	own_network_ip(
	    "link add t0 type veth peer name t1 address 02:00:00:00:00:0b netns "
	    "/proc/self/fd/%d",
	    there);
	own_network_ip("address add 10.9.0.1/24 dev t0");
	own_network_ip("address add fd00:9::1/64 dev t0 nodad");
	own_network_ip("link set t0 up");
	ck_assert_int_eq(setns(there, CLONE_NEWNET), 0);
	own_network_ip("link set t1 up");
	own_network_ip("address add 10.9.0.2/24 dev t1");
	own_network_ip("address add 10.9.0.200/24 dev t1");
	own_network_ip("address add fd00:9::2/64 dev t1 nodad");
	/* The namespace lives as long as its descriptor is open. */
	ck_assert_int_eq(setns(here, CLONE_NEWNET), 0);
	close(here);
	return true;
}
