/* Whether users are served and why not, by what the nodes report. */
#include "base/member.h"
#include "reported.h"
#include "unit.h"

/* cc1 leads, has the virtual IP and finds nothing wrong with its parts. */
static void
measure(const char *served, const char *problem)
{
	AUTO_FREE char *rest = format_string(
	    ",\"haproxy\":{\"answers\":true,\"servers\":[{\"name\":\"cc1\",\"state\":\"up\"}]},\"service\":{%s},\"problems\":[%s]",
	    served, problem);

	reported_answer(0, true, true, rest);
	reported_answer(1, false, false, "");
	reported_answer(2, false, false, "");
}

static void
expect(enum service_level service, enum cause cause, const char *severity)
{
	struct cluster_state state =
	    cluster_state_find(reported_cluster, reported_answers);
	json_auto_t *judged = reported_judgement();

	ck_assert_int_eq(state.service, service);
	ck_assert_int_eq(state.cause, cause);
	ck_assert_str_eq(member_string(judged, "severity"), severity);
}

TEST_CASE(all)
{
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
}

TEST(only_a_measurement_says_served)
{
	measure("\"served\":true", "");
	expect(USERS_UNKNOWN, CAUSE_NOT_MEASURED, "ok");
	measure("\"served\":true,\"measuring\":true", "");
	expect(USERS_SERVED, CAUSE_NONE, "ok");
	measure("\"served\":false,\"measuring\":true", "");
	expect(USERS_NOT_SERVED, CAUSE_REQUESTS_FAIL, "critical");
}

TEST(an_expired_certificate_is_the_cause)
{
	const char *expired =
	    "{\"kind\":\"certificate-expired\",\"severity\":\"critical\"}";

	measure("\"served\":true,\"measuring\":true", expired);
	expect(USERS_UNKNOWN, CAUSE_CERTIFICATE_EXPIRED, "critical");
	measure("\"disputed\":true,\"measuring\":true", expired);
	expect(USERS_UNKNOWN, CAUSE_CERTIFICATE_EXPIRED, "critical");
	measure("", expired);
	expect(USERS_NOT_SERVED, CAUSE_CERTIFICATE_EXPIRED, "critical");
}

TEST(a_silent_check_is_no_stopped_controller)
{
	reported_answer(0, false, true, ",\"claim\":\"follower\"");
	reported_unknown(1, "unknown", "refused");
	reported_silence(2, "no answer");
	expect(USERS_UNKNOWN, CAUSE_SILENT_CHECKS, "critical");
	reported_unknown(2, "unknown", "refused");
	expect(USERS_NOT_SERVED, CAUSE_NO_MAJORITY, "critical");
}

#define SERVICE(members) ",\"service\":{\"measuring\":true," members "}"

TEST(a_contradiction_is_a_warning_unless_a_node_knows_better)
{
	measure("\"disputed\":true,\"measuring\":true", "");
	reported_answer(1, false, false, SERVICE("\"served\":false"));
	expect(USERS_UNKNOWN, CAUSE_UNDECIDED, "warning");
	reported_answer(1, false, false, SERVICE("\"served\":true"));
	reported_answer(2, false, false, SERVICE("\"disputed\":true"));
	expect(USERS_SERVED, CAUSE_NONE, "ok");
}

TEST(a_silent_leader_does_not_overrule_the_measurement)
{
	reported_silence(0, "no answer");
	reported_answer(1, false, false, SERVICE("\"served\":true"));
	reported_answer(2, false, false, "");
	expect(USERS_SERVED, CAUSE_NONE, "warning");
	/* A holder that answers knows better whether it reaches the leader. */
	reported_answer(2, false, true, "");
	expect(USERS_UNKNOWN, CAUSE_ELECTION, "critical");
	reported_answer(2, false, false, "");
	reported_answer(0, false, false, "");
	expect(USERS_UNKNOWN, CAUSE_ELECTION, "critical");
	reported_silence(0, "no answer");
	reported_answer(1, false, false, SERVICE("\"served\":false"));
	expect(USERS_NOT_SERVED, CAUSE_ELECTION, "critical");
}
