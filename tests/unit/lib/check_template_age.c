/*
 * Administrators' templates: copies of every released version, unchanged and edited,
 * and what is said about them.
 */
#include "plan/template_age.h"

#include <ctype.h>
#include <dirent.h>
#include <glob.h>

#include "planned.h"
#include "scratch.h"
#include "unit.h"

#define TODAY "build/templates"

/* Typical edits: what is replaced, and by what. */
static const struct edit {
	const char *name, *from, *to;
} edits[] = {
    {"haproxy.cfg", "\terrorfile 503", "\toption forwardfor\n\terrorfile 503"},
    {"haproxy.cfg", "\tstats refresh 60s\n", ""},
    {"keepalived.conf", "\tstate BACKUP\n",
	"\tstate BACKUP\n\tnotify_master \"/usr/local/sbin/move-address\"\n"},
    {"keepalived.conf", "garp_master_refresh 1", "garp_master_refresh 10"},
    {"cmonha-ui-check.socket", "ListenStream={{check_port}}",
	"ListenStream=10.0.0.101:9201"},
    {"cmonha-ui-check.service", "--node {{name}}", "--node {{name}} --source rpc"},
    {"no-leader.http", " right now</h1>", ": call 555-0100</h1>"},
};

static void
put_own(const char *directory, const char *name, const struct edit *edit)
{
	char *path = format_string("%s/%s", directory, name);
	char *own = format_string("root/etc/cmonha-ui/templates/%s", name);
	struct text template = {0}, edited = {0};
	const char *at;

	ck_assert_int_eq(file_read(path, FILE_LIMIT, &template), 0);
	at = edit ? strstr(template.data, edit->from) : template.data;
	ck_assert_msg(at != NULL, "%s: %s", path, edit ? edit->from : "");
	text_addf(&edited, "%.*s%s%s", (int)(at - template.data), template.data,
	    edit ? edit->to : "", at + (edit ? strlen(edit->from) : 0));
	scratch_put(own, edited.data, 0644);
	text_free(&template);
	text_free(&edited);
	free(path);
	free(own);
}

/* Returns the words of the warning, without the text before and after them. */
static const char *
check(void)
{
	if (planned)
		planned_free(planned);
	planned = planned_make(
	    PLANNED_CLUSTER "[check]\nserver = systemd\n" PLANNED_NODES, "cc1");
	ck_assert_str_eq(text_string(&planned->problems.lines), "");
	template_age_check(&planned->plan, &planned->site, &planned->problems);
	ck_assert_uint_eq(planned->problems.errors, 0);
	return text_string(&planned->problems.lines);
}

static bool
are_alike(const char *directory, const char *other, const char *name)
{
	char *path = format_string("%s/%s", directory, name);
	char *other_path = format_string("%s/%s", other, name);
	struct text a = {0}, b = {0};
	bool is;

	ck_assert_int_eq(file_read(path, FILE_LIMIT, &a), 0);
	ck_assert_int_eq(file_read(other_path, FILE_LIMIT, &b), 0);
	is = text_equal(&a, &b);
	text_free(&a);
	text_free(&b);
	free(path);
	free(other_path);
	return is;
}

/* Checks a copy of that version's template, then the same with an edit. */
static void
expect_of(const char *directory, const char *version, const struct edit *edit)
{
	/* These lack only a comment, or the variable for the default VRRP version. */
	bool is_old = !are_alike(directory, TODAY, edit->name) &&
		      !(streq(edit->name, "keepalived.conf") &&
			  (streq(version, "0.12.0") || streq(version, "0.13.0")));
	char *unchanged = format_string("/%s: warning: is the unchanged template of "
					"version %s",
	    edit->name, version);
	char *edited = format_string(
	    "/%s: warning: was copied from version %s", edit->name, version);
	const char *said;

	put_own(directory, edit->name, NULL);
	said = check();
	ck_assert_msg(is_old ? strstr(said, unchanged) != NULL : !*said, "%s/%s: %s",
	    directory, edit->name, said);
	put_own(directory, edit->name, edit);
	said = check();
	ck_assert_msg(is_old ? strstr(said, edited) != NULL : !*said, "%s/%s: %s",
	    directory, edit->name, said);
	free(unchanged);
	free(edited);
}

START_TEST(copies)
{
	struct dirent **versions;
	int count = scandir("conf/released", &versions, NULL, versionsort);
	char *named = copy_string(TODAY); /* the newest version with the same text */
	int tried = 0;

	while (count-- > 0) {
		const char *version = versions[count]->d_name;
		char *directory = format_string("conf/released/%s", version);

		if (*version != '.') {
			if (!are_alike(directory, named, edits[_i].name)) {
				free(named);
				named = copy_string(directory);
			}
			expect_of(directory, strrchr(named, '/') + 1, &edits[_i]);
			tried++;
		}
		free(directory);
		free(versions[count]);
	}
	free(versions);
	free(named);
	ck_assert_int_ge(tried, 2);
	expect_of(TODAY, "", &edits[_i]);
}
END_TEST

/* The first version in NEWS.md is this one; those before it were released. */
START_TEST(every_release_is_known)
{
	struct text news = {0};
	const char *at;
	int count = 0;

	ck_assert_int_eq(file_read("NEWS.md", FILE_LIMIT, &news), 0);
	for (at = strstr(news.data, "\n## "); at && isdigit((unsigned char)at[4]);
	     at = strstr(at + 1, "\n## ")) {
		char *path = format_string(
		    "conf/released/%.*s", (int)strcspn(at + 4, " "), at + 4);

		ck_assert_msg(count++ == 0 || file_exists(path),
		    "%s: copy build/templates of that version there", path);
		free(path);
	}
	ck_assert_int_ge(count, 3);
	text_free(&news);
}
END_TEST

/* Each version's folder is complete, and no two files repeat each other. */
START_TEST(repeated_templates_are_links)
{
	json_t *seen = json_object();
	glob_t found;

	ck_assert_int_eq(glob("conf/released/*/*", 0, NULL, &found), 0);
	FOR_EACH (path, found.gl_pathv, found.gl_pathc) {
		AUTO(text) content = {0};
		struct stat status;

		ck_assert_msg(file_read(*path, FILE_LIMIT, &content) == 0,
		    "%s: cannot be read", *path);
		ck_assert_int_eq(lstat(*path, &status), 0);
		if (S_ISLNK(status.st_mode))
			continue;
		ck_assert_msg(!json_object_get(seen, content.data),
		    "%s: make it a link to the earlier file with this content", *path);
		json_object_set_new(seen, content.data, json_true());
	}
	globfree(&found);
	json_decref(seen);
}
END_TEST

/*
 * The warning uses the administrator's terms: it names the settings that the program
 * reading the file does not get.
 */
START_TEST(what_is_missing)
{
	const char *said;

	put_own("conf/released/0.1.0", "keepalived.conf", &edits[2]);
	said = check();
	ck_assert_ptr_nonnull(strstr(said, ", and lacks max_auto_priority, "));
	ck_assert_ptr_nonnull(strstr(said, ", down_timer_adverts, "));
	ck_assert_ptr_null(strstr(said, "garp_master_delay"));
	ck_assert_ptr_nonnull(
	    strstr(said, ": copy build/templates/keepalived.conf again, "));
	ck_assert_ptr_nonnull(
	    strstr(said, "\"diff conf/released/0.1.0/keepalived.conf "));
}
END_TEST

/* As text, 0.10.0 would come before 0.9.0. */
START_TEST(versions_are_ordered_by_number)
{
	AUTO_FREE char *released = copy_string(scratch_path("released"));
	char today[] = TODAY;
	const struct host_facts facts = {
	    .templates_packaged = today, .templates_released = released};
	AUTO_FREE char *version = NULL;

	scratch_put("released/0.1.0/xinetd", "same\n", 0644);
	scratch_put("released/0.10.0/xinetd", "same\n", 0644);
	scratch_put("released/0.9.0/xinetd", "same\n", 0644);
	version =
	    template_age_release(PATH("%s/0.1.0/xinetd", released), "xinetd", &facts);
	ck_assert_pstr_eq(version, "0.10.0");
}
END_TEST

START_TEST(own_work)
{
	scratch_put("root/etc/cmonha-ui/templates/keepalived.conf",
	    "# {{mark}}\nvrrp_instance x {\n\tinterface {{interface}}\n}\n", 0644);
	ck_assert_str_eq(check(), "");
	/* An empty template is as near to one version as to another. */
	scratch_put("root/etc/cmonha-ui/templates/keepalived.conf", "\n", 0644);
	ck_assert_str_eq(check(), "");
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("template_age");
	TCase *cases = tcase_create("template_age");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, rooted_begin, rooted_end);
	tcase_add_checked_fixture(cases, NULL, planned_end);
	tcase_add_loop_test(cases, copies, 0, sizeof(edits) / sizeof(edits[0]));
	tcase_add_test(cases, every_release_is_known);
	tcase_add_test(cases, repeated_templates_are_links);
	tcase_add_test(cases, what_is_missing);
	tcase_add_test(cases, versions_are_ordered_by_number);
	tcase_add_test(cases, own_work);
	suite_add_tcase(suite, cases);
	return suite;
}
