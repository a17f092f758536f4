#include "base/member.h"
#include "overview/judgement.h"
#include "verify/verification.h"

/*
 * Rounding cannot explain a larger difference. It affects logs and certificates, but
 * not failover.
 */
#define CLOCK_SECONDS 2

void
verify_web_uis(struct verification *verification)
{
	AUTO(text) following = {0};

	for (size_t i = 0; i < verification->cluster->node_count; i++) {
		const json_t *status = verification->answers[i].status;
		const json_t *problems = member(status, "problems");
		const char *name = verification->cluster->nodes[i].name;

		if (!member_is_true(status, "web_ui.follows") ||
		    findings_count(problems, "cut-off") ||
		    findings_count(problems, "controller"))
			continue; /* the node or the note below reports this */
		if (!member_is_true(status, "web_ui.reaches_leader"))
			finding_add(verification->findings, "cut-off", NULL,
			    "the web UI of %s does not reach the leader", name);
		else
			text_add_item(&following, name);
	}
	judgement_note_web_uis(
	    verification->cluster, verification->answers, verification->findings);
	if (following.length)
		json_array_append_new(verification->seen,
		    json_sprintf("web UIs that follow the leader: %s", following.data));
}

void
verify_clocks(struct verification *verification, int64_t asked, int64_t answered)
{
	size_t agreeing = 0;

	for (size_t i = 0; i < verification->cluster->node_count; i++) {
		json_int_t time =
		    member_integer(verification->answers[i].status, "time");
		bool is_ahead = time > answered + CLOCK_SECONDS;

		if (time <= 0) /* the node is silent */
			continue;
		if (is_ahead || time < asked - CLOCK_SECONDS)
			finding_add(verification->findings, "clock", NULL,
			    "the clock of %s is %lld s %s that of %s",
			    verification->cluster->nodes[i].name,
			    is_ahead ? time - answered : asked - time,
			    is_ahead ? "ahead of" : "behind", verification->self->name);
		else
			agreeing++;
	}
	if (agreeing > 1)
		json_array_append_new(verification->seen,
		    json_sprintf("the clocks of %zu nodes agree", agreeing));
}
