#include "cluster/problems.h"

#include <stdio.h>

#include "base/member.h"

PRINTF_LIKE(4, 0)
static void
add(struct problems *problems, struct place place, const char *warning,
    const char *format, va_list arguments)
{
	AUTO(text) where = {0}, reason = {0};
	json_t *finding;

	text_addf(&where, "%s:", place.file ? place.file : problems->file);
	if (place.line)
		text_addf(&where, "%d:", place.line);
	if (place.section)
		text_addf(&where, " [%s]", place.section);
	if (place.key)
		text_addf(&where, " %s:", place.key);
	text_addf(&reason, "%s", warning ? warning : "");
	text_vaddf(&reason, format, arguments);
	if (!problems->findings)
		problems->findings = json_array();
	finding = finding_add(problems->findings, warning ? "advice" : "setting",
	    REMEDY_IN_TEXT, "%s %s%s", where.data, warning ? PROBLEM_WARNING : "",
	    reason.data);
	if (warning) {
		member_set_string(finding, "place", text_make_printable(where.data));
		member_set_string(finding, "reason", text_make_printable(reason.data));
	}
	text_addf(&problems->lines, "%s\n", member_string(finding, "text"));
	problems->warnings += warning != NULL;
	problems->errors += warning == NULL;
}

int
problem_error(struct problems *problems, struct place place, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (problems)
		add(problems, place, problems->in_force ? PROBLEM_REFUSED : NULL,
		    format, arguments);
	va_end(arguments);
	return -1;
}

int
problem_warning(struct problems *problems, struct place place, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	add(problems, place, "", format, arguments);
	va_end(arguments);
	return 0;
}

/* Its finding has a severity of its own, and so only the printed line has the label. */
void
problem_alert(struct problems *problems, struct place place, const char *kind,
    const char *format, ...)
{
	va_list arguments;
	json_t *advice;

	va_start(arguments, format);
	add(problems, place, "", format, arguments);
	va_end(arguments);
	advice =
	    json_array_get(problems->findings, json_array_size(problems->findings) - 1);
	finding_add(problems->findings, kind, NULL, "%s %s",
	    member_string(advice, "place"), member_string(advice, "reason"));
	json_array_remove(problems->findings, json_array_size(problems->findings) - 2);
}

void
problem_advise(struct problems *problems, enum applies applies, const char *remedy)
{
	size_t last = json_array_size(problems->findings) - 1;

	finding_advise(json_array_get(problems->findings, last), applies, remedy);
	problems->lines.length -= strlen("\n");
	text_addf(&problems->lines, ": %s\n", remedy);
}

void
problems_append(struct problems *problems, struct problems *from)
{
	text_add_bytes(&problems->lines, from->lines.data, from->lines.length);
	if (problems->findings)
		json_array_extend(problems->findings, from->findings);
	else
		problems->findings = json_incref(from->findings);
	problems->errors += from->errors;
	problems->warnings += from->warnings;
	problems_free(from);
}

void
problems_print(struct problems *problems)
{
	fputs(text_string(&problems->lines), stderr);
	problems_free(problems);
}

void
problems_free(struct problems *problems)
{
	text_free(&problems->lines);
	json_decref(problems->findings);
	problems->findings = NULL;
}
