#include "deploy/managed_file.h"

#include "applied.h"
#include "skip.h"
#include "unit.h"

TEST_CASE(target)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, applied_put_machine, planned_end);
}

/* The port in /etc/services follows, and `no` removes the line. */
TEST(services_line_follows)
{
	applied_apply(WITH("[check]\nserver = xinetd\nport = 9999\n"), "cc1");
	scratch_expect("root/etc/services",
	    SERVICES_BEFORE "\ncmonhachk 9999/tcp\t\t# added by cmonha-ui");
	applied_apply(WITH("[check]\nserver = xinetd\nservices_line = no\n"), "cc1");
	scratch_expect("root/etc/services", SERVICES_BEFORE);
}

TEST(no_services_file)
{
	ck_assert_int_eq(unlink(scratch_path("root/etc/services")), 0);
	applied_apply(XINETD, "cc1");
	ck_assert(!scratch_has("root/etc/services"));
	ck_assert_int_eq(apply_remove(&rooted_machine, NULL), 0);
	ck_assert(!scratch_has("root/etc/services"));
}

struct seen {
	struct text lines;
	const struct plan_file *file;
};

static void
see(void *context, const struct difference *difference)
{
	struct seen *seen = context;

	text_addf(&seen->lines, "%s %s->%s\n",
	    difference->target + strlen(rooted_machine.root),
	    difference->before ? text_string(difference->before) : "none",
	    difference->after ? text_equal(difference->after, &seen->file->content)
				    ? "planned"
				    : "other"
			      : "none");
}

/* Edited, lost, mode changed, and one that should not be there: reported, then
 * repaired. */
TEST(repairs)
{
	struct seen seen = {{0}, NULL};

	applied_apply(XINETD, "cc1");
	scratch_put(
	    "root/etc/cmonha-ui/keepalived.conf", "# Made by cmonha-ui\nhacked", 0640);
	scratch_put("root/etc/systemd/system/cmonha-ui-check.socket",
	    "# Made by cmonha-ui", 0644);
	seen.file = planned_file(planned, "keepalived.conf");
	ck_assert_int_eq(
	    apply_differences(&rooted_machine, &planned->plan, see, &seen), 2);
	ck_assert_str_eq(seen.lines.data,
	    "/etc/cmonha-ui/keepalived.conf # Made by cmonha-ui\nhacked->planned\n"
	    "/etc/systemd/system/cmonha-ui-check.socket # Made by "
	    "cmonha-ui->none\n");
	/* Comparing has changed nothing. */
	scratch_expect(
	    "root/etc/cmonha-ui/keepalived.conf", "# Made by cmonha-ui\nhacked");
	ck_assert_int_eq(unlink(scratch_path("root/etc/cmonha-ui/haproxy.cfg")), 0);
	ck_assert_int_eq(chmod(scratch_path("root/etc/xinetd.d/cmonhachk"), 0666), 0);
	ck_assert_int_eq(apply_plan(&rooted_machine, WHOLE_SCOPE, &planned->plan), 0);
	for (size_t i = 0; i < planned->plan.file_count; i++)
		applied_expect(planned->plan.files[i].name);
	text_free(&seen.lines);
}

/* `status` may run during an apply, whose staged files it must leave alone. */
TEST(comparing_changes_nothing)
{
	applied_plan(XINETD, "cc1");
	scratch_put("root/etc/cmonha-ui/.haproxy.cfg.cmonha-new", "staged", 0600);
	ck_assert_int_gt(
	    apply_differences(&rooted_machine, &planned->plan, NULL, NULL), 0);
	scratch_expect("root/etc/cmonha-ui/.haproxy.cfg.cmonha-new", "staged");
}

TEST(foreign_file_is_saved)
{
	char *before;

	applied_put_recipe();
	before = scratch_describe("root");
	applied_apply(XINETD, "cc1");
	applied_expect("xinetd");
	scratch_expect("root/var/lib/cmonha-ui/before/etc%xinetd.d%cmonhachk", RECIPE);
	/* Any number of times, with any change: it is the first one that is kept. */
	applied_apply(WITH("[check]\nserver = xinetd\nport = 9202\n"), "cc1");
	applied_expect("xinetd");
	scratch_expect("root/var/lib/cmonha-ui/before/etc%xinetd.d%cmonhachk", RECIPE);
	ck_assert_int_eq(apply_remove(&rooted_machine, NULL), 0);
	scratch_expect("root/etc/xinetd.d/cmonhachk", RECIPE);
	ck_assert_int_eq(scratch_mode("root/etc/xinetd.d/cmonhachk"), 0640);
	applied_expect_removed(before);
}

/* Restored at once it would use the same port: only at the removal. */
TEST(foreign_file_is_restored_last)
{
	char *before;

	applied_put_recipe();
	before = scratch_describe("root");
	applied_apply(XINETD, "cc1");
	applied_apply(SYSTEMD, "cc1");
	ck_assert(!scratch_has("root/etc/xinetd.d/cmonhachk"));
	ck_assert_int_eq(apply_remove(&rooted_machine, NULL), 0);
	applied_expect_removed(before);
}

/* If no file of that name is planned, it stays. */
TEST(foreign_file_is_left_alone)
{
	applied_put_recipe();
	applied_apply(SYSTEMD, "cc1");
	scratch_expect("root/etc/xinetd.d/cmonhachk", RECIPE);
	ck_assert(!scratch_has("root/var/lib/cmonha-ui/before"));
}

/* The administrator has replaced our file since. */
TEST(replaced_by_hand)
{
	applied_apply(XINETD, "cc1");
	scratch_put("root/etc/xinetd.d/cmonhachk", RECIPE, 0600);
	ck_assert_int_eq(apply_remove(&rooted_machine, NULL), 0);
	scratch_expect("root/etc/xinetd.d/cmonhachk", RECIPE);
	ck_assert_int_eq(scratch_mode("root/etc/xinetd.d/cmonhachk"), 0600);
}

/* A file from an own template without the mark is ours all the same. */
TEST(template_without_mark)
{
	char *before;

	applied_put_recipe();
	scratch_put("root/etc/cmonha-ui/templates/xinetd", "port {{check_port}}", 0644);
	before = scratch_describe("root");
	applied_apply(XINETD, "cc1");
	applied_apply(WITH("[check]\nserver = xinetd\nport = 9202\n"), "cc1");
	ck_assert_int_eq(apply_remove(&rooted_machine, NULL), 0);
	applied_expect_removed(before);
}

/* One that is a link into the generation, and one that is a copy. */
static const struct {
	const char *name, *path;
} kinds[] = {{"haproxy.cfg", "root/etc/cmonha-ui/haproxy.cfg"},
    {"xinetd", "root/etc/xinetd.d/cmonhachk"}};

TEST_EACH(owner_stays, 2)
{
	struct stat status;

	if (geteuid() != 0) {
		skip_test("only root can change the owner of a file");
		return;
	}
	applied_apply(XINETD, "cc1");
	ck_assert_int_eq(chown(scratch_path(kinds[_i].path), 12, 34), 0);
	applied_apply(WITH("[check]\nserver = xinetd\nport = 9202\n"), "cc1");
	ck_assert_int_eq(stat(scratch_path(kinds[_i].path), &status), 0);
	ck_assert_uint_eq(status.st_uid, 12);
	ck_assert_uint_eq(status.st_gid, 34);
}

TEST_EACH(link_of_the_administrator_stays, 2)
{
	scratch_put("root/srv/real", "old", 0644);
	ck_assert_int_eq(symlink("../../srv/real", scratch_path(kinds[_i].path)), 0);
	applied_apply(XINETD, "cc1");
	scratch_expect(
	    "root/srv/real", planned_file(planned, kinds[_i].name)->content.data);
	scratch_put("root/srv/real", "behind the link", 0644);
	scratch_expect(kinds[_i].path, "behind the link");
}

/* It would be replaced, and what it was made for lost. */
TEST(link_to_nothing)
{
	struct machine host = {.root = ""};
	struct plan_file file = {.wanted = true}, none = {0};

	ck_assert_int_eq(symlink("later", scratch_path("root/etc/a")), 0);
	ck_assert_int_eq(managed_file_write(&rooted_machine, "/etc/a", &file), -1);
	ck_assert_int_eq(
	    managed_file_write(&host, scratch_path("root/etc/a"), &file), -1);
	ck_assert_int_eq(
	    managed_file_write(&host, scratch_path("root/etc/a"), &none), 0);
	ck_assert(scratch_has("root/etc/a"));
}

/* No regular files, too large, or behind links out of the image. */
static const char *const refused[] = {
    "/etc", "/fifo", "/large", "/out", "/away/file", "/away/new", "/away/new/file"};

TEST_EACH(refuses_odd_targets, COUNT_OF(refused))
{
	struct plan_file file = {.wanted = true}, none = {0};
	char *before;

	/* "root2" begins like "root" and is another place. */
	scratch_put("root2/file", "precious", 0644);
	scratch_put("root/large", "x", 0644);
	ck_assert_int_eq(truncate(scratch_path("root/large"), FILE_LIMIT + 1), 0);
	ck_assert_int_eq(mkfifo(scratch_path("root/fifo"), 0600), 0);
	ck_assert_int_eq(
	    symlink(scratch_path("root2/file"), scratch_path("root/out")), 0);
	ck_assert_int_eq(symlink(scratch_path("root2"), scratch_path("root/away")), 0);
	before = scratch_describe("root2");
	ck_assert_int_eq(managed_file_write(&rooted_machine, refused[_i], &file), -1);
	ck_assert_int_eq(managed_file_write(&rooted_machine, refused[_i], &none), -1);
	scratch_expect_tree("root2", before);
}
