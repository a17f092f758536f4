#include "failover/transitions.h"

#include <stdlib.h>

#include "plan/plan.h"
#include "descriptors.h"
#include "scratch.h"
#include "unit.h"
#include "vrrp/vrrp_directory.h"

static struct transitions transitions;

static void
begin(void)
{
	scratch_empty();
	transitions = (struct transitions){.fd = -1};
}

static void
write_fifo(const char *bytes)
{
	int fd = open(scratch_path(VRRP_FIFO), O_WRONLY | O_NONBLOCK);

	ck_assert_int_ge(fd, 0);
	ck_assert_int_eq(write(fd, bytes, strlen(bytes)), (ssize_t)strlen(bytes));
	close(fd);
}

static const struct {
	const char *line;
	enum vrrp_state state;
} lines[] = {
    {"INSTANCE \"CMONHA_UI_51\" MASTER 150", VRRP_MASTER},
    {"INSTANCE \"CMONHA_UI_51\" BACKUP 150", VRRP_BACKUP},
    {"INSTANCE \"CMONHA_UI_51\" FAULT 150", VRRP_FAULT},
    {"INSTANCE \"CMONHA_UI_51\" STOP 150", VRRP_STOPPED},
    {"INSTANCE \"CMONHA_UI_51\" DELETED 0", VRRP_STOPPED},
    {"INSTANCE \"CMONHA_UI_51\" MASTER_RX_LOWER_PRI 150", VRRP_UNKNOWN},
    {"GROUP \"x\" MASTER 150", VRRP_UNKNOWN},
    {"INSTANCE MASTER 150", VRRP_UNKNOWN},
    {"INSTANCE \"\" MASTER", VRRP_UNKNOWN},
    {"", VRRP_UNKNOWN},
};

TEST_CASE(transitions)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, NULL);
}

TEST_EACH(words, COUNT_OF(lines))
{
	char *line = format_string("%s\n", lines[_i].line);
	bool is_state = lines[_i].state != VRRP_UNKNOWN;

	vrrp_make_fifo(scratch);
	transitions_open(&transitions, scratch);
	write_fifo(line);
	ck_assert_int_eq(transitions_read(&transitions), is_state);
	ck_assert_int_eq(transitions.state, lines[_i].state);
	ck_assert_int_eq(transitions.since != 0, is_state);
	write_fifo(line);
	ck_assert(!transitions_read(&transitions));
	free(line);
}

/* keepalived never finds the FIFO without a reader, and nothing is lost. */
TEST(fifo)
{
	transitions_open(&transitions, scratch);
	ck_assert(!transitions_read(&transitions));
	ck_assert_int_eq(vrrp_make_fifo(scratch), 0);
	ck_assert_int_eq(vrrp_make_fifo(scratch), 0);
	transitions_open(&transitions, scratch);
	ck_assert(!transitions_read(&transitions));
	write_fifo("INSTANCE \"a\" MASTER 1\nINSTANCE \"a\" BACKUP 1\n");
	transitions_open(&transitions, scratch);
	ck_assert(transitions_read(&transitions));
	ck_assert_int_eq(transitions.state, VRRP_BACKUP);
	for (int i = 0; i < 1500; i++)
		write_fifo("INSTANCE \"a\" MASTER 1\n");
	write_fifo("INSTANCE \"a\" FAULT 1\n");
	ck_assert(transitions_read(&transitions));
	ck_assert_int_eq(transitions.state, VRRP_FAULT);
}

/* The directory was removed and made again. */
TEST(another_fifo)
{
	ck_assert_int_eq(vrrp_make_fifo(scratch), 0);
	transitions_open(&transitions, scratch);
	ck_assert_int_eq(
	    rename(scratch_path(VRRP_FIFO), scratch_path(VRRP_FIFO ".old")), 0);
	transitions_open(&transitions, scratch);
	ck_assert_int_eq(vrrp_make_fifo(scratch), 0);
	transitions_open(&transitions, scratch);
	write_fifo("INSTANCE \"a\" MASTER 1\n");
	ck_assert(transitions_read(&transitions));
}

TEST(no_fifo)
{
	scratch_put(VRRP_FIFO + 1, "INSTANCE \"a\" MASTER 1\n", 0644);
	transitions_open(&transitions, scratch);
	ck_assert_int_eq(transitions.fd, -1);
}

static const struct {
	const char *content;
	enum vrrp_state state;
} files[] = {
    {"\tvrrp_notify_fifo " VRRP_FIFO "\n", VRRP_MASTER},
    {"include /etc/keepalived/global.conf\n", VRRP_MASTER},
    {"\t# vrrp_notify_fifo " VRRP_FIFO "\n", VRRP_UNKNOWN},
    {"\tvrrp_notify_fifo /run/other\n", VRRP_UNKNOWN},
    {"\tinclude " VRRP_DIRECTORY "/muted*.conf\n", VRRP_UNKNOWN},
    {"global_defs {\n}\n", VRRP_UNKNOWN},
};

/* The second round stands for what keepalived writes before it loads the new file. */
TEST_EACH(state_needs_fifo_in_configuration, COUNT_OF(files))
{
	transitions.state = VRRP_MASTER;
	ck_assert(!transitions_follow_file(&transitions, scratch));
	scratch_put(KEEPALIVED_CONF + 1, files[_i].content, 0640);
	for (int round = 0; round < 2; round++) {
		transitions.state = VRRP_MASTER;
		ck_assert_int_eq(transitions_follow_file(&transitions, scratch),
		    files[_i].state == VRRP_UNKNOWN);
		ck_assert_int_eq(transitions.state, files[_i].state);
		ck_assert(!transitions_follow_file(&transitions, scratch));
	}
	scratch_put(KEEPALIVED_CONF + 1, files[0].content, 0640);
	transitions.state = VRRP_BACKUP;
	ck_assert(!transitions_follow_file(&transitions, scratch));
}

TEST(a_failed_read_is_repeated)
{
	transitions.state = VRRP_MASTER;
	scratch_put(KEEPALIVED_CONF + 1, "global_defs {\n}\n", 0640);
	descriptors_exhaust();
	ck_assert(!transitions_follow_file(&transitions, scratch));
	descriptors_restore();
	ck_assert(transitions_follow_file(&transitions, scratch));
}
