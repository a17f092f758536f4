#include "history/summary.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"
#include "history/records.h"
#include "history/chronicle.h"

int64_t
summary_write(const char *root, const struct cluster *cluster)
{
	AUTO(timeline) timeline = {0};
	int64_t now = clock_wall(), length = period_find("month")->length;

	records_scan(root, &(struct event_scan){0, INT64_MAX, timeline_add, &timeline});
	timeline_merge(&timeline);
	/* After weeks of flapping it covers less, and the rest counts as unknown. */
	for (bool is_cut = false; length; length /= 2, is_cut = true) {
		json_auto_t *chronicle = chronicle_make(
		    &timeline, cluster, now - length, now, SUMMARY_INCIDENTS);

		if (is_cut &&
		    member_integer(chronicle, "known_since_ms") < now - length)
			member_set_integer(chronicle, "known_since_ms", now - length);
		if (json_dumpb(chronicle, NULL, 0, JSON_COMPACT) >= FILE_LIMIT)
			continue;
		if (file_make_parents(BELOW(root, SUMMARY_FILE)) == 0)
			members_write(BELOW(root, SUMMARY_FILE), chronicle);
		return member_integer(chronicle, "due_ms");
	}
	return 0;
}

const json_t *
summary_read(const char *root)
{
	static json_t *chronicle;
	static uint64_t known;
	uint64_t stamp = file_stamp(BELOW(root, SUMMARY_FILE));

	if (stamp != known) {
		json_decref(chronicle);
		chronicle = members_read(BELOW(root, SUMMARY_FILE));
		known = stamp;
	}
	return chronicle;
}

json_t *
summary_find_service(const char *root)
{
	json_auto_t *recorded = members_read(BELOW(root, RECORDER_FILE));
	json_t *served = member(recorded, "is_served");
	json_int_t since = json_is_false(served)
			       ? member_integer(recorded, "served_until_ms")
			       : member_integer(summary_read(root), "served_since_ms");

	return json_pack("{s:O?, s:o?}", "served",
	    json_is_boolean(served) ? served : NULL, "since_ms",
	    since > 0 ? json_integer(since) : NULL);
}

/* A node that is cut off finds nobody served, so an outage counts when it has ended. */
json_t *
summary_list_periods(const char *root)
{
	struct review review = {.chronicle = summary_read(root), .until = clock_wall()};
	json_t *list = json_array();

	for (const struct period *period = periods; period->name; period++) {
		json_t *availability;

		review.since = review.until - period->length;
		availability = availability_make(&review);
		member_set_string(availability, "period", period->name);
		member_set_integer(availability, "recorded_ms",
		    review.until - review_known_since(&review));
		json_array_append_new(list, availability);
	}
	return list;
}
