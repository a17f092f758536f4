/*
 * The survey: its thread queries when it is asked to, and stops without waiting for
 * nodes that say nothing.
 */
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "fake_cmon.h"
#include "overview/survey.h"
#include "unit.h"

#define FOREVER 600000 /* ms */

static struct cluster *cluster;
static struct survey survey;
static int listener;

static void
begin(void)
{
	cluster = allocate(sizeof(*cluster));
	cluster->node_count = 1;
	address_parse("127.0.0.1", &cluster->nodes[0].address);
	listener = fake_cmon_listen("127.0.0.1", &cluster->check_port);
	survey_init(&survey, survey_nodes, cluster, NULL);
}

static void
end(void)
{
	close(listener);
	free(cluster);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(query_on_request)
{
	struct pollfd wait = {.fd = survey.ready, .events = POLLIN};
	const json_t *judged;

	cluster->deadline = 1;
	ck_assert_ptr_null(survey_judgement(&survey));
	for (int i = 0; i < 2; i++) {
		survey_request(&survey);
		ck_assert_int_eq(poll(&wait, 1, 60000), 1);
		survey_update(&survey);
		judged = survey_judgement(&survey);
		ck_assert(starts_with(
		    json_string_value(json_object_get(
			json_array_get(json_object_get(judged, "nodes"), 0), "fault")),
		    "no answer in time on 127.0.0.1:"));
		ck_assert_int_eq(poll(&wait, 1, 0), 0);
	}
	survey.made -= FOREVER;
	ck_assert(!survey_is_fresh(&survey) && !survey_judgement(&survey));
	survey_clear(&survey);
}

/* The kernel accepts connections to a listening socket. */
TEST(stop_does_not_wait_for_nodes)
{
	struct pollfd wait = {.fd = listener, .events = POLLIN};
	clock_ms_t start;

	cluster->deadline = FOREVER;
	survey_request(&survey);
	ck_assert_int_eq(poll(&wait, 1, 60000), 1);
	start = clock_now();
	survey_clear(&survey);
	ck_assert_int_lt(clock_now() - start, FOREVER / 20);
}
