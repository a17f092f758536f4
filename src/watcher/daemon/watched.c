#include "daemon/watched.h"

#include <jansson.h>

#include "failover/holder_findings.h"

bool
watched_has_new_interface(const struct watched *now)
{
	return now->started && now->network.number &&
	       now->started != now->network.number;
}

/* A template of the administrator may keep keepalived from reporting its state. */
bool
watched_is_active(const struct watched *now)
{
	return now->network.has_vip && (now->transitions.state == VRRP_MASTER ||
					   now->transitions.state == VRRP_UNKNOWN);
}

struct prober_facts
watched_prober_facts(const struct watched *now)
{
	bool is_urgent = impairment_is_urgent(&now->impairment) ||
			 (now->withdrawal.worse && !now->withdrawal.is_impaired) ||
			 now->liveness == LIVENESS_SILENT;

	FOR_EACH_IN (peer, &now->monitor.heartbeats)
		is_urgent = is_urgent || peer->flags & FLAG_DEFECTIVE;
	return (struct prober_facts){.is_holder = watched_is_active(now),
	    .is_urgent = is_urgent,
	    .peers = &now->monitor.heartbeats,
	    .is_proxy_silent = now->liveness == LIVENESS_SILENT,
	    .report = &now->report};
}

void
watched_count_conflict(struct watched *now)
{
	json_auto_t *findings = json_array();

	holder_findings_add(
	    findings, &now->monitor, &now->settings, now->network.has_vip);
	now->conflict = json_array_size(findings) && !clock_left(now->monitor.handover)
			    ? now->conflict + 1
			    : 0;
}
