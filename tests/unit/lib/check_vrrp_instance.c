#include "vrrp/vrrp_instance.h"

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

START_TEST(among_others)
{
	vrrp_instance_parse(full, &instance);
	ck_assert_int_eq(instance.router_id, 51);
	ck_assert_int_eq(instance.interval, 570);
	ck_assert_int_eq(instance.patience, 7);
	ck_assert_uint_eq(instance.peers.count, 1);
	ck_assert_uint_eq(instance.advertised.count, 2);
	ck_assert_uint_eq(instance.vips.count, 3);
}
END_TEST

static const char *const unusable[] = {"", "}\n}\n", PLAIN("$ADDRESS"),
    INSTANCE("DB", "virtual_router_id 51\n", "10.0.0.200"),
    INSTANCE("CMONHA_UI_51", "", "10.0.0.200"),
    INSTANCE("CMONHA_UI_51", "virtual_router_id 51\nadvert_int nan\n", "10.0.0.200")};

START_TEST(not_understood)
{
	vrrp_instance_parse(unusable[_i], &instance);
	ck_assert_uint_eq(instance.vips.count, 0);
}
END_TEST

START_TEST(advertisements)
{
	unsigned char packet[] = {
	    0x31, 51, 180, 2, 0, 35, 0, 0, 10, 0, 0, 201, 10, 0, 0, 200};
	/* Router ID, number of addresses, interval, an address. */
	static const int decisive[] = {1, 3, 5, 15};
	struct vrrp_advert advert;
	struct address peer, stranger;

	address_parse("10.0.0.2", &peer);
	address_parse("10.0.0.3", &stranger);
	vrrp_instance_parse(full, &instance);
	ck_assert(vrrp_instance_accepts(&instance, &peer, packet, 16, &advert));
	ck_assert(advert.priority == 180 && advert.interval == 350);
	ck_assert(!vrrp_instance_accepts(&instance, &stranger, packet, 16, &advert));
	ck_assert(!vrrp_instance_accepts(&instance, &peer, packet, 15, &advert));
	packet[decisive[_i]] = 0;
	ck_assert(!vrrp_instance_accepts(&instance, &peer, packet, 16, &advert));
}
END_TEST

/* The checksums are those that RFC 1071 gives with each family's pseudo-header. */
static const struct {
	const char *configuration, *peer;
	unsigned char header[8];
	size_t length;
} resignations[] = {
    {INSTANCE("CMONHA_UI_51",
	 "virtual_router_id 51\nadvert_int 0.35\nunicast_src_ip 10.0.0.1\n",
	 "10.0.0.200/24\n10.0.0.201"),
	"10.0.0.2", {0x31, 51, 0, 2, 0, 35, 0xa4, 0x93}, 16},
    {INSTANCE("CMONHA_UI_7",
	 "virtual_router_id 7\nadvert_int 3\nunicast_src_ip fd00::1\n", "fd00::200/64"),
	"fd00::2", {0x31, 7, 0, 1, 1, 44, 0xd4, 0x3d}, 24},
};

START_TEST(resignation)
{
	unsigned char packet[VRRP_ADVERT_MAX];
	struct vrrp_advert advert;
	struct address peer;
	size_t length;

	vrrp_instance_parse(resignations[_i].configuration, &instance);
	address_parse(resignations[_i].peer, &peer);
	length = vrrp_instance_resignation(&instance, &peer, packet);
	ck_assert_uint_eq(length, resignations[_i].length);
	ck_assert_mem_eq(packet, resignations[_i].header, 8);
	ck_assert(
	    vrrp_instance_accepts(&instance, &instance.own, packet, length, &advert));
	ck_assert(advert.priority == 0 && advert.interval == instance.interval);
}
END_TEST

/* A file that is written counts when keepalived loads it. */
START_TEST(as_loaded)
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
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("vrrp_instance");
	TCase *cases = tcase_create("vrrp_instance");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_test(cases, among_others);
	tcase_add_loop_test(
	    cases, not_understood, 0, sizeof(unusable) / sizeof(unusable[0]));
	tcase_add_loop_test(cases, advertisements, 0, 4);
	tcase_add_loop_test(cases, resignation, 0, 2);
	tcase_add_test(cases, as_loaded);
	suite_add_tcase(suite, cases);
	return suite;
}
