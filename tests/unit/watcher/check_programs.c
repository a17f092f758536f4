/*
 * Versions of installed programs, with scripts in the programs' place.
 */
#include <stdlib.h>

#include "scratch.h"
#include "unit.h"
#include "daemon/programs.h"

static struct program program;

static void
begin(void)
{
	scratch_empty();
	program = (struct program){.version = ""};
}

/* The first lines of various releases. */
static const struct {
	const char *line, *version;
} lines[] = {
    {"HAProxy version 2.6.12-1+deb12u4 2026/10/17 - https://haproxy.org/",
	"2.6.12-1+deb12u4"},
    {"HA-Proxy version 2.2.9-2+deb11u6 2023/12/16 - x", "2.2.9-2+deb11u6"},
    {"HAProxy version 3.2~dev7-1 2025", "3.2~dev7-1"},
    {"Keepalived v2.2.7 (01/16,2022)", "2.2.7"},
    {"no version\n2.0", ""},
    {"", ""},
};

TEST_CASE(programs)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST_EACH(versions, COUNT_OF(lines))
{
	char *script = format_string("#!/bin/sh\ncat <<.\n%s\n.\n", lines[_i].line);

	scratch_put("program", script, 0755);
	program_look(&program, scratch_path("program"));
	ck_assert_str_eq(program.version, lines[_i].version);
	free(script);
}

TEST(queried_when_replaced)
{
	char *path = copy_string(scratch_path("program"));

	program_look(&program, path);
	ck_assert_str_eq(program.version, "");
	scratch_put(
	    "program", "#!/bin/sh\necho \"Keepalived v2.2.7 ($1)\" >&2\n", 0755);
	program_look(&program, path);
	ck_assert_str_eq(program.version, "2.2.7");
	program_look(&program, path);
	ck_assert_str_eq(program.version, "2.2.7");
	/* Another file under its name, as package managers do it. */
	scratch_put("new", "#!/bin/sh\necho version 2.2.8\n", 0755);
	ck_assert_int_eq(rename(scratch_path("new"), path), 0);
	program_look(&program, path);
	ck_assert_str_eq(program.version, "2.2.8");
	ck_assert_int_eq(unlink(path), 0);
	program_look(&program, path);
	ck_assert_str_eq(program.version, "");
	free(path);
}

TEST(failing_program_has_no_version)
{
	char *path = copy_string(scratch_path("program"));

	scratch_put("program", "#!/bin/sh\necho version 2.2.8\nexit 1\n", 0755);
	program_look(&program, path);
	ck_assert_str_eq(program.version, "");
	free(path);
}

TEST(a_failed_start_is_repeated)
{
	scratch_put("program", "#!/bin/sh\necho version 2.2.8\n", 0644);
	program_look(&program, scratch_path("program"));
	ck_assert_int_eq(chmod(scratch_path("program"), 0755), 0);
	program_look(&program, scratch_path("program"));
	ck_assert_str_eq(program.version, "2.2.8");
}
