#include "overview/headline.h"

#include <sys/param.h>

#include "overview/judgement.h"
#include "overview/view.h"
#include "plan/vip.h"

/* For longer, the lack of a leader is no longer called an election. */
#define ELECTION_S 20

enum cause {
	SERVED,
	TWO_LEADERS,
	NO_MAJORITY,
	NO_WEB_UI,
	ELECTION,
	LEADER_OUTSIDE,
	NO_LEADER,
	NO_NODE,
	NO_HOLDER,
	NO_SERVER,
	BROKEN_WAY,
	/* With these it is not known whether users are served. */
	NO_ANSWER,
	NO_REPORT,
};

static const struct {
	const char *name, *sentence;
} causes[] = {
    [TWO_LEADERS] = {"two-leaders",
	"Two controllers claim to lead. Until only one does, neither is shown."},
    [NO_MAJORITY] = {"no-majority",
	"No majority of the controllers can be reached, and without one none can lead."},
    [NO_WEB_UI] = {"no-web-ui", "The leader's web interface does not respond."},
    [ELECTION] = {"election", "The controllers are electing a new leader. This usually "
			      "takes less than ten seconds."},
    [LEADER_OUTSIDE] = {"leader-outside",
	"All controllers follow, so their leader may be missing from the cluster file."},
    [NO_LEADER] = {"no-leader", "No controller says that it is the leader."},
    [NO_NODE] = {"no-node",
	"No node has a controller and a web interface that respond."},
    [NO_HOLDER] = {"no-holder", "No node has the virtual IP."},
    [NO_SERVER] = {"no-server", "The node with the virtual IP reaches no web UI."},
    [BROKEN_WAY] = {"way", "A service that users need is broken."},
    [NO_ANSWER] = {"no-answer", "No node answers this machine."},
    [NO_REPORT] = {"no-report", "The node with the virtual IP does not report."},
};

bool
headline_all_follow(
    const struct cluster *cluster, const struct answer answers[static NODES_MAX])
{
	size_t count = 0;

	for (size_t i = 0; i < cluster->node_count; i++)
		count += member_is(answers[i].status, "claim", "follower");
	return count && count == cluster_count(cluster, NODE_CONTROLLER);
}

/* Whether a node reports that string. */
static bool
any_says(const struct cluster *cluster, const struct answer *answers, const char *path,
    const char *word)
{
	for (size_t i = 0; i < cluster->node_count; i++)
		if (member_is(answers[i].status, path, word))
			return true;
	return false;
}

/* By the clock of a node that has seen it begin. */
static bool
is_long_leaderless(const struct cluster *cluster, const struct answer *answers)
{
	json_int_t shortest = INT64_MAX;

	for (size_t i = 0; i < cluster->node_count; i++) {
		const json_t *status = answers[i].status;
		json_int_t since = member_integer(status, "leader.since");
		json_int_t now = member_integer(status, "time");

		/* A watcher that has never known a leader has no such time. */
		if (json_is_object(member(status, "leader")) && since >= 0 && now >= 0)
			shortest = MIN(shortest,
			    member_text(status, "leader.name") ? 0
			    : since                            ? now - since
				    : member_integer(status, "uptime_ms") / 1000);
	}
	return shortest < INT64_MAX && shortest > ELECTION_S;
}

static enum cause
explain_no_data(const struct cluster *cluster, const struct answer *answers)
{
	struct majority majority = judgement_count_majority(cluster, answers);

	if (cluster->show == SHOW_ANY)
		return NO_NODE;
	if (any_says(cluster, answers, "reason", "two-leaders"))
		return TWO_LEADERS;
	if (any_says(cluster, answers, "reason", "ui-down"))
		return NO_WEB_UI;
	if (majority.running < majority.needed ||
	    any_says(cluster, answers, "reason", "no-quorum"))
		return NO_MAJORITY;
	if (!any_says(cluster, answers, "reason", "follower"))
		return NO_LEADER;
	if (!is_long_leaderless(cluster, answers))
		return ELECTION;
	return headline_all_follow(cluster, answers) ? LEADER_OUTSIDE : NO_LEADER;
}

/* `mark`: the member of its finding that says whose way it is. */
static bool
has_broken_way(const json_t *status, const char *mark)
{
	FOR_EACH_ITEM (problem, member(status, "problems"))
		if (member_is_true(problem, mark))
			return true;
	return false;
}

static enum cause
judge_holder(const struct cluster *cluster, const json_t *status)
{
	if (has_broken_way(status, "way_of_users"))
		return BROKEN_WAY;
	if (!json_is_object(member(status, "haproxy")) ||
	    member_is(status, "watch", "stale"))
		return NO_REPORT;
	return view_has_any_server(status, cluster) &&
		       member_is_true(status, "haproxy.answers")
		   ? SERVED
		   : NO_SERVER;
}

/* The holder's check may be dead, or refuse this machine, while the others hear it. */
static enum cause
judge_without_holder(const struct cluster *cluster, const struct answer *answers)
{
	bool is_any_silent = false, is_missed = false;

	for (size_t i = 0; i < cluster->node_count; i++)
		is_any_silent |=
		    !answers[i].status && cluster->nodes[i].roles & NODE_PROXY;
	for (size_t i = 0; is_any_silent && i < cluster->node_count; i++) {
		if (member_is_true(answers[i].status, "service.served"))
			return SERVED;
		is_missed |= json_is_false(member(answers[i].status, "service.served"));
	}
	return is_any_silent && !is_missed ? NO_REPORT : NO_HOLDER;
}

static enum cause
find_cause(
    const struct cluster *cluster, const struct answer *answers, const json_t *findings)
{
	bool answers_any = false;

	for (size_t i = 0; i < cluster->node_count; i++)
		answers_any |= answers[i].status != NULL;
	if (!answers_any)
		return NO_ANSWER;
	if (findings_count(findings, "no-data"))
		return explain_no_data(cluster, answers);
	for (size_t i = 0; i < cluster->node_count; i++)
		if (has_broken_way(answers[i].status, "of_all_proxies"))
			return BROKEN_WAY;
	FOR_EACH_IN (vip, &cluster->vips) {
		size_t at = 0;
		enum cause cause;

		while (at < cluster->node_count &&
		       !view_has_vip(answers[at].status, &vip->address))
			at++;
		cause = at < cluster->node_count
			    ? judge_holder(cluster, answers[at].status)
			    : judge_without_holder(cluster, answers);
		if (cause != SERVED)
			return cause;
	}
	return SERVED;
}

/* The latest that a node knows: one that was cut off has missed what followed. */
static json_int_t
find_since(const struct cluster *cluster, const struct answer *answers, bool is_served)
{
	json_int_t since = 0;

	for (size_t i = 0; i < cluster->node_count; i++) {
		const json_t *service = member(answers[i].status, "service");

		if (json_is_false(member(service, "served")) != is_served)
			since = MAX(since, member_integer(service, "since_ms"));
	}
	return since;
}

/* A port whose protocol HAProxy finds out takes plain HTTP, and redirects if need be.
 */
static const char *
find_url(const struct cluster *cluster, char buffer[static VIP_URL_MAX])
{
	struct forward forward = cluster->forwards.at[0];

	forward.http |= forward.found;
	return cluster->vips.count && cluster->forwards.count
		   ? vip_url(&cluster->vips.at[0].address, &forward,
			 *cluster->certificate, buffer)
		   : NULL;
}

json_t *
headline_find(const struct cluster *cluster,
    const struct answer answers[static NODES_MAX], const json_t *findings)
{
	enum cause cause = find_cause(cluster, answers, findings);
	bool is_known = cause < NO_ANSWER;
	json_int_t since = is_known ? find_since(cluster, answers, cause == SERVED) : 0;
	char url[VIP_URL_MAX];

	return json_pack("{s:o?, s:o?, s:s?, s:s?, s:s?}", "served",
	    is_known ? json_boolean(cause == SERVED) : NULL, "since_ms",
	    since ? json_integer(since) : NULL, "cause", causes[cause].name, "text",
	    causes[cause].sentence, "url", find_url(cluster, url));
}

void
headline_complete_review(const json_t *headline, struct review *review)
{
	if (!json_is_false(member(headline, "served")))
		return;
	review->unserved_since = member_integer(headline, "since_ms");
	review->cause = member_string(headline, "text");
}
