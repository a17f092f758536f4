#include <errno.h>

#include "base/file.h"
#include "descriptors.h"
#include "scratch.h"
#include "skip.h"
#include "unit.h"

static struct text
words(const char *string)
{
	struct text text = {0};

	text_addf(&text, "%s", string);
	return text;
}

TEST_CASE(file)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
}

TEST(reads_all)
{
	static const char bytes[] = "one\n\0two\xff";
	struct text content = words("kept,");

	scratch_put_bytes("file", bytes, sizeof(bytes) - 1, 0600);
	ck_assert_int_eq(file_read(scratch_path("file"), FILE_LIMIT, &content), 0);
	ck_assert_uint_eq(content.length, 5 + sizeof(bytes) - 1);
	ck_assert_mem_eq(content.data, "kept,one\n\0two\xff", content.length + 1);
	text_free(&content);
}

TEST(reads_nothing)
{
	struct text content = {0};

	scratch_put("empty", "", 0600);
	ck_assert_int_eq(file_read(scratch_path("empty"), FILE_LIMIT, &content), 0);
	ck_assert_str_eq(content.data, "");
	text_free(&content);
}

/* One byte on both sides of the limit; the limit is on the file, not on the text. */
TEST(read_limit)
{
	struct text content = words("kept");

	scratch_put("file", "123456789", 0600);
	ck_assert_int_eq(file_read(scratch_path("file"), 9, &content), 0);
	ck_assert_str_eq(content.data, "kept123456789");
	errno = 0;
	ck_assert_int_eq(file_read(scratch_path("file"), 8, &content), -1);
	ck_assert_int_eq(errno, EFBIG);
	ck_assert_str_eq(content.data, "kept123456789");
	ck_assert_uint_eq(content.length, 13);
	text_free(&content);
}

static int
read_error(const char *name)
{
	struct text content = words("kept");
	int result = file_read(scratch_path(name), FILE_LIMIT, &content);
	int error = errno;

	ck_assert_str_eq(content.data, "kept");
	text_free(&content);
	return result < 0 ? error : 0;
}

TEST(read_refuses)
{
	scratch_put("file", "", 0600);
	ck_assert_int_eq(mkdir(scratch_path("directory"), 0755), 0);
	ck_assert_int_eq(mkfifo(scratch_path("fifo"), 0600), 0);
	ck_assert_int_eq(symlink("loop", scratch_path("loop")), 0);
	ck_assert_int_eq(read_error("missing"), ENOENT);
	ck_assert_int_eq(read_error("file/below"), ENOTDIR);
	ck_assert_int_eq(read_error("directory"), EISDIR);
	ck_assert_int_eq(read_error("fifo"), EISDIR);
	ck_assert_int_eq(read_error("loop"), ELOOP);
}

TEST(same)
{
	struct text a = {0}, b = {0};

	ck_assert(text_equal(&a, &b));
	text_add_bytes(&a, "x\0y", 3);
	ck_assert(!text_equal(&a, &b));
	text_add_bytes(&b, "x\0z", 3);
	ck_assert(!text_equal(&a, &b));
	b.data[2] = 'y';
	ck_assert(text_equal(&a, &b));
	text_add_bytes(&b, "", 1);
	ck_assert(!text_equal(&a, &b));
	text_free(&a);
	text_free(&b);
}

static const struct {
	const char *target, *staged;
} names[] = {
    {"/etc/services", "/etc/.services.cmonha-new"},
    {"/services", "//.services.cmonha-new"},
    {"services", "./.services.cmonha-new"},
    {"a/b.conf", "a/.b.conf.cmonha-new"},
};

TEST_EACH(staged_name, COUNT_OF(names))
{
	char *staged = file_staged_name(names[_i].target);

	ck_assert_str_eq(staged, names[_i].staged);
	free(staged);
}

TEST(writes)
{
	struct text content = words("secret\n");

	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0640), 0);
	scratch_expect("f", "secret\n");
	ck_assert_int_eq(scratch_mode("f"), 0640);
	/* Shorter than before, another mode: nothing of the old one stays. */
	content.length = 3;
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0400), 0);
	scratch_expect("f", "sec");
	ck_assert_int_eq(scratch_mode("f"), 0400);
	text_free(&content);
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), 0);
	scratch_expect("f", "");
}

TEST(mode_defies_umask)
{
	struct text content = words("x");

	umask(0777);
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), 0);
	umask(022);
	ck_assert_int_eq(scratch_mode("f"), 0644);
	text_free(&content);
}

/* A link that someone put there is replaced; what it points to is not touched. */
TEST(write_follows_no_link)
{
	struct text content = words("new");
	struct stat status;

	scratch_put("precious", "old", 0600);
	ck_assert_int_eq(symlink("precious", scratch_path("f")), 0);
	ck_assert_int_eq(symlink("precious", scratch_path(".f.cmonha-new")), 0);
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), 0);
	scratch_expect("precious", "old");
	ck_assert_int_eq(lstat(scratch_path("f"), &status), 0);
	ck_assert(S_ISREG(status.st_mode));
	text_free(&content);
}

TEST(write_gives_owner)
{
	struct text content = words("x");
	struct stat status;

	if (geteuid() != 0) {
		skip_test("only root can change the owner of a file");
		text_free(&content);
		return;
	}
	ck_assert_int_eq(
	    file_replace_as(scratch_path("f"), &content, 04711, 12, 34), 0);
	ck_assert_int_eq(stat(scratch_path("f"), &status), 0);
	ck_assert_uint_eq(status.st_uid, 12);
	ck_assert_uint_eq(status.st_gid, 34);
	ck_assert_int_eq(scratch_mode("f"), 04711);
	text_free(&content);
}

/* The links of user 12, in a directory of that user, lead to what is root's. */
static bool
plant_links(void)
{
	if (geteuid() != 0) {
		skip_test("only root can give a link to another account");
		return false;
	}
	scratch_put("roots/precious", "old", 0600);
	scratch_put("theirs/own", "theirs", 0600);
	ck_assert_int_eq(symlink("../roots", scratch_path("theirs/directory")), 0);
	ck_assert_int_eq(symlink("../roots/precious", scratch_path("theirs/file")), 0);
	ck_assert_int_eq(symlink("own", scratch_path("theirs/harmless")), 0);
	ck_assert_int_eq(symlink("theirs/directory", scratch_path("indirect")), 0);
	ck_assert_int_eq(symlink("theirs/../roots", scratch_path("trusted")), 0);
	FOR_EACH_WORD (name, ". own directory file harmless", " ")
		ck_assert_int_eq(
		    lchown(scratch_path(PATH("theirs/%s", name)), 12, 12), 0);
	return true;
}

static const char *const planted[] = {"theirs/directory", "indirect"};

TEST_EACH(root_writes_by_no_link_of_another_account, COUNT_OF(planted))
{
	const char *way = planted[_i];
	AUTO(text) content = words("new");

	if (!plant_links())
		return;
	ck_assert_int_eq(
	    file_replace(scratch_path(PATH("%s/precious", way)), &content, 0644), -1);
	ck_assert_int_eq(
	    file_replace_link(scratch_path(PATH("%s/precious", way)), "x"), -1);
	ck_assert_int_eq(file_rename(scratch_path("theirs/own"),
			     scratch_path(PATH("%s/precious", way))),
	    -1);
	ck_assert_int_eq(file_remove(scratch_path(PATH("%s/precious", way))), -1);
	ck_assert_int_eq(file_make_directories(scratch_path(PATH("%s/new", way))), -1);
	ck_assert(!scratch_has("roots/new"));
	scratch_expect("roots/precious", "old");
	ck_assert_int_eq(file_replace(scratch_path("theirs/own"), &content, 0644), 0);
	ck_assert_int_eq(
	    file_replace(scratch_path("trusted/precious"), &content, 0644), 0);
	scratch_expect("roots/precious", "new");
}

TEST(link_of_an_account_gives_root_only_files_of_that_account)
{
	AUTO(text) content = {0}, why = {0};

	if (!plant_links())
		return;
	FOR_EACH_WORD (
	    name, "theirs/file theirs/directory/precious indirect/precious", " ")
		ck_assert_int_eq(
		    file_read_or_explain(scratch_path(name), &content, &why), -1);
	ck_assert_ptr_nonnull(
	    strstr(why.data, "theirs/file is a link of the account with user ID 12"));
	ck_assert_int_eq(
	    file_read_or_explain(scratch_path("theirs/harmless"), &content, &why), 0);
	ck_assert_int_eq(
	    file_read_or_explain(scratch_path("trusted/precious"), &content, &why), 0);
	ck_assert_str_eq(content.data, "theirsold");
}

TEST_EACH(root_reads_lists_and_deletes_by_no_link_of_another_account, COUNT_OF(planted))
{
	AUTO_FREE char *refused = NULL, *listed = NULL;
	AUTO(text) content = {0};

	if (!plant_links())
		return;
	ck_assert_int_eq(
	    file_read(scratch_path("theirs/file"), FILE_LIMIT, &content), -1);
	ck_assert_int_eq(errno, EPERM);
	refused = file_list(scratch_path(planted[_i]));
	ck_assert_str_eq(refused, "");
	listed = file_list(scratch_path("trusted"));
	ck_assert_str_eq(listed, "precious/");
	file_remove_tree(scratch_path(PATH("%s/precious", planted[_i])));
	scratch_put("theirs/deep/er/file", "", 0600);
	file_remove_tree(scratch_path("theirs"));
	ck_assert(!scratch_has("theirs"));
	scratch_expect("roots/precious", "old");
}

/* A shell passes a here-document in this way. */
TEST(deleted_file_is_read_by_its_descriptor)
{
	AUTO(text) content = {0};
	AUTO_CLOSE int fd = -1;

	scratch_put("deleted", "text", 0600);
	fd = file_open(scratch_path("deleted"), 0);
	file_remove_tree(scratch_path("deleted"));
	file_read(PATH("/proc/self/fd/%d", fd), FILE_LIMIT, &content);
	ck_assert_str_eq(text_string(&content), "text");
}

TEST(lock_is_closed_to_others_and_has_one_holder)
{
	AUTO_CLOSE int lock = -1;

	scratch_put("lock", "", 0644);
	lock = file_lock(scratch_path("lock"));
	ck_assert_int_ge(lock, 0);
	ck_assert_int_eq(scratch_mode("lock"), 0600);
	ck_assert_int_eq(file_lock(scratch_path("lock")), -1);
	ck_assert_int_eq(errno, EWOULDBLOCK);
}

TEST(write_fails)
{
	struct text content = words("x");

	scratch_put("file", "", 0600);
	ck_assert_int_eq(mkdir(scratch_path("directory"), 0755), 0);
	ck_assert_int_eq(
	    file_replace_as(scratch_path("missing/f"), &content, 0644, 0, 0), -1);
	ck_assert_int_eq(
	    file_replace_as(scratch_path("file/f"), &content, 0644, 0, 0), -1);
	ck_assert_int_eq(
	    file_replace_as(scratch_path("directory"), &content, 0644, 0, 0), -1);
	ck_assert(!scratch_has("missing"));
	ck_assert(scratch_has("directory"));
	text_free(&content);
}

TEST(moves)
{
	scratch_put("a", "new", 0640);
	scratch_put("b", "old", 0600);
	ck_assert_int_eq(file_rename(scratch_path("a"), scratch_path("b")), 0);
	scratch_expect("a", NULL);
	scratch_expect("b", "new");
	ck_assert_int_eq(scratch_mode("b"), 0640);
	ck_assert_int_eq(file_rename(scratch_path("a"), scratch_path("b")), -1);
	scratch_expect("b", "new");
	ck_assert_int_eq(file_rename(scratch_path("b"), scratch_path("no/b")), -1);
	scratch_expect("b", "new");
}

TEST(removes)
{
	scratch_put("a", "x", 0600);
	ck_assert_int_eq(mkdir(scratch_path("directory"), 0755), 0);
	ck_assert_int_eq(symlink("directory", scratch_path("link")), 0);
	ck_assert_int_eq(file_remove(scratch_path("a/below")), 0);
	ck_assert_int_eq(file_remove(scratch_path("a")), 0);
	scratch_expect("a", NULL);
	ck_assert_int_eq(file_remove(scratch_path("a")), 0);
	ck_assert_int_eq(file_remove(scratch_path("no/where")), 0);
	ck_assert_int_eq(file_remove(scratch_path("link")), 0);
	ck_assert(!scratch_has("link"));
	ck_assert_int_eq(file_remove(scratch_path("directory")), -1);
	ck_assert(scratch_has("directory"));
}

/* What cannot be found out is no reason to treat a file as missing. */
TEST(exists)
{
	scratch_put("a", "x", 0600);
	ck_assert_int_eq(symlink("a", scratch_path("link")), 0);
	ck_assert_int_eq(symlink("nothing", scratch_path("dangling")), 0);
	ck_assert_int_eq(symlink("loop", scratch_path("loop")), 0);
	ck_assert(file_exists(scratch_path("a")));
	ck_assert(file_exists(scratch_path("link")));
	ck_assert(file_exists(scratch_path("loop")));
	ck_assert(!file_exists(scratch_path("dangling")));
	ck_assert(!file_exists(scratch_path("no/where")));
	ck_assert(!file_exists(scratch_path("a/below")));
}

TEST(replaces)
{
	struct text content = words("new");

	scratch_put("f", "old", 0600);
	ck_assert_int_eq(link(scratch_path("f"), scratch_path("other-name")), 0);
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), 0);
	scratch_expect("f", "new");
	scratch_expect("other-name", "old");
	ck_assert_int_eq(scratch_mode("f"), 0644);
	ck_assert(!scratch_has(".f.cmonha-new"));
	text_free(&content);
}

TEST(replace_fails_cleanly)
{
	struct text content = words("new");

	/* The staged file can be written, and cannot be moved over a directory. */
	ck_assert_int_eq(mkdir(scratch_path("f"), 0755), 0);
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), -1);
	ck_assert(!scratch_has(".f.cmonha-new"));
	ck_assert_int_eq(file_replace(scratch_path("no/f"), &content, 0644), -1);
	ck_assert_int_eq(file_replace("", &content, 0644), -1);
	text_free(&content);
}

/* First the content, then the name: each is on the disk before the next step. */
TEST(flushes)
{
	struct text content = words("new");

	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), 0);
	ck_assert_int_eq(scratch_flushes, 2);
	ck_assert_int_eq(file_rename(scratch_path("f"), scratch_path("g")), 0);
	ck_assert_int_eq(scratch_flushes, 3);
	ck_assert_int_eq(file_remove(scratch_path("g")), 0);
	ck_assert_int_eq(scratch_flushes, 4);
	text_free(&content);
}

static bool
discard_meanwhile(void)
{
	return file_discard_abandoned(scratch_path(".f.cmonha-new")) == 0;
}

TEST(only_abandoned_files_are_discarded)
{
	AUTO(text) content = words("new");

	scratch_put(".f.cmonha-new", "secret", 0600);
	ck_assert(discard_meanwhile());
	ck_assert(!scratch_has(".f.cmonha-new"));
	scratch_at_flush = discard_meanwhile;
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0600), 0);
	scratch_at_flush = NULL;
	scratch_expect("f", "new");
}

TEST(disk_fails)
{
	struct text content = words("new");
	int before = descriptors_count();

	scratch_put("g", "old", 0644);
	scratch_disk_fails = true;
	ck_assert_int_eq(file_replace(scratch_path("f"), &content, 0644), -1);
	ck_assert(!scratch_has("f"));
	ck_assert_int_eq(file_replace(scratch_path("g"), &content, 0644), -1);
	scratch_expect("g", "old");
	ck_assert(!scratch_has(".g.cmonha-new"));
	ck_assert_int_eq(descriptors_count(), before);
	text_free(&content);
}

TEST(makes_directories)
{
	struct stat status;

	ck_assert_int_eq(file_make_directories(scratch_path("a/b//c")), 0);
	ck_assert_int_eq(scratch_mode("a/b/c"), 0755);
	ck_assert_int_eq(chmod(scratch_path("a/b"), 0700), 0);
	ck_assert_int_eq(file_make_directories(scratch_path("a/b/c/d/")), 0);
	ck_assert_int_eq(scratch_mode("a/b"), 0700);
	ck_assert_int_eq(stat(scratch_path("a/b/c/d"), &status), 0);
	ck_assert(S_ISDIR(status.st_mode));
	scratch_put("file", "x", 0600);
	ck_assert_int_eq(file_make_directories(scratch_path("file/below")), -1);
	scratch_expect("file", "x");
}

TEST(makes_relative_directories)
{
	ck_assert_int_eq(chdir(scratch), 0);
	ck_assert_int_eq(file_make_directories("x"), 0);
	ck_assert_int_eq(file_make_directories("y/z"), 0);
	ck_assert_int_eq(file_make_directories("."), 0);
	ck_assert_int_eq(file_make_directories("/"), 0);
	ck_assert_int_eq(file_make_directories(""), 0);
	ck_assert(scratch_has("x"));
	ck_assert(scratch_has("y/z"));
}
