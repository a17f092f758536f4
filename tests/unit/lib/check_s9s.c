/*
 * Recorded output of the s9s client (facts/s9s), replayed as each node; and what the
 * recordings do not have.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "s9s/s9s.h"
#include "scratch.h"
#include "unit.h"

static const struct {
	const char *recording;
	const char *address; /* this node's; "": it has none that is listed */
	const char *host_name;
	enum role role;
	enum reason reason;
} recordings[] = {
    {"three-by-address", "10.0.0.101", "a", ROLE_LEADER, REASON_LEADER},
    {"three-by-address", "10.0.0.102", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"three-by-address", "10.0.0.103", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"three-by-address", "10.0.0.104", "a", ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"three-by-address", "10.0.0.10", "a", ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"three-by-hostname", "10.0.0.101", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"three-by-hostname", "10.0.0.102", "a", ROLE_LEADER, REASON_LEADER},
    {"three-by-hostname", "", "cc2.example.net", ROLE_LEADER, REASON_LEADER},
    {"three-by-hostname", "", "CC2.Example.NET", ROLE_LEADER, REASON_LEADER},
    {"three-by-hostname", "", "cc2", ROLE_LEADER, REASON_LEADER},
    {"three-by-hostname", "", "cc3", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"three-by-hostname", "", "cc", ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"three-by-hostname", "", "cc2.example", ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"three-by-hostname", "", "cc2.example.com", ROLE_UNKNOWN, REASON_NOT_LISTED},
    /* The address counts, not the name. */
    {"three-by-hostname", "10.0.0.101", "cc2", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"asked-on-follower", "10.0.0.101", "a", ROLE_LEADER, REASON_LEADER},
    {"asked-on-follower", "10.0.0.102", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"leader-alone", "10.0.0.101", "a", ROLE_LEADER, REASON_LEADER},
    {"leader-alone", "10.0.0.102", "a", ROLE_UNKNOWN, REASON_OFFLINE},
    {"leader-offline", "10.0.0.101", "a", ROLE_UNKNOWN, REASON_OFFLINE},
    {"leader-offline", "10.0.0.102", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"no-leader", "10.0.0.101", "a", ROLE_FOLLOWER, REASON_FOLLOWER},
    {"no-leader", "10.0.0.104", "a", ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"cmon-down", "10.0.0.101", "a", ROLE_UNKNOWN, REASON_NO_ANSWER},
    {"ha-not-enabled", "10.0.0.101", "a", ROLE_UNKNOWN, REASON_HA_NOT_ENABLED},
};

#define ROW(name, ip, status, role)                                                    \
	"{\"hostname\": \"" name "\", \"ip\": \"" ip "\", \"hoststatus\": \"" status   \
	"\", \"role\": \"" role "\"}"
#define SAYS(ip, role, message)                                                        \
	"{\"ip\": \"" ip "\", \"hoststatus\": \"CmonHostOnline\", \"role\": \"" role   \
	"\", \"message\": \"" message "\"}"
#define OTHER_ROW  ROW("o", "10.0.0.9", "CmonHostOnline", "follower")
#define LIST(rows) "{\"request_status\": \"Ok\", \"controllers\": [" rows "]}"

/* As node n1, 10.0.0.1. */
static const struct {
	const char *output;
	enum role role;
	enum reason reason;
} outputs[] = {
    {LIST(ROW("n1", "", "CmonHostOnline", "leader")), ROLE_LEADER, REASON_LEADER},
    {LIST(ROW("10.0.0.1", "", "CmonHostOnline", "Leader")), ROLE_LEADER, REASON_LEADER},
    {LIST(ROW("x", "10.0.0.1", "CmonHostOnline", "controller")), ROLE_UNKNOWN,
	REASON_UNKNOWN_STATUS},
    {LIST(ROW("x", "10.0.0.1", "cmonhostonline", "leader")), ROLE_UNKNOWN,
	REASON_OFFLINE},
    {LIST(ROW("x", "10.0.0.1", "", "leader")), ROLE_UNKNOWN, REASON_OFFLINE},
    {LIST("{\"ip\": \"10.0.0.1\", \"role\": \"leader\"}"), ROLE_UNKNOWN,
	REASON_OFFLINE},
    {LIST("{\"ip\": \"10.0.0.1\", \"hoststatus\": \"CmonHostOnline\", \"role\": 1}"),
	ROLE_UNKNOWN, REASON_UNKNOWN_STATUS},
    /* Which of the two lines? */
    {LIST(ROW("x", "10.0.0.1", "CmonHostOnline", "leader") "," ROW(
	 "y", "10.0.0.1", "CmonHostOnline", "follower")),
	ROLE_UNKNOWN, REASON_NOT_LISTED},
    {LIST(ROW("n1.a", "", "CmonHostOnline", "leader") "," ROW(
	 "n1.b", "", "CmonHostOnline", "follower")),
	ROLE_UNKNOWN, REASON_NOT_LISTED},
    /* The better fit wins, in either order. */
    {LIST(ROW("n1", "", "CmonHostOnline", "leader") "," ROW(
	 "y", "10.0.0.1", "CmonHostOnline", "follower")),
	ROLE_FOLLOWER, REASON_FOLLOWER},
    {LIST(ROW("y", "10.0.0.1", "CmonHostOnline", "follower") "," ROW(
	 "n1", "", "CmonHostOnline", "leader")),
	ROLE_FOLLOWER, REASON_FOLLOWER},
    /* The loopback address is everybody's. */
    {LIST(ROW("localhost", "127.0.0.1", "CmonHostOnline", "leader")), ROLE_UNKNOWN,
	REASON_NOT_LISTED},
    {LIST(ROW("x", "10.0.0.1", "CmonHostOnline", "leader") "," ROW(
	 "y", "10.0.0.2", "CmonHostOnline", "leader")),
	ROLE_UNKNOWN, REASON_TWO_LEADERS},
    {LIST(ROW("x", "10.0.0.1", "CmonHostOnline", "leader") "," ROW(
	 "y", "10.0.0.2", "CmonHostOffLine", "leader")),
	ROLE_LEADER, REASON_LEADER},
    {LIST(OTHER_ROW), ROLE_UNKNOWN, REASON_NOT_LISTED},
    {LIST("1, null, \"leader\", []"), ROLE_UNKNOWN, REASON_NOT_LISTED},
    {"{\"request_status\": \"Redirect\", \"controllers\": {\"10.0.0.1:9501\": " ROW(
	 "10.0.0.1", "10.0.0.1", "CmonHostOnline", "leader") "}}",
	ROLE_UNKNOWN, REASON_REDIRECTED},
    {"{\"request_status\": \"Ok\"}", ROLE_UNKNOWN, REASON_MALFORMED},
    {"{\"request_status\": \"Ok\", \"controllers\": 3}", ROLE_UNKNOWN,
	REASON_MALFORMED},
    {"{\"request_status\": \"AuthRequired\"}", ROLE_UNKNOWN, REASON_AUTH_REQUIRED},
    {"l 1.9.8.6000 system admins 10.0.0.1 10.0.0.1 9501 Acting as leader.\n",
	ROLE_UNKNOWN, REASON_MALFORMED},
    {"", ROLE_UNKNOWN, REASON_MALFORMED},
    /* Comments do not matter. */
    {LIST(
	 SAYS("10.0.0.1", "leader", "CmonHa just become enabled, starting as leader.")),
	ROLE_LEADER, REASON_LEADER},
    {LIST(SAYS("10.0.0.1", "follower", "Responding to heartbeats.") "," SAYS(
	 "10.0.0.9", "leader", "Acting as leader.")),
	ROLE_FOLLOWER, REASON_FOLLOWER},
    /* Of a controller pool: another form of the list. */
    {LIST("{\"hostname\": \"n1\", \"properties\": \"main_controller\", "
	  "\"status\": \"active\"}"),
	ROLE_UNKNOWN, REASON_OFFLINE},
};

static struct config *
make_config(const char *address, const char *host_name)
{
	struct config *config = allocate(sizeof(*config));

	if (*address)
		ck_assert_ptr_null(address_parse(address, &config->address));
	snprintf(config->host_name, sizeof(config->host_name), "%s", host_name);
	snprintf(config->name, sizeof(config->name), "node");
	return config;
}

/* The tests are run from the top of the sources. */
static void
read_recording(const char *name, struct text *output)
{
	char *path = format_string("tests/unit/lib/s9s/%s.json", name);

	ck_assert_msg(file_read(path, FILE_LIMIT, output) == 0, "%s", path);
	free(path);
}

static void
expect(const struct reply *reply, enum role role, enum reason reason)
{
	ck_assert_msg(reply->role == role && reply->reason == reason, "%s, %s (%s)",
	    role_name(reply->role), reason_name(reply->reason), reply->detail);
}

TEST_EACH(recordings_are_parsed, COUNT_OF(recordings))
{
	struct config *config =
	    make_config(recordings[_i].address, recordings[_i].host_name);
	struct text output = {0};
	struct s9s_result result;

	read_recording(recordings[_i].recording, &output);
	s9s_parse(config, output.data, output.length, &result);
	expect(&result.reply, recordings[_i].role, recordings[_i].reason);
	text_free(&output);
	free(config);
}

TEST_EACH(other_output_is_parsed, COUNT_OF(outputs))
{
	struct config *config = make_config("10.0.0.1", "n1");
	struct s9s_result result;

	s9s_parse(config, outputs[_i].output, strlen(outputs[_i].output), &result);
	expect(&result.reply, outputs[_i].role, outputs[_i].reason);
	free(config);
}

TEST(local_addresses_count)
{
	struct config *config = make_config("", "a");
	struct text output = {0};
	struct s9s_result result;

	config->local.count = 1;
	ck_assert_ptr_null(
	    address_parse("10.0.0.101", &config->local.at[0].prefix.address));
	read_recording("three-by-hostname", &output);
	s9s_parse(config, output.data, output.length, &result);
	expect(&result.reply, ROLE_FOLLOWER, REASON_FOLLOWER);
	text_free(&output);
	free(config);
}

/* As the s9s client: its arguments and its environment matter. */
static void
install_client(const char *script)
{
	char *path;

	scratch_put("bin/s9s", script, 0755);
	path = format_string("%s:/usr/bin:/bin", scratch_path("bin"));
	setenv("PATH", path, 1);
	setenv("SECRET", "1", 1);
	free(path);
}

static struct s9s_call call = {.home = "/the/home", .seconds = 600};
static const char *own_address;
static struct s9s_run run;

static struct reply
query_client(int milliseconds, bool is_installed)
{
	struct config *config = make_config("10.0.0.1", "n1");

	ck_assert_int_eq(s9s_is_installed(), is_installed);
	config->own_count = 2;
	config->own[0] = (struct endpoint){config->address, 9511, .tls = true};
	config->own[1] = (struct endpoint){address_loopback, 9511, .tls = true};
	if (own_address)
		ck_assert_ptr_null(address_parse(own_address, &config->own[0].address));
	call.milliseconds = milliseconds;
	s9s_query(config, &call, &run);
	free(config);
	return run.result.reply;
}

#define REPLY(status, number)                                                          \
	"\"request_status\": \"" status "\", \"request_id\": " #number
#define UNCONNECTED(words)                                                             \
	"\"request_status\": \"ConnectError\", \"error_string\": \"" words "\""

/* What the real client prints. A limit of 0 seconds has always run out. */
static const struct {
	const char *members;
	bool has_key;
	int seconds;
	enum s9s_end end;
} ends[] = {
    {REPLY("Ok", 2), false, 600, S9S_ACCEPTED},
    {REPLY("AuthRequired", 2), false, 600, S9S_ACCEPTED},
    {REPLY("AccessDenied", 1), false, 600, S9S_DENIED},
    {REPLY("ACCESSDENIED", 1) ", \"error_string\": \"Z\xfcrich\"", false, 600,
	S9S_DENIED},
    {"\"request_status\": \"AccessDenied\"", false, 600, S9S_DENIED},
    {REPLY("AccessDenied", 2), true, 600, S9S_DENIED},
    /* The account may not see the list. */
    {REPLY("AccessDenied", 2), false, 600, S9S_FAILED},
    {REPLY("AccessDenied", 3), true, 600, S9S_FAILED},
    {REPLY("AuthRequired", 1), false, 600, S9S_FAILED},
    {REPLY("UnknownError", 1), false, 600, S9S_FAILED},
    {"", false, 600, S9S_FAILED},
    {REPLY("Redirect", 1), false, 0, S9S_INTERRUPTED},
    {REPLY("TryAgain", 1), false, 600, S9S_INTERRUPTED},
    {UNCONNECTED("SSL handshake failed."), false, 600, S9S_INTERRUPTED},
    {UNCONNECTED("SSL handshake failed."), false, 0, S9S_TIMED_OUT},
    {UNCONNECTED("Connect to cc1:9501 failed: Timeout (1s)."), false, 0,
	S9S_INTERRUPTED},
};

TEST_CASE(client)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST_EACH(refusals_are_told_from_elections, COUNT_OF(ends))
{
	AUTO_FREE char *script =
	    format_string("#!/bin/sh\necho '{%s}'\nexit 3\n", ends[_i].members);

	install_client(script);
	call.has_key = ends[_i].has_key;
	call.seconds = ends[_i].seconds;
	ck_assert_int_eq(query_client(PATIENCE, true).reason, REASON_S9S_FAILED);
	ck_assert_int_eq(run.end, ends[_i].end);
}

static const struct {
	const char *own_address;
	size_t endpoint;
	const char *asked;
} endpoints[] = {{"10.0.0.1", 0, "10.0.0.1"}, {"10.0.0.1", 1, "127.0.0.1"},
    {"10.0.0.1", 99, "10.0.0.1"}, {"fd00::1", 0, "127.0.0.1"}};

TEST_EACH(client_is_run_with_its_own_environment, COUNT_OF(endpoints))
{
	AUTO_FREE char *script = format_string(
	    "#!/bin/sh\n"
	    "[ \"$*\" = 'controller --list --long --print-json --color=never "
	    "--controller=https://%s:9511' ] || exit 9\n"
	    "[ \"$HOME\" = /the/home ] && [ -z \"$SECRET\" ] || exit 8\n"
	    "[ \"$S9S_CONNECTION_TIMEOUT\" = 600 ] || exit 8\n"
	    "read line && exit 7\n"
	    "echo '%s'\nexit 2\n",
	    endpoints[_i].asked, LIST(ROW("n1", "", "CmonHostOnline", "leader")));
	struct reply reply;

	install_client(script);
	own_address = endpoints[_i].own_address;
	call.endpoint = endpoints[_i].endpoint;
	reply = query_client(PATIENCE, true);
	expect(&reply, ROLE_LEADER, REASON_LEADER);
}

TEST(client_that_fails_is_no_leader)
{
	struct reply reply;

	install_client("#!/bin/sh\necho leader >&2\nexit 3\n");
	reply = query_client(5000, true);
	expect(&reply, ROLE_UNKNOWN, REASON_S9S_FAILED);
	ck_assert_str_eq(reply.detail, "s9s exited with status 3");
}

TEST(client_that_hangs_is_killed)
{
	clock_ms_t begin = clock_now();
	struct reply reply;

	/* Left alone it would take a minute. */
	install_client(
	    "#!/bin/sh\n"
	    "echo '" LIST(ROW("n1", "", "CmonHostOnline", "leader")) "'\n"
								     "exec sleep 60\n");
	reply = query_client(200, true);
	expect(&reply, ROLE_UNKNOWN, REASON_S9S_FAILED);
	ck_assert_str_eq(reply.detail, "s9s timed out");
	ck_assert_int_eq(run.end, S9S_TIMED_OUT);
	ck_assert_int_lt(clock_now() - begin, 30000);
}

TEST(missing_client_is_reported)
{
	struct reply reply;

	setenv("PATH", scratch_path("none"), 1);
	reply = query_client(1000, false);
	expect(&reply, ROLE_UNKNOWN, REASON_S9S_FAILED);
}
