#include "history/names.h"

#include <sys/param.h>

#include "base/member.h"

void
names_free(struct names *names)
{
	FOR_EACH_IN (name, names)
		free(name->text);
	free(names->at);
	json_decref(names->indexes);
}

static void
append(struct names *names, const char *text, int64_t time)
{
	if (!names->indexes)
		names->indexes = json_object();
	json_object_set_new_nocheck(
	    names->indexes, text, json_integer((json_int_t)names->count));
	names->at = grow_array(names->at, names->count, sizeof(*names->at));
	names->at[names->count] =
	    (struct name){.text = copy_string(text), .first = time, .last = time};
	names->count++;
}

int
names_note(struct names *names, const char *text, int64_t time)
{
	int index;

	if (!text)
		return NOBODY;
	if (!json_object_get(names->indexes, text))
		append(names, text, time);
	index = (int)json_integer_value(json_object_get(names->indexes, text));
	names->at[index].first = MIN(names->at[index].first, time);
	names->at[index].last = MAX(names->at[index].last, time);
	return index;
}

static int
by_first(const void *left, const void *right)
{
	const struct name *a = *(struct name *const *)left,
			  *b = *(struct name *const *)right;

	if (a->first != b->first)
		return a->first > b->first ? 1 : -1;
	return strcmp(a->text, b->text);
}

/*
 * Gives `name` the slot of the name that has been gone longest. The slot changes hands
 * half-way between their records. That leaves room on both sides, because a record's
 * time may yet be corrected, and an incident begins before its records.
 */
static void
claim_slot(struct name *name, struct name *const holders[static SLOTS])
{
	struct name *former = holders[0];

	FOR_EACH (holder, holders, SLOTS)
		former = (*holder)->last < former->last ? *holder : former;
	name->slot = former->slot;
	name->since = MIN((former->last + name->first + 1) / 2, name->first);
	former->until = name->since;
}

void
names_assign(struct names *names)
{
	AUTO_FREE struct name **sorted =
	    allocate((names->count + 1) * sizeof(struct name *));
	struct name *holders[SLOTS] = {0};

	for (size_t i = 0; i < names->count; i++)
		sorted[i] = &names->at[i];
	qsort(sorted, names->count, sizeof(struct name *), by_first);
	for (size_t i = 0; i < names->count; i++) {
		struct name *name = sorted[i];

		name->since = INT64_MIN;
		name->until = INT64_MAX;
		if (i < SLOTS)
			name->slot = (int)i;
		else
			claim_slot(name, holders);
		holders[name->slot] = name;
	}
	names->slots = (int)MIN(names->count, SLOTS);
}

int
names_find_slot(const struct names *names, int index, int64_t time)
{
	return index != NOBODY && time < names->at[index].until ? names->at[index].slot
								: NOBODY;
}

static bool
is_in(const struct name *name, node_set set, int64_t time)
{
	return set & NODE_BIT(name->slot) && name->since <= time && time < name->until;
}

const char *
names_find(const struct names *names, int slot, int64_t time)
{
	FOR_EACH_IN (name, names)
		if (is_in(name, NODE_BIT(slot), time))
			return name->text;
	return "";
}

static int
by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

json_t *
names_list(const struct names *names, node_set set, int64_t time)
{
	const char *texts[SLOTS];
	json_t *list = json_array();
	size_t count = 0;

	FOR_EACH_IN (name, names)
		if (is_in(name, set, time))
			texts[count++] = name->text;
	qsort(texts, count, sizeof(*texts), by_text);
	FOR_EACH (text, texts, count)
		json_array_append_new(list, json_string(*text));
	return list;
}

void
names_add(struct text *text, const struct names *names, node_set set, int64_t time)
{
	json_auto_t *list = names_list(names, set, time);
	const char *separator = "";

	FOR_EACH_ITEM (name, list) {
		text_addf(text, "%s%s", separator, json_string_value(name));
		separator = ", ";
	}
}
