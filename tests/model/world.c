#include "world.h"

#include <string.h>

#include "failover/heartbeat.h"
#include "vrrp/vrrp_instance.h"

/* The defaults of advert_interval, and of lost_adverts + 1. */
#define INTERVAL_MS       350
#define PATIENCE          7
#define ELECTION_TICKS    3
#define BLOCKED_TICKS     4 /* less than NETWORK_FORWARDS_MS */
#define LONG_FREEZE_TICKS 6 /* all timers have expired by then */
#define STRANGER          NODES

#define BIT(fault) (1U << (fault))
#define NO_CARRIER (BIT(LINK_DOWN) | BIT(INTERFACE_GONE))
#define NO_FRAMES                                                                      \
	(NO_CARRIER | BIT(POWER_OFF) | BIT(FROZEN) | BIT(FORWARDS_LATE) | BIT(SILENT))

/* The addresses are neither in the order of the priorities nor in its reverse. */
static const unsigned char macs[][MAC_LENGTH] = {{2, 2}, {2, 3}, {2, 1}, {2, 4}};

/* The link. */

bool
world_passes(const struct world *world, int from, int to)
{
	const struct host *first = &world->hosts[(from + 1) % NODES == to ? from : to];

	return from != to && !has(first, CUT_FROM_NEXT) &&
	       !(world->hosts[from].faults & (NO_FRAMES | BIT(LOSES_OUT))) &&
	       !(world->hosts[to].faults & (NO_FRAMES | BIT(LOSES_IN)));
}

bool
world_hears(const struct world *world, int from, int to)
{
	const struct host *a = &world->hosts[from], *b = &world->hosts[to];

	return world_passes(world, from, to) && !has(b, VRRP_BLOCKED) &&
	       !has(a, NO_ADDRESS) && !has(b, NO_ADDRESS) && a->file.priorities[to] &&
	       b->file.priorities[from] && a->file.router_id == b->file.router_id &&
	       a->file.vips == b->file.vips;
}

static bool
watches(const struct host *host)
{
	return runs(host) && !has(host, WATCHER_STOPPED);
}

/* Only after this does the unit of a killed keepalived go on and restart it. */
static void
end_handover(struct host *host)
{
	host->lingering = host->lingered = 0;
	host->faults &= ~BIT(KEEPALIVED_KILLED);
}

static void
broadcast(struct world *world, int from, enum neighbour_kind kind, unsigned vips)
{
	for (int to = 0; to < NODES; to++) {
		struct host *host = &world->hosts[to];

		if (from != STRANGER && !world_passes(world, from, to))
			continue;
		if (watches(host) && host->file.vips & vips)
			holders_note(&host->watcher.holders, kind, macs[from], 0);
		if (kind == NEIGHBOUR_ANNOUNCES && host->lingering & vips)
			end_handover(host);
	}
}

/* keepalived: RFC 5798, 6.4, and the ailments of keepalived_care.h. */

static bool
works(const struct host *host)
{
	return runs(host) && host->keepalived.state != STOPPED &&
	       !has(host, KEEPALIVED_HANGS) && !host->keepalived.is_deaf;
}

static void
enter(struct host *host, enum state state)
{
	host->keepalived.state = state;
	host->keepalived.silence = 0;
	host->keepalived.must_elect = host->watcher.awaits_election = false;
	host->vips = state == MASTER ? host->file.vips : 0;
	host->watcher.holders.must_ask = watches(host);
}

static int
priority_of(const struct world *world, int node)
{
	const struct host *host = &world->hosts[node];

	return host->file.priorities[node] +
	       (host->file.preempts ? 0 : host->priority_offset);
}

static bool
adjusts_priority(const struct host *host)
{
	return watches(host) && !host->has_fixed_priority && !host->file.preempts;
}

/* Between equal priorities the higher address wins. */
static int
rank(const struct world *world, int node)
{
	return priority_of(world, node) * NODES + node;
}

static void
advertise(struct world *world, int from, bool resigns)
{
	int priority = resigns ? 0 : priority_of(world, from);

	for (int to = 0; to < NODES; to++) {
		struct host *host = &world->hosts[to];
		struct keepalived *keepalived = &host->keepalived;
		bool is_higher = !resigns && rank(world, from) > rank(world, to);

		if (!world_hears(world, from, to))
			continue;
		if (watches(host))
			holders_note_advert(
			    &host->watcher.holders, priority, INTERVAL_MS, PATIENCE);
		if (adjusts_priority(host))
			stickiness_note_advert(&host->watcher.stickiness,
			    &host->watcher.peers[from], priority,
			    keepalived->state == MASTER);
		host->watcher.awaits_election =
		    resigns && watches(host) && keepalived->state == BACKUP;
		if (watches(host) && world->compares && host->file.preempts)
			host->watcher.holder_priority = (uint8_t)priority;
		if (!works(host))
			continue;
		if (keepalived->state == MASTER && is_higher) {
			enter(host, BACKUP);
		} else if (keepalived->state == BACKUP &&
			   (resigns || is_higher || !host->file.preempts)) {
			keepalived->silence = 0;
			keepalived->must_elect = resigns;
		}
	}
}

static void
send_as_master(struct world *world, int node)
{
	struct host *host = &world->hosts[node];

	if (!works(host) || host->keepalived.state != MASTER)
		return;
	host->keepalived.is_under_way = has(host, DELAYS);
	if (has(host, DELAYS))
		return;
	advertise(world, node, false);
	if (!host->watcher.impairment.is_muted)
		broadcast(world, node, NEIGHBOUR_ANNOUNCES, host->vips);
}

static void
leave(struct world *world, int node, enum state state)
{
	struct host *host = &world->hosts[node];

	/* A resignation does not overtake what was sent before it. */
	host->keepalived.is_under_way = false;
	if (works(host) && host->keepalived.state == MASTER)
		advertise(world, node, true);
	enter(host, state);
}

/* Returns whether keepalived's state has changed. */
static bool
run_keepalived(struct world *world, int node)
{
	struct host *host = &world->hosts[node];
	struct keepalived *keepalived = &host->keepalived;
	bool has_fault =
	    !host->is_declared_fit || host->faults & NO_CARRIER || keepalived->is_stuck;
	/* keepalived's unit waits for the address, and for a peer. */
	unsigned delays_start = BIT(KEEPALIVED_STOPPED) | BIT(KEEPALIVED_KILLED) |
				BIT(NO_ADDRESS) | BIT(INTERFACE_GONE) |
				BIT(FORWARDS_LATE);

	if (runs(host) && keepalived->state == STOPPED &&
	    !(host->faults & delays_start)) {
		memset(keepalived, 0, sizeof(*keepalived));
		enter(host, BACKUP);
		if (watches(host))
			holders_begin(&host->watcher.holders, INTERVAL_MS);
		return true;
	}
	if (!works(host) || has_fault == (keepalived->state == FAULT))
		return false;
	leave(world, node, has_fault ? FAULT : BACKUP);
	return true;
}

/* A keepalived that hangs is killed, and the unit resigns in its place. */
static void
stop_keepalived(struct world *world, int node)
{
	struct host *host = &world->hosts[node];

	if (has(host, KEEPALIVED_HANGS) && host->vips)
		advertise(world, node, true);
	leave(world, node, STOPPED);
	host->faults &= ~BIT(KEEPALIVED_HANGS);
}

/* Models ExecStopPost, in each tick after keepalived was killed. */
static void
hand_over(struct world *world, int node)
{
	struct host *host = &world->hosts[node];

	if (host->vips) {
		host->lingering = host->vips;
		host->vips = 0;
		host->keepalived.is_under_way = false;
		advertise(world, node, true);
	} else if (!host->lingering || ++host->lingered == VRRP_LINGER_SECONDS) {
		end_handover(host);
	}
}

/* The watcher: what its main.c and vip_monitor.c find out, and do with the results. */

static bool
is_reached(const struct world *world, int a, int b)
{
	return world_passes(world, a, b) && world_passes(world, b, a);
}

static void
ask(struct world *world, int node)
{
	static const struct address peer = {.family = AF_INET};
	struct host *host = &world->hosts[node];
	struct holders *holders = &host->watcher.holders;

	broadcast(world, node, NEIGHBOUR_ASKS, host->file.vips);
	for (int other = 0; other < NODES; other++) {
		if (!is_reached(world, node, other))
			continue;
		if (answers_for(&world->hosts[other]) & host->file.vips)
			holders_note(holders, NEIGHBOUR_ANSWERS, macs[other], 0);
		if (host->file.priorities[other] &&
		    !has(&world->hosts[other], NO_ADDRESS))
			holders_identify(holders, macs[other], &peer);
	}
	if (world->has_stranger)
		holders_note(holders, NEIGHBOUR_ANSWERS, macs[STRANGER], 0);
}

/* Models failover/vrrp_priority.c. */
static void
update_priority(struct host *host, int node)
{
	struct stickiness *stickiness = &host->watcher.stickiness;

	stickiness_begin(stickiness, INTERVAL_MS);
	for (int peer = 0; peer < NODES; peer++)
		if (peer != node && host->file.priorities[peer])
			host->watcher.peers[peer].configured =
			    host->file.priorities[peer];
		else
			memset(&host->watcher.peers[peer], 0,
			    sizeof(*host->watcher.peers));
	if (stickiness->configured != host->file.priorities[node])
		stickiness->priority = host->file.priorities[node];
	stickiness->configured = host->file.priorities[node];
	stickiness_judge(
	    stickiness, host->watcher.peers, NODES, host->keepalived.state == MASTER);
	if (!host->watcher.awaits_election)
		host->priority_offset =
		    (int16_t)(stickiness->priority - stickiness->configured);
}

/* Only the heartbeats in IP protocol 112 are signs of life for stickiness.c.
 */
static void
show_presence(struct world *world, int from)
{
	const struct host *sender = &world->hosts[from];

	for (int to = 0; to < NODES; to++) {
		struct host *host = &world->hosts[to];

		if (!adjusts_priority(host) || !world_passes(world, from, to) ||
		    has(host, VRRP_BLOCKED) ||
		    (sender->faults | host->faults) & BIT(NO_ADDRESS) ||
		    !sender->file.priorities[to] || !host->file.priorities[from])
			continue;
		stickiness_note_contact(&host->watcher.peers[from]);
		host->watcher.peers[from].says_active = sender->vips;
	}
}

/* Returns whether the watcher has done something that others notice. */
static bool
run_watcher(struct world *world, int node)
{
	struct host *host = &world->hosts[node];
	struct watcher *watcher = &host->watcher;
	bool is_active = host->vips && host->keepalived.state == MASTER, asks;
	struct fitness_facts facts = {.haproxy = LIVENESS_ANSWERS,
	    .has_address = !has(host, NO_ADDRESS),
	    .has_link = !(host->faults & NO_CARRIER),
	    .is_moving = watcher->is_moving,
	    .is_declared_fit = host->is_declared_fit};

	if (!watches(host))
		return false;
	if (adjusts_priority(host))
		update_priority(host, node);
	asks = holders_question_is_due(&watcher->holders, is_active);
	if (asks)
		ask(world, node);
	holders_judge(&watcher->holders, is_active, !watcher->impairment.defect);
	facts.impairment = impairment_reason(&watcher->impairment);
	facts.gives_way = watcher->holders.gives_way;
	if (has(host, HAPROXY_STOPPED))
		facts.haproxy = LIVENESS_UNKNOWN;
	else if (has(host, HAPROXY_HANGS))
		facts.haproxy = LIVENESS_SILENT;
	for (int other = 0; other < NODES && !facts.reaches_peer; other++)
		facts.reaches_peer =
		    host->file.priorities[other] && is_reached(world, node, other);
	host->is_declared_fit = fitness_judge(&watcher->fitness, &facts);
	return asks || host->is_declared_fit != facts.is_declared_fit;
}

static void
repair_keepalived(struct world *world, int node)
{
	struct host *host = &world->hosts[node];
	const struct keepalived_facts facts = {.is_declared_fit = host->is_declared_fit,
	    .lacks_address = has(host, NO_ADDRESS),
	    .is_in_fault = host->keepalived.state == FAULT,
	    .is_active = host->keepalived.state == MASTER && host->vips,
	    .misses_election = host->watcher.awaits_election && !works(host),
	    .has_new_interface =
		host->keepalived.is_deaf && host->keepalived.state != STOPPED};
	const char *verb = keepalived_care(&host->watcher.care, &facts);

	if (verb && strcmp(verb, "try-restart") == 0)
		stop_keepalived(world, node);
	else if (verb && works(host))
		host->keepalived.is_stuck = has(host, NO_ADDRESS);
}

/* Models daemon/comparison.c. A heartbeat arrives wherever frames do. */
static void
compare(struct world *world, int node)
{
	static const struct impairment_times times = {
	    .grace_period = DEFECT_GRACE_PERIOD,
	    .max_doublings = 1,
	    .reset_after = 2 * DEFECT_GRACE_PERIOD};
	struct host *host = &world->hosts[node];
	struct watcher *watcher = &host->watcher;
	const struct impairment_facts facts = {
	    .defect = host->faults & DEFECTS ? DEFECT_NO_DATA : DEFECT_NONE,
	    .is_inconclusive = has(host, HAPROXY_STOPPED) || has(host, HAPROXY_HANGS),
	    .may_yield = true,
	    .is_active = host->vips && host->keepalived.state == MASTER,
	    .is_isolated = !watcher->lives[(node + 1) % NODES] &&
			   !watcher->lives[(node + 2) % NODES],
	    .is_held = watcher->holders.hearing || watcher->holders.gives_way,
	    .would_preempt = host->file.preempts &&
			     host->file.priorities[node] > watcher->holder_priority,
	    .peers = watcher->flags,
	    .peer_count = NODES};
	bool is_ready = host->keepalived.state == FAULT
			    ? fitness_only_gives_way(&watcher->fitness)
			    : host->keepalived.state == BACKUP;

	for (int peer = 0; peer < NODES; peer++)
		if (watcher->lives[peer] && --watcher->lives[peer] == 0)
			watcher->flags[peer] = 0;
	impairment_tick(&watcher->impairment, &facts, &times);
	for (int peer = 0; peer < NODES; peer++) {
		struct watcher *other = &world->hosts[peer].watcher;

		if (!world_passes(world, node, peer) || !watches(&world->hosts[peer]))
			continue;
		other->flags[node] =
		    impairment_flags(&watcher->impairment, facts.is_active, is_ready);
		other->lives[node] = HEARTBEAT_LIFE;
	}
}

/* All components together. */

static void
react(struct world *world)
{
	for (bool is_busy = true; is_busy;) {
		is_busy = false;
		for (int node = 0; node < NODES; node++) {
			is_busy |= run_watcher(world, node);
			is_busy |= run_keepalived(world, node);
		}
	}
}

/* The higher the priority, the shorter the skew time. Returns -1 if no node elects. */
static int
next_to_elect(const struct world *world)
{
	int next = -1;

	for (int node = 0; node < NODES; node++) {
		const struct keepalived *keepalived = &world->hosts[node].keepalived;

		if (works(&world->hosts[node]) &&
		    (keepalived->must_elect || keepalived->silence >= ELECTION_TICKS) &&
		    (next < 0 || rank(world, node) > rank(world, next)))
			next = node;
	}
	return next;
}

static void
settle(struct world *world, bool is_close)
{
	int node;

	react(world);
	while ((node = next_to_elect(world)) >= 0) {
		enter(&world->hosts[node], MASTER);
		if (is_close)
			continue;
		send_as_master(world, node);
		react(world);
	}
}

static void
pass_on(struct host *host, int milliseconds)
{
	struct watcher *watcher = &host->watcher;

	/* The clock of a frozen machine stands still. */
	if (!watches(host))
		return;
	holders_pass(&watcher->holders, milliseconds);
	fitness_pass(&watcher->fitness, milliseconds);
	if (adjusts_priority(host))
		stickiness_pass(
		    &watcher->stickiness, watcher->peers, NODES, milliseconds);
}

static void
pass(struct world *world, int milliseconds)
{
	FOR_EACH (host, world->hosts, NODES)
		pass_on(host, milliseconds);
}

/* keepalived acts on its expired timer before it reads a packet or the watcher runs. */
static void
jump_clock(struct world *world, int node)
{
	struct host *host = &world->hosts[node];

	if (host->keepalived.state == BACKUP)
		host->keepalived.silence += host->frozen_for;
	if (host->keepalived.silence >= ELECTION_TICKS)
		enter(host, MASTER);
	send_as_master(world, node);
	pass_on(host, host->frozen_for * 1000);
	host->frozen_for = 0;
}

void
world_tick(struct world *world, bool is_close)
{
	pass(world, 1000 - HOLDERS_ASK_MS);
	settle(world, is_close);
	pass(world, HOLDERS_ASK_MS);
	for (int node = 0; node < NODES; node++) {
		struct host *host = &world->hosts[node];

		host->keepalived.silence +=
		    works(host) && host->keepalived.state == BACKUP;
		if (world->clocks_jump && has(host, FROZEN) &&
		    host->frozen_for < LONG_FREEZE_TICKS)
			host->frozen_for++;
		if (watches(host))
			show_presence(world, node);
		if (has(host, FORWARDS_LATE) && ++host->blocked == BLOCKED_TICKS) {
			host->faults &= ~BIT(FORWARDS_LATE);
			host->blocked = 0;
		}
	}
	for (int node = 0; node < NODES; node++)
		if (runs(&world->hosts[node]) &&
		    has(&world->hosts[node], KEEPALIVED_KILLED))
			hand_over(world, node);
	if (world->has_stranger)
		broadcast(world, STRANGER, NEIGHBOUR_ANNOUNCES, 1);
	for (int node = 0; node < NODES; node++) {
		struct host *host = &world->hosts[node];

		if (host->keepalived.is_under_way) {
			host->keepalived.is_under_way = false;
			advertise(world, node, false);
			broadcast(world, node, NEIGHBOUR_ANNOUNCES, host->file.vips);
		}
		send_as_master(world, node);
		host->watcher.holders.must_ask = watches(host);
	}
	react(world);
	for (int node = 0; world->compares && node < NODES; node++)
		if (watches(&world->hosts[node])) {
			compare(world, node);
			react(world);
		}
	for (int node = 0; node < NODES; node++)
		if (watches(&world->hosts[node]))
			repair_keepalived(world, node);
	settle(world, is_close);
}

void
world_break(struct world *world, int node, enum fault fault)
{
	struct host *host = &world->hosts[node];

	if (fault == FORWARDS_LATE && !has(host, LINK_DOWN))
		world_break(world, node, LINK_DOWN);
	host->faults |= BIT(fault);
	switch (fault) {
	case POWER_OFF:
		host->priority_offset = 0;
		host->vips = 0;
		end_handover(host);
		host->faults &= BIT(HAPROXY_STOPPED) - 1; /* process faults end */
		memset(&host->keepalived, 0, sizeof(host->keepalived));
		/* fall through */
	case WATCHER_STOPPED:
		memset(&host->watcher, 0, sizeof(host->watcher));
		break;
	case FORWARDS_LATE:
		host->faults &= ~BIT(LINK_DOWN);
		break;
	case NO_ADDRESS:
		host->vips = 0;
		host->keepalived.is_stuck = true;
		break;
	case INTERFACE_GONE:
		enter(host, host->keepalived.state == STOPPED ? STOPPED : BACKUP);
		host->keepalived.is_deaf = true;
		break;
	case HAPROXY_STOPPED:
		host->faults &= ~BIT(HAPROXY_HANGS);
		host->is_declared_fit = false;
		break;
	case KEEPALIVED_STOPPED:
		stop_keepalived(world, node);
		break;
	case KEEPALIVED_KILLED:
		host->faults &= ~BIT(KEEPALIVED_HANGS);
		host->keepalived.state = STOPPED;
		break;
	default:
		break;
	}
	settle(world, false);
}

void
world_repair(struct world *world, int node, enum fault fault)
{
	struct host *host = &world->hosts[node];

	host->faults &= ~BIT(fault);
	if (fault == FROZEN && host->frozen_for)
		jump_clock(world, node);
	if (fault == POWER_OFF || fault == HAPROXY_STOPPED)
		host->is_declared_fit = true;
	if (fault == POWER_OFF || fault == WATCHER_STOPPED) {
		memcpy(host->watcher.holders.own_mac, macs[node], MAC_LENGTH);
		holders_begin(&host->watcher.holders, INTERVAL_MS);
	}
	settle(world, false);
}

/* A node that joins is installed, and one that has left the file is removed. */
void
world_apply(struct world *world, int node, const struct file *file)
{
	struct host *host = &world->hosts[node];
	bool joins = !host->file.priorities[node];

	host->watcher.is_moving = host->vips && !(host->file.vips & file->vips);
	settle(world, false);
	host->watcher.is_moving = false;
	/* With another router ID it is another VRRP instance. */
	if (!file->priorities[node] || file->router_id != host->file.router_id)
		stop_keepalived(world, node);
	host->file = *file;
	if (host->vips)
		host->vips = file->vips;
	holders_begin(&host->watcher.holders, INTERVAL_MS);
	if (!file->priorities[node])
		world_break(world, node, POWER_OFF);
	else if (joins)
		world_repair(world, node, POWER_OFF);
	else
		settle(world, false);
}
