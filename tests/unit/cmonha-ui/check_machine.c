#include "base/clock.h"
#include "rooted.h"
#include "scratch.h"
#include "unit.h"

TEST_CASE(machine)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
}

TEST(paths)
{
	struct machine image = machine_at("/srv/image"), here = machine_at(NULL);
	struct machine slash = machine_at("/");

	ck_assert_str_eq(BELOW(rooted_machine.root, "/etc/services"),
	    scratch_path("root/etc/services"));
	ck_assert_str_eq(BELOW(here.root, "/etc/services"), "/etc/services");
	ck_assert_str_eq(image.root, "/srv/image");
	/* An image has no services that could be reloaded, and no programs that test.
	 */
	ck_assert(!image.services);
	ck_assert(!image.validate);
	ck_assert(here.validate);
	ck_assert_int_eq(here.services, access("/run/systemd/system", F_OK) == 0);
	/* "/" is this machine, not an image. */
	ck_assert_str_eq(slash.root, "");
	ck_assert_int_eq(slash.services, here.services);
	ck_assert(slash.validate);
}

TEST(one_at_a_time)
{
	int lock = machine_lock(&rooted_machine, 0), second;

	ck_assert_int_ge(lock, 0);
	ck_assert_int_eq(fcntl(lock, F_GETFD) & FD_CLOEXEC, FD_CLOEXEC);
	ck_assert_int_eq(scratch_mode("root/var/lib/cmonha-ui/lock"), 0600);
	second = machine_lock(&rooted_machine, 0);
	ck_assert_int_eq(second, -1);
	ck_assert_int_eq(errno, EWOULDBLOCK);
	close(lock);
	second = machine_lock(&rooted_machine, 0);
	ck_assert_int_ge(second, 0);
	close(second);
}

TEST(waiting_ends_and_takes_no_lock)
{
	int lock = machine_lock(&rooted_machine, 0);
	clock_ms_t deadline = clock_now() + 200;

	ck_assert(!machine_await_unlock(&rooted_machine, 200));
	ck_assert_int_eq(clock_left(deadline), 0);
	close(lock);
	ck_assert(machine_await_unlock(&rooted_machine, 0));
	ck_assert(!applied_is_changing(rooted_machine.root));
}

TEST(lock_follows_no_link)
{
	scratch_put("precious", "x", 0600);
	ck_assert_int_eq(
	    file_make_directories(scratch_path("root/var/lib/cmonha-ui")), 0);
	ck_assert_int_eq(symlink(scratch_path("precious"),
			     scratch_path("root/var/lib/cmonha-ui/lock")),
	    0);
	ck_assert_int_eq(machine_lock(&rooted_machine, 10000), -1);
	ck_assert_int_eq(errno, ELOOP);
	scratch_expect("precious", "x");
}

/* The state directory of an image is another machine's: nothing is created there. */
TEST_EACH(lock_stays_inside, 2)
{
	ck_assert_int_eq(mkdir(scratch_path("outside"), 0755), 0);
	ck_assert_int_eq(file_make_directories(scratch_path("root/var/lib")), 0);
	ck_assert_int_eq(symlink(scratch_path(_i ? "outside/none" : "outside"),
			     scratch_path("root/var/lib/cmonha-ui")),
	    0);
	ck_assert_int_eq(machine_lock(&rooted_machine, 10000), -1);
	ck_assert_int_eq(errno, EXDEV);
	scratch_expect_tree("outside", copy_string(""));
}

/* Each kind of link in a directory from which files of the image are made. */
static const struct {
	const char *link, *to;
	bool out;
} links[] = {
    {"root/etc/cmonha-ui", "/etc", true},
    {"root/etc/cmonha-ui/cluster.conf", "/etc/passwd", true},
    {"root/etc/cmonha-ui/templates", "/etc", true},
    {"root/etc/cmonha-ui/templates/haproxy.cfg", "/etc/passwd", true},
    {"root/etc/cmonha-ui/templates/haproxy.cfg", "../../../../outside", true},
    {"root/usr/share/cmonha-ui/templates/haproxy.cfg", "/etc/passwd", true},
    {"root/var/lib/cmonha-ui/before", "/etc", true},
    {"root/var/lib/cmonha-ui/journal.old.0", "/etc/passwd", true},
    {"root/var/lib", "/var/lib", true},
    {"root/etc/cmonha-ui/cluster.conf", "../other", false},
    {"root/etc/cmonha-ui/templates", "../other", false},
};

TEST_EACH(links_out, COUNT_OF(links))
{
	char *directory = copy_string(scratch_path(links[_i].link));
	struct machine here = machine_at(NULL);

	scratch_put("root/etc/other/file", "x", 0644);
	scratch_put("outside/file", "x", 0644);
	ck_assert(!machine_has_links_out(&rooted_machine));
	*strrchr(directory, '/') = '\0';
	ck_assert_int_eq(file_make_directories(directory), 0);
	ck_assert_int_eq(symlink(links[_i].to, scratch_path(links[_i].link)), 0);
	ck_assert_int_eq(machine_has_links_out(&rooted_machine), links[_i].out);
	ck_assert(!machine_has_links_out(&here));
	free(directory);
}

/* Not the same as a lock that another instance holds. */
TEST(no_state_directory)
{
	scratch_put("root/var", "a file", 0644);
	ck_assert_int_eq(machine_lock(&rooted_machine, 10000), -1);
	ck_assert_int_ne(errno, EWOULDBLOCK);
}
