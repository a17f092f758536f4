#include "server/measurement_json.h"

#include "base/file.h"
#include "base/member.h"
#include "clustercontrol/timing.h"
#include "history/live.h"
#include "host/balancer.h"
#include "host/template_restrictions.h"
#include "host/watch_report.h"

json_t *
measurement_json_make(const struct status *status)
{
	const struct config *config = status->config;
	const struct prefix_list *vips = &config->cluster.vips;
	const struct verdict *verdict = status->verdict;
	json_auto_t *live = live_read(status->node->root);
	clock_ms_t now = clock_now();
	clock_ms_t base_since = member_integer(live, "base_since");
	bool holds = vips->count
			 ? network_holds(&vips->at[0].address)
			 : proxy_takes_users(balancer_find_state(
			       status->node->root, &config->cluster, config->name));
	json_auto_t *watched = holds ? watch_report_read(status->node->root) : NULL;
	json_t *all = json_object();

	member_set_bool(all, "holds", holds);
	member_set_bool(all, "has_defect", member_is_true(watched, "has_defect"));
	member_set_bool(all, "is_restricted",
	    file_exists(BELOW(status->node->root, TEMPLATE_RESTRICTIONS_FILE)));
	member_set_integer(all, "time_ms", clock_wall());
	/* A check that has just started knows nothing of its controller. */
	if (verdict->rounds) {
		member_set_bool(all, "has_data",
		    verdict->speaks || (verdict->shown && !config->ui_follows));
		member_set_bool(all, "leads", verdict->claim == ROLE_LEADER);
		member_set_integer(all, "reply_age_ms", now - verdict->at);
		member_set_bool(all, "has_slow_web_ui", verdict->slow_port != 0);
		member_set_bool(all, "lacks_leader",
		    config->ui_follows && !verdict->reaches_leader &&
			now - status->counters->started > FOLLOW_MEMORY_MS);
	}
	if (live) {
		member_set_integer(all, "cluster_time_ms", live_now(live));
		member_set_integer(
		    all, "cluster_time_age_ms", base_since ? now - base_since : 0);
	}
	json_object_set(all, "current", member(live, "current"));
	return all;
}
