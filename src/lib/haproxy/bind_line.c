#include "haproxy/bind_line.h"

#include "base/text.h"

#define BLANKS " \t\r"

struct bind_line
bind_line_parse(char *line)
{
	struct bind_line bind = {.options = ""};
	const char *keyword;
	char *rest;

	line[strcspn(line, "#")] = '\0';
	keyword = strtok_r(line, BLANKS, &rest);
	if (keyword && streq(keyword, "bind")) {
		bind.address = strtok_r(NULL, BLANKS, &rest);
		bind.options = rest;
	}
	return bind;
}

bool
bind_line_has_port(struct bind_line bind, int port)
{
	return bind.address && strstr(bind.address, FORMAT(":%d", port));
}

bool
bind_line_has(struct bind_line bind, const char *words)
{
	AUTO(text) options = {0};

	text_addf(&options, " ");
	FOR_EACH_WORD (word, bind.options, BLANKS)
		text_addf(&options, "%s ", word);
	return strstr(options.data, FORMAT(" %s ", words));
}
