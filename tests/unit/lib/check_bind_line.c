#include "haproxy/bind_line.h"

#include "base/text.h"
#include "unit.h"

static const struct {
	const char *line, *address;
	bool has_port, has_option;
} rows[] = {
    {"    bind *:10002 ssl verify required", "*:10002", true, true},
    {"\tbind\t[::]:81,[::]:10002\tverify \t required\r", "[::]:81,[::]:10002", true,
	true},
    {"bind *:10002", "*:10002", true, false},
    {"bind *:81 name not:10002 # verify required", "*:81", false, false},
    {"bind /run/a.sock crt /no-verify required", "/run/a.sock", false, false},
    {"# bind *:10002 verify required", NULL, false, false},
    {"bind-process all", NULL, false, false},
    {"server cc1 10.0.0.101:10002 ssl verify required", NULL, false, false},
    {"bind", NULL, false, false},
    {"", NULL, false, false},
};

TEST_EACH(lines_are_read, COUNT_OF(rows))
{
	AUTO_FREE char *line = copy_string(rows[_i].line);
	struct bind_line bind = bind_line_parse(line);

	ck_assert_pstr_eq(bind.address, rows[_i].address);
	ck_assert_int_eq(bind_line_has_port(bind, 10002), rows[_i].has_port);
	ck_assert_int_eq(bind_line_has(bind, "verify required"), rows[_i].has_option);
}
