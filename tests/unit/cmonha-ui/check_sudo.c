/*
 * What sudo gets to read. The lab's case web-ui-first-apply has the real sudo and PAM.
 */
#include <sys/socket.h>

#include "base/file.h"
#include "base/member.h"
#include "base/process.h"
#include "remote/channel.h"
#include "remote/sudo.h"
#include "scratch.h"
#include "stand_in.h"
#include "unit.h"

#define LIMIT_MS 60000

/*
 * This stand-in for sudo records each attempt, the end of its input included, and like
 * version 1.9.9 also a trial with -n. Its agent repeats requests.
 */
#define SUDO                                                                               \
	"cd '%s'\n"                                                                        \
	"agent() { echo 'cmonha-ui:{\"root\":true}'; exec cat; }\n"                        \
	"%s\n"                                                                             \
	"[ $1 != -n ] || { echo trial >>attempts; exit 1; }\n"                             \
	"echo 'a message of PAM'\n"                                                        \
	"for try in 1 2 3; do\n"                                                           \
	"  printf 'a lecture\\n%%s' \"$3\" >&2; read -r word; echo \"$word\" >>attempts\n" \
	"  [ \"$word\" != right ] || agent\n"                                              \
	"done"
#define ASKS ":"

static const struct {
	const char *without_prompt, *password, *attempts;
	int prompts, status;
} cases[] = {
    {"agent", "right", "", 0, 0},
    {"echo sudo: you must have a tty >&2; exit 1", "right", "", 0, 1},
    {ASKS, "right", "right\n", 1, 0},
    {ASKS, "wrong", "wrong\n", 1, SUDO_ASKS_AGAIN},
    {ASKS, "wrong\nright", "", 1, SUDO_UNANSWERED},
    {ASKS, NULL, "", 1, SUDO_UNANSWERED},
};

static pid_t
start_agent(struct channel *channel)
{
	int pair[2];
	pid_t pid;

	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair), 0);
	pid = fork();
	ck_assert_int_ge(pid, 0);
	if (pid == 0) {
		for (int fd = 0; fd <= STDERR_FILENO; fd++)
			dup2(pair[1], fd);
		close(pair[0]);
		_exit(sudo_run_agent(json_object()));
	}
	close(pair[1]);
	*channel = channel_open(pair[0], pair[0]);
	return pid;
}

/* A pulse goes first, which sudo must not take for an empty password. */
static void
send_member(struct channel *channel, const char *name, const char *value)
{
	AUTO(text) bytes = {0};
	json_auto_t *message = json_object();

	text_addf(&bytes, "%s", value);
	json_object_set_new(message, name, channel_encode(&bytes));
	channel_pulse(channel);
	ck_assert_int_eq(channel_send(channel, message), 0);
}

TEST_CASE(all)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST_EACH(sudo_reads_one_password_at_most, COUNT_OF(cases))
{
	AUTO(channel) channel = {0};
	AUTO(text) attempts = {0};
	bool has_relayed = false;
	int prompts = 0;
	pid_t pid;

	stand_in_begin();
	stand_in_program("sudo", PATH(SUDO, scratch, cases[_i].without_prompt));
	pid = start_agent(&channel);
	for (;;) {
		json_auto_t *message =
		    channel_receive(&channel, clock_now() + LIMIT_MS);

		if (!message && errno != EAGAIN)
			break;
		prompts += member(message, "password_of") != NULL;
		has_relayed |= member(message, "step") != NULL;
		if (member(message, "password_of") && cases[_i].password)
			send_member(&channel, "password", cases[_i].password);
		else if (member(message, "root"))
			send_member(&channel, "step", "lock");
		else if (message)
			shutdown(channel.out, SHUT_WR);
	}
	ck_assert_int_eq(process_finish(pid, LIMIT_MS, true), cases[_i].status);
	close(channel.in);
	ck_assert_int_eq(prompts, cases[_i].prompts);
	ck_assert(has_relayed == (cases[_i].status == 0));
	file_read_below(scratch, "/attempts", &attempts);
	ck_assert_str_eq(text_string(&attempts), cases[_i].attempts);
}
