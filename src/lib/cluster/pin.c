#include "cluster/pin.h"

#include <stddef.h>
#include <string.h>

#include "base/text.h"
#include "base/value.h"

#define NO_PIN "is not the pin of a key"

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
	AUTO(text) parsed = {0};
	const char *reason = NULL;

	FOR_EACH_WORD (item, list, LIST_SEPARATORS) {
		const char *next = FORMAT("%s%s", parsed.length ? ";" : "", item);
		bool has_prefix = starts_with(item, PIN_PREFIX);

		if (!has_prefix || !is_base64(item + strlen(PIN_PREFIX)))
			reason = NO_PIN;
		if (has_prefix && parsed.length + strlen(next) <= PINS_LENGTH)
			text_addf(&parsed, "%s", next);
		else if (!reason)
			reason = "has too many items";
	}
	if (!parsed.length)
		return NO_PIN;
	memcpy(pins, parsed.data, parsed.length + 1);
	return reason;
}

bool
pins_have(const char *pins, const char *pin)
{
	return strstr(pins, pin) != NULL;
}
