#include "plan/backends.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* In the templates, a backend's name begins with this prefix and its number. */
#define PREFIX "cmonha_ui_"

#define WORD_MAX 255

/*
 * Copies the name of the backend with that number, if there is one. Frontends are
 * numbered apart from backends.
 */
static bool
find_name(const struct text *haproxy_cfg, long number, char name[static WORD_MAX + 1])
{
	char backend[WORD_MAX + 1] = "";

	FOR_EACH_LINE (line, text_string(haproxy_cfg)) {
		char word[16], value[WORD_MAX + 1];

		/* Leading spaces are ignored, as in HAProxy. */
		if (sscanf(line, "%15s %255s", word, value) != 2)
			continue;
		if (streq(word, "backend") || streq(word, "listen"))
			strcpy(backend, value);
		else if (streq(word, "frontend"))
			backend[0] = '\0';
		else if (streq(word, "id") && *backend && atol(value) == number) {
			strcpy(name, backend);
			return true;
		}
	}
	return false;
}

void
backends_match(const struct text *haproxy_cfg, struct text *content)
{
	struct text matched = {0};
	const char *at = text_string(content), *found;

	while ((found = strstr(at, PREFIX))) {
		const char *end = found + strlen(PREFIX);
		char name[WORD_MAX + 1];
		long number = isdigit((unsigned char)*end) ? atol(end) : 0;

		while (isalnum((unsigned char)*end) || *end == '_')
			end++;
		text_add_bytes(&matched, at, (size_t)(found - at));
		if (number && find_name(haproxy_cfg, number, name))
			text_addf(&matched, "%s", name);
		else
			text_add_bytes(&matched, found, (size_t)(end - found));
		at = end;
	}
	text_addf(&matched, "%s", at);
	text_free(content);
	*content = matched;
}
