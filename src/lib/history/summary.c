#include "history/summary.h"

#include "base/failed_reads.h"
#include "base/file.h"
#include "base/member.h"
#include "history/analysis.h"
#include "history/live.h"

int64_t
summary_write(
    const char *root, const struct cluster *cluster, const struct timeline *timeline)
{
	int64_t now = timeline->now, length = period_find("month")->length;

	/*
	 * After weeks of flapping, the analysis of a month may exceed FILE_LIMIT. The
	 * covered time is then halved until it fits, and the rest counts as unknown.
	 */
	for (bool is_cut = false; length; length /= 2, is_cut = true) {
		json_auto_t *analysis = analysis_make(
		    timeline, cluster, now - length, now, SUMMARY_INCIDENTS);

		if (is_cut && member_integer(analysis, "known_since_ms") < now - length)
			member_set_integer(analysis, "known_since_ms", now - length);
		if (json_dumpb(analysis, NULL, 0, JSON_COMPACT) >= FILE_LIMIT)
			continue;
		if (file_make_parents(BELOW(root, SUMMARY_FILE)) == 0)
			members_write(BELOW(root, SUMMARY_FILE), analysis);
		return member_integer(analysis, "due_ms");
	}
	return 0;
}

const json_t *
summary_read(const char *root)
{
	static json_t *analysis;
	static uint64_t known;
	uint64_t stamp = file_stamp(BELOW(root, SUMMARY_FILE));

	if (stamp != known) {
		COLLECT_FAILED_READS(failed);

		json_decref(analysis);
		analysis = members_read(BELOW(root, SUMMARY_FILE));
		known = failed.error ? UINT64_MAX : stamp;
	}
	return analysis;
}

json_t *
summary_find_service(const char *root)
{
	json_auto_t *live = live_read(root);
	const json_t *analysis = summary_read(root);
	enum service_level level = service_level_from_json(member(live, "served"));
	json_int_t unserved = member_integer(analysis, "unserved_since_ms");
	json_int_t since = member_integer(analysis, "served_since_ms");

	/*
	 * The summary reaches back beyond the start of the service, so its time is
	 * preferred. But it lags a moment behind, and while it still shows the previous
	 * state, the time of the running service is used.
	 */
	if (level == USERS_NOT_SERVED)
		since = unserved;
	if (!since || (level == USERS_SERVED && unserved))
		since = member_integer(live, "since_ms");
	return json_pack("{s:o, s:o?, s:b, s:b, s:s?}", "served",
	    service_level_to_json(level), "since_ms",
	    level != USERS_UNKNOWN && since > 0 ? json_integer(since) : NULL,
	    "measuring", member_is_true(live, "measures"), "disputed",
	    member_is_true(live, "disputed"), "url", member_text(live, "url"));
}

struct time_range
summary_time_range(const char *root)
{
	json_auto_t *live = live_read(root);

	return (struct time_range){.analysis = summary_read(root),
	    .until = live_now(live),
	    .unknown_since = live_find_unknown_since(root)};
}

json_t *
summary_list_periods(const char *root)
{
	struct time_range range = summary_time_range(root);
	json_t *list = json_array();

	for (const struct period *period = periods; period->name; period++) {
		json_t *availability;

		range.since = range.until - period->length;
		availability = availability_make(&range);
		member_set_string(availability, "period", period->name);
		member_set_integer(availability, "recorded_ms",
		    period->length - member_integer(availability, "unknown_ms"));
		json_array_append_new(list, availability);
	}
	return list;
}
