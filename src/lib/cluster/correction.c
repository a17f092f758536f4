#include "cluster/correction.h"

#include <regex.h>
#include <string.h>

#include "base/suggestion.h"

/* The limit is in bytes. Nobody copies a longer line from a message. */
#define VALUE_MAX 400

/*
 * The mistakes are undone in this order. The first two groups of a match stay, joined
 * by `between`; the result must not match again.
 */
static const struct habit {
	const char *name;
	const char *pattern;
	const char *between;
	const char *key; /* the only key for which this is safe; NULL: all keys */
} habits[] = {
    {"quotes", "[\"'`]", "", NULL},
    {"a comment without a space before it", "#.*", "", NULL},
    {"a URL", "[A-Za-z]+://([^/, ]+)[^, ]*", "", NULL},
    {"a port", "(\\.[0-9]+|]):[0-9]+/?", "", NULL},
    {"brackets", "[[({<] *| *[])}>]", "", NULL},
    {"a netmask", "[/ ]+255\\.[0-9.]+", "", "vip"},
    {"a prefix length", "/[0-9.]+$", "", "address"},
    {"an extra space", " +([/:]|m?s$|m$)|([0-9][/:]) +", "", NULL},
    {"a missing comma", "([^,; \t])[; \t]+([^,; \t])", ", ", NULL},
    {"an extra separator", "^[, ]+|[,; ]+$|(,) *,", "", NULL},
    {"leading zeros", "(^|[., ])0+([0-9])", "", NULL},
};

static void
add_group(struct text *text, const char *value, regmatch_t group)
{
	if (group.rm_so >= 0)
		text_add_bytes(
		    text, value + group.rm_so, (size_t)(group.rm_eo - group.rm_so));
}

/* Removes the mistake from the value. Returns whether the value had it. */
static bool
undo(const struct habit *habit, struct text *value)
{
	regmatch_t match[3];
	regex_t pattern;
	bool found = false;

	if (regcomp(&pattern, habit->pattern, REG_EXTENDED) != 0)
		return false;
	while (regexec(&pattern, text_string(value), 3, match, 0) == 0) {
		struct text next = {0};

		text_add_bytes(&next, value->data, (size_t)match[0].rm_so);
		add_group(&next, value->data, match[1]);
		text_addf(&next, "%s", habit->between);
		add_group(&next, value->data, match[2]);
		text_addf(&next, "%s", value->data + match[0].rm_eo);
		text_free(value);
		*value = next;
		found = true;
	}
	regfree(&pattern);
	return found;
}

static bool
is_valid(const struct key *key, const char *value)
{
	AUTO_FREE void *field = allocate(key->size);
	AUTO_FREE char *copy = copy_string(value);

	return !key->parse(key, copy, field);
}

bool
correction_find(const struct key *key, const char *value, struct text *advice)
{
	AUTO(text) meant = {0}, names = {0};
	bool valid = false;

	if (strlen(value) > VALUE_MAX)
		return false;
	text_addf(&meant, "%s", value);
	for (size_t i = 0; i < COUNT_OF(habits) && !valid; i++) {
		const struct habit *habit = &habits[i];

		if ((habit->key && !streq(habit->key, key->name)) ||
		    !undo(habit, &meant))
			continue;
		text_addf(&names, "%s%s", names.length ? " and " : "", habit->name);
		valid = is_valid(key, text_string(&meant));
	}
	if (valid)
		text_addf(advice, "the value has %s: write %s =%s%s", names.data,
		    key->name, meant.length ? " " : "", text_string(&meant));
	return valid;
}

const struct key *
correction_find_key(enum section section, const char *name)
{
	struct suggestion suggestion = {.typed = name};
	const struct key *meant = NULL;

	FOR_EACH (key, keys, key_count)
		if (key->section == section)
			suggestion_offer(&suggestion, key->name);
	FOR_EACH (key, keys, key_count)
		suggestion_offer(&suggestion, key->name);
	FOR_EACH (key, keys, key_count)
		if (suggestion.best && streq(key->name, suggestion.best) &&
		    (!meant || key->section == section))
			meant = key;
	return meant;
}
