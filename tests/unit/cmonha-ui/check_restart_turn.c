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

TEST_CASE(restart_turn)
{
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(judged, COUNT_OF(rows))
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
