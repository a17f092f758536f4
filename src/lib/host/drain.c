#include "host/drain.h"

#include <time.h>

#include "base/clock.h"
#include "base/failed_reads.h"
#include "base/file.h"
#include "base/member.h"

/*
 * A drain counts from this long before its beginning. A clock that is only corrected
 * moves by less, whereas a host that has lost its clock boots years in the past.
 */
#define EARLY_SECONDS (24 * 3600)

static bool
is_in_force(const json_t *drain)
{
	time_t now = time(NULL);

	return member_integer(drain, "since") <= now + EARLY_SECONDS &&
	       member_integer(drain, "until") > now;
}

json_t *
drain_read(const char *root)
{
	static json_t *last;
	COLLECT_FAILED_READS(failed);
	json_auto_t *drain = members_read(BELOW(root, DRAIN_FILE));

	if (!failed.error) {
		json_decref(last);
		last = json_incref(drain);
	}
	return is_in_force(last) ? json_deep_copy(last) : NULL;
}

bool
drain_is_on(const char *root)
{
	json_auto_t *drain = drain_read(root);

	return drain != NULL;
}

int
drain_begin(const char *root, const char *reason, const char *author, int64_t seconds)
{
	AUTO_FREE char *why = format_string("%.*s", DRAIN_TEXT_MAX, reason);
	AUTO_FREE char *who = format_string("%.*s", DRAIN_TEXT_MAX, author);
	json_int_t now = time(NULL);
	json_auto_t *drain = json_pack("{s:s, s:s, s:I, s:I}", "reason",
	    text_make_printable(why), "author", text_make_printable(who), "since", now,
	    "until", now + seconds);

	return members_write(BELOW(root, DRAIN_FILE), drain);
}

char *
drain_describe(const json_t *drain)
{
	const char *reason = member_string(drain, "reason");
	char end[CLOCK_STAMP_MAX];

	if (!json_is_object(drain))
		return NULL;
	return format_string("by %s until %s%s%s", member_string(drain, "author"),
	    clock_format(member_integer(drain, "until"), end), *reason ? ": " : "",
	    reason);
}
