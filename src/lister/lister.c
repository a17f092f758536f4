#include "lister/lister.h"

#include <inttypes.h>
#include <poll.h>
#include <sys/random.h>

#include "base/file.h"
#include "lister/client.h"
#include "overview/query.h"
#include "overview/view.h"
#include "probe/timing.h"

#define LOCK_FILE RUNTIME_DIRECTORY "/s9s.lock"

/* Between two turns, and a random part more, so that nodes do not stay in step. */
#define TURN_MS 500

void
lister_init(struct lister *lister, const struct config *config)
{
	*lister = (struct lister){.config = config, .ended = NEVER};
}

static void
record_refusal(struct lister *lister, struct listing *listing, uint64_t credentials)
{
	AUTO(text) sum = {0};

	listing->refusals++;
	lister->credentials = credentials;
	text_addf(&sum, "%016" PRIx64 "\n", credentials);
	if (lister->config->root_lists)
		file_replace(PATH("%s" REFUSAL_FILE_FORMAT, lister->config->root,
				 listing->refusals),
		    &sum, 0600);
}

static void
forget_refusals(const struct lister *lister, struct listing *listing)
{
	listing->refusals = 0;
	if (lister->config->root_lists)
		listing_forget_refusals(lister->config->root);
}

static bool
were_refused(const struct lister *lister, uint64_t credentials)
{
	AUTO_FREE char *sum = NULL;

	if (!lister->config->root_lists)
		return lister->credentials == credentials;
	sum = file_read_line(lister->config->root, PATH(REFUSAL_FILE_FORMAT, 1), 32);
	return !sum || strtoull(sum, NULL, 16) == credentials;
}

/* What the other controllers' nodes have put at risk. */
struct risk {
	int refusals, others;
	struct text refused; /* the names of the nodes */
};

static void
risk_free(struct risk *risk)
{
	text_free(&risk->refused);
}

/*
 * Where no check listens nothing runs s9s. Nodes that are silent may, unseen; they
 * count as one login together, or losing two of five would end the list for the other
 * three.
 */
static void
ask_others(struct lister *lister, struct risk *risk)
{
	const struct cluster *cluster = &lister->config->cluster;
	AUTO_ANSWERS(answers);
	bool has_unseen = false;

	query_nodes(cluster, query_time_limit(cluster), -1, answers);
	for (size_t i = 0; i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];
		const json_t *status = answers[i].status;

		if (!(node->roles & NODE_CONTROLLER) ||
		    streq(node->name, lister->config->name))
			continue;
		if (status)
			lister->refusals[i] =
			    (int)member_integer(status, "s9s.refusals");
		has_unseen |= !status && !answers[i].is_closed && !lister->refusals[i];
		risk->others += member_is_true(status, "s9s.running");
		risk->refusals += lister->refusals[i];
		if (lister->refusals[i])
			text_add_item(&risk->refused, node->name);
	}
	risk->others += has_unseen;
}

static void
explain_refusal(const char *nodes, struct listing *listing)
{
	AUTO_FREE char *detail = format_string(
	    "CMON refused its login on %.40s; correct the credentials there, or run "
	    "\"cmonha-ui apply --cluster\" to try again",
	    nodes);

	*listing = (struct listing){.reply = rpc_reply_none(REASON_S9S_FAILED),
	    .asked = clock_now(),
	    .expires = clock_now() + LIST_LIFE_MS};
	rpc_reply_set_detail(&listing->reply, "", detail);
}

/* `published` goes out before the others are asked, and keeps the count of refusals. */
static enum lister_result
run_if_safe(struct lister *lister, struct listing *published, struct listing *result)
{
	const struct config *config = lister->config;
	uint64_t credentials = client_sum_credentials(config);
	AUTO(risk) risk = {0};
	struct s9s_run run;

	if (published->refusals && !were_refused(lister, credentials))
		forget_refusals(lister, published);
	if (published->refusals && !lister->may_try_again) {
		explain_refusal(config->name, result);
		return LISTER_REFUSED;
	}
	published->running_until =
	    clock_now() + query_time_limit(&config->cluster) + 2 * S9S_MS;
	listing_write(config, published);
	ask_others(lister, &risk);
	if (published->refusals)
		text_add_item(&risk.refused, config->name);
	risk.refusals += published->refusals;
	if (risk.refusals >= FAILED_LOGINS_MAX) {
		explain_refusal(text_string(&risk.refused), result);
		return LISTER_REFUSED;
	}
	if (risk.refusals + risk.others >= FAILED_LOGINS_MAX)
		return LISTER_NOT_NOW;
	client_run(config, &run);
	*result = run.listing;
	if (run.login == S9S_ACCEPTED)
		forget_refusals(lister, published);
	if (run.login == S9S_REFUSED || run.login == S9S_NO_SESSION) {
		log_warnx("CMON has refused the login of s9s");
		record_refusal(lister, published, credentials);
		explain_refusal(config->name, result);
	}
	if (run.login != S9S_UNTOLD) {
		lister->may_try_again =
		    run.login == S9S_NO_SESSION && lister->was_accepted;
		lister->was_accepted = run.login == S9S_ACCEPTED;
	}
	return LISTER_RAN;
}

enum lister_result
lister_ask(struct lister *lister, struct listing *listing)
{
	const struct config *config = lister->config;
	AUTO_CLOSE int lock = -1;
	struct listing published;
	enum lister_result result;
	int refusals;

	/* The unit and "cmonha-ui verify" are one node's logins. */
	if (config->root_lists) {
		lock = file_lock(BELOW(config->root, LOCK_FILE));
		if (lock < 0)
			return LISTER_NOT_NOW;
	}
	listing_read(config, &published);
	result = run_if_safe(lister, &published, listing);
	refusals = published.refusals;
	/* One failure of s9s does not end a list before its time. */
	if (result != LISTER_NOT_NOW && (listing->has_list || !published.has_list ||
					    clock_now() >= published.expires))
		published = *listing;
	published.refusals = refusals;
	published.running_until = NEVER;
	listing_write(config, &published);
	return result;
}

int
lister_pause(const struct listing *last, struct list_demand demand, bool is_served)
{
	if (demand.lacks_list)
		return LIST_EAGER_MS;
	if (last->reply.role == ROLE_LEADER || (!last->has_list && !is_served))
		return LIST_LEADER_MS;
	return last->reply.shows_ha && !is_served ? LIST_EAGER_MS : LIST_IDLE_MS;
}

static bool
is_served(const struct config *config)
{
	AUTO_ANSWERS(answers);

	query_nodes(&config->cluster, query_time_limit(&config->cluster), -1, answers);
	FOR_EACH (answer, answers, config->cluster.node_count)
		if (view_has_data(answer->status))
			return true;
	return false;
}

/* The other nodes are asked only if their answer can matter. */
static bool
is_due(const struct lister *lister, struct list_demand demand)
{
	struct listing last;
	clock_ms_t rested;

	if (lister->ended == NEVER)
		return true;
	rested = clock_now() - lister->ended;
	listing_read(lister->config, &last);
	return rested >= lister_pause(&last, demand, true) ||
	       (rested >= lister_pause(&last, demand, false) &&
		   !is_served(lister->config));
}

void
lister_turn(struct lister *lister, struct list_demand demand)
{
	struct listing listing;
	uint16_t chance = 0;

	if (demand.needs_list && is_due(lister, demand) &&
	    lister_ask(lister, &listing) != LISTER_NOT_NOW)
		lister->ended = clock_now();
	if (getrandom(&chance, sizeof(chance), GRND_NONBLOCK) < 0)
		chance = (uint16_t)clock_now();
	poll(NULL, 0, TURN_MS + chance % (TURN_MS / 2));
}
