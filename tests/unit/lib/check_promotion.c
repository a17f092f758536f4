/* Which applies make a node the latest primary, and whom that concerns. */
#include "host/promotion.h"

#include "parsed.h"
#include "scratch.h"

#define PROXY     "roles = proxy\n"
#define PRIMARY   VIP CC1 CC2 PROXY
#define SECONDARY VIP CC1 PROXY CC2
#define BOTH      VIP CC1 CC2 "[check]\nquorum = no\n"

static const struct {
	const char *before, *after; /* the cluster files of cc1 */
	bool is_promoted;
} applies[] = {
    {SECONDARY, PRIMARY, true},
    /* A switch in two edits leads through a file with two controllers. */
    {BOTH, PRIMARY, true},
    {PRIMARY, VIP CC1 "priority = 201\n" CC2 PROXY, true},
    {PRIMARY, PRIMARY "[ui]\nfollow = yes\n", false},
    {SECONDARY, BOTH, false},
    {NULL, PRIMARY, false},
};

TEST_CASE(promotion)
{
	tcase_add_unchecked_fixture(tcase, scratch_create, scratch_remove);
	tcase_add_checked_fixture(tcase, scratch_empty, NULL);
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(becoming_the_only_controller_is_recorded, COUNT_OF(applies))
{
	AUTO_FREE struct applied *before = allocate(sizeof(*before));

	ck_assert_int_eq(file_make_parents(BELOW(scratch, PROMOTION_FILE)), 0);
	if (applies[_i].before) {
		ck_assert_int_eq(parsed_from(applies[_i].before), 0);
		before->cluster = *parsed_cluster;
		before->self = before->cluster.nodes;
	}
	ck_assert_int_eq(parsed_from(applies[_i].after), 0);
	promotion_note(scratch, parsed_cluster, parsed_cluster->nodes, before);
	ck_assert_int_eq(
	    promotion_read(scratch, parsed_cluster, parsed_cluster->nodes) > 0,
	    applies[_i].is_promoted);
}

#define VIPS(list) "[cluster]\nvip = " list "\n"

static const struct {
	const char *of_cc1, *of_cc2; /* the cluster files of the two primaries */
	bool is_replaced;
} sites[] = {
    {PRIMARY, SECONDARY, true},
    {PRIMARY, VIP CC2, true},
    {PRIMARY, VIPS("10.0.0.201, 10.0.0.200") CC1 PROXY CC2, true},
    {PRIMARY, VIPS("10.0.0.201") CC2, false},
    {PRIMARY, VIPS("10.0.0.201") CC1 PROXY CC2, false},
    {PRIMARY, VIPS("none") CC2, false},
    {VIPS("none") CC1 CC2 PROXY, VIPS("none") CC1 PROXY CC2, true},
    {VIPS("none") CC1 CC2 PROXY, VIPS("none") CC2, false},
    {VIPS("none") CC1 CC2 PROXY, VIP CC2, false},
};

TEST_EACH(a_node_that_has_left_replaces_nobody, COUNT_OF(sites))
{
	struct address named;

	ck_assert_int_eq(parsed_from(sites[_i].of_cc1), 0);
	named = *promotion_address(parsed_cluster, parsed_cluster->nodes);
	ck_assert_int_eq(parsed_from(sites[_i].of_cc2), 0);
	ck_assert_int_eq(
	    promotion_concerns(parsed_cluster, &named), sites[_i].is_replaced);
}
