/*
 * The query of all nodes: it comes from the address by which they know this one.
 */
#include <stdlib.h>
#include <unistd.h>

#include "own_network.h"
#include "overview/query.h"
#include "unit.h"

#define PORT 9201

TEST(comes_from_the_node)
{
	struct cluster *cluster = allocate(sizeof(*cluster));
	struct answer *answers = allocate(NODES_MAX * sizeof(*answers));
	char text[ADDRESS_TEXT_MAX];
	int listener;

	if (!own_network_enter_with_two_addresses(PORT, &listener))
		goto out;
	cluster->check_port = PORT;
	cluster->node_count = 2;
	ck_assert_ptr_null(address_parse("10.9.0.101", &cluster->nodes[0].address));
	ck_assert_ptr_null(address_parse("10.9.0.1", &cluster->nodes[1].address));
	query_nodes(cluster, 500, -1, answers);
	ck_assert_str_eq(own_network_client(listener, text), "10.9.0.101");
	close(listener);
	query_free(answers);
out:
	free(answers);
	free(cluster);
}
