#include "remote/remote_run.h"

#include <poll.h>
#include <stdio.h>
#include <sysexits.h>

#include "apply/users_served.h"
#include "base/member.h"
#include "base/waiting.h"
#include "plan/applied.h"
#include "remote/agreement.h"
#include "remote/page_check.h"

#define AGREE_MS 20000
#define PAUSE_MS 200

/* The cluster before the change. */
struct outset {
	const struct cluster *cluster;
	bool is_first; /* no node is known to have been set up */
	bool works;    /* each virtual IP is on exactly one node */
	bool serves;   /* a controller's data reaches users */
};

static json_t *
ask(struct session *session, const char *step, int milliseconds)
{
	json_auto_t *request = json_pack("{s:s}", "step", step);

	return session_ask(session, request, milliseconds);
}

static void
recall_firewalls(const struct remote_run *run)
{
	if (run->firewalled.length)
		log_info(
		    "the cause may be the firewall of %s; \"cmonha-ui apply --cluster --dry-run\" prints the rules that the nodes need",
		    run->firewalled.data);
}

/*
 * Prints the first line of an apply's output, which says what it did. The other lines
 * say where the UI is, and are kept for the final report.
 */
static void
print_progress(struct remote_run *run, const struct target *target, const json_t *reply)
{
	const char *copied = member_text(target->checked, "copied");
	AUTO(text) output = {0}, line = {0};
	size_t length;

	channel_decode(member(reply, "output"), &output);
	length = strcspn(text_string(&output), "\n");
	text_addf(&line, "%s: ", target->node->name);
	if (copied && *copied)
		text_addf(&line, "copied %s; ", copied);
	text_add_bytes(&line, text_string(&output), length);
	text_print_foreign(stdout, line.data);
	if (length + 1 < output.length) {
		text_clear(&run->urls);
		text_addf(&run->urls, "%s", output.data + length + 1);
	}
}

static int
apply_one(struct remote_run *run, struct target *target)
{
	json_auto_t *reply = ask(target->session, "apply", LONG_STEP_MS);
	int status = session_report(target->session, reply, target->told);

	if (!reply)
		target->standing = LOST;
	else if (status)
		target->standing = member_is_true(reply, "undone") ? RESTORED : DAMAGED;
	else
		target->standing = APPLIED;
	if (status)
		log_warnx("the apply has failed on %s", target->node->name);
	else
		print_progress(run, target, reply);
	/* The same signal may have ended a program that the node's apply was running.
	 */
	return sessions_check_interruption(&run->sessions) ? EX_TEMPFAIL : status;
}

/*
 * Finds how the cluster is doing before the change. A host that has applied no file
 * asks the nodes of the one that it sends.
 */
static struct outset
find_outset(struct remote_run *run, const struct cluster *applied)
{
	struct outset outset = {
	    .cluster = applied->node_count ? applied : &run->context->cluster,
	    .is_first = !applied->node_count};
	static const bool nobody[NODES_MAX];
	AUTO(text) ignored = {0};
	AUTO_ANSWERS(answers);
	WAITING("the status of the nodes");

	sessions_pulse(&run->sessions);
	query_nodes(outset.cluster, QUERY_MS, -1, answers);
	outset.works = applied->node_count &&
		       agreement_judge(outset.cluster, answers, nobody, &ignored);
	FOR_EACH (answer, answers, outset.cluster->node_count) {
		outset.works &= !answer->refused;
		outset.is_first &= !answer->status && !answer->refused;
	}
	outset.serves = users_served_is_known(outset.cluster, answers);
	return outset;
}

/*
 * Waits until the nodes work as one cluster, and returns whether they do. The deadline
 * includes the time that a new holder of the virtual IP waits for lost advertisements.
 */
static bool
await_agreement(struct remote_run *run, struct text *text)
{
	const struct cluster *cluster = &run->context->cluster;
	clock_ms_t deadline =
	    clock_now() + AGREE_MS +
	    (clock_ms_t)cluster->advert_interval * cluster->lost_adverts;
	bool expected[NODES_MAX] = {false};
	WAITING("the nodes to report the new settings, and who takes the users");

	for (size_t i = 0; i < run->count; i++)
		expected[i] = run->at[i].standing == APPLIED;
	for (;; poll(NULL, 0, PAUSE_MS)) {
		AUTO_ANSWERS(answers);

		sessions_pulse(&run->sessions);
		query_nodes(cluster, QUERY_MS, -1, answers);
		text_clear(text);
		if (agreement_judge(cluster, answers, expected, text))
			return true;
		if (*run->sessions.is_interrupted || clock_left(deadline) == 0)
			return false;
	}
}

static bool
keep_sessions(void *context)
{
	struct sessions *sessions = context;

	sessions_pulse(sessions);
	return !*sessions->is_interrupted;
}

/* Commits or undoes the change on a node that has it. Returns true on success. */
static bool
conclude_one(struct target *target, bool commits)
{
	json_auto_t *reply =
	    ask(target->session, commits ? "commit" : "undo", LONG_STEP_MS);
	int status = session_report(target->session, reply, target->told);

	if (status)
		target->standing = reply ? DAMAGED : LOST;
	else if (!commits)
		target->standing = RESTORED;
	return status == 0;
}

/* Prints the state of a node whose connection is lost; its /status may still answer. */
static void
print_lost(struct remote_run *run, const struct target *target)
{
	const struct cluster *cluster = &run->context->cluster;
	AUTO_ANSWERS(answers);
	const struct answer *answer = &answers[target - run->at];

	sessions_pulse(&run->sessions);
	query_nodes(cluster, QUERY_MS, -1, answers);
	printf("%s: unreachable, so it may have either configuration. ",
	    target->node->name);
	if (!answer->status)
		printf("It does not report its status (%s)\n", answer->fault);
	else
		printf("At the moment it reports %s settings\n",
		    agreement_has_settings(cluster, answer) ? "the new"
							    : "its earlier");
}

/*
 * Prints each node's state. Returns false if a node has failed to undo the change; one
 * whose connection is lost undoes it later, unless it has lost its power.
 */
static bool
print_standings(struct remote_run *run)
{
	static const char *const words[] = {[UNCHANGED] = "not changed",
	    [SKIPPED] = "skipped",
	    [APPLIED] = "has the new configuration",
	    [RESTORED] = "restored to what it had before",
	    [DAMAGED] = "could not be restored; run \"cmonha-ui status\" there"};
	bool is_clean = true;

	FOR_EACH_IN (target, run) {
		if (target->standing == LOST)
			print_lost(run, target);
		else
			printf("%s: %s\n", target->node->name, words[target->standing]);
		is_clean &= target->standing != DAMAGED;
	}
	return is_clean;
}

/*
 * Returns an allocated phrase for what repeats this run. A rollback needs its number,
 * since this node may have another last change by then.
 */
static char *
name_repetition(const struct remote_run *run)
{
	return run->generation
		   ? format_string(
			 "run \"cmonha-ui rollback --cluster %d\" again on this host",
			 run->generation)
		   : copy_string("run the command again on this host");
}

/* A rollback would undo the change before the one that has failed, however old. */
const char *
remote_run_advise_against_rollback(const struct remote_run *run)
{
	FOR_EACH_IN (target, run)
		if (target->standing == DAMAGED || target->standing == LOST)
			return "";
	return run->request->generation || run->request->dry_run
		   ? ""
		   : ", and nothing needs to be rolled back";
}

/* Undoes the change in the order of the applies, and so on the active node last. */
static int
undo_all(struct remote_run *run, int status)
{
	AUTO_FREE char *again = name_repetition(run);

	FOR_EACH (target, run->order, run->order_count)
		if ((*target)->standing == APPLIED)
			conclude_one(*target, false);
	if (!print_standings(run))
		status = EX_SOFTWARE;
	log_warnx("the %s was aborted%s; when the cause is removed, %s",
	    run->generation ? "rollback" : "change",
	    remote_run_advise_against_rollback(run), again);
	return status;
}

static int
commit_all(struct remote_run *run)
{
	AUTO_FREE char *again = name_repetition(run);
	bool is_complete = true;

	FOR_EACH (target, run->order, run->order_count)
		is_complete &= conclude_one(*target, true);
	if (is_complete)
		return 0;
	print_standings(run);
	log_warnx("not every node has confirmed the change; %s", again);
	return EX_UNAVAILABLE;
}

/*
 * Has the nodes request a page, and prints the final report. A failed request is no
 * failure of the command, since a network may admit users where it does not admit the
 * nodes. `reason` says why no data is known to reach users, or is empty.
 */
static void
verify_and_report(
    struct remote_run *run, const struct text *holders, const struct text *reason)
{
	AUTO_FREE char *again = name_repetition(run);
	AUTO(text) faults = {0};
	enum page_check_result result =
	    page_check_all(&run->sessions, &run->context->cluster, &faults);
	bool has_data = !reason->length;
	bool is_verified = result == PAGE_CHECK_SERVED && has_data;

	printf("%s: %zu node%s the same settings; %s%s\n",
	    is_verified ? "verified" : "applied", run->order_count,
	    run->order_count == 1 ? " has" : "s have", text_string(holders),
	    is_verified ? "; another node gets the web UI there" : "");
	FOR_EACH_IN (target, run)
		if (target->standing == SKIPPED)
			printf("%s: skipped; when it is back, %s, without --skip\n",
			    target->node->name, again);
	FOR_EACH_WORD (line, text_string(&run->urls), "\n")
		text_print_foreign(stdout, line);
	FOR_EACH_WORD (line, text_string(&faults), "\n")
		log_info("%s", line);
	if (!has_data)
		log_info("warning: %s", reason->data);
	if (result == PAGE_CHECK_FAILED || !has_data) {
		recall_firewalls(run);
		log_info(
		    "the nodes keep the new configuration; run \"cmonha-ui verify\"%s, which reports each problem with its remedy",
		    result == PAGE_CHECK_FAILED ? " on the node that got no page" : "");
	}
}

/*
 * Stores the lineage on a host that only sends the files. Otherwise the next run would
 * find files on the nodes that this host has never applied.
 */
static void
note_sent(struct remote_run *run)
{
	json_auto_t *request =
	    json_pack("{s:s, s:O?}", "step", "sent", "lineage", run->lineage);

	FOR_EACH_IN (target, run)
		if (target->session == run->local)
			return;
	json_decref(session_ask(run->local, request, SHORT_STEP_MS));
}

/*
 * Concludes a change after which the nodes do not work as one cluster. A cluster that
 * did not work before keeps it, since it may be one step of the repair.
 */
static int
conclude_disagreement(
    struct remote_run *run, const struct outset *outset, const struct text *verdict)
{
	log_warnx("the verification has failed: %s", text_string(verdict));
	recall_firewalls(run);
	if (outset->works && !run->request->forces)
		return undo_all(run, EX_UNAVAILABLE);
	if (commit_all(run) != 0)
		return EX_UNAVAILABLE;
	users_served_check(&run->context->cluster);
	log_warnx("the nodes keep the new configuration, because %s; "
		  "\"cmonha-ui verify\" looks for the cause",
	    outset->works ? "of --force" : "there is no working one to return to");
	return EX_UNAVAILABLE;
}

/*
 * Concludes a change that all nodes have. It is undone if the service has ended. An
 * outage that began earlier is not its fault, but a first apply must serve somebody.
 */
static int
conclude_agreement(
    struct remote_run *run, const struct outset *outset, const struct text *holders)
{
	const struct users_wait wait = {.cluster = &run->context->cluster,
	    .earlier = outset->cluster,
	    .goes_on = keep_sessions,
	    .context = &run->sessions};
	AUTO(text) reason = {0};
	bool is_down = users_served_await(&wait, &reason) == USERS_NOT_SERVED;

	if (sessions_check_interruption(&run->sessions))
		return undo_all(run, EX_TEMPFAIL);
	if (is_down && outset->serves && !run->request->forces) {
		log_warnx(USERS_LOST "%s", reason.data);
		log_warnx("the change need not be the cause; --force keeps it");
		recall_firewalls(run);
		return undo_all(run, EX_UNAVAILABLE);
	}
	if (commit_all(run) != 0)
		return EX_UNAVAILABLE;
	verify_and_report(run, holders, &reason);
	return is_down && (outset->serves || outset->is_first) ? EX_UNAVAILABLE : 0;
}

int
remote_run_apply(struct remote_run *run)
{
	AUTO_FREE struct applied *applied = applied_read("");
	const struct outset outset = find_outset(run, &applied->cluster);
	AUTO(text) verdict = {0};
	bool works;

	note_sent(run);
	FOR_EACH (target, run->order, run->order_count) {
		int status = apply_one(run, *target);

		if (status)
			return undo_all(run, status);
	}
	works = await_agreement(run, &verdict);
	if (sessions_check_interruption(&run->sessions))
		return undo_all(run, EX_TEMPFAIL);
	return works ? conclude_agreement(run, &outset, &verdict)
		     : conclude_disagreement(run, &outset, &verdict);
}
