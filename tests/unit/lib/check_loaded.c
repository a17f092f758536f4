/*
 * Lines as the kernel writes them, taken from HAProxy before and after an upgrade.
 */
#include "base/loaded.h"

#include <stdlib.h>
#include <string.h>

#include "unit.h"

#define CODE(path)  "55e2a1c2b000-55e2a1e4d000 r-xp 00032000 00:38 4242 " path "\n"
#define DATA(path)  "7f0b3a000000-7f0b3a021000 r--p 00000000 00:38 4243 " path "\n"
#define HEAP        "55e2a3000000-55e2a3100000 rw-p 00000000 00:00 0     [heap]\n"
#define ANONYMOUS   "7f0b3b000000-7f0b3b100000 rwxp 00000000 00:00 0 \n"
#define LIBSSL      "/usr/lib/x86_64-linux-gnu/libssl.so.3"
#define REPLACED(p) p " (deleted)"

static void
expect(const char *lines, const char *path)
{
	struct text maps = {0};
	char *found;

	text_add_bytes(&maps, lines, strlen(lines));
	found = loaded_find_replaced(&maps);
	if (path) {
		ck_assert_ptr_nonnull(found);
		ck_assert_str_eq(found, path);
	} else {
		ck_assert_ptr_null(found);
	}
	free(found);
	text_free(&maps);
}

TEST(nothing_replaced)
{
	expect("", NULL);
	expect(
	    CODE("/usr/sbin/haproxy") HEAP ANONYMOUS CODE(
		LIBSSL) "7ffc8a1fe000-7ffc8a200000 r-xp 00000000 00:00 0     [vdso]\n",
	    NULL);
}

TEST(replaced)
{
	expect(CODE(REPLACED("/usr/sbin/haproxy")) HEAP, "/usr/sbin/haproxy");
	expect(CODE("/usr/sbin/haproxy") HEAP ANONYMOUS CODE(REPLACED(LIBSSL)), LIBSSL);
	expect(CODE(REPLACED("/lib/x86_64-linux-gnu/libc.so.6")),
	    "/lib/x86_64-linux-gnu/libc.so.6");
	/* The last line may have no end. */
	expect("55e2a1c2b000-55e2a1e4d000 r-xp 00032000 00:38 42 /opt/a b (deleted)",
	    "/opt/a b");
}

/* A locale archive, memory of a compiler of regular expressions, shared memory. */
TEST(not_a_program)
{
	expect(DATA(REPLACED("/usr/lib/locale/locale-archive"))
		   CODE(REPLACED("/memfd:jit")) CODE(REPLACED("/dev/zero"))
		       CODE(REPLACED("/SYSV00000000")) CODE(REPLACED("/tmp/jit")),
	    NULL);
	expect(CODE("/usr/(deleted)") CODE("/usr/a (deleted) b"), NULL);
	expect("r-xp\n/usr/a (deleted)\n\n - /usr/a (deleted)\n", NULL);
}

TEST(own_process)
{
	ck_assert(!loaded_is_replaced());
}
