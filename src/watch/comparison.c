#include "watch/comparison.h"

#include "base/file.h"
#include "haproxy/haproxy_stat.h"
#include "plan/default_ports.h"
#include "watch/event_writer.h"

/* Another forward, such as one for SSH, does not make up for that of the web UI. */
static bool
has_web_ui(const struct watched *now, const struct cluster *cluster)
{
	AUTO_FREE char *copy = copy_string(text_string(&now->report));
	const struct forward *forward = default_ports_first_web_ui(cluster);
	struct haproxy_server server;
	bool is_known = false;

	for (char *rest = copy; forward && haproxy_next_server(&rest, &server);) {
		if (server.backend_id != forward->listen)
			continue;
		if (starts_with(server.status, "UP"))
			return true;
		is_known = true;
	}
	return !is_known && now->servers == SERVERS_UP;
}

static enum defect
find_defect(const struct watched *now, const struct cluster *cluster)
{
	struct way_facts facts = watched_way_facts(now);

	if (!has_web_ui(now, cluster) || liveness_is_leaderless(&now->report))
		return DEFECT_NO_DATA;
	if (ways_impair_proxy(&now->ways, &facts))
		return DEFECT_BROKEN_PATH;
	if (now->network.has_lost_route)
		return DEFECT_NO_ROUTE;
	return heartbeats_show_unreachable(&now->monitor.heartbeats)
		   ? DEFECT_UNREACHABLE
		   : DEFECT_NONE;
}

/*
 * A node of an earlier version sends no heartbeat, but its check answers. The first
 * node of a new cluster is alone too, and has no users to take from anybody.
 */
static bool
is_isolated(const struct watched *now)
{
	const struct heartbeats *heard = &now->monitor.heartbeats;

	for (size_t i = 0; i < heard->count; i++)
		if (i != heard->self &&
		    (heard->life[i] || now->leadership.silences[i] < HEARTBEAT_LIFE))
			return false;
	return file_exists(JOINED_FILE);
}

static void
judge(struct watched *now, const struct applied *applied)
{
	const struct vip_monitor *monitor = &now->monitor;
	uint8_t peers[NODES_MAX];
	struct impairment_facts facts = {.defect = find_defect(now, &applied->cluster),
	    .may_yield = applied->cluster.yield_when_impaired,
	    .is_active = watched_is_active(now),
	    .is_isolated = is_isolated(now),
	    .is_held = monitor->holders.hearing || monitor->holders.gives_way,
	    .would_preempt = applied->cluster.preempt &&
			     applied->self->priority > monitor->holder_priority,
	    .peers = peers,
	    .peer_count = monitor->heartbeats.count};

	facts.is_excused = now->liveness != LIVENESS_ANSWERS ||
			   (facts.defect && applied_is_changing(""));
	for (size_t i = 0; i < facts.peer_count; i++)
		peers[i] = monitor->heartbeats.at[i].standing;
	impairment_tick(&now->impairment, &facts, &impairment_usual_times);
}

static void
tell_peers(const struct watched *now)
{
	struct heartbeat own = heartbeats_make_own(&now->monitor.heartbeats);
	struct way_facts facts = watched_way_facts(now);
	bool is_ready = now->transitions.state == VRRP_FAULT
			    ? fitness_only_gives_way(&now->fitness)
			    : now->transitions.state == VRRP_BACKUP;

	own.standing =
	    impairment_standing(&now->impairment, watched_is_active(now), is_ready);
	ways_fill_heartbeat(&now->ways, &facts, &own);
	if (now->liveness != LIVENESS_ANSWERS)
		own.offered = 0;
	vip_monitor_send_heartbeat(&now->monitor, &now->settings, &own);
}

void
comparison_tick(struct watched *now, const struct applied *applied)
{
	if (!applied->self || !now->settings.peers.count) {
		now->impairment = (struct impairment){0};
		return;
	}
	heartbeats_tick(&now->monitor.heartbeats, &applied->cluster, applied->self);
	own_network_look_at_routes(&now->network, &now->monitor.instance.vips);
	judge(now, applied);
	tell_peers(now);
}
