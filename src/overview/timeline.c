#include "overview/timeline.h"

#include <time.h>

#include "base/clock.h"
#include "base/member.h"

/* "42 s", "5 min", "3 h 20 min", "12 days". */
static json_t *
make_duration(long long milliseconds)
{
	const long long seconds = (milliseconds < 0 ? 0 : milliseconds) / 1000;
	const long long minutes = seconds / 60, hours = minutes / 60, days = hours / 24;

	if (minutes < 1)
		return json_sprintf("%lld s", seconds);
	if (hours < 1)
		return json_sprintf("%lld min", minutes);
	if (days < 2)
		return json_sprintf("%lld h %lld min", hours, minutes % 60);
	return json_sprintf("%lld days", days);
}

void
timeline_set_time(json_t *object, time_t second, json_int_t ago)
{
	char machine[32] = "", people[CLOCK_STAMP_MAX];
	struct tm utc;

	if (gmtime_r(&second, &utc))
		strftime(machine, sizeof(machine), "%Y-%m-%dT%H:%M:%SZ", &utc);
	member_set_string(object, "machine", machine);
	member_set_string(object, "people", clock_format(second, people));
	json_object_set_new(object, "duration", make_duration(ago));
}

/* Into its place in the list, from which the oldest is dropped if it is full. */
static void
insert(json_t *events, const json_t *node, const json_t *at, const json_t *ago,
    json_t *text)
{
	json_auto_t *event = json_pack("{s:O?, s:s, s:o}", "ago", ago, "node",
	    member_string(node, "name"), "text", text);
	size_t place = json_array_size(events);

	while (place > 0 && member_integer(json_array_get(events, place - 1), "ago") >
				json_integer_value(ago))
		place--;
	timeline_set_time(event, json_integer_value(at), json_integer_value(ago));
	if (json_is_integer(at) && json_is_integer(ago))
		json_array_insert(events, place, event);
	json_array_remove(events, TIMELINE_MAX);
}

json_t *
timeline_make(const json_t *judged)
{
	json_t *events = json_array();

	FOR_EACH_ITEM (node, member(judged, "nodes")) {
		const json_t *vrrp = member(node, "status.vrrp");
		bool is_drained = json_is_object(member(node, "status.drain")) &&
				  member_is(vrrp, "state", "fault");

		FOR_EACH_ITEM (change, member(node, "status.transitions")) {
			const char *role = member_string(change, "role");
			const char *reason = member_string(change, "reason");

			insert(events, node, member(change, "at"),
			    member(change, "ago_ms"),
			    streq(role, reason)
				? json_string(role)
				: json_sprintf("%s (%s)", role, reason));
		}
		insert(events, node, member(vrrp, "since"), member(vrrp, "since_ms"),
		    json_sprintf("keepalived: %s",
			is_drained ? "drained" : member_string(vrrp, "state")));
	}
	members_make_printable(events);
	return events;
}
