#include "cli/completion.h"

#include <stdio.h>
#include <stdlib.h>

#include "cli/command.h"
#include "cluster/keys.h"

/* What has been typed up to the cursor. */
struct line {
	size_t count;                    /* finished words, including the program */
	const struct command *command;   /* NULL if missing or unknown */
	const struct option_row *option; /* the option awaiting its value, or NULL */
	const char *config;              /* the cluster file */
	const char *begun;               /* the word at the cursor */
	bool is_value;                   /* that word follows a "=" */
};

static void
offer(const struct line *line, const char *word)
{
	if (starts_with(word, line->begun))
		puts(word);
}

static void
offer_commands(const struct line *line)
{
	FOR_EACH (command, commands, command_count)
		if (command_is_public(command))
			offer(line, command->name);
}

static void
offer_options(const struct line *line)
{
	for (const struct option_row *row = line->command->options; row->name; row++)
		offer(line, FORMAT("--%s", row->name));
	offer(line, "--help");
}

/* A file with errors still yields the nodes that could be read. */
static void
offer_nodes(const struct line *line)
{
	AUTO_FREE struct cluster *cluster = allocate(sizeof(*cluster));
	AUTO(problems) ignored = {.file = line->config};

	cluster_read(line->config, cluster, &ignored);
	FOR_EACH_NODE (node, cluster)
		offer(line, node->name);
}

static void
offer_settings(const struct line *line)
{
	FOR_EACH (key, keys, key_count)
		if (key->section != SECTION_NODE)
			offer(line,
			    FORMAT("%s.%s=", section_name(key->section), key->name));
}

/* `kind` is the placeholder that the help shows for the value. */
static int
offer_value(const struct line *line, const char *kind)
{
	if (streq(kind, "NAME") || streq(kind, "NODE"))
		offer_nodes(line);
	else if (streq(kind, "SECTION.KEY=VALUE"))
		offer_settings(line);
	return streq(kind, "FILE") || streq(kind, "DIR") ? COMPLETION_FILE_NAME : 0;
}

static const struct option_row *
find_option_with_value(const struct command *command, const char *word)
{
	if (!command || !starts_with(word, "--"))
		return NULL;
	for (const struct option_row *row = command->options; row->name; row++)
		if (row->argument && streq(row->name, word + 2))
			return row;
	return NULL;
}

static void
add_word(struct line *line, const char *word)
{
	if (line->option && streq(line->option->name, "config"))
		line->config = word;
	if (++line->count == 2)
		line->command = command_find(word);
	line->option =
	    line->option ? NULL : find_option_with_value(line->command, word);
}

/* Like bash, this ends a word at "=" too, so that --node=NAME is --node NAME. */
static struct line
split_line(char *text)
{
	struct line line = {.config = CLUSTER_FILE};

	for (;;) {
		char separator = text[strcspn(text, " \t=")];

		line.begun = strsep(&text, " \t=");
		if (!text)
			return line;
		line.is_value = separator == '=';
		if (*line.begun)
			add_word(&line, line.begun);
	}
}

int
completion_print(const struct machine *machine)
{
	const char *typed = getenv("COMP_LINE");
	AUTO_FREE char *text = copy_string(typed ? typed : "");
	struct line line = split_line(text);

	(void)machine;
	if (line.count == 1)
		offer_commands(&line);
	if (line.option)
		return offer_value(&line, line.option->argument);
	if (!line.command || line.is_value)
		return 0;
	if (*line.begun != '-' && strstr(line.command->words, "FILE"))
		return COMPLETION_FILE_NAME;
	if (*line.begun == '-' || line.command->run != command_help) {
		offer_options(&line);
	} else if (line.count == 2) {
		offer(&line, "config");
		offer_commands(&line);
	}
	return 0;
}
