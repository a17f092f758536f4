#include "plan/fragments.h"

#include <string.h>

#define BEGIN "# The following lines are those of the fragment "
#define END   "# This is the end of the fragment."

/* These are the keywords of HAProxy 2.4 to 3.2 that begin a section. */
#define SECTIONS                                                                       \
	"acme backend cache crt-store defaults fcgi-app frontend global http-errors "  \
	"listen log-forward log-profile mailers peers program resolvers ring traces "  \
	"userlist"

/*
 * A new section would take the rest of our frontend with it. HAProxy only warns of
 * that, and then answers every user with status 503.
 */
static void
refuse_sections(const char *path, const struct text *lines, struct problems *problems)
{
	struct place place = IN_FILE(path);

	FOR_EACH_LINE (line, text_string(lines)) {
		char *word = line + strspn(line, " \t");

		place.line++;
		word[strcspn(word, " \t#")] = '\0';
		if (*word && has_word(SECTIONS, word))
			problem_error(problems, place,
			    "\"%s\" begins a section, but this file becomes part of a frontend: "
			    "move the section to the end of haproxy-global.cfg",
			    word);
	}
}

void
fragment_enclose(const struct fragment *fragment, const char *path,
    const struct text *lines, struct text *value, struct problems *problems)
{
	if (fragment->is_in_frontend)
		refuse_sections(path, lines, problems);
	text_addf(value, BEGIN "%s\n%s" END, fragment->name, text_string(lines));
}

/* A copy of the template may indent the tag. */
static const struct fragment *
find_begun(const char *line)
{
	FOR_EACH_OF (fragment, fragments)
		if (streq(
			line + strspn(line, " \t"), FORMAT(BEGIN "%s", fragment->name)))
			return fragment;
	return NULL;
}

bool
fragment_is_in(const struct fragment *fragment, const struct text *haproxy_cfg)
{
	FOR_EACH_LINE (line, text_string(haproxy_cfg))
		if (find_begun(line) == fragment)
			return true;
	return false;
}

const struct fragment *
fragment_at(const struct text *haproxy_cfg, int *line)
{
	const struct fragment *open = NULL;
	int number = 0, begun_at = 0;

	FOR_EACH_LINE (content, text_string(haproxy_cfg)) {
		if (open && streq(content, END))
			open = NULL;
		if (++number == *line) {
			*line -= open ? begun_at : 0;
			return open;
		}
		if (!open && (open = find_begun(content)))
			begun_at = number;
	}
	return NULL;
}
