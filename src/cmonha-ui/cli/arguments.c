#include "cli/arguments.h"

#include <getopt.h>
#include <string.h>

#include "base/suggestion.h"
#include "cli/command.h"

#define LINE_WIDTH    80
#define MEANING_FIRST 29

/* Every command has it, so it is in none of the tables. */
static const struct option_row help_option = {"help", OPTION_FLAG, NULL,
    offsetof(struct arguments, help), "show this help and exit"};

static int
set_option(const char *command, const struct option_row *row, char *value,
    struct arguments *arguments)
{
	char *field = (char *)arguments + row->offset;
	struct values *values;

	switch (row->kind) {
	case OPTION_FLAG:
		*(bool *)field = true;
		break;
	case OPTION_VALUE:
		*(const char **)field = value;
		break;
	case OPTION_REPEATED:
	case OPTION_REQUIRED:
		values = (struct values *)field;
		if (values->count == VALUES_MAX)
			return usage_error(command, "too many --%s", row->name);
		values->at[values->count++] = value;
		break;
	}
	return 0;
}

/* getopt_long(3) has already reported what is wrong with the word. */
static int
refuse_option(const char *command, const struct option *table, const char *word)
{
	AUTO_FREE char *name = format_string("%.*s", (int)strcspn(word, "="), word);
	struct suggestion suggestion = {.typed = name + strspn(name, "-")};

	for (const struct option *option = table; option->name; option++)
		suggestion_offer(&suggestion, option->name);
	/* An option may be abbreviated, so its beginning is no typing error. */
	if (!starts_with(name, "--") || !suggestion.best ||
	    starts_with(suggestion.best, suggestion.typed))
		return usage_error(command, NULL);
	return usage_error(command, "did you mean --%s?", suggestion.best);
}

int
arguments_parse(
    const struct command *command, int argc, char **argv, struct arguments *arguments)
{
	struct option table[ARGUMENTS_OPTIONS_MAX + 2] = {{0}};
	const struct option_row *rows = command->options;
	size_t count = 0;
	/* getopt's messages begin with argv[0]. */
	AUTO_FREE char *name = format_string("cmonha-ui %s", command->name);
	char *kept_name = argv[0];
	int index, result, status = 0;

	*arguments = (struct arguments){0};
	for (; rows[count].name; count++)
		table[count] = (struct option){.name = rows[count].name,
		    .has_arg = rows[count].argument ? required_argument : no_argument};
	table[count].name = help_option.name;
	argv[0] = name;
	optind = 0;
	while (
	    status == 0 && (result = getopt_long(argc, argv, "", table, &index)) >= 0) {
		if (result == '?')
			status = refuse_option(command->name, table, argv[optind - 1]);
		else
			status = set_option(command->name,
			    (size_t)index < count ? &rows[index] : &help_option, optarg,
			    arguments);
	}
	for (; status == 0 && optind < argc; optind++) {
		if (arguments->words.count == command->words_max)
			status = usage_error(command->name, "too many arguments%s%s",
			    command->scope ? ": " : "",
			    command->scope ? command->scope : "");
		else
			arguments->words.at[arguments->words.count++] = argv[optind];
	}
	for (size_t i = 0; status == 0 && !arguments->help && i < count; i++) {
		const void *field = (const char *)arguments + rows[i].offset;

		if (rows[i].kind == OPTION_REQUIRED &&
		    ((const struct values *)field)->count == 0)
			status = usage_error(
			    command->name, "--%s is required", rows[i].name);
	}
	if (status == 0 && arguments->inputs.root && *arguments->inputs.root != '/')
		status = usage_error(command->name, "--root must be an absolute path");
	argv[0] = kept_name;
	return status;
}

void
arguments_synopsis(const struct command *command, struct text *text)
{
	size_t indent = strlen("usage: cmonha-ui ") + strlen(command->name);
	size_t column = indent;

	text_addf(text, "usage: cmonha-ui %s", command->name);
	for (const struct option_row *row = command->options;; row++) {
		bool required = row->kind == OPTION_REQUIRED;
		AUTO_FREE char *item = NULL;

		if (row->name)
			item = format_string("%s--%s%s%s%s%s", required ? "" : "[",
			    row->name, row->argument ? " " : "",
			    row->argument ? row->argument : "", required ? "" : "]",
			    row->kind >= OPTION_REPEATED ? "…" : "");
		else
			item = copy_string(command->words);
		if (column + 1 + strlen(item) > LINE_WIDTH) {
			text_addf(text, "\n%*s", (int)indent, "");
			column = indent;
		}
		if (*item)
			text_addf(text, " %s", item);
		column += 1 + strlen(item);
		if (!row->name)
			break;
	}
	text_addf(text, "\n");
}

static void
explain(const struct option_row *row, struct text *text)
{
	AUTO_FREE char *term = format_string("--%s%s%s", row->name,
	    row->argument ? " " : "", row->argument ? row->argument : "");

	text_addf(text, "  %-*s %s\n", MEANING_FIRST - 3, term, row->meaning);
}

void
arguments_explain(const struct command *command, struct text *text)
{
	for (const struct option_row *row = command->options; row->name; row++)
		explain(row, text);
	explain(&help_option, text);
}
