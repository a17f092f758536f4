#include "programs/ccmgr.h"

#include "probe/web_ui.h"
#include "rooted.h"

#define YAML   "root" CCMGR_FILE
#define FORMER "root" CCMGR_FORMER_FILE
#define NOTE   "root" WEB_UI_FILE

#define WITH_URL(url) "instances:\n    - url: " url "\npool_visible: true\n"
#define OWN           WITH_URL("127.0.0.1:9501")
#define LEADERS       WITH_URL("127.0.0.1:10001")

static const struct cluster cluster = {
    .follow = true, .leader_port = 10001, .rpc_port = 9501};

static void
begin(void)
{
	rooted_begin();
	scratch_put("root/var/lib/cmonha-ui/any", "", 0644);
}

static void
follow(bool by_request)
{
	ccmgr_follow(&rooted_machine, &cluster, by_request);
}

/* There and back again: the file is as it was, with its mode, and no note is left. */
START_TEST(follows_and_returns)
{
	scratch_put(YAML, OWN, 0640);
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(scratch_mode(YAML), 0640);
	scratch_expect(NOTE, WEB_UI_FOLLOWS "\n");
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
	scratch_expect(NOTE, NULL);
	scratch_expect(FORMER, NULL);
}
END_TEST

/* What ccmgr or somebody else wrote into the file meanwhile is not lost. */
START_TEST(keeps_later_changes)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	scratch_put(YAML, "port: 8443\n" LEADERS "session_ttl: 5\n", 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, "port: 8443\n" OWN "session_ttl: 5\n");
}
END_TEST

/* `ccmgradm init` has pointed it elsewhere: it stays, until somebody runs `apply`. */
START_TEST(respects_another_choice)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	scratch_put(YAML, WITH_URL("localhost:9501"), 0644);
	follow(false);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
	scratch_expect(
	    NOTE, "it uses the controller at localhost:9501, by " CCMGR_FILE "\n");
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
}
END_TEST

/* Another port in the cluster file; the URL of the beginning is not forgotten. */
START_TEST(changes_port)
{
	struct cluster other = cluster;

	other.leader_port = 10002;
	scratch_put(YAML, OWN, 0644);
	follow(true);
	ccmgr_follow(&rooted_machine, &other, false);
	scratch_expect(YAML, WITH_URL("127.0.0.1:10002"));
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
}
END_TEST

/* The file stays as it is, and the note says why. */
START_TEST(leaves_alone)
{
	static const struct {
		const char *file, *reason;
	} cases[] = {
	    {NULL, "not installed"},
	    {"instances:\n    - url: 127.0.0.1:9501\n", "older than 2.4"},
	    {WITH_URL("192.0.2.9:9501"), "192.0.2.9:9501"},
	    {WITH_URL("controller.example.com:9501"), "controller.example.com"},
	    {"instances: {}\n", "block style"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *note;

		if (cases[i].file)
			scratch_put(YAML, cases[i].file, 0644);
		follow(true);
		scratch_expect(YAML, cases[i].file);
		scratch_expect(FORMER, NULL);
		note = file_read_line("", scratch_path(NOTE), FILE_LIMIT);
		ck_assert_msg(strstr(note, cases[i].reason), "note: %s", note);
		free(note);
	}
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("ccmgr");
	TCase *cases = tcase_create("ccmgr");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, begin, rooted_end);
	tcase_add_test(cases, follows_and_returns);
	tcase_add_test(cases, keeps_later_changes);
	tcase_add_test(cases, respects_another_choice);
	tcase_add_test(cases, changes_port);
	tcase_add_test(cases, leaves_alone);
	suite_add_tcase(suite, cases);
	return suite;
}
