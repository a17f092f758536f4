/*
 * Users of a directory server, which this program plays: it answers when the test
 * allows it.
 */
#include "cluster/trusted_users.h"

#include <poll.h>
#include <pwd.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "unit.h"

#define PORT   9501
#define REMOTE 54321

static atomic_bool is_away;
static atomic_int queries;
static struct cluster cluster = {.listener_users = "s9s_unknown,daemon,4711,remote"};
static struct trusted_users users;

/* NOLINTBEGIN: the declaration is libc's */
int
getpwnam_r(const char *name, struct passwd *entry, char *buffer, size_t size,
    struct passwd **found)
{
	memset(buffer, 0, size);
	queries++;
	while (is_away)
		poll(NULL, 0, 1);
	entry->pw_uid = REMOTE;
	*found = strcmp(name, "remote") == 0 ? entry : NULL;
	return 0;
}
/* NOLINTEND */

TEST(local_users_need_no_server)
{
	char *root = user_describe(0), *remote = user_describe(REMOTE);

	trusted_users_find(&users, &cluster);
	ck_assert(trusted_users_have(&users, PORT, 0));
	ck_assert(trusted_users_have(&users, PORT, 4711));
	ck_assert(trusted_users_have(&users, PORT, getpwnam("daemon")->pw_uid));
	ck_assert_int_eq(queries, 0);
	ck_assert_str_eq(root, "root");
	ck_assert_str_eq(remote, "54321");
	free(root);
	free(remote);
}

TEST(the_last_of_32_users_is_trusted)
{
	char *end = cluster.listener_users;

	for (int user = 5001; user <= 5032; user++)
		end += sprintf(end, "%d,", user);
	trusted_users_find(&users, &cluster);
	ck_assert(trusted_users_have(&users, PORT, 5032));
	ck_assert(!trusted_users_have(&users, PORT, 5033));
}

TEST(server_is_not_waited_for)
{
	is_away = true;
	trusted_users_find(&users, &cluster);
	users.lookup_ms = 10;
	ck_assert(!trusted_users_have(&users, PORT, REMOTE));
	ck_assert(!trusted_users_have(&users, PORT, REMOTE));
	ck_assert(trusted_users_are_late());
	ck_assert_int_le(queries, 1);
	is_away = false;
	users.lookup_ms = PATIENCE;
	ck_assert(trusted_users_have(&users, PORT, REMOTE));
	ck_assert(!trusted_users_have(&users, PORT, REMOTE + 1));
}
