#include "preflight/vrrp_version.h"

#include "unit.h"

#define BUILD(version, options)                                                        \
	"Keepalived v" version " (08/21,2021)\n\nconfigure options: " options "\n"
#define LTO "--enable-json CFLAGS=-g -O2 -flto=auto -ffat-lto-objects"

static const struct {
	const char *output;
	bool is_faulty;
} builds[] = {{BUILD("2.2.4", LTO), true}, {BUILD("2.2.7", LTO), true},
    {BUILD("2.2.4", "--enable-lto"), true}, {"a warning\n" BUILD("2.1.5", LTO), true},
    {BUILD("2.2.8", LTO), false}, {BUILD("2.2.10", LTO), false},
    {BUILD("2.3.1", LTO), false}, {BUILD("2.2.7", "CFLAGS=-g -O2"), false},
    {BUILD("2.2.4", "CFLAGS=-fno-lto"), false}, {BUILD("", LTO), false}, {"", false}};

TEST_EACH(faulty_builds, COUNT_OF(builds))
{
	ck_assert_int_eq(
	    vrrp_version_is_faulty_build(builds[_i].output), builds[_i].is_faulty);
}
