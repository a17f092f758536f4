#include "apply/restart_turn.h"

#include "parsed.h"

#define PENDING(watch) "\"restart_pending\":true,\"watch\":\"" watch "\""
#define NOTE           "\"notes\":[{\"kind\":\"restart-pending\"}]"
#define WAITS          "{" PENDING("current") "," NOTE "}"
#define RESTARTS       "{" PENDING("current") "}"
#define STUCK          "{" PENDING("stale") "," NOTE "}"
#define HOLDS                                                                          \
	"{" PENDING(                                                                   \
	    "current") "," NOTE                                                        \
		       ",\"vips\":[{\"address\":\"10.0.0.200\",\"here\":true}]}"

/* cc2 asks for its turn. */
static const struct {
	const char *nodes[3];
	bool has_come;
} rows[] = {
    {{HOLDS, WAITS, WAITS}, true},
    {{WAITS, WAITS, HOLDS}, false},
    {{HOLDS, WAITS, RESTARTS}, false},
    {{"{}", WAITS, HOLDS}, true},
    {{NULL, WAITS, HOLDS}, true},
    {{STUCK, WAITS, HOLDS}, true},
    {{NULL, WAITS, "{}"}, false},
    {{"{}", HOLDS, "{}"}, false},
};

START_TEST(judged)
{
	AUTO_ANSWERS(answers);

	ck_assert_int_eq(parsed_from(VIP NODES), 0);
	for (size_t i = 0; i < COUNT_OF(rows[_i].nodes); i++)
		if (rows[_i].nodes[i]) {
			answers[i].status = json_loads(rows[_i].nodes[i], 0, NULL);
			ck_assert_ptr_nonnull(answers[i].status);
		}
	ck_assert_int_eq(
	    restart_turn_has_come(parsed_cluster, answers, &parsed_cluster->nodes[1]),
	    rows[_i].has_come);
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("restart_turn");
	TCase *cases = tcase_create("restart_turn");

	tcase_add_checked_fixture(cases, parsed_begin, parsed_end);
	tcase_add_loop_test(cases, judged, 0, COUNT_OF(rows));
	suite_add_tcase(suite, cases);
	return suite;
}
