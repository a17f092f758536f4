#include "s9s/lister.h"

#include <poll.h>
#include <sys/param.h>

#include "base/file.h"
#include "base/member.h"
#include "base/network.h"
#include "clustercontrol/timing.h"
#include "http/transfer.h"
#include "overview/query.h"
#include "overview/view.h"

#define LOCK_FILE RUNTIME_DIRECTORY "/s9s.lock"

#define FAILED_LOGINS_MAX 2

#define TURN_MS  500 /* the interval for checking whether a run is due */
#define AGAIN_MS 50  /* the interval for checking who else is logging in */

/* No process holds the lock for longer: a login by key may take two runs. */
#define ASK_MAX_MS (LIST_TURN_MS + 2 * S9S_REQUESTS * S9S_STEP_MAX * 1000)

void
lister_init(struct lister *lister, const struct config *config)
{
	*lister = (struct lister){.config = config, .ended = NEVER, .began = NEVER};
	refusals_init(&lister->refusals, config);
}

void
lister_free(struct lister *lister)
{
	refusals_free(&lister->refusals);
}

/* Without a cluster file there may be no address. */
static bool
is_node(const struct config *config)
{
	return config->address.family == AF_UNSPEC ||
	       address_is_loopback(&config->address) || network_has(&config->address);
}

struct list_demand
lister_find_demand(const struct config *config)
{
	struct endpoint check = {
	    .address = config->address, .port = config->cluster.check_port};
	struct http_body body = {.limit = QUERY_LIMIT};
	json_auto_t *status = NULL;

	if (http_get(&check, "/status", query_time_limit(&config->cluster), &body) == 0)
		status = json_loads(text_string(&body.text), 0, NULL);
	text_free(&body.text);
	return (struct list_demand){member_is_true(status, "s9s.needed"),
	    member_is_true(status, "s9s.lacking"),
	    (size_t)member_integer(status, "s9s.endpoint"),
	    (int)member_integer(status, "controller.reply_ms")};
}

static void
ask_nodes(struct lister *lister, int milliseconds, struct answer *answers)
{
	const struct cluster *cluster = &lister->config->cluster;

	query_nodes(cluster, MIN(milliseconds, PEER_CHECK_MS), -1, answers);
	lister->is_served = false;
	lister->slowest_ms = 0;
	FOR_EACH (answer, answers, cluster->node_count) {
		lister->is_served |= view_has_data(answer->status);
		lister->slowest_ms = MAX(lister->slowest_ms,
		    (int)member_integer(answer->status, "controller.reply_ms"));
	}
}

/* The refused and the running logins of the other controller nodes. */
struct risk {
	int refusals, logins;
	/* The logins of the nodes that precede this one in the cluster file. */
	int earlier_logins;
};

static struct risk
find_risk(struct lister *lister, int milliseconds, struct text *refused)
{
	const struct cluster *cluster = &lister->config->cluster;
	AUTO_ANSWERS(answers);
	struct risk risk = {0};

	ask_nodes(lister, milliseconds, answers);
	text_clear(refused);
	FOR_EACH_NODE (node, cluster) {
		const json_t *status = answers[node - cluster->nodes].status;

		if (streq(node->name, lister->config->name)) {
			risk.earlier_logins = risk.logins;
			continue;
		}
		risk.logins += member_is_true(status, "s9s.running");
		if (refusals_note_node(&lister->refusals, node->name, status)) {
			risk.refusals++;
			text_add_item(refused, node->name);
		}
	}
	return risk;
}

static void
announce(const struct lister *lister, struct listing *published, bool logs_in)
{
	published->running_until = logs_in ? clock_now() + ASK_MAX_MS : NEVER;
	listing_write(lister->config, published);
}

/*
 * Returns when the wait for the other nodes ends. However long this node has waited for
 * its own lock, they get the time for one answer, which may forbid the login.
 */
static clock_ms_t
end_of_turn(const struct lister *lister)
{
	clock_ms_t now = clock_now();
	clock_ms_t began = lister->began == NEVER ? now : lister->began;

	return MAX(began + LIST_TURN_MS, now + PEER_CHECK_MS);
}

/*
 * Returns false if the refusals of the nodes in `refused` forbid a login. Of nodes that
 * wait for each other, the later ones in the cluster file withdraw.
 */
static bool
await_turn(struct lister *lister, struct listing *published, bool heeds_refusals,
    struct text *refused)
{
	clock_ms_t deadline = end_of_turn(lister);

	for (bool is_announced = true; clock_left(deadline) > 0;) {
		struct risk risk;
		int spare;

		announce(lister, published, is_announced);
		risk = find_risk(lister, clock_left(deadline), refused);
		spare = FAILED_LOGINS_MAX - (heeds_refusals ? risk.refusals : 0);
		if (spare <= 0 || (is_announced && risk.logins < spare))
			return spare > 0;
		is_announced = risk.earlier_logins < spare;
		poll(NULL, 0, MIN(AGAIN_MS, clock_left(deadline)));
	}
	announce(lister, published, true);
	return true;
}

static int
seconds_for(int reply_ms)
{
	return 1 + 2 * MIN(MAX(reply_ms, 0), REPLY_MS) / 1000;
}

/*
 * A new leader denies the response to its predecessor's challenge. So a key is refused
 * only if the same controller denies it a second time.
 */
static void
run_client(struct lister *lister, const struct login *login, struct list_demand demand,
    struct s9s_run *run)
{
	struct s9s_call call = {.endpoint = demand.endpoint,
	    .seconds = MAX(lister->seconds, seconds_for(demand.reply_ms))};
	struct s9s_run first;

	/*
	 * A ping that is still open shows only that the controller is slow, not how
	 * slow.
	 */
	call.milliseconds =
	    S9S_REQUESTS * 1000 *
	    (MAX(demand.reply_ms, lister->slowest_ms) < SLOW_MS ? call.seconds
								: S9S_STEP_MAX);
	client_run(lister->config, login, call, run);
	if (run->end == S9S_DENIED && login->has_key) {
		first = *run;
		client_run(lister->config, login, call, run);
		if (run->end == S9S_DENIED &&
		    !streq(run->controller_id, first.controller_id))
			run->end = S9S_INTERRUPTED;
	}
	if (run->end == S9S_TIMED_OUT)
		lister->seconds = MIN(2 * call.seconds, S9S_STEP_MAX);
	/* A run has two connections at least. */
	if (run->end == S9S_ACCEPTED)
		lister->seconds =
		    seconds_for((int)(clock_now() - run->listing.asked) / 4);
	lister->error_pause =
	    run->end == S9S_FAILED
		? MIN(MAX(2 * lister->error_pause, LIST_EAGER_MS), LIST_PAUSE_MAX_MS)
		: 0;
	if (!run->listing.has_list)
		run->listing.expires += lister->error_pause;
}

static struct listing
explain_refusal(const struct config *config, const char *nodes)
{
	AUTO_FREE char *detail = format_string(
	    "CMON refused its login on %.60s: the credentials are wrong, or the account "
	    "is suspended; correct them there, or end the suspension and %s on %.30s",
	    nodes,
	    config->root_lists ? "run \"cmonha-ui retry-s9s\"" : "restart cmonhachk",
	    config->name);

	return listing_none(detail);
}

static bool
run_if_allowed(struct lister *lister, struct list_demand demand, bool retry,
    struct listing *published, struct listing *result)
{
	const struct config *config = lister->config;
	struct refusals *refusals = &lister->refusals;
	AUTO(text) refused = {0};
	struct login login;
	struct s9s_run run;

	/* The other nodes could not count this host's refused logins. */
	if (!is_node(config)) {
		*result = listing_none("this machine does not have the node's address");
		return false;
	}
	client_find_login(config, &login);
	lister->sum = login.sum;
	refusals_load(refusals, &login);
	/*
	 * Credentials that replace refused ones are somebody's correction, and get
	 * their try. The refusal stands until they are accepted, and keeps the others
	 * waiting.
	 */
	if (!retry && refusals->at && refusals->sum == login.sum)
		text_add_item(&refused, config->name);
	if (refused.length ||
	    !await_turn(lister, published, !retry && !refusals->at, &refused)) {
		*result = explain_refusal(config, refused.data);
		return false;
	}
	run_client(lister, &login, demand, &run);
	*result = run.listing;
	if (run.end == S9S_ACCEPTED)
		refusals_note_success(refusals);
	if (run.end == S9S_DENIED) {
		refusals_note_refusal(refusals, &login);
		*result = explain_refusal(config, config->name);
		log_warnx("s9s is no longer run: %s", result->reply.detail);
	}
	return run.end == S9S_ACCEPTED;
}

/*
 * Takes the lock that serializes the logins of this node's unit and commands. Returns
 * -1 if the lock is not available.
 */
static int
lock_node(const struct config *config)
{
	clock_ms_t deadline = clock_now() + ASK_MAX_MS;
	int lock = -1;

	while (config->root_lists &&
	       (lock = file_lock(BELOW(config->root, LOCK_FILE))) < 0 &&
	       errno == EWOULDBLOCK && clock_left(deadline) > 0)
		poll(NULL, 0, AGAIN_MS);
	return lock;
}

bool
lister_ask(struct lister *lister, struct list_demand demand, bool retry,
    struct listing *listing)
{
	AUTO_CLOSE int lock = lock_node(lister->config);
	struct listing published;
	bool is_accepted;

	(void)lock;
	listing_read(lister->config, &published);
	is_accepted = run_if_allowed(lister, demand, retry, &published, listing);
	/* A single failure of s9s does not discard a list before it expires. */
	if (listing->has_list || !published.has_list || demand.lacks_list)
		published = *listing;
	published.refused_at = lister->refusals.at;
	announce(lister, &published, false);
	lister->ended = clock_now();
	return is_accepted;
}

bool
lister_ask_once(const struct config *config, bool retry, struct listing *listing)
{
	AUTO(lister) lister = {0};

	lister_init(&lister, config);
	lister.seconds = REPLY_MS / 1000;
	return lister_ask(&lister, lister_find_demand(config), retry, listing);
}

int
lister_pause(const struct lister *lister, const struct listing *last,
    struct list_demand demand, bool is_served)
{
	int pause = LIST_IDLE_MS;

	if (demand.lacks_list)
		return LIST_EAGER_MS;
	if (last->reply.role == ROLE_LEADER)
		pause = LIST_LEADER_MS;
	else if (!is_served && (last->reply.shows_ha || !last->has_list))
		pause = LIST_EAGER_MS;
	return MAX(pause, lister->error_pause);
}

/* The other nodes are asked only if their answer can shorten the pause. */
static bool
is_due(struct lister *lister, struct list_demand demand)
{
	AUTO_ANSWERS(answers);
	struct listing last;
	struct login login;
	clock_ms_t rested;

	if (lister->ended == NEVER)
		return true;
	if (lister->error_pause) {
		client_find_login(lister->config, &login);
		if (login.sum != lister->sum)
			lister->error_pause = 0;
	}
	listing_read(lister->config, &last);
	rested = clock_now() - lister->ended;
	if (rested >= lister_pause(lister, &last, demand, lister->is_served))
		return true;
	if (rested < lister_pause(lister, &last, demand, false))
		return false;
	ask_nodes(lister, PEER_CHECK_MS, answers);
	return !lister->is_served;
}

void
lister_turn(struct lister *lister, struct list_demand demand)
{
	struct listing listing;

	lister->began = clock_now();
	if (demand.needs_list && is_due(lister, demand))
		lister_ask(lister, demand, false, &listing);
	lister->began = NEVER;
	poll(NULL, 0, TURN_MS);
}
