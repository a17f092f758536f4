#include "parsed.h"

#include "base/file.h"

struct cluster *parsed_cluster;
struct problems parsed_problems;
struct text parsed_source;

void
parsed_begin(void)
{
	parsed_cluster = allocate(sizeof(*parsed_cluster));
	parsed_problems = (struct problems){.file = "f"};
	parsed_source = (struct text){0};
}

void
parsed_end(void)
{
	free(parsed_cluster);
	problems_free(&parsed_problems);
	text_free(&parsed_source);
}

int
parsed_from(const char *words)
{
	text_clear(&parsed_source);
	text_addf(&parsed_source, "%s", words);
	return cluster_parse(&parsed_source, parsed_cluster, &parsed_problems);
}

void
parsed_expect(const char *lines)
{
	ck_assert_str_eq(text_string(&parsed_problems.lines), lines);
}

void
parsed_expect_problems(const char *content, const char *lines)
{
	size_t errors = 0, warnings = 0;
	int result = parsed_from(content);

	parsed_expect(lines);
	for (const char *at = lines; *at; at = strchr(at, '\n') + 1) {
		const char *warning = strstr(at, ": warning: ");

		if (warning && warning < strchr(at, '\n'))
			warnings++;
		else
			errors++;
	}
	ck_assert_uint_eq(parsed_problems.errors, errors);
	ck_assert_uint_eq(parsed_problems.warnings, warnings);
	ck_assert_int_eq(result, errors ? -1 : 0);
}

/* What the rest of the program relies on. */
static void
expect_usable(const struct cluster *cluster)
{
	ck_assert(cluster->vips.count || cluster_is_balanced(cluster));
	ck_assert_uint_ge(cluster->forwards.count, 1);
	ck_assert_int_ge(cluster->check_port, 1);
	ck_assert_int_ge(cluster->rpc_port, 1);
	ck_assert_int_ge(cluster->virtual_router_id, 1);
	ck_assert_int_ge(cluster->advert_interval, 1);
	ck_assert_int_ge(cluster->lost_adverts, 1);
	ck_assert_int_ge(cluster->interval, 1);
	ck_assert_int_ge(cluster->deadline, 1);
	ck_assert_int_ge(cluster->request_timeout, 1);
	ck_assert_str_ne(cluster->s9s_home, "");
	ck_assert_uint_ge(cluster->node_count, 1);
	for (size_t i = 0; i < cluster->node_count; i++) {
		const struct node *node = &cluster->nodes[i];

		ck_assert_ptr_eq(cluster_node(cluster, node->name), node);
		ck_assert_int_ne(node->address.family, AF_UNSPEC);
		ck_assert_uint_ne(node->roles, 0);
		ck_assert_int_ge(node->priority, 1);
	}
}

void
parsed_expect_in_force(const char *content, const char *lines, bool usable)
{
	struct problems problems = {.file = "f", .in_force = true};
	char *all, *mark, *strict = copy_string(lines), *rest = strict, *line;
	int result;

	text_clear(&parsed_source);
	text_addf(&parsed_source, "%s", content);
	result = cluster_parse(&parsed_source, parsed_cluster, &problems);
	ck_assert_msg(
	    result == (usable ? 0 : -1), "%s%s", content, text_string(&problems.lines));
	ck_assert_uint_eq(problems.errors, usable ? 0 : 1);
	if (usable)
		expect_usable(parsed_cluster);
	all = copy_string(text_string(&problems.lines));
	while ((mark = strstr(all, PROBLEM_IN_FORCE)))
		memmove(mark, mark + strlen(PROBLEM_IN_FORCE),
		    strlen(mark + strlen(PROBLEM_IN_FORCE)) + 1);
	while ((line = strsep(&rest, "\n")))
		ck_assert_msg(strstr(all, line), "%s\nis not in:\n%s", line, all);
	free(all);
	free(strict);
	problems_free(&problems);
}

/* The next string of C in the line, up to its first conversion; NULL: none is left. */
static char *
next_string(char **line)
{
	char *begin = strchr(*line, '"'), *to, *at;

	if (!begin)
		return NULL;
	to = ++begin;
	for (at = begin; *at && *at != '"'; at++) {
		if (*at == '\\')
			at++;
		*to++ = *at;
	}
	*line = *at ? at + 1 : at;
	*to = '\0';
	begin[strcspn(begin, "%")] = '\0';
	return begin;
}

void
parsed_expect_all_rules(const char *source, const char *end, const char *const *lines,
    size_t count, size_t size)
{
	struct text content = {0};
	char *rest, *line, *string;
	size_t strings = 0;

	ck_assert_int_eq(file_read(source, FILE_LIMIT, &content), 0);
	rest = content.data;
	while ((line = strsep(&rest, "\n")) && strncmp(line, end, strlen(end)) != 0) {
		const char *comment = line + strspn(line, " \t");

		if (*line == '#' || *comment == '*' || strncmp(comment, "/*", 2) == 0)
			continue;
		while ((string = next_string(&line))) {
			bool found = !strchr(string, ' ');

			strings += !found;
			for (size_t i = 0; i < count && !found; i++)
				found =
				    strstr(*(const char *const *)((const char *)lines +
								  i * size),
					string);
			ck_assert_msg(found, "%s: no row has: %s", source, string);
		}
	}
	ck_assert_uint_gt(strings, 5);
	text_free(&content);
}
