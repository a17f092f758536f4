/*
 * A mutator for inputs in JSON. Changes of single bytes mostly end in a syntax error,
 * and hardly ever make a number large enough for an overflow.
 */
#ifndef CMONHA_FUZZ_JSON_MUTATOR_H
#define CMONHA_FUZZ_JSON_MUTATOR_H

#include "base/member.h"
#include "fuzz.h"

size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t limit);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t limit, unsigned seed);

/* Appends [container, name or index, value] for every value below the container. */
static void
list_places(json_t *container, json_t *places)
{
	const char *name;
	json_t *value;
	size_t i;

	json_object_foreach (container, name, value) {
		json_array_append_new(
		    places, json_pack("[OsO]", container, name, value));
		list_places(value, places);
	}
	json_array_foreach (container, i, value) {
		json_array_append_new(
		    places, json_pack("[OiO]", container, (int)i, value));
		list_places(value, places);
	}
}

static json_t *
pick(const json_t *array, unsigned *seed)
{
	return json_array_get(array, (size_t)rand_r(seed) % json_array_size(array));
}

/* Replaces one value by an extreme one, or by another value of the document. */
static void
replace_value(const json_t *places, unsigned *seed)
{
	json_auto_t *extremes =
	    json_pack("[IIIiinbbss[]{}]", (json_int_t)INT64_MAX, (json_int_t)INT64_MIN,
		((json_int_t)1 << 48) - 1, -1, 0, true, false, "", "\033<script>");
	json_t *place = pick(places, seed), *key = json_array_get(place, 1);
	json_t *value =
	    json_deep_copy(rand_r(seed) % 2 ? pick(extremes, seed)
					    : json_array_get(pick(places, seed), 2));

	if (json_is_string(key))
		json_object_set_new(
		    json_array_get(place, 0), json_string_value(key), value);
	else
		json_array_set_new(
		    json_array_get(place, 0), (size_t)json_integer_value(key), value);
}

size_t
LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t limit, unsigned seed)
{
	json_auto_t *document =
	    seed % 4 ? json_loadb((const char *)data, size, 0, NULL) : NULL;
	json_auto_t *places = json_array();

	list_places(document, places);
	if (!json_array_size(places))
		return LLVMFuzzerMutate(data, size, limit);
	replace_value(places, &seed);
	size = json_dumpb(document, (char *)data, limit, JSON_COMPACT);
	return size < limit ? size : limit;
}

#endif
