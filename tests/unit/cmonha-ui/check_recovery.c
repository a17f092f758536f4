#include "apply/recovery.h"

#include <signal.h>
#include <sys/wait.h>

#include "applied.h"
#include "listening.h"
#include "serving.h"
#include "unit.h"

#define JOURNAL    "root/var/lib/cmonha-ui/journal"
#define OLD        "root/var/lib/cmonha-ui/journal.old.0"
#define HEADER     "cmonha-ui journal 1\n"
#define SOCKET     "cmonha-ui-check.socket"
#define CHECK      "cmonha-ui-check.service"
#define HAPROXY    "cmonha-ui-haproxy.service"
#define KEEPALIVED "cmonha-ui-keepalived.service"
#define WATCH      "cmonha-ui-watch.service"

static void
put_journal(const char *lines)
{
	char *journal = format_string(HEADER "%s", lines);

	scratch_put(JOURNAL, journal, 0600);
	free(journal);
}

/* Files of the scratch directory around the image, which are the running machine's. */
static char *
put_outside(void)
{
	scratch_put("outside/precious", "precious", 0600);
	scratch_put("outside/cmonhachk", "# Made by cmonha-ui", 0644);
	scratch_put("outside/.cmonhachk.cmonha-new", "precious", 0600);
	scratch_put(
	    "outside/state/journal", HEADER "new /etc/xinetd.d/cmonhachk\n", 0600);
	return scratch_describe("outside");
}

static void
put_link(const char *to, const char *name)
{
	unlink(scratch_path(name));
	ck_assert_int_eq(symlink(scratch_path(to), scratch_path(name)), 0);
}

/* What a journal may not do; "OUTSIDE" is replaced. */
static const char *const hostile_lines[] = {
    "new OUTSIDE/precious\n",
    "new OUTSIDE/cmonhachk\n",
    "new /../outside/precious\n",
    "new \n",
    "new /etc/passwd\n",
    "new /etc/cmonha-ui/cluster.conf\n",
    "had 4755 0 0 /etc/xinetd.d/cmonhachk\n",
    "had 2755 0 0 /etc/xinetd.d/cmonhachk\n",
    "had 644 0 0 OUTSIDE/precious\n",
    "had 644 0 0 /etc/passwd\n",
};

TEST_CASE(files)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, NULL, planned_end);
}

TEST_EACH(hostile_journal, COUNT_OF(hostile_lines))
{
	char *before = put_outside(), *inside, *line;
	const char *place = strstr(hostile_lines[_i], "OUTSIDE");

	scratch_put("root/etc/passwd", "root", 0644);
	scratch_put("root/etc/xinetd.d/cmonhachk", "x", 0644);
	scratch_put(OLD, "a program", 0600);
	line = place ? format_string("%.*s%s%s", (int)(place - hostile_lines[_i]),
			   hostile_lines[_i], scratch_path("outside"), place + 7)
		     : copy_string(hostile_lines[_i]);
	put_journal(line);
	inside = scratch_describe("root");
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_FAILED);
	scratch_expect_tree("outside", before);
	scratch_expect_tree("root", inside);
	free(line);
}

/* Links of the image that lead out of it, with a journal that uses them. */
static const struct {
	const char *to, *name, *line;
} links[] = {
    {"outside", "root/etc/xinetd.d", "new /etc/xinetd.d/cmonhachk\n"},
    {"outside", "root/etc/xinetd.d", "had 644 0 0 /etc/xinetd.d/cmonhachk\n"},
    {"outside/precious", "root/etc/services", "had 644 0 0 /etc/services\n"},
    {"outside/precious", OLD, "had 644 0 0 /etc/xinetd.d/cmonhachk\n"},
    {"outside/nothing", "root/etc/xinetd.d", "had 644 0 0 /etc/xinetd.d/cmonhachk\n"},
    {"outside/state/journal", JOURNAL, NULL},
    {"outside/state", "root/var/lib/cmonha-ui", NULL},
};

TEST_EACH(hostile_links, COUNT_OF(links))
{
	char *before = put_outside();

	if (links[_i].line) {
		scratch_put(OLD, "old", 0600);
		put_journal(links[_i].line);
	} else {
		scratch_put("root/var/lib/x", "", 0600);
		rmdir(scratch_path("root/var/lib/cmonha-ui"));
		if (strcmp(links[_i].name, JOURNAL) == 0)
			scratch_put("root/var/lib/cmonha-ui/x", "", 0600);
	}
	ck_assert_int_eq(file_make_directories(scratch_path("root/etc")), 0);
	put_link(links[_i].to, links[_i].name);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_FAILED);
	/* Nor does anything else follow them. */
	applied_plan(XINETD, "cc1");
	apply_remove(&rooted_machine, NULL);
	apply_plan(&rooted_machine, WHOLE_SCOPE, &planned->plan);
	close(machine_lock(&rooted_machine, 0));
	scratch_expect_tree("outside", before);
	ck_assert(!scratch_has("outside/lock"));
}

/* Nor are links inside of the image followed: a secret of it would become readable. */
TEST_EACH(linked_journal, 2)
{
	const char *const names[] = {OLD, JOURNAL};

	scratch_put("root/etc/services", "x", 0644);
	scratch_put("root/etc/shadow", HEADER "had 644 0 0 /etc/services\n", 0600);
	scratch_put(OLD, "old", 0600);
	put_journal("had 644 0 0 /etc/services\n");
	ck_assert_int_eq(unlink(scratch_path(names[_i])), 0);
	ck_assert_int_eq(symlink("../../../etc/shadow", scratch_path(names[_i])), 0);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_FAILED);
	scratch_expect("root/etc/services", "x");
}

/* Version 0.1.0 wrote the root into its journal, wherever the image is now. */
TEST_EACH(journal_of_an_earlier_version, 3)
{
	const char *const roots[] = {rooted_machine.root, "/mnt/image", ""};
	char *lines = format_string("had 640 0 0 %s/etc/xinetd.d/cmonhachk\n"
				    "new %s/var/lib/cmonha-ui/before/"
				    "etc%%xinetd.d%%cmonhachk\n",
	    roots[_i], roots[_i]);

	scratch_put("root/etc/xinetd.d/cmonhachk", "new", 0644);
	scratch_put("root/var/lib/cmonha-ui/before/etc%xinetd.d%cmonhachk", "x", 0644);
	scratch_put(OLD, "old", 0600);
	put_journal(lines);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_DONE);
	scratch_expect("root/etc/xinetd.d/cmonhachk", "old");
	ck_assert_int_eq(scratch_mode("root/etc/xinetd.d/cmonhachk"), 0640);
	ck_assert(!scratch_has("root/var/lib/cmonha-ui/before/etc%xinetd.d%cmonhachk"));
	ck_assert(!recovery_is_due(&rooted_machine));
	free(lines);
}

/* A journal that is not ours or not whole: nothing is touched, and it stays. */
static const char *const strange_journals[] = {
    "", "\n", "cmonha-ui journal 2\nnew /etc/services\n", "something else\n"};

TEST_EACH(strange_journal, 4)
{
	scratch_put(JOURNAL, strange_journals[_i], 0600);
	scratch_put("root/etc/services", "x", 0644);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_FAILED);
	scratch_expect(JOURNAL, strange_journals[_i]);
	scratch_expect("root/etc/services", "x");
}

/* The old content of the first is missing; what can be undone is. */
TEST(damaged_journal)
{
	scratch_put("root/etc/services", "new", 0644);
	scratch_put("root/etc/cmonha-ui/watch.conf", "new", 0644);
	put_journal("had 644 0 0 /etc/services\nwhat?\nnew /etc/cmonha-ui/watch.conf\n"
		    "had x y z /etc/services\n");
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_FAILED);
	scratch_expect("root/etc/services", "new");
	scratch_expect("root/etc/cmonha-ui/watch.conf", NULL);
	ck_assert(scratch_has(JOURNAL));
}

TEST(nothing_to_undo)
{
	scratch_put(OLD, "of a run that was killed before its journal", 0600);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_NONE);
	scratch_expect(OLD, NULL);
	ck_assert(!recovery_is_interrupted(&rooted_machine));
}

/* A journal that a running instance has is no problem. */
TEST(interrupted_or_running)
{
	int lock = machine_lock(&rooted_machine, 0);

	put_journal("new /etc/xinetd.d/cmonhachk\n");
	ck_assert(recovery_is_due(&rooted_machine));
	ck_assert(!recovery_is_interrupted(&rooted_machine));
	close(lock);
	ck_assert(recovery_is_interrupted(&rooted_machine));
}

static const int held[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};

TEST_EACH(signals_are_held, COUNT_OF(held))
{
	pid_t child = fork();
	int status;

	ck_assert_int_ge(child, 0);
	if (child == 0) {
		sigset_t before;

		signal(held[_i], SIG_DFL);
		recovery_hold_signals(&before);
		raise(held[_i]);
		scratch_put("alive", "", 0644);
		recovery_release_signals(&before);
		scratch_put("too late", "", 0644);
		_exit(0);
	}
	ck_assert_int_eq(waitpid(child, &status, 0), child);
	ck_assert(WIFSIGNALED(status) && WTERMSIG(status) == held[_i]);
	ck_assert(scratch_has("alive"));
	ck_assert(!scratch_has("too late"));
}

TEST_CASE(image)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, applied_put_machine, planned_end);
}

static int
apply_planned(void)
{
	return apply_plan(&rooted_machine, WHOLE_SCOPE, &planned->plan);
}

/* The image of a build that was killed is moved, or booted. */
TEST(moved_image)
{
	char *before, *moved;
	struct machine machine;

	applied_apply(XINETD, "cc1");
	before = scratch_describe("root");
	applied_plan(WITH("[ui]\nforward = 82:80\n[check]\nserver = xinetd\n"), "cc1");
	applied_interrupt();
	ck_assert_int_eq(rename(scratch_path("root"), scratch_path("moved")), 0);
	moved = copy_string(scratch_path("moved"));
	machine = (struct machine){.root = moved};
	ck_assert_int_eq(recovery_run(&machine, WHOLE_SCOPE), RECOVERY_DONE);
	scratch_expect_tree("moved", before);
	free(moved);
}

TEST_CASE(services)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, serving_begin_applied, serving_end);
}

/* Services that run with new files, of an apply that was killed before the end. */
static void
kill_after_swap(const char *check_keys)
{
	serving_plan(check_keys, "");
	serving_answers_plan();
	applied_interrupt();
	stand_in_set_active(HAPROXY);
	stand_in_set_active(KEEPALIVED);
	unlink(scratch_path("systemd/log"));
}

/* Of the first apply: nothing is to run. */
TEST(first_apply_killed)
{
	char *before = scratch_describe("root/etc");

	kill_after_swap("server = systemd\n");
	stand_in_set_active(SOCKET);
	stand_in_set_active(CHECK);
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_DONE);
	stand_in_expect_calls(
	    "daemon-reload\nstop " KEEPALIVED "\nreset-failed " KEEPALIVED
	    "\ndisable " KEEPALIVED "\nstop " WATCH "\nreset-failed " WATCH
	    "\ndisable " WATCH "\nstop " HAPROXY "\nreset-failed " HAPROXY
	    "\ndisable " HAPROXY "\nstop " SOCKET "\nstop " CHECK
	    "\nreset-failed " SOCKET "\ndisable " SOCKET "\ndaemon-reload\n");
	scratch_expect_tree("root/etc", before);
	ck_assert(!recovery_is_due(&rooted_machine));
}

/* xinetd closes the port of a service that is gone only after some time. */
TEST(port_is_free_after_a_first_apply)
{
	kill_after_swap("");
	stand_in_set_active("xinetd.service");
	scratch_put("systemd/on/reload.xinetd.service", "exit 0\n", 0644);
	listening_stop();
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_DONE);
	stand_in_expect_calls(
	    "stop " KEEPALIVED "\nreset-failed " KEEPALIVED "\ndisable " KEEPALIVED
	    "\nstop " WATCH "\nreset-failed " WATCH "\ndisable " WATCH "\nstop " HAPROXY
	    "\nreset-failed " HAPROXY "\ndisable " HAPROXY
	    "\nreload xinetd.service\ndaemon-reload\n");
}

static void
kill_change(void)
{
	serving_move_check("check");
	serving_plan("", "");
	serving_answers_plan();
	ck_assert_int_eq(apply_planned(), 0);
	serving_move_check("moved check");
	kill_after_swap("");
}

/* Of a change: what runs reads the previous files. */
TEST(change_killed)
{
	kill_change();
	ck_assert_int_eq(recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_DONE);
	stand_in_expect_calls("reload xinetd.service\nreload " HAPROXY "\nreload " WATCH
			      "\nreload " KEEPALIVED "\n");
}

/* In HAProxy's start HAProxy is left alone, and nothing that is stopped is started. */
TEST(change_killed_then_booted)
{
	kill_change();
	unlink(scratch_path("systemd/active/" KEEPALIVED));
	ck_assert_int_eq(recovery_run_at_start(&rooted_machine), RECOVERY_DONE);
	stand_in_expect_calls("reload xinetd.service\nreload " WATCH "\n");
	ck_assert(!recovery_is_due(&rooted_machine));
}

/* The reload is reported as successful, and the new file is still in use. */
TEST(haproxy_does_not_follow)
{
	kill_change();
	scratch_put("systemd/on/reload." HAPROXY, "", 0644);
	ck_assert_int_eq(
	    recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_INCOMPLETE);
}

/* xinetd has read the previous file, and the cmonhachk of the new one lives on. */
TEST(check_does_not_follow)
{
	kill_change();
	ck_assert_int_eq(rename(scratch_path("moved check"), scratch_path("check")), 0);
	ck_assert_int_eq(
	    recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_INCOMPLETE);
}

TEST(service_does_not_follow)
{
	kill_change();
	stand_in_fail("reload", HAPROXY);
	ck_assert_int_eq(
	    recovery_run(&rooted_machine, WHOLE_SCOPE), RECOVERY_INCOMPLETE);
	/* The files are restored, so nothing is left to undo. */
	ck_assert(!recovery_is_due(&rooted_machine));
}
