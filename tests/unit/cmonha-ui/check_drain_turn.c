#include "cli/drain_turn.h"

#include <fcntl.h>

#include "base/file.h"
#include "host/drain_intent.h"
#include "parsed.h"
#include "scratch.h"

#define INTENT "run/cmonha-ui/drain-intent"
#define WAITS  "\"drain_turn\":\"waiting\""
#define CLAIMS "\"drain_turn\":\"claimed\""
#define HOLDS  ",\"vips\":[{\"address\":\"10.0.0.200\",\"here\":true}]"

/* cc2 asks for its turn. NULL stands for a node that does not answer. */
static const struct {
	const char *nodes[3], *ahead;
} rows[] = {
    {{"", CLAIMS, NULL}, NULL},
    {{"", CLAIMS, CLAIMS HOLDS}, "cc3"},
    {{WAITS, WAITS, CLAIMS}, "cc3"},
    {{WAITS, CLAIMS, ""}, "cc1"},
    {{WAITS, NULL, ""}, "cc1"},
    {{"", WAITS, WAITS}, NULL},
    {{WAITS HOLDS, WAITS, WAITS}, NULL},
    {{"", WAITS HOLDS, WAITS}, "cc3"},
    {{"", WAITS HOLDS, WAITS HOLDS}, NULL},
};

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(order, COUNT_OF(rows))
{
	const struct node *ahead;
	AUTO_ANSWERS(answers);

	ck_assert_int_eq(parsed_from(VIP NODES), 0);
	for (size_t i = 0; i < COUNT_OF(rows[_i].nodes); i++)
		if (rows[_i].nodes[i]) {
			answers[i].status =
			    json_loads(FORMAT("{%s}", rows[_i].nodes[i]), 0, NULL);
			ck_assert_ptr_nonnull(answers[i].status);
		}
	ahead =
	    drain_turn_find_ahead(parsed_cluster, answers, &parsed_cluster->nodes[1]);
	ck_assert_pstr_eq(ahead ? ahead->name : NULL, rows[_i].ahead);
}

/* Any user can take a read lock, which must neither pose as a drain nor hinder one. */
TEST(intent_lasts_until_closed)
{
	AUTO_CLOSE int reader = -1;
	int intent;

	ck_assert_ptr_null(drain_intent_read(scratch));
	scratch_put(INTENT, "", 0644);
	reader = open(BELOW(scratch, "/" INTENT), O_RDONLY | O_CLOEXEC);
	ck_assert_int_eq(
	    fcntl(reader, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK}), 0);
	ck_assert_ptr_null(drain_intent_read(scratch));
	intent = drain_intent_open(scratch);
	ck_assert_pstr_eq(drain_intent_read(scratch), "claimed");
	drain_intent_set(intent, false);
	ck_assert_pstr_eq(drain_intent_read(scratch), "waiting");
	drain_intent_set(intent, true);
	ck_assert_pstr_eq(drain_intent_read(scratch), "claimed");
	close(intent);
	ck_assert_ptr_null(drain_intent_read(scratch));
}

TEST(no_intent_hides_another)
{
	AUTO_CLOSE int third = -1;
	int first, second;

	scratch_put(INTENT, "", 0644);
	first = drain_intent_open(scratch);
	second = drain_intent_open(scratch);
	ck_assert(!drain_intent_is_behind(scratch, first));
	ck_assert(drain_intent_is_behind(scratch, second));
	drain_intent_set(second, false);
	ck_assert_pstr_eq(drain_intent_read(scratch), "claimed");
	drain_intent_set(first, false);
	drain_intent_set(second, true);
	ck_assert_pstr_eq(drain_intent_read(scratch), "claimed");
	close(first);
	ck_assert_pstr_eq(drain_intent_read(scratch), "claimed");

	/* The place of the first is free, but a later drain does not overtake. */
	third = drain_intent_open(scratch);
	ck_assert(!drain_intent_is_behind(scratch, second));
	ck_assert(drain_intent_is_behind(scratch, third));
	close(second);
	ck_assert(!drain_intent_is_behind(scratch, third));
}

TEST(ended_intents_stay_ended)
{
	AUTO_CLOSE int first = -1, second = -1, later = -1;

	scratch_put(INTENT, "", 0644);
	first = drain_intent_open(scratch);
	second = drain_intent_open(scratch);
	ck_assert(!drain_intent_was_ended(first));
	drain_intent_end_all(scratch);
	ck_assert_ptr_null(drain_intent_read(scratch));
	later = drain_intent_open(scratch);
	ck_assert(drain_intent_was_ended(first));
	ck_assert(drain_intent_was_ended(second));
	ck_assert(!drain_intent_was_ended(later));
	ck_assert(!drain_intent_is_behind(scratch, later));
}
