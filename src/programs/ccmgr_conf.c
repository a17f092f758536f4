#include "programs/ccmgr_conf.h"

#include <string.h>

#include "base/value.h"
#include "cluster/keys.h"

#define LINE_MAX_BYTES 1024

/* One controller of the list `instances`. */
struct instance {
	char xid[CCMGR_URL_MAX], name[CCMGR_URL_MAX], url[CCMGR_URL_MAX];
	size_t start, length; /* of the URL */
};

struct parser {
	struct ccmgr_conf *conf;
	char single[CCMGR_URL_MAX]; /* which instance users get; "": all of them */
	bool in_instances;
	size_t item, keys; /* columns of the dashes, and of an instance's keys */
	struct instance instance;
	struct instance found; /* the one that users get */
	size_t count;          /* of those */
};

/* "key: value" from `at` on. False if it is none. The value is without its quotes. */
static bool
parse_pair(const char *at, const char *key, char value[static CCMGR_URL_MAX],
    size_t *offset, size_t *length)
{
	size_t key_length = strlen(key);
	const char *end;
	char quote;

	if (strncmp(at, key, key_length) != 0 || at[key_length] != ':')
		return false;
	end = at + key_length + 1;
	end += strspn(end, " ");
	*offset = (size_t)(end - at);
	quote = *end == '"' || *end == '\'' ? *end : '\0';
	if (quote)
		*length = 2 + strcspn(end + 1, quote == '"' ? "\"" : "'");
	else
		*length = strcspn(end, " \t\r");
	if (*length >= CCMGR_URL_MAX || *length > strlen(end))
		return false;
	memcpy(value, end + (quote != 0), *length - (quote ? 2 : 0));
	value[*length - (quote ? 2 : 0)] = '\0';
	return true;
}

/* An instance is named by its id, its URL or its name. */
static void
end_instance(struct parser *parser)
{
	const struct instance *instance = &parser->instance;

	if (*instance->url &&
	    (!*parser->single || streq(parser->single, instance->xid) ||
		streq(parser->single, instance->url) ||
		streq(parser->single, instance->name))) {
		parser->found = *instance;
		parser->count++;
	}
	parser->instance = (struct instance){.length = 0};
}

static void
parse_top(struct parser *parser, const char *line)
{
	char value[CCMGR_URL_MAX];
	size_t offset, length;
	int64_t number;

	end_instance(parser);
	parser->in_instances = starts_with(line, "instances:");
	parser->item = SIZE_MAX;
	if (parser->in_instances && line[10 + strspn(line + 10, " \r")] &&
	    !streq(line, "instances: []"))
		parser->conf->fault = "its list of controllers is not in block style";
	if (parse_pair(line, "pool_visible", value, &offset, &length))
		parser->conf->is_recent = true;
	if (parse_pair(line, "port", value, &offset, &length) &&
	    !value_number(value, 1, 65535, &number))
		parser->conf->port = (int)number;
}

static void
parse_instance(struct parser *parser, const char *line, size_t start)
{
	struct instance *instance = &parser->instance;
	size_t column = strspn(line, " "), offset, length;

	if (line[column] == '-' && line[column + 1] == ' ' &&
	    (parser->item == SIZE_MAX || column == parser->item)) {
		end_instance(parser);
		parser->item = column;
		column += 1 + strspn(line + column + 1, " ");
		parser->keys = column;
	}
	/* Deeper ones belong to the values of an instance. */
	if (column != parser->keys)
		return;
	parse_pair(line + column, "xid", instance->xid, &offset, &length);
	parse_pair(line + column, "name", instance->name, &offset, &length);
	if (parse_pair(line + column, "url", instance->url, &offset, &length)) {
		instance->start = start + column + offset;
		instance->length = length;
	}
}

/* `single_controller` may stand behind the list, so it is read before the rest. */
static void
parse_lines(struct parser *parser, const struct text *content, bool first_pass)
{
	size_t offset, length, next = 0;

	FOR_EACH_LINE (line, text_string(content)) {
		size_t start = next;

		next += strlen(line) + 1;
		if (strlen(line) >= LINE_MAX_BYTES)
			continue;
		if (!line[strspn(line, " \r")] || line[strspn(line, " ")] == '#')
			continue;
		if (first_pass)
			parse_pair(line, "single_controller", parser->single, &offset,
			    &length);
		else if (*line != ' ' && *line != '-')
			parse_top(parser, line);
		else if (parser->in_instances)
			parse_instance(parser, line, start);
	}
}

void
ccmgr_conf_parse(const struct text *content, struct ccmgr_conf *conf)
{
	AUTO_FREE struct parser *parser = allocate(sizeof(*parser));

	*conf = (struct ccmgr_conf){.fault = NULL};
	parser->conf = conf;
	parser->item = SIZE_MAX;
	parse_lines(parser, content, true);
	parse_lines(parser, content, false);
	end_instance(parser);
	if (!conf->fault && parser->count == 0)
		conf->fault = "it names no controller";
	else if (!conf->fault && parser->count > 1)
		conf->fault = "it shows more than one controller";
	if (!conf->fault) {
		memcpy(conf->url, parser->found.url, sizeof(conf->url));
		conf->start = parser->found.start;
		conf->length = parser->found.length;
	}
}

void
ccmgr_conf_replace(const struct text *content, const struct ccmgr_conf *conf,
    const char *url, struct text *changed)
{
	size_t end = conf->start + conf->length;

	text_add_bytes(changed, text_string(content), conf->start);
	text_addf(changed, "%s", url);
	text_add_bytes(changed, text_string(content) + end, content->length - end);
}
