#include "cluster/priorities.h"

#define PRIORITIES 256 /* a byte, RFC 5798, 5.2.4 */

/*
 * Returns the lowest value that, with those below it, leaves room for `count` defaults.
 */
static int
find_least(const bool written[PRIORITIES], int count)
{
	int value = 0;

	while (count > 0)
		if (!written[++value])
			count--;
	return value;
}

/*
 * Returns a free priority near `wanted`. If the file gives `wanted` to another node,
 * the search starts halfway to the next default.
 */
static int
evade(const bool written[PRIORITIES], int wanted, int apart, int below, int least)
{
	int value = written[wanted] ? wanted - apart / 2 : wanted;

	if (value >= below)
		value = below - 1;
	while (value > least && written[value])
		value--;
	return value > least ? value : least;
}

/*
 * With adjacent priorities the VRRP skew times (RFC 5798, 6.1) are within a
 * millisecond, and two nodes become active at once: clients that hear the loser last
 * lose a second. So priorities are spread as far as the number of proxies allows; the
 * highest is low enough that its skew still covers late advertisements.
 */
void
priorities_complete(struct cluster *cluster)
{
	const int highest = 180, lowest = 1, most_apart = 40;
	int proxies = (int)cluster_count(cluster, NODE_PROXY);
	int apart = proxies > 1 ? (highest - lowest) / (proxies - 1) : 0;
	int next = highest, last = PRIORITIES, missing = 0;
	bool written[PRIORITIES] = {false};

	if (apart > most_apart)
		apart = most_apart;
	FOR_EACH_NODE (node, cluster) {
		if (node->roles & NODE_PROXY && node->priority)
			written[node->priority] = true;
		else if (node->roles & NODE_PROXY)
			missing++;
	}
	FOR_EACH_NODE (node, cluster) {
		bool is_proxy = node->roles & NODE_PROXY;

		if (is_proxy && !node->priority)
			last = node->priority = evade(
			    written, next, apart, last, find_least(written, missing--));
		else if (!node->priority)
			node->priority = lowest;
		if (is_proxy)
			next -= apart;
	}
}
