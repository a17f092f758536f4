/*
 * The macros that all sources rely on, where they could go wrong unnoticed.
 */
#include <fcntl.h>

#include "base/file.h"
#include "base/member.h"
#include "unit.h"

TEST(closing_keeps_errno)
{
	int number;

	{
		AUTO_CLOSE int fd = open("/dev/null", O_RDONLY), closed = dup(fd);

		ck_assert_int_eq(close(closed), 0);
		number = fd;
		errno = EXDEV;
	}
	ck_assert(errno == EXDEV);
	ck_assert_int_eq(fcntl(number, F_GETFD), -1);
}

/* If the path were cut anywhere, it would name the root directory. */
TEST(long_path_names_nothing)
{
	char slashes[2 * PATH_MAX] = "";

	memset(slashes, '/', sizeof(slashes) - 1);
	ck_assert(access(BELOW(slashes, "/absent"), F_OK) < 0 && errno == ENAMETOOLONG);
}

TEST(items_with_break_and_continue)
{
	json_auto_t *list = json_pack("[i, i, i, i, i]", 1, 2, 4, 8, 16);
	json_int_t sum = 0;

	FOR_EACH_ITEM (item, list) {
		if (json_integer_value(item) == 2)
			continue;
		if (json_integer_value(item) == 8)
			break;
		sum += json_integer_value(item);
	}
	ck_assert_int_eq(sum, 5);
}

TEST(lines_and_words)
{
	AUTO(text) seen = {0};

	FOR_EACH_LINE (line, " a,, b\n\nc") {
		FOR_EACH_WORD (word, line, ", ")
			text_addf(&seen, "<%s>", word);
		text_addf(&seen, "|");
	}
	ck_assert_str_eq(text_string(&seen), "<a><b>||<c>|");
}
