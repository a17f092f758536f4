#include "programs/ccmgr.h"

#include "apply/transaction.h"
#include "clustercontrol/web_ui_record.h"
#include "listening.h"
#include "plan/applied.h"
#include "plan/plan.h"
#include "rooted.h"
#include "stand_in.h"
#include "tls_server.h"

#define YAML   "root" CCMGR_FILE
#define FORMER "root" CCMGR_FORMER_FILE
#define NOTE   "root" WEB_UI_RECORD_FILE

#define WITH_URL(url) "instances:\n    - url: " url "\npool_visible: true\n"
#define OWN           WITH_URL("127.0.0.1:9501")
#define LEADERS       WITH_URL("127.0.0.1:10001")

static void
put_cluster(const char *ui_keys)
{
	scratch_put("root" CLUSTER_FILE_APPLIED,
	    FORMAT(
		"[cluster]\nvip = 10.0.0.200\n[ui]\n%s\n[node cc1]\naddress = 10.0.0.101\n",
		ui_keys),
	    0644);
}

static void
begin(void)
{
	rooted_begin();
	put_cluster("follow = yes");
	scratch_put("root" NODE_FILE, "cc1\n", 0644);
}

/* Each apply also shows that its preview tells whether it changes the file. */
static void
follow(bool by_request)
{
	AUTO_FREE struct applied *applied = applied_read(rooted_machine.root);
	AUTO(text) before = {0}, after = {0};
	bool is_foreseen;

	file_read_below(rooted_machine.root, CCMGR_FILE, &before);
	is_foreseen =
	    ccmgr_would_change(&rooted_machine, &applied->cluster, applied->self);
	ccmgr_update(&rooted_machine, by_request);
	file_read_below(rooted_machine.root, CCMGR_FILE, &after);
	if (by_request)
		ck_assert_int_eq(is_foreseen, !text_equal(&before, &after));
}

TEST_CASE(ccmgr)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, begin, rooted_end);
}

/* After a restore the file is as it was, with its mode, and no note is left. */
TEST(follows_and_returns)
{
	scratch_put(YAML, OWN, 0640);
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(scratch_mode(YAML), 0640);
	scratch_expect(NOTE, WEB_UI_FOLLOWS "\nconfirmed yes\nregistration open\n");
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
	scratch_expect(NOTE, NULL);
	scratch_expect(FORMER, NULL);
}

/* CMON was last seen at the port of 2.6, and may also reply at the URL's own port. */
TEST_EACH(returns_to_another_port_only_if_the_former_one_is_closed, 2)
{
	int port = tls_server_start(false);
	AUTO_FREE char *former = format_string(WITH_URL("127.0.0.1:%d"), port);
	bool is_closed = _i;

	if (is_closed)
		listening_stop();
	scratch_put(YAML, former, 0644);
	follow(true);
	scratch_expect(YAML, LEADERS);
	scratch_put("root" STATE_DIRECTORY "/controller-moved", "", 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, is_closed ? WITH_URL("127.0.0.1:9500") : former);
	listening_stop();
}

/* The registration is also noted without follow, which the note then omits. */
TEST(notes_the_registration)
{
	put_cluster("follow = no");
	scratch_put(YAML, OWN "users: []\n", 0644);
	follow(false);
	scratch_expect(NOTE, "\nregistration open\n");
	scratch_put(YAML, OWN "users:\n  - username: admin\n", 0644);
	follow(false);
	scratch_expect(NOTE, "\nregistration closed\n");
}

/* What ccmgr or somebody else wrote into the file meanwhile is not lost. */
TEST(keeps_later_changes)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	scratch_put(YAML, "port: 8443\n" LEADERS "session_ttl: 5\n", 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, "port: 8443\n" OWN "session_ttl: 5\n");
}

/* A URL that `ccmgradm init` has set stays until somebody runs `apply`. */
TEST(respects_another_choice)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	scratch_put(YAML, WITH_URL("localhost:9501"), 0644);
	follow(false);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
	scratch_expect(NOTE, "it uses the controller at localhost:9501, by " CCMGR_FILE
			     "\nastray yes\nregistration open\n");
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
	follow(true);
	scratch_expect(YAML, LEADERS);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, WITH_URL("localhost:9501"));
}

/* When the cluster file names another port, the original URL is not forgotten. */
TEST(changes_port)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	put_cluster("follow = yes\nleader_port = 10002");
	follow(false);
	scratch_expect(YAML, WITH_URL("127.0.0.1:10002"));
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
}

/* The file stays as it is, and the note says why. */
TEST(leaves_alone)
{
	static const struct {
		const char *file, *reason;
	} cases[] = {
	    {NULL, "not installed"},
	    {"instances:\n    - url: 127.0.0.1:9501\n", "older than 2.4"},
	    {WITH_URL("192.0.2.9:9501"), "192.0.2.9:9501"},
	    {WITH_URL("controller.example.com:9501"), "controller.example.com"},
	    {"instances: [\n", "is not valid YAML"},
	    {"pool_visible: true\n", "lists no controller"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char *note;

		if (cases[i].file)
			scratch_put(YAML, cases[i].file, 0644);
		follow(true);
		scratch_expect(YAML, cases[i].file);
		scratch_expect(FORMER, NULL);
		note = file_read_line("", scratch_path(NOTE), FILE_LIMIT);
		ck_assert_msg(strstr(note, cases[i].reason), "note: %s", note);
		free(note);
	}
}

/* The file came from a backup, without the record. */
TEST(restores_without_record)
{
	scratch_put(YAML, LEADERS, 0644);
	put_cluster("follow = no");
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, LEADERS);
	put_cluster("follow = yes");
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
}

/* The copy that a killed run has staged holds the web UI's secrets. */
TEST_EACH(restore_leaves_nothing_staged, 2)
{
	const char *staged[] = {"root/usr/share/ccmgr/.ccmgr.yaml" FILE_STAGED_SUFFIX,
	    "root" STATE_DIRECTORY "/.web-ui" FILE_STAGED_SUFFIX};

	scratch_put(YAML, OWN, 0644);
	scratch_put(staged[_i], LEADERS, 0600);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
	scratch_expect(staged[_i], NULL);
}

TEST(keeps_record_if_it_cannot_restore)
{
	scratch_put(YAML, OWN, 0644);
	follow(true);
	scratch_put(YAML, LEADERS "broken: [\n", 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), -1);
	scratch_expect(FORMER, "127.0.0.1:10001\n127.0.0.1:9501\n");
	scratch_put(YAML, LEADERS, 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, OWN);
}

/*
 * Another user owns the directory, and must not have root copy a file or make one
 * set-user-ID.
 */
TEST(trusts_neither_link_nor_mode)
{
	scratch_put("root/secret", OWN, 0600);
	scratch_put(YAML, OWN, 04755);
	follow(true);
	ck_assert_int_eq(scratch_mode(YAML), 0644);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	ck_assert_int_eq(unlink(scratch_path(YAML)), 0);
	ck_assert_int_eq(symlink("../../../secret", scratch_path(YAML)), 0);
	follow(true);
	scratch_expect(YAML, OWN);
	scratch_expect(
	    NOTE, "its file " CCMGR_FILE " is a symbolic link\nastray yes\n");
}

/* ccmgr is not asked to load the file, as with --no-start, and is then restarted. */
TEST(follows_only_when_loaded)
{
	struct web_ui_record note;

	stand_in_begin();
	rooted_machine.services = true;
	scratch_put("systemd/on/show." CCMGR_UNIT, "echo 41\n", 0644);
	scratch_put(YAML, OWN "port: 1\n", 0644);
	follow(true);
	web_ui_record_read(rooted_machine.root, &note);
	ck_assert(note.needs_action);
	ck_assert_ptr_nonnull(strstr(note.state, "has not loaded"));
	scratch_put("systemd/on/show." CCMGR_UNIT, "echo 42\n", 0644);
	follow(false);
	scratch_expect(NOTE, WEB_UI_FOLLOWS "\nconfirmed yes\nregistration open\n");
}

/* ccmgr.yaml as a list of instances, and the URL that each must have in the end. */
struct model {
	struct {
		char url[CCMGR_URL_MAX], own[CCMGR_URL_MAX];
	} at[32];
	size_t count;
	int single; /* -1: all are shown */
	uint64_t seed;
};

static size_t
pick(struct model *model, size_t count)
{
	model->seed = model->seed * 6364136223846793005U + 1442695040888963407U;
	return (size_t)(model->seed >> 33) % count;
}

/*
 * Writes the file as ccmgr does, or as people do: with flow style, quotes, comments and
 * Windows line ends.
 */
static void
model_write(struct model *model)
{
	static const char *const quotes[] = {"", "'", "\""};
	const char *end = pick(model, 3) ? "\n" : " # ändern?\r\n";
	bool is_flow = pick(model, 4) == 0;
	AUTO(text) file = {0};

	text_addf(
	    &file, "pool_visible: true%sinstances:%s%s", end, is_flow ? " [" : "", end);
	for (size_t i = 0; i < model->count; i++) {
		const char *url = model->at[i].url;
		const char *quote = quotes[is_flow || *url == '[' ? 1 + pick(model, 2)
								  : pick(model, 3)];

		if (is_flow)
			text_addf(&file, "  {xid: id%zu, url: %s%s%s},%s", i, quote,
			    url, quote, end);
		else
			text_addf(&file, "  - url: %s%s%s%s    xid: id%zu%s", quote,
			    url, quote, end, i, end);
	}
	text_addf(&file, "%s", is_flow ? "  ]\n" : "");
	if (model->single >= 0)
		text_addf(&file, "single_controller: id%d%s", model->single, end);
	scratch_put(YAML, file.data, 0640);
}

static void
model_read(struct model *model)
{
	AUTO(ccmgr_server) server = {0};

	ccmgr_server_read(&rooted_machine, &server);
	ck_assert_msg(!server.fault, "%s", text_string(&server.content));
	ck_assert_uint_eq(server.conf->count, model->count);
	for (size_t i = 0; i < model->count; i++)
		memcpy(model->at[i].url, server.conf->instances[i].url.text,
		    CCMGR_URL_MAX);
}

static void
model_set(struct model *model, size_t number)
{
	static const char *const urls[] = {"127.0.0.1:9501", "[::1]:9501",
	    "localhost:9501", "https://10.0.0.101:9501/", "cc1:9501", "192.0.2.9:9501",
	    "other.example.net:9501"};

	snprintf(model->at[number].own, CCMGR_URL_MAX, "%s",
	    urls[pick(model, COUNT_OF(urls))]);
	memcpy(model->at[number].url, model->at[number].own, CCMGR_URL_MAX);
}

static void
model_step(struct model *model)
{
	size_t kind = pick(model, 7);

	if (kind == 0)
		model_set(model, model->count++); /* ccmgradm addcontroller */
	else if (kind == 1)
		model_set(model, pick(model, model->count));
	else if (kind == 2)
		model->single = (int)pick(model, model->count + 1) - 1;
	else if (kind == 3)
		put_cluster(
		    FORMAT("follow = yes\nleader_port = %zu", 10004 + pick(model, 3)));
	model_write(model);
	follow(kind >= 3 && kind != 6);
	model_read(model);
}

/* Whatever happens between apply and remove, each instance ends with its own URL. */
TEST_EACH(always_undone, 40)
{
	struct model model = {.count = 1, .seed = (uint64_t)_i};

	model_set(&model, 0);
	for (int step = 0; step < 25; step++)
		model_step(&model);
	model_write(&model);
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	model_read(&model);
	FOR_EACH_IN (instance, &model)
		ck_assert_str_eq(instance->url, instance->own);
	scratch_expect(FORMER, NULL);
}

/* Without an edit in between, not a byte is different afterwards. */
TEST_EACH(undone_to_the_byte, 20)
{
	struct model model = {.count = 2, .single = _i % 2, .seed = (uint64_t)_i};
	AUTO(text) before = {0};

	model_set(&model, 0);
	model_set(&model, 1);
	model_write(&model);
	ck_assert_int_eq(file_read(scratch_path(YAML), FILE_LIMIT, &before), 0);
	follow(true);
	model_read(&model);
	if (!strstr(model.at[model.single].own, "192.") &&
	    !strstr(model.at[model.single].own, "other"))
		ck_assert_str_eq(model.at[model.single].url, "127.0.0.1:10001");
	ck_assert_int_eq(ccmgr_restore(&rooted_machine), 0);
	scratch_expect(YAML, before.data);
}

static const struct {
	const char *filler; /* ccmgr.yaml cannot be written while this exists */
	bool has_record, is_restored;
	enum apply_result result;
} removals[] = {
    {"root" CLUSTER_FILE_APPLIED, true, true, APPLY_DONE},
    {"root" CLUSTER_FILE_APPLIED, false, true, APPLY_DONE},
    {"root", true, false, APPLY_INCOMPLETE},
    {"root", false, false, APPLY_DONE},
};
static const char *filler;

static bool
has_space(void)
{
	AUTO_FREE char *staged = file_staged_name(YAML);

	return !scratch_has(staged) || !scratch_has(filler);
}

TEST_EACH(a_removal_from_a_full_disk_tries_again, COUNT_OF(removals))
{
	bool is_restored;

	scratch_put(YAML, OWN, 0640);
	follow(true);
	if (!removals[_i].has_record)
		unlink(scratch_path(FORMER));
	filler = removals[_i].filler;
	scratch_at_flush = has_space;
	ck_assert_int_eq(
	    apply_remove(&rooted_machine, &is_restored), removals[_i].result);
	ck_assert_int_eq(is_restored, removals[_i].is_restored);
	scratch_expect(YAML, is_restored ? OWN : LEADERS);
}
