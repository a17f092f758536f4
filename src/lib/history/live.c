#include "history/live.h"

#include "base/clock.h"
#include "base/file.h"
#include "base/member.h"

static bool
is_fresh(const json_t *live)
{
	return live && member_integer(live, "updated") > clock_now() - LIVE_LIFE_MS;
}

json_t *
live_read(const char *root)
{
	json_auto_t *live = members_read(BELOW(root, LIVE_FILE));

	return is_fresh(live) ? json_incref(live) : NULL;
}

int64_t
live_now(const json_t *live)
{
	return live ? clock_now() + member_integer(live, "base_ms") : clock_wall();
}

void
live_scan_spans(const char *root, const struct event_scan *scan)
{
	json_auto_t *live = members_read(BELOW(root, LIVE_FILE));
	json_t *spans = member(live, "recent");

	if (!is_fresh(live))
		json_array_append(spans, member(live, "current"));
	FOR_EACH_ITEM (span, spans) {
		int64_t time = member_integer(span, "time_ms");

		if (time > 0 && time >= scan->since && time < scan->until)
			scan->take(span, scan->context);
	}
}

int64_t
live_find_unknown_since(const char *root)
{
	json_auto_t *live = members_read(BELOW(root, LIVE_FILE));
	int64_t behind = member_integer(live, "behind_ms");

	if (behind || is_fresh(live))
		return behind;
	return member_integer(live, "updated") + member_integer(live, "base_ms");
}
