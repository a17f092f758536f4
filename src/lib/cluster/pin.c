#include "cluster/pin.h"

#include <stddef.h>
#include <string.h>

#include "base/text.h"
#include "base/value.h"

/* The last of 43 characters has four bits of the 32 bytes, and two that are 0. */
static bool
is_base64(const char *text)
{
	static const char characters[] =
	    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	size_t last = PIN_LENGTH - strlen(PIN_PREFIX) - 2;

	return strspn(text, characters) == last + 1 && streq(text + last + 1, "=") &&
	       (strchr(characters, text[last]) - characters) % 4 == 0;
}

const char *
pins_parse(char *list, char pins[static PINS_LENGTH + 1])
{
	char parsed[PINS_LENGTH + 1] = "";
	const char *reason = NULL;
	size_t length = 0;

	FOR_EACH_WORD (item, list, LIST_SEPARATORS) {
		size_t size = strlen(item);

		if (!starts_with(item, PIN_PREFIX)) {
			reason = "is not the pin of a key";
			continue;
		}
		if (!is_base64(item + strlen(PIN_PREFIX)))
			reason = "is not the pin of a key";
		if (length + 1 + size > sizeof(parsed)) {
			reason = reason ? reason : "has too many items";
			continue;
		}
		if (length)
			parsed[length++] = ';';
		memcpy(parsed + length, item, size);
		length += size;
	}
	if (!length)
		return "is not the pin of a key";
	memcpy(pins, parsed, sizeof(parsed));
	return reason;
}

bool
pins_have(const char *pins, const char *pin)
{
	return strstr(pins, pin) != NULL;
}
