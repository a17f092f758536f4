#include <signal.h>
#include <sys/socket.h>

#include "base/member.h"
#include "base/process.h"
#include "certificate/certificate_received.h"
#include "certificate/self_signed.h"
#include "remote/agreement.h"
#include "remote/bundle.h"
#include "remote/channel.h"
#include "remote/ssh_failure.h"
#include "remote/sudo.h"
#include "reported.h"
#include "rooted.h"

#define CLUSTER "[cluster]\nvip = 10.0.0.200/24\n[node cc1]\naddress = 10.0.0.101\n"
#define SOON_MS 20

static int pair[2];
static struct channel channel;

static void
open_channel(void)
{
	ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
	channel = channel_open(pair[0], pair[0]);
	signal(SIGPIPE, SIG_IGN);
}

static void
close_channel(void)
{
	channel_free(&channel);
	close_descriptor(&pair[0]);
	close_descriptor(&pair[1]);
}

static void
arrive(const char *bytes)
{
	ck_assert_int_eq(write(pair[1], bytes, strlen(bytes)), strlen(bytes));
}

static void
expect_no_message(int error)
{
	json_t *message = channel_receive(&channel, clock_now() + SOON_MS);
	int found = errno;

	ck_assert_ptr_null(message);
	ck_assert_int_eq(found, error);
}

TEST_CASE(channel)
{
	tcase_add_checked_fixture(tcase, open_channel, close_channel);
}

TEST(finds_a_message_in_pieces_after_a_banner)
{
	json_auto_t *message = NULL;

	arrive("{\"a\":0}\ncmonha-ui: a warning\n\nunfinished " CHANNEL_MARK "{\"a\"");
	for (int i = 0; i < 3; i++)
		expect_no_message(EAGAIN);
	expect_no_message(ETIMEDOUT);
	arrive(":1}\n" CHANNEL_MARK "{broken\n" CHANNEL_MARK "{\"cut\":1}");
	message = channel_receive(&channel, clock_now() + PATIENCE);
	ck_assert_int_eq(member_integer(message, "a"), 1);
	expect_no_message(EBADMSG);
	close_descriptor(&pair[1]);
	expect_no_message(EPIPE);
	ck_assert_int_eq(channel_send(&channel, message), -1);
}

TEST(an_endless_line_is_refused)
{
	AUTO_CLOSE int zeros = open("/dev/zero", O_RDONLY);

	channel.in = zeros;
	ck_assert_ptr_null(channel_receive(&channel, clock_now() + PATIENCE));
	ck_assert_int_eq(errno, EMSGSIZE);
}

/* Returns the line that has arrived at `channel`, and leaves it there. */
static const char *
peek(void)
{
	static char line[4096];
	ssize_t length = recv(channel.in, line, sizeof(line) - 1, MSG_PEEK);

	ck_assert_int_gt(length, 0);
	line[length] = '\0';
	return line;
}

TEST(only_the_owner_of_the_key_reads_a_message)
{
	AUTO(channel) other = channel_open(pair[1], pair[1]);
	json_auto_t *offer = json_object(), *arrived = NULL;
	json_auto_t *message =
	    json_pack("{s:s, s:s}", "step", "check", "files", "top secret");

	ck_assert(!channel_accept_key(&other, offer));
	ck_assert_int_eq(channel_offer_key(&channel, offer), 0);
	ck_assert(channel_accept_key(&other, offer));
	ck_assert_int_eq(channel_send(&other, message), 0);
	ck_assert(starts_with(peek(), CHANNEL_MARK "{\"step\":\"check\",\"sealed\":"));
	ck_assert_ptr_null(strstr(peek(), "top secret"));
	arrived = channel_receive(&channel, clock_now() + PATIENCE);
	ck_assert(json_equal(arrived, message));

	envelope_free(&channel.envelope);
	ck_assert_int_eq(channel_send(&other, message), 0);
	expect_no_message(EBADMSG);
	ck_assert_int_eq(channel_offer_key(&channel, offer), 0);
	ck_assert_int_eq(channel_send(&other, message), 0);
	expect_no_message(EBADMSG);
}

TEST_EACH(bytes_of_each_length_come_back, 7)
{
	AUTO(text) bytes = {0}, back = {0};
	json_auto_t *encoded = NULL, *wrong = json_string("abc");

	text_add_bytes(&bytes, "\0\xff\n\0\0\x80", (size_t)_i);
	encoded = channel_encode(&bytes);
	ck_assert(channel_decode(encoded, &back));
	ck_assert(text_equal(&bytes, &back));
	ck_assert(!channel_decode(wrong, &back) && !channel_decode(NULL, &back));
}

#define BANNER "Permission denied (to all who use sudo: see the policy)\n1\n2\n3\n"

/* Refusals, as OpenSSH 9.2, sudo 1.9, sudo-rs 0.2 and the shells print them. */
static const struct {
	int status;
	bool is_under_sudo;
	const char *errors, *output, *end;
} refusals[] = {
    {255, false,
	"Received disconnect from h port 22:2: Too many authentication failures\r\n"
	"Disconnected from h port 22\r\n",
	"",
	"failures / Disconnected from h port 22); name the right key for cc2 in "
	"~/.ssh/config, by IdentityFile and \"IdentitiesOnly yes\""},
    {142, false, BANNER, "Log in as admin.\n\n",
	"did not answer (1 / 2 / 3 / Log in as admin.)"},
    {1, false, "", "This account is currently not available.\033[2J",
	"not available.?[2J)"},
    {1, false, "", "", "(it exited with status 1, and said nothing)"},
    {255, false, "Unable to negotiate with h port 22: no matching cipher found.\n", "",
	"no matching cipher found.)"},
    {255, true, "Host key verification failed.\n", "",
	"failed.); under sudo this is root's ssh: "
	"to use your own, leave sudo out"},
    {1, false, "sudo: sorry, you must have a tty to run sudo\n", "",
	"hook cluster-agent\" and \"Defaults!CMONHA_UI_TTY !requiretty\""},
    {1, false, "sudo: a password is required\n", "",
	"without a password, which is equivalent to root"},
    {1, false, "sudo: I'm sorry dba. I'm afraid I can't do that\n", "",
	"hook cluster-agent\", which is equivalent to root"},
    {SUDO_UNANSWERED, false, "", "", "without a password, which is equivalent to root"},
    {SUDO_ASKS_AGAIN, false, "", "", "must accept the same one"},
    {SUDO_MISSING, false, "", "", "or install sudo"},
    {1, false, "sudo: account validation failure, is your account locked?\n", "",
	"locked?)"},
    {127, true, "sh: 1: /usr/sbin/cmonha-ui: not found\n", "",
	"install the package there"},
    {127, false, "sh: 1: menu: not found\n", "",
	"did not answer (sh: 1: menu: not found)"},
};

TEST_EACH(refusal_is_quoted_with_the_advice_that_fits, COUNT_OF(refusals))
{
	AUTO(text) errors = {0}, output = {0};
	AUTO_FREE char *said = NULL;

	text_addf(&errors, "%s", refusals[_i].errors);
	text_addf(&output, "%s", refusals[_i].output);
	said = ssh_failure_explain(
	    &(struct ssh_failure){.route = &(struct ssh_route){.host = "cc2"},
		.status = refusals[_i].status,
		.is_under_sudo = refusals[_i].is_under_sudo,
		.errors = &errors,
		.output = &output});
	ck_assert_msg(ends_with(said, refusals[_i].end), "%s", said);
}

TEST(a_peer_that_does_not_end_is_terminated)
{
	struct process_peer peer;
	char ready;

	ck_assert_int_eq(process_connect(ARGV("/no/such/program"), true, &peer), -1);
	ck_assert_int_eq(errno, ENOENT);
	ck_assert_int_eq(
	    process_connect(
		ARGV("sh", "-c", "trap '' HUP; echo; read -r line"), true, &peer),
	    0);
	ck_assert_int_eq(read(peer.socket, &ready, 1), 1);
	ck_assert_int_eq(kill(peer.pid, SIGTERM), 0);
	ck_assert_int_eq(process_finish(peer.pid, SOON_MS, false), -1);
	ck_assert_int_eq(kill(peer.pid, 0), 0);
	ck_assert_int_eq(process_finish(peer.pid, 0, true), -1);
	ck_assert_int_eq(kill(peer.pid, 0), -1);
	close(peer.socket);
	close(peer.errors);
}

TEST_CASE(bundle)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, rooted_begin, rooted_end);
}

static void
add_sent(json_t *packed, const char *path, const char *content, int mode)
{
	AUTO(text) text = {0};

	text_addf(&text, "%s", content);
	json_object_set_new(packed, path,
	    json_pack("{s:i, s:o}", "mode", mode, "content", channel_encode(&text)));
}

/* Returns a packed bundle: a cluster file that names `path`, and a new certificate. */
static json_t *
pack_with_certificate(const char *path, struct text *pem)
{
	json_t *packed = json_object();

	ck_assert_int_eq(
	    self_signed_make((const char *[]){"cc.example.com"}, 1, 90, pem), 0);
	json_object_set_new(packed, "certificate", channel_encode(pem));
	add_sent(packed, CLUSTER_FILE, PATH(CLUSTER "[ui]\ncertificate = %s\n", path),
	    04777);
	return packed;
}

TEST(writes_secrets_for_root_and_removes_what_was_not_sent)
{
	AUTO(text) pem = {0};
	json_auto_t *packed =
	    pack_with_certificate(CONFIG_DIRECTORY "/tls/ui.crt", &pem);
	AUTO(bundle) bundle = {0};

	scratch_put("root/etc/cmonha-ui/templates/watch.conf", "own", 0644);
	scratch_put("root/etc/cmonha-ui/templates/leader.cfg", "public so far", 0644);
	scratch_put("root/etc/cmonha-ui/templates/xinetd", "for a group here", 0660);
	scratch_put("root/etc/cmonha-ui/templates/notes", "no template", 0644);
	scratch_put("root/etc/cmonha-ui/tls/privkey.pem", "of another one", 0600);
	add_sent(packed, PASSWORDS_FILE, "admin a\nstats b\n", 0644);
	add_sent(packed, TEMPLATES_OWN "/haproxy.cfg", "for a group", 0640);
	add_sent(packed, TEMPLATES_OWN "/leader.cfg", "secret", 0600);
	add_sent(packed, TEMPLATES_OWN "/xinetd", "new", 0644);
	add_sent(packed, CONFIG_DIRECTORY "/tls/ui.crt", "CERTIFICATE", 0644);
	add_sent(packed, CONFIG_DIRECTORY "/tls/ui.key", "EC PRIVATE KEY-----", 0644);
	ck_assert_int_eq(bundle_unpack(packed, &rooted_machine, &bundle), 0);
	ck_assert(!bundle_make_passwords(&bundle));
	ck_assert_int_eq(bundle_write(&bundle, &rooted_machine), 0);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/cluster.conf"), 0644);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/stats.passwords"), 0600);
	ck_assert_int_eq(
	    scratch_mode("root/etc/cmonha-ui/templates/haproxy.cfg"), 0600);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/templates/leader.cfg"), 0600);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/templates/xinetd"), 0660);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/tls/ui.crt"), 0644);
	ck_assert_int_eq(scratch_mode("root/etc/cmonha-ui/tls/ui.key"), 0600);
	scratch_expect("root/etc/cmonha-ui/templates/watch.conf", NULL);
	scratch_expect("root/etc/cmonha-ui/templates/notes", "no template");
	scratch_expect("root/etc/cmonha-ui/tls/privkey.pem", "of another one");
	ck_assert(!machine_has(&rooted_machine, RECEIVED_DIRECTORY));
}

/* Paths that all lead to /etc/tls/ui.pem. */
static const char *const ways_out[] = {"/etc/tls/ui.pem",
    CONFIG_DIRECTORY "/../tls/ui.pem", CONFIG_DIRECTORY "/file.pem",
    CONFIG_DIRECTORY "/directory/ui.pem"};

TEST_EACH(writes_no_certificate_outside_of_our_directories, COUNT_OF(ways_out))
{
	AUTO(text) pem = {0};
	json_auto_t *packed = pack_with_certificate(ways_out[_i], &pem);
	AUTO(bundle) bundle = {0};

	scratch_put("root/etc/tls/ui.pem", "of another program", 0600);
	scratch_put("root/etc/cmonha-ui/cluster.conf", "", 0644);
	ck_assert_int_eq(
	    symlink("../tls/ui.pem", scratch_path("root/etc/cmonha-ui/file.pem")), 0);
	ck_assert_int_eq(
	    symlink("../tls", scratch_path("root/etc/cmonha-ui/directory")), 0);
	add_sent(packed, ways_out[_i], pem.data, 0600);
	ck_assert_int_eq(bundle_unpack(packed, &rooted_machine, &bundle), 0);
	ck_assert_int_eq(bundle_write(&bundle, &rooted_machine), 0);
	scratch_expect("root/etc/tls/ui.pem", "of another program");
	ck_assert(machine_has(&rooted_machine, RECEIVED_DIRECTORY));
}

TEST_EACH(accepts_no_path_that_the_cluster_file_does_not_imply, 3)
{
	static const char *const paths[] = {
	    "/etc/tls/ui.crt", TEMPLATES_OWN "/../notes", SERVED_CERTIFICATE};
	json_auto_t *packed = json_object();
	AUTO(bundle) without = {0}, bundle = {0};

	add_sent(packed, paths[_i], "x", 0644);
	ck_assert_int_eq(bundle_unpack(packed, &rooted_machine, &without), -1);
	add_sent(packed, CLUSTER_FILE, CLUSTER, 0644);
	ck_assert_int_eq(bundle_unpack(packed, &rooted_machine, &bundle), -1);
}

TEST(a_new_node_has_no_applied_cluster_file)
{
	const struct bundle_file file = {.kind = BUNDLE_CLUSTER};
	AUTO(plan_file) applied = {0};

	ck_assert(!bundle_file_read_applied(&file, &rooted_machine, &applied));
}

TEST_CASE(agreement)
{
	tcase_add_checked_fixture(tcase, reported_begin, reported_end);
}

static void
expect_verdict(bool is_well, const bool *expected, const char *words)
{
	AUTO(text) text = {0};

	ck_assert(agreement_judge(
		      reported_cluster, reported_answers, expected, &text) == is_well);
	ck_assert_str_eq(text.data, words);
}

TEST(agreement_needs_the_settings_and_one_holder)
{
	bool expected[NODES_MAX] = {true, true, true};

	reported_all_is_well();
	for (size_t i = 0; i < 3; i++)
		member_set_string(
		    reported_answers[i].status, "checksum", reported_cluster->checksum);
	expect_verdict(true, expected, "cc2 has the virtual IP 10.0.0.200");
	reported_answer(2, false, true, "");
	member_set_string(reported_answers[2].status, "checksum", "other");
	member_set_string(reported_answers[2].status, "settings", "other");
	expect_verdict(false, expected,
	    "cc3 reports other settings; cc2, cc3 all have the virtual IP 10.0.0.200");
	reported_silence(2, "down");
	expect_verdict(false, expected, "cc3 does not report its status (down)");
	expected[2] = false;
	expect_verdict(true, expected, "cc2 has the virtual IP 10.0.0.200");
	expected[1] = false;
	reported_silence(1, "down");
	expect_verdict(
	    false, expected, "no node that answers has the virtual IP 10.0.0.200");
}
