#include "clustercontrol/lenient_json.h"

#include <ctype.h>

#include "base/macros.h"
#include "base/text.h"

/* Returns the length of the escape sequence at `at`, or 0 if jansson may refuse it. */
static size_t
measure_escape(const char *at)
{
	char digits[5] = "";
	unsigned long code;

	if (at[1] && strchr("\"\\/bfnrt", at[1]))
		return 2;
	if (at[1] != 'u')
		return 0;
	for (size_t i = 0; i < 4; i++)
		if (!isxdigit((unsigned char)(digits[i] = at[i + 2])))
			return 0;
	code = strtoul(digits, NULL, 16);
	return code == 0 || (code >= 0xd800 && code <= 0xdfff) ? 0 : 6;
}

/*
 * Repairs a string, beginning after its opening quote. Returns its closing quote, or
 * the end of the text.
 */
static char *
mend_string(char *at, const char *end)
{
	while (at < end && *at != '"') {
		size_t length = *at == '\\' ? measure_escape(at) : 1;

		if (length == 0 || (unsigned char)*at < ' ' || (unsigned char)*at > '~')
			*at++ = '?';
		else
			at += length;
	}
	return at;
}

/* Returns the value at the beginning of the text, or NULL. */
static json_t *
load_first(const char *at, const char *end)
{
	return json_loadb(at, (size_t)(end - at),
	    JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK | JSON_DECODE_INT_AS_REAL, NULL);
}

/* `key` is the opening quote of a string of the top level, and `rest` follows it. */
static bool
contradicts(const json_t *root, const char *key, const char *rest, const char *end,
    const char *const decisive[])
{
	json_auto_t *name = NULL, *value = NULL;

	rest += strspn(rest, " \t\r\n");
	if (*rest != ':')
		return false;
	name = load_first(key, rest);
	for (size_t i = 0; name && decisive[i]; i++)
		if (streq(json_string_value(name), decisive[i])) {
			value = load_first(rest + 1, end);
			return !json_equal(value, json_object_get(root, decisive[i]));
		}
	return false;
}

/* The text must already have been repaired into valid JSON. */
static bool
is_ambiguous(
    const json_t *root, char *at, const char *end, const char *const decisive[])
{
	for (int depth = 0; at < end; at++) {
		const char *string = at;

		depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
		if (*at != '"')
			continue;
		at = mend_string(at + 1, end);
		if (depth == 1 && contradicts(root, string, at + 1, end, decisive))
			return true;
	}
	return false;
}

json_t *
lenient_json_load(const char *bytes, size_t length, const char *const decisive[])
{
	AUTO_FREE char *copy = allocate(length + 1);
	char *begin = copy, *end = copy + length;
	json_auto_t *root = NULL;

	if (length)
		memcpy(copy, bytes, length);
	if (starts_with(begin, BYTE_ORDER_MARK))
		begin += strlen(BYTE_ORDER_MARK);
	while (end > begin && end[-1] == '\0')
		end--;
	for (char *at = begin; at < end; at++)
		if (*at == '"')
			at = mend_string(at + 1, end);
	root = json_loadb(begin, (size_t)(end - begin), JSON_DECODE_INT_AS_REAL, NULL);
	if (!json_is_object(root) || is_ambiguous(root, begin, end, decisive))
		return NULL;
	return json_incref(root);
}
