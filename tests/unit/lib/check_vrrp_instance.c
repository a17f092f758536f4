#include "vrrp/vrrp_instance.h"

#include "base/macros.h"
#include "scratch.h"
#include "unit.h"
#include "vrrp/vrrp_directory.h"

#define INSTANCE(name, keys, vip)                                                      \
	"vrrp_instance " name " {\n" keys "virtual_ipaddress {\n" vip "\n}\n}\n"
#define PLAIN(vip) INSTANCE("CMONHA_UI_51", "virtual_router_id 51\n", vip)

static struct vrrp_instance instance, other;

static const char full[] =
    "vrrp_instance DB {\nvirtual_router_id 9\n}\n"
    "vrrp_instance CMONHA_UI_51 {\n"
    "\tvirtual_router_id 51 # not }\n\tadvert_int 0.57\n\tdown_timer_adverts 7\n"
    "\tunicast_peer {\n\t\t10.0.0.2 min_ttl 255\n\t}\n"
    "\tvirtual_ipaddress {\n\t\t10.0.0.200/24\n\t\t10.0.0.201 dev eth1\n\t}\n"
    "\tvirtual_ipaddress_excluded {\n\t\tfd00::200/64\n\t}\n}\n"
    "vrrp_instance MAIL {\nvirtual_router_id 10\n}\n";

TEST_CASE(vrrp_instance)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
}

TEST(among_others)
{
	vrrp_instance_parse(full, &instance);
	ck_assert_int_eq(instance.router_id, 51);
	ck_assert_int_eq(instance.interval, 570);
	ck_assert_int_eq(instance.missed_adverts, 7);
	ck_assert_uint_eq(instance.peers.count, 1);
	ck_assert_uint_eq(instance.advertised.count, 2);
	ck_assert_uint_eq(instance.vips.count, 3);
}

static const char *const unusable[] = {"", "}\n}\n", PLAIN("$ADDRESS"),
    INSTANCE("DB", "virtual_router_id 51\n", "10.0.0.200"),
    INSTANCE("CMONHA_UI_51", "", "10.0.0.200"),
    INSTANCE("CMONHA_UI_51", "virtual_router_id 51\nadvert_int nan\n", "10.0.0.200")};

TEST_EACH(not_understood, COUNT_OF(unusable))
{
	vrrp_instance_parse(unusable[_i], &instance);
	ck_assert_uint_eq(instance.vips.count, 0);
}

#define GLOBAL_3  "global_defs {\nvrrp_version 3\n}\n"
#define WITH(key) INSTANCE("CMONHA_UI_51", "virtual_router_id 51\n" key, "10.0.0.200")

static const struct {
	const char *configuration;
	int version;
} versions[] = {{WITH("version 2\n"), 2}, {WITH("version 3\n"), 3}, {WITH(""), 2},
    {WITH("# version 3\n"), 2}, {GLOBAL_3 WITH(""), 3},
    {GLOBAL_3 WITH("version 2\n"), 2},
    {"vrrp_instance DB {\nversion 3\n}\n" WITH(""), 2}, {PLAIN("fd00::200"), 3}};

TEST_EACH(version_as_keepalived_chooses_it, COUNT_OF(versions))
{
	vrrp_instance_parse(versions[_i].configuration, &instance);
	ck_assert_int_eq(instance.version, versions[_i].version);
}

/* A file that is written counts when keepalived loads it. */
TEST(as_loaded)
{
	scratch_put("etc/cmonha-ui/keepalived.conf", PLAIN("10.0.0.200"), 0644);
	vrrp_read_instance(scratch, &instance);
	vrrp_make_fifo(scratch);
	ck_assert_int_eq(vrrp_instance_stamp(scratch), 0);
	vrrp_keep_instance(scratch);
	ck_assert_int_ne(vrrp_instance_stamp(scratch), 0);
	scratch_put("etc/cmonha-ui/keepalived.conf", PLAIN("10.0.0.201"), 0644);
	vrrp_read_instance(scratch, &other);
	ck_assert(!vrrp_instance_moves(&instance, &other));
	vrrp_keep_instance(scratch);
	vrrp_read_instance(scratch, &other);
	ck_assert(vrrp_instance_moves(&instance, &other));
	vrrp_instance_parse(full, &other);
	ck_assert(!vrrp_instance_moves(&instance, &other));
}
