/*
 * The line that each change sends to syslog, and the words for what an apply has
 * changed. tests/hosts/cases/audit.sh runs the commands against a real syslog.
 */
#include "applied.h"
#include "apply/changelog.h"
#include "deploy/audit.h"

#define PASSWORDS "admin first-password\nstats second-password\n"

static const struct node cc2 = {.name = "cc2"};

static void
name_author(void)
{
	setenv("CMONHA_UI_AUTHOR", "op1", 1);
}

static void
expect_line(const struct audit_entry *entry, const char *expected)
{
	AUTO_FREE char *line = audit_format_line(entry);

	ck_assert_str_eq(line, expected);
}

TEST_CASE(line)
{
	tcase_add_checked_fixture(tcase, name_author, NULL);
}

TEST(an_apply_has_its_settings_last)
{
	json_auto_t *settings =
	    json_pack("{s:s, s:n}", "[check] server", "systemd", "[ui] stats");

	expect_line(&(struct audit_entry){.kind = "apply",
			.self = &cc2,
			.generation = 3,
			.change = "server, stats",
			.settings = settings},
	    "{\"kind\":\"apply\",\"node\":\"cc2\",\"author\":\"op1\",\"generation\":3,"
	    "\"change\":\"server, stats\","
	    "\"settings\":{\"[check] server\":\"systemd\",\"[ui] stats\":null}}");
}

TEST(empty_members_are_left_out)
{
	json_auto_t *settings = json_object();

	expect_line(
	    &(struct audit_entry){.kind = "remove", .reason = "", .settings = settings},
	    "{\"kind\":\"remove\",\"author\":\"op1\"}");
}

TEST(the_user_of_sudo_is_the_author_unless_another_is_named)
{
	const struct audit_entry entry = {.kind = "undrain"};

	setenv("SUDO_USER", "dba", 1);
	expect_line(&entry, "{\"kind\":\"undrain\",\"author\":\"op1\"}");
	setenv("CMONHA_UI_AUTHOR", "", 1);
	expect_line(&entry, "{\"kind\":\"undrain\",\"author\":\"dba\"}");
}

TEST(quotes_in_a_reason_add_no_member)
{
	expect_line(&(struct audit_entry){.kind = "drain",
			.duration_ms = 1800000,
			.reason = "a\",\"author\":\"root"},
	    "{\"kind\":\"drain\",\"author\":\"op1\",\"duration_ms\":1800000,"
	    "\"reason\":\"a\\\",\\\"author\\\":\\\"root\"}");
}

/* A collector that decodes the JSON would otherwise print them to a terminal. */
TEST(control_characters_and_invalid_bytes_are_replaced)
{
	json_auto_t *settings = json_pack("{s:s}", "[ui] key", "a\tb");

	setenv("CMONHA_UI_AUTHOR", "op\xff", 1);
	expect_line(
	    &(struct audit_entry){
		.kind = "drain", .reason = "one\ntwo\x1b[2J", .settings = settings},
	    "{\"kind\":\"drain\",\"author\":\"op?\",\"reason\":\"one?two?[2J\","
	    "\"settings\":{\"[ui] key\":\"a?b\"}}");
}

static void
apply_first(void)
{
	scratch_put("root" PASSWORDS_FILE, PASSWORDS, 0600);
	applied_apply(SYSTEMD, "cc1");
}

static void
expect_change(const char *cluster_file, const char *expected)
{
	int from = generation_number(&rooted_machine, CURRENT_LINK, 0);
	AUTO(text) words = {0};

	applied_apply(cluster_file, "cc1");
	changelog_summarize(&rooted_machine, from, &planned->plan, &words);
	ck_assert_str_eq(text_string(&words), expected);
}

TEST_CASE(change)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
	tcase_add_checked_fixture(tcase, applied_put_machine, planned_end);
	tcase_add_checked_fixture(tcase, apply_first, NULL);
}

static const char *const new_passwords[] = {
    "admin another-password\nstats second-password\n",
    "admin first-password\nstats another-password\n",
};

TEST_EACH(a_new_password_of_either_user_is_named, COUNT_OF(new_passwords))
{
	scratch_put("root" PASSWORDS_FILE, new_passwords[_i], 0600);
	/* The digest in haproxy.cfg covers the hashes. */
	expect_change(SYSTEMD, "passwords, haproxy.cfg");
}

TEST(a_setting_is_named_without_its_value)
{
	expect_change(WITH("[check]\nserver = systemd\ninterval = 2s\n"), "interval");
}

TEST(a_new_node_is_named)
{
	expect_change(SYSTEMD "[node cc4]\naddress = 10.0.0.104\n", "node cc4 added");
}

TEST(a_comment_is_no_setting)
{
	expect_change(SYSTEMD "# a remark\n", "comments or layout of cluster.conf");
}

TEST(each_changed_template_is_named)
{
	scratch_put("root" TEMPLATES_OWN "/keepalived.conf", "# one\n", 0600);
	scratch_put("root" TEMPLATES_OWN "/watch.conf", "# one\n", 0600);
	applied_apply(SYSTEMD, "cc1");
	scratch_put("root" TEMPLATES_OWN "/keepalived.conf", "# two\n", 0600);
	expect_change(
	    SYSTEMD, "haproxy.cfg, keepalived.conf, templates/keepalived.conf");
	ck_assert_int_eq(unlink(scratch_path("root" TEMPLATES_OWN "/watch.conf")), 0);
	expect_change(SYSTEMD, "haproxy.cfg, watch.conf, templates/watch.conf removed");
}
