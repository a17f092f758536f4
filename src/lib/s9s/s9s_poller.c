#include "s9s/s9s_poller.h"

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

/* The longest time that a process holds the lock; a login by key may take two runs. */
#define ASK_MAX_MS (LIST_TURN_MS + 2 * S9S_REQUESTS * S9S_STEP_MAX * 1000)

void
s9s_poller_init(struct s9s_poller *poller, const struct config *config)
{
	*poller = (struct s9s_poller){.config = config, .ended = NEVER, .began = NEVER};
	refusals_init(&poller->refusals, config);
}

void
s9s_poller_free(struct s9s_poller *poller)
{
	refusals_free(&poller->refusals);
}

/*
 * Returns whether this host has the node's address. Without a cluster file there may be
 * no address, which counts as true.
 */
static bool
is_node(const struct config *config)
{
	return config->address.family == AF_UNSPEC ||
	       address_is_loopback(&config->address) || network_has(&config->address);
}

struct list_demand
s9s_poller_find_demand(const struct config *config)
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
ask_nodes(struct s9s_poller *poller, int milliseconds, struct answer *answers)
{
	const struct cluster *cluster = &poller->config->cluster;

	query_nodes(cluster, MIN(milliseconds, PEER_CHECK_MS), -1, answers);
	poller->is_served = false;
	poller->slowest_ms = 0;
	FOR_EACH (answer, answers, cluster->node_count) {
		poller->is_served |= view_has_data(answer->status);
		poller->slowest_ms = MAX(poller->slowest_ms,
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
find_risk(struct s9s_poller *poller, int milliseconds, struct text *refused)
{
	const struct cluster *cluster = &poller->config->cluster;
	AUTO_ANSWERS(answers);
	struct risk risk = {0};

	ask_nodes(poller, milliseconds, answers);
	text_clear(refused);
	FOR_EACH_NODE (node, cluster) {
		const json_t *status = answers[node - cluster->nodes].status;

		if (streq(node->name, poller->config->name)) {
			risk.earlier_logins = risk.logins;
			continue;
		}
		risk.logins += member_is_true(status, "s9s.running");
		if (refusals_note_node(&poller->refusals, node->name, status)) {
			risk.refusals++;
			text_add_item(refused, node->name);
		}
	}
	return risk;
}

static void
announce(const struct s9s_poller *poller, struct listing *published, bool logs_in)
{
	published->running_until = logs_in ? clock_now() + ASK_MAX_MS : NEVER;
	listing_write(poller->config, published);
}

/*
 * Returns when the wait for the other nodes ends. However long this node has waited for
 * its own lock, the other nodes get the time for one answer, which may forbid the
 * login.
 */
static clock_ms_t
end_of_turn(const struct s9s_poller *poller)
{
	clock_ms_t now = clock_now();
	clock_ms_t began = poller->began == NEVER ? now : poller->began;

	return MAX(began + LIST_TURN_MS, now + PEER_CHECK_MS);
}

/*
 * Waits until this node may log in. Returns false if the refusals of the nodes in
 * `refused` forbid a login. Of nodes that wait for each other, the later ones in the
 * cluster file withdraw.
 */
static bool
await_turn(struct s9s_poller *poller, struct listing *published, bool heeds_refusals,
    struct text *refused)
{
	clock_ms_t deadline = end_of_turn(poller);

	for (bool is_announced = true; clock_left(deadline) > 0;) {
		struct risk risk;
		int spare;

		announce(poller, published, is_announced);
		risk = find_risk(poller, clock_left(deadline), refused);
		spare = FAILED_LOGINS_MAX - (heeds_refusals ? risk.refusals : 0);
		if (spare <= 0 || (is_announced && risk.logins < spare))
			return spare > 0;
		is_announced = risk.earlier_logins < spare;
		poll(NULL, 0, MIN(AGAIN_MS, clock_left(deadline)));
	}
	announce(poller, published, true);
	return true;
}

static int
seconds_for(int reply_ms)
{
	return 1 + 2 * MIN(MAX(reply_ms, 0), REPLY_MS) / 1000;
}

/*
 * Runs s9s, and adapts the time limit and the pause to the result. A new leader denies
 * the response to its predecessor's challenge, so a key counts as refused only if the
 * same controller denies it a second time.
 */
static void
run_client(struct s9s_poller *poller, const struct login *login,
    struct list_demand demand, struct s9s_run *run)
{
	struct s9s_call call = {.endpoint = demand.endpoint,
	    .seconds = MAX(poller->seconds, seconds_for(demand.reply_ms))};
	struct s9s_run first;

	/*
	 * A ping that is still open shows only that the controller is slow, not how
	 * slow.
	 */
	call.milliseconds =
	    S9S_REQUESTS * 1000 *
	    (MAX(demand.reply_ms, poller->slowest_ms) < SLOW_MS ? call.seconds
								: S9S_STEP_MAX);
	client_run(poller->config, login, call, run);
	if (run->end == S9S_DENIED && login->has_key) {
		first = *run;
		client_run(poller->config, login, call, run);
		if (run->end == S9S_DENIED &&
		    !streq(run->controller_id, first.controller_id))
			run->end = S9S_INTERRUPTED;
	}
	if (run->end == S9S_TIMED_OUT)
		poller->seconds = MIN(2 * call.seconds, S9S_STEP_MAX);
	/* A run has two connections at least. */
	if (run->end == S9S_ACCEPTED)
		poller->seconds =
		    seconds_for((int)(clock_now() - run->listing.asked) / 4);
	poller->error_pause =
	    run->end == S9S_FAILED
		? MIN(MAX(2 * poller->error_pause, LIST_EAGER_MS), LIST_PAUSE_MAX_MS)
		: 0;
	if (!run->listing.has_list)
		run->listing.expires += poller->error_pause;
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
run_if_allowed(struct s9s_poller *poller, struct list_demand demand, bool retry,
    struct listing *published, struct listing *result)
{
	const struct config *config = poller->config;
	struct refusals *refusals = &poller->refusals;
	AUTO(text) refused = {0};
	struct login login;
	struct s9s_run run;

	/* The other nodes could not count this host's refused logins. */
	if (!is_node(config)) {
		*result = listing_none("this machine does not have the node's address");
		return false;
	}
	client_find_login(config, &login);
	poller->sum = login.sum;
	refusals_load(refusals, &login);
	/*
	 * Credentials that replace refused ones are somebody's correction, and are
	 * tried. The refusal stays published until they are accepted, and keeps the
	 * other nodes waiting.
	 */
	if (!retry && refusals->at && refusals->sum == login.sum)
		text_add_item(&refused, config->name);
	if (refused.length ||
	    !await_turn(poller, published, !retry && !refusals->at, &refused)) {
		*result = explain_refusal(config, refused.data);
		return false;
	}
	run_client(poller, &login, demand, &run);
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
s9s_poller_ask(struct s9s_poller *poller, struct list_demand demand, bool retry,
    struct listing *listing)
{
	AUTO_CLOSE int lock = lock_node(poller->config);
	struct listing published;
	bool is_accepted;

	(void)lock;
	listing_read(poller->config, &published);
	is_accepted = run_if_allowed(poller, demand, retry, &published, listing);
	/* A single failure of s9s does not discard a list before it expires. */
	if (listing->has_list || !published.has_list || demand.lacks_list)
		published = *listing;
	published.refused_at = poller->refusals.at;
	announce(poller, &published, false);
	poller->ended = clock_now();
	return is_accepted;
}

bool
s9s_poller_ask_once(const struct config *config, bool retry, struct listing *listing)
{
	AUTO(s9s_poller) poller = {0};

	s9s_poller_init(&poller, config);
	poller.seconds = REPLY_MS / 1000;
	return s9s_poller_ask(&poller, s9s_poller_find_demand(config), retry, listing);
}

int
s9s_poller_pause(const struct s9s_poller *poller, const struct listing *last,
    struct list_demand demand, bool is_served)
{
	int pause = LIST_IDLE_MS;

	if (demand.lacks_list)
		return LIST_EAGER_MS;
	if (last->reply.role == ROLE_LEADER)
		pause = LIST_LEADER_MS;
	else if (!is_served && (last->reply.shows_ha || !last->has_list))
		pause = LIST_EAGER_MS;
	return MAX(pause, poller->error_pause);
}

/*
 * Returns whether a run is due. The other nodes are asked only if their answer can
 * shorten the pause.
 */
static bool
is_due(struct s9s_poller *poller, struct list_demand demand)
{
	AUTO_ANSWERS(answers);
	struct listing last;
	struct login login;
	clock_ms_t rested;

	if (poller->ended == NEVER)
		return true;
	if (poller->error_pause) {
		client_find_login(poller->config, &login);
		if (login.sum != poller->sum)
			poller->error_pause = 0;
	}
	listing_read(poller->config, &last);
	rested = clock_now() - poller->ended;
	if (rested >= s9s_poller_pause(poller, &last, demand, poller->is_served))
		return true;
	if (rested < s9s_poller_pause(poller, &last, demand, false))
		return false;
	ask_nodes(poller, PEER_CHECK_MS, answers);
	return !poller->is_served;
}

void
s9s_poller_turn(struct s9s_poller *poller, struct list_demand demand)
{
	struct listing listing;

	poller->began = clock_now();
	if (demand.needs_list && is_due(poller, demand))
		s9s_poller_ask(poller, demand, false, &listing);
	poller->began = NEVER;
	poll(NULL, 0, TURN_MS);
}
