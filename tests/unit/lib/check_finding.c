#include <stdlib.h>

#include "cluster/finding.h"
#include "base/member.h"
#include "unit.h"

static json_t *findings;

static void
begin(void)
{
	findings = json_array();
}

static void
end(void)
{
	json_decref(findings);
}

/* Expects exactly these findings, one a line, as a list of strings has them. */
static void
expect(const char *wanted)
{
	struct text lines = {0};
	json_t *finding;
	size_t i;

	json_array_foreach (findings, i, finding) {
		char *line = finding_format(finding);

		text_addf(&lines, "%s\n", line);
		free(line);
	}
	ck_assert_str_eq(text_string(&lines), wanted);
	text_free(&lines);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(remedies)
{
	finding_add(findings, "drained", REMEDY_IN_TEXT, "%s is drained", "cc2");
	finding_add(findings, "refused", NULL, "cc3 refuses this node");
	finding_add(findings, "disabled", "enable it", "x does not start at boot");
	finding_add(findings, "advice", NULL, "\xff");
	expect("cc2 is drained\n"
	       "cc3 refuses this node: apply the same cluster file there\n"
	       "x does not start at boot: enable it\n"
	       "?\n");
}

TEST(every_problem_says_what_to_do)
{
	const char *kind;
	size_t i;

	for (i = 0; (kind = finding_any_kind(i)); i++) {
		const json_t *finding = finding_add(findings, kind, NULL, "text");

		ck_assert_msg(finding_severity(finding) == SEVERITY_OK ||
				  member_text(finding, "remedy"),
		    "the kind %s has no remedy", kind);
	}
	ck_assert_uint_gt(i, 0);
}

TEST(causes_alone_and_first)
{
	finding_add(findings, "drained", REMEDY_IN_TEXT, "drained");
	finding_add(findings, "watch", NULL, "silent");
	finding_add(findings, "check", NULL, "silent too");
	finding_add(findings, "unit", NULL, "down");
	findings_settle(findings);
	expect("down: run \"systemctl start cmonha-ui.target\"\n"
	       "drained\n");
	finding_add(findings, "never-applied", NULL, "never");
	finding_add(findings, "setting", REMEDY_IN_TEXT, "f:1: wrong");
	findings_settle(findings);
	expect("f:1: wrong\n"
	       "never: if it is to serve, run \"cmonha-ui apply\"\n"
	       "drained\n");
}

/* What a later version reports is shown, after the rest. */
TEST(unknown_kind)
{
	json_array_append_new(
	    findings, json_pack("{s:s, s:s}", "kind", "new", "text", "later"));
	finding_add(findings, "outdated", REMEDY_IN_TEXT, "old");
	findings_settle(findings);
	expect("old\n"
	       "later\n");
}

/* Two observers of one node find the same, but one of them may see more. */
TEST(missing)
{
	json_t *others = json_loads(
	    "[1, {}, {\"kind\": \"port\"}, {\"kind\": \"unit\", \"text\": \"a\"},"
	    "{\"kind\": \"port\", \"text\": \"81\"}, {\"kind\": \"port\", \"text\": \"82\"}]",
	    0, NULL);

	finding_add(findings, "unit", "start it", "a is down");
	findings_add_missing(findings, others);
	findings_add_missing(findings, others);
	expect("a is down: start it\n81\n82\n");
	json_decref(others);
}

/* Monitoring counts each kind once, and none that only "status" can find. */
TEST(kinds)
{
	static const char *const promised[] = {"configuration", "controller",
	    "disabled", "drained", "foreign-listener", "full", "never-applied",
	    "not-applied", "outdated", "port", "refused", "unchecked", "unit", "watch",
	    "watch-stale", "wrong-pin"};

	for (size_t count = 0; finding_kind(count); count++) {
		finding_add(findings, finding_kind(count), NULL, "found");
		ck_assert_str_ne(finding_kind(count), "interrupted");
		for (size_t i = 0; i < count; i++)
			ck_assert_str_ne(finding_kind(i), finding_kind(count));
	}
	for (size_t i = 0; i < sizeof(promised) / sizeof(promised[0]); i++)
		ck_assert_uint_eq(findings_count(findings, promised[i]), 1);
}
