#include "deploy/shared_files.h"

#include "base/digest.h"
#include "certificate/pem_bundle.h"
#include "deploy/lineage.h"
#include "host/inspection_report.h"
#include "plan/applied.h"
#include "plan/passwords.h"

/* One byte, in hexadecimal. */
#define SUM_DIGITS 2

/* Comments and line ends make no difference, since tools and editors change them. */
static json_t *
describe(const char *name, struct text *content)
{
	AUTO_SECRET settings = {0};
	json_int_t lines = 0;

	text_normalize(content);
	FOR_EACH_WORD (line, text_string(content), "\n") {
		if (line[strspn(line, " \t")] == '#')
			continue;
		text_addf(&settings, "%s\n", line);
		lines++;
	}
	return json_pack("{s:s, s:I, s:s#}", "name", name, "lines", lines, "sum",
	    DIGEST(&settings), SUM_DIGITS);
}

/* Nor do the order of the users and the blanks around a password. */
static json_t *
describe_passwords(const struct text *content)
{
	AUTO(problems) ignored = {.file = PASSWORDS_FILE};
	struct passwords passwords;
	AUTO_SECRET plain = {0};

	passwords_parse(content, &passwords, &ignored);
	passwords_format(&passwords, &plain);
	return describe(PASSWORDS_NAME, &plain);
}

/* Every client gets these certificates, so their digest reveals nothing. */
static json_t *
describe_chain(const struct machine *machine)
{
	AUTO_SECRET pem = {0};
	AUTO(text) chain = {0};
	bool is_public = false;

	lineage_read_applied(machine, LINEAGE_CERTIFICATE, &pem);
	for (char *rest = pem.data; rest;) {
		const char *line = strsep(&rest, "\r\n");

		if (starts_with(line, "-----"))
			is_public = streq(line, "-----BEGIN CERTIFICATE-----");
		else if (is_public)
			text_addf(&chain, "%s", line);
	}
	return chain.length ? json_string(DIGEST(&chain)) : json_null();
}

void
shared_files_publish(const struct machine *machine)
{
	AUTO_FREE char *templates = file_list(BELOW(machine->root, TEMPLATES_APPLIED));
	AUTO_FREE struct applied *applied = applied_read(machine->root);
	json_auto_t *files = json_array(), *record = NULL;
	AUTO_SECRET passwords = {0};

	/* The generation of an automatic apply has only the hashes of the passwords. */
	if (applied->self && applied->self->roles & NODE_PROXY &&
	    applied->cluster.stats &&
	    (lineage_read_applied(machine, PASSWORDS_NAME, &passwords) ||
		file_read_below(machine->root, PASSWORDS_FILE, &passwords) == 0))
		json_array_append_new(files, describe_passwords(&passwords));
	FOR_EACH_WORD (template, templates, "/") {
		const char *name = BELOW("templates/", template);
		AUTO_SECRET content = {0};

		if (lineage_read_applied(machine, name, &content))
			json_array_append_new(files, describe(name, &content));
	}
	record =
	    json_pack("{s:O, s:o}", "files", files, "chain", describe_chain(machine));
	inspection_publish(machine->root, SHARED_FILES_RECORD, record);
}
