#include "vrrp/vrrp_advert.h"

#include "base/macros.h"
#include "unit.h"

#define INSTANCE(keys, vips)                                                           \
	"vrrp_instance CMONHA_UI_51 {\nvirtual_router_id 51\n" keys                    \
	"virtual_ipaddress {\n" vips "\n}\n}\n"
#define VIPS  "10.0.0.200/24\n10.0.0.201"
#define PEERS "unicast_peer {\n10.0.0.2\n}\n"
#define V2    INSTANCE("version 2\n" PEERS, VIPS)
#define V3    INSTANCE("version 3\nadvert_int 0.35\n" PEERS, VIPS)

static struct vrrp_instance instance;
static struct vrrp_packet packet;
static struct vrrp_advert advert;

/* These headers are sent from 10.0.0.2 to 10.0.0.1, and both virtual IPs follow. */
static const struct row {
	const char *configuration;
	unsigned char header[8];
	enum vrrp_reception reception;
} rows[] = {
    /* Checksums with the pseudo-header, with the multicast group in it, and without it.
     */
    {V3, {0x31, 51, 180, 2, 0, 35, 0xf0, 0x92}, VRRP_ACCEPTED},
    {V3, {0x31, 51, 180, 2, 0, 35, 0x1a, 0x81}, VRRP_ACCEPTED},
    {V3, {0x31, 51, 180, 2, 0, 35, 0x05, 0x16}, VRRP_ACCEPTED},
    {V2, {0x21, 51, 180, 2, 0, 1, 0x15, 0x38}, VRRP_ACCEPTED},
    /* Wrong checksums, one of them right for another receiver. */
    {V3, {0x31, 51, 180, 2, 0, 35, 0x12, 0x34}, VRRP_WRONG_CHECKSUM},
    {V3, {0x31, 51, 180, 2, 0, 35, 0xf0, 0x90}, VRRP_WRONG_CHECKSUM},
    {V2, {0x21, 51, 180, 2, 0, 1, 0x00, 0xad}, VRRP_DROPPED},
    /* The other version. */
    {V3, {0x21, 51, 180, 2, 0, 1, 0x15, 0x38}, VRRP_DROPPED},
    {V2, {0x31, 51, 180, 2, 0, 1, 0x05, 0x38}, VRRP_DROPPED},
    /* Another interval, and none. */
    {V3, {0x31, 51, 180, 2, 0, 100, 0xf0, 0x51}, VRRP_ACCEPTED},
    {V2, {0x21, 51, 180, 2, 0, 2, 0x15, 0x37}, VRRP_DROPPED},
    {V3, {0x31, 51, 180, 2, 0, 0, 0xf0, 0xb5}, VRRP_DROPPED},
    /* Another type, router ID and number of addresses. */
    {V3, {0x32, 51, 180, 2, 0, 35, 0xef, 0x92}, VRRP_DROPPED},
    {V3, {0x31, 52, 180, 2, 0, 35, 0xf0, 0x91}, VRRP_DROPPED},
    {V3, {0x31, 51, 180, 1, 0, 35, 0xf0, 0x93}, VRRP_DROPPED},
    /* Another cluster's wrong checksum is not reported. */
    {V3, {0x31, 52, 180, 2, 0, 35, 0x12, 0x34}, VRRP_DROPPED},
};

static void
receive(const struct row *row)
{
	static const unsigned char vips[] = {10, 0, 0, 201, 10, 0, 0, 200};

	vrrp_instance_parse(row->configuration, &instance);
	packet = (struct vrrp_packet){.length = row->header[0] == 0x21 ? 24 : 16};
	address_parse("10.0.0.2", &packet.sender);
	address_parse("10.0.0.1", &packet.destination);
	memcpy(packet.bytes, row->header, sizeof(row->header));
	memcpy(packet.bytes + sizeof(row->header), vips, sizeof(vips));
}

TEST_EACH(reception, COUNT_OF(rows))
{
	receive(&rows[_i]);
	ck_assert_int_eq(
	    vrrp_advert_read(&instance, &packet, &advert), rows[_i].reception);
}

TEST(fields)
{
	receive(&rows[0]);
	vrrp_advert_read(&instance, &packet, &advert);
	ck_assert(advert.priority == 180 && advert.interval == 350);
	receive(&rows[3]);
	vrrp_advert_read(&instance, &packet, &advert);
	ck_assert(advert.priority == 180 && advert.interval == 1000);
}

/* The first four rows are accepted as they are. */
TEST_EACH(stranger_short_packet_or_other_address, 4)
{
	receive(&rows[_i]);
	address_parse("10.0.0.3", &packet.sender);
	ck_assert_int_eq(vrrp_advert_read(&instance, &packet, &advert), VRRP_DROPPED);
	receive(&rows[_i]);
	packet.length--;
	ck_assert_int_eq(vrrp_advert_read(&instance, &packet, &advert), VRRP_DROPPED);
	receive(&rows[_i]);
	packet.bytes[15] = 0;
	ck_assert_int_eq(vrrp_advert_read(&instance, &packet, &advert), VRRP_DROPPED);
}

/* The checksums are those of RFC 1071, in version 3 with each family's pseudo-header.
 */
static const struct {
	const char *configuration, *peer;
	unsigned char header[8];
	size_t length;
} resignations[] = {
    {INSTANCE("version 3\nadvert_int 0.35\nunicast_src_ip 10.0.0.1\n", VIPS),
	"10.0.0.2", {0x31, 51, 0, 2, 0, 35, 0xa4, 0x93}, 16},
    {INSTANCE(
	 "virtual_router_id 7\nadvert_int 3\nunicast_src_ip fd00::1\n", "fd00::200/64"),
	"fd00::2", {0x31, 7, 0, 1, 1, 44, 0xd4, 0x3d}, 24},
    {INSTANCE("version 2\nadvert_int 3\nunicast_src_ip 10.0.0.1\n", VIPS), "10.0.0.2",
	{0x21, 51, 0, 2, 0, 3, 0xc9, 0x36}, 24},
};

TEST_EACH(resignation, COUNT_OF(resignations))
{
	vrrp_instance_parse(resignations[_i].configuration, &instance);
	packet.sender = instance.own;
	address_parse(resignations[_i].peer, &packet.destination);
	packet.length =
	    vrrp_advert_write_resignation(&instance, &packet.destination, packet.bytes);
	ck_assert_uint_eq(packet.length, resignations[_i].length);
	ck_assert_mem_eq(packet.bytes, resignations[_i].header, 8);
	ck_assert_int_eq(vrrp_advert_read(&instance, &packet, &advert), VRRP_ACCEPTED);
	ck_assert(advert.priority == 0 && advert.interval == instance.interval);
}
