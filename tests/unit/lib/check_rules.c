#include "parsed.h"
#include "unit.h"

#define ONE(n)   "[node n" #n "]\naddress = 10.0.1." #n "\nroles = controller\n"
#define SEVEN(n) ONE(n##1) ONE(n##2) ONE(n##3) ONE(n##4) ONE(n##5) ONE(n##6) ONE(n##7)

#define PIN       "pin = sha256//XrCAf+WdZU8TwdiMs6EZV4K64F22W+5MppekGzKqEu4=\n"
#define ONE_PROXY "warning: only one proxy node: the virtual IP cannot fail over\n"
#define LENGTH    ": leave out the length, or correct it\n"
#define IPV6_NODES                                                                     \
	"[node a]\naddress = 2001:db8::1\n[node b]\naddress = 2001:db8::2\n[node c]\naddress = 2001:db8::3\n"
#define MIXED "all proxy nodes must have addresses of one family, IPv4 or IPv6\n"

/* A cluster file whose keys are valid one by one, and all problems of it. */
static const struct {
	const char *content, *problems;
} files[] = {
    /* Browsers. */
    {VIP "[ui]\nforward = 10080:80, 6000:443/tcp, 5060:5070/tcp\nstats = 6697\n" NODES,
	"f:4: [ui] forward: warning: browsers refuse to open port 10080: use another, "
	"such as 8081\n"
	"f:4: [ui] forward: warning: browsers refuse to open port 6000: use another, "
	"such as 8081\n"
	"f:5: [ui] stats: warning: browsers refuse to open port 6697: use another, "
	"such as 8081\n"},
    {VIP
	"[ui]\ncertificate = /c.pem\nshared_login = yes\nfollow = yes\nforward = 81:443/tcp\n" NODES,
	"f:4: [ui] certificate: warning: it and shared_login have no effect on the web UI, because every forward has /tcp\n"},
    /* Behind a load balancer. */
    {"[cluster]\nvip = none\n" NODES, ""},
    {"[cluster]\nvip = none\n[ui]\nrpc_address = yes\n" NODES,
	"f:4: [ui] rpc_address: needs a virtual IP: delete this setting, add the load balancer to allow in [check], and let it forward port 9501 to the controller that passes GET /leader at port 9201\n"},
    /* Addresses. */
    {"[cluster]\nvip = 127.92.2.200, 127.92.1.1\n" NODES,
	"f:2: [cluster] vip: 127.92.1.1 is a loopback address, which other nodes "
	"cannot reach\n"},
    {"[cluster]\nvip = 127.0.0.1\n" NODES,
	"f:2: [cluster] vip: 127.0.0.1 is a loopback address, which other nodes "
	"cannot reach\n"},
    {"[cluster]\nvip = 10.0.0.200, 224.0.0.1, 0.0.0.0\n" NODES,
	"f:2: [cluster] vip: 224.0.0.1 is a multicast or broadcast address\n"
	"f:2: [cluster] vip: 0.0.0.0 is not a host's address\n"},
    {"[cluster]\nvip = 10.0.0.200, 10.0.0.201, 10.0.0.200/24\n" NODES,
	"f:2: [cluster] vip: duplicate address 10.0.0.200\n"},
    {"[cluster]\nvip = 10.0.0.102/24\n" NODES,
	"f:2: [cluster] vip: 10.0.0.102 is the address of node cc2: a virtual IP must "
	"not belong to any host\n"},
    {VIP CC1 CC2 "[node cc3]\naddress = 10.0.0.101\n",
	"f:8: [node cc3] address: duplicate address (also node cc1)\n"},
    {VIP CC1 "priority = 90\n" CC2 "priority = 90\n[node cc3]\naddress = 10.0.0.101\n",
	"f:8: [node cc2] priority: duplicate priority 90 (also node cc1)\n"
	"f:10: [node cc3] address: duplicate address (also node cc1)\n"},
    /* What no host of its network can have; networks of one or two have only hosts. */
    {"[cluster]\nvip = 10.0.0.0/24, 10.0.0.255/24, 10.0.0.128/25, 10.0.0.3/30\n" NODES,
	"f:2: [cluster] vip: warning: 10.0.0.0/24 is the address of a network, not of a "
	"host" LENGTH
	"f:2: [cluster] vip: warning: 10.0.0.255/24 is the broadcast address of its "
	"network" LENGTH
	"f:2: [cluster] vip: warning: 10.0.0.128/25 is the address of a network, not of "
	"a host" LENGTH
	"f:2: [cluster] vip: warning: 10.0.0.3/30 is the broadcast address of its "
	"network" LENGTH},
    {"[cluster]\nvip = 10.0.0.0/31, 10.0.0.255/32, 10.0.2.255/23, 10.0.1.0/16\n" NODES,
	""},
    {"[cluster]\nvip = 10.0.0.200, 2001:db8::/64, 2001:db8::ffff:ffff:ffff:ffff/64, "
     "2001:db8:1::/127\n" NODES,
	"f:2: [cluster] vip: warning: 2001:db8::/64 is the anycast address of the "
	"routers of its network" LENGTH},
    {"[cluster]\nvip = 10.0.0.200/0\n" NODES,
	"f:2: [cluster] vip: 10.0.0.200/0 has the prefix length 0: that is every "
	"address, not a network\n"},
    /* Families. */
    {VIP CC1 CC2 "[node cc3]\naddress = 2001:db8::103\n",
	"f:8: [node cc3] address: " MIXED},
    {VIP CC1 CC2 "[node cc3]\naddress = 2001:db8::103\nroles = controller\n", ""},
    {"[cluster]\nvip = 2001:db8::c8/64\n" NODES,
	"f:2: [cluster] vip: the nodes have IPv4 addresses: at least one virtual IP "
	"must be of that family\n"},
    {"[cluster]\nvip = 2001:db8::c8/64, 10.0.0.200\n" NODES, ""},
    {"[cluster]\nvip = 10.0.0.200\n" IPV6_NODES,
	"f:2: [cluster] vip: the nodes have IPv6 addresses: at least one virtual IP "
	"must be of that family\n"},
    {"[cluster]\nvip = 2001:db8::c8\nvrrp_version = 2\n" IPV6_NODES,
	"f:3: [cluster] vrrp_version: version 2 cannot run between nodes with IPv6 "
	"addresses: leave out this setting, since version 3 works there with every keepalived\n"},
    {"[cluster]\nvip = none\nvrrp_version = 2\nadvert_interval = 50ms\n" IPV6_NODES,
	""},
    {VIP "vrrp_version = 2\n" CC1 CC2
	 "[node cc3]\naddress = 2001:db8::103\nroles = controller\n",
	""},
    /* Priorities: only those of proxies count. */
    {VIP CC1 "priority = 90\n" CC2 "priority = 90\n" CC3,
	"f:8: [node cc2] priority: duplicate priority 90 (also node cc1)\n"},
    {VIP CC1 "priority = 140\n" CC2 CC3, ""},
    {VIP CC1 "priority = 90\nroles = controller\n" CC2 "priority = 90\n" CC3, ""},
    /* Roles and counts. */
    {VIP CC1 "roles = proxy\n" CC2 "roles = proxy\n" CC3 "roles = proxy\n",
	"f: no node has the role controller\n"},
    {VIP CC1 CC2 "roles = controller\n" CC3 "roles = Controller\n", "f: " ONE_PROXY},
    {VIP CC1, "f: " ONE_PROXY},
    {VIP, "f: no nodes: add a [node NAME] section for each node\n"},
    {VIP CC1 "roles = controller\n" CC2 "roles = controller\n" CC3
	     "roles = controller\n",
	"f: no node has the role proxy\n"},
    {VIP "[check]\nquorum = no\n" CC1 CC2, ""},
    {VIP CC1 "roles = controller\n" CC2 CC3 "roles = proxy\n[check]\nquorum = no\n",
	""},
    /* Ports. */
    {VIP "[ui]\nforward = 81:80, 81:443\n" NODES,
	"f:4: [ui] forward: port 81 conflicts with [ui] forward\n"},
    {VIP "[ui]\nforward = 9600:80\n" NODES,
	"f:4: [ui] forward: port 9600 conflicts with [ui] stats\n"},
    {VIP "[ui]\nforward = 10001:80\nfollow = yes\n" NODES,
	"f:4: [ui] forward: port 10001 conflicts with [ui] leader_port\n"},
    {VIP "[ui]\nforward = 10004:80\nrpc_address = yes\n" NODES,
	"f:4: [ui] forward: port 10004 conflicts with [ui] rpc_address\n"},
    {VIP "[ui]\nkey = /cc.key\n" NODES,
	"f:4: [ui] key: there is no certificate for this key: set certificate in section [ui] too\n"},
    {VIP "[ui]\nshared_login = yes\nforward = 81:443/tcp\n" NODES,
	"f:4: [ui] shared_login: warning: it has no effect on the web UI, because every forward has /tcp\n"},
    {VIP "[ui]\nshared_login = yes\ncertificate = /cc.pem\nshow = leader\n" NODES,
	"f:4: [ui] shared_login: warning: it has no effect while only the leader gets users: set follow = yes\n"},
    {VIP "[ui]\nshared_login = yes\ncertificate = /cc.pem\n" NODES SEVEN(1) SEVEN(2)
	    SEVEN(3),
	"f:4: [ui] shared_login: warning: the sessions of only 18 of the 24 controllers fit into a cookie, so each login is shared by that many\n"},
    {VIP "[ui]\nforward = 9501:80\nstats = off\n[check]\nport = 9501\n" NODES,
	"f:6: [check] rpc_port: port 9501 conflicts with [check] port\n"
	"f:4: [ui] forward: port 9501 conflicts with [check] port\n"
	"f:4: [ui] forward: port 9501 conflicts with [check] rpc_port\n"},
    {VIP "[ui]\nstats = 9201\n" NODES,
	"f:4: [ui] stats: port 9201 conflicts with [check] port\n"},
    {VIP "[check]\nrpc_port = 9201\n" NODES,
	"f:4: [check] rpc_port: port 9201 conflicts with [check] port\n"},
    {VIP "[ui]\nforward = 80:80\n" NODES,
	"f:4: [ui] forward: port 80 is the port of the UI: HAProxy cannot listen on "
	"it on the same node\n"},
    {VIP "[ui]\nforward = 81:80, 80:80\n" NODES,
	"f:4: [ui] forward: port 80 is the port of the UI: HAProxy cannot listen on "
	"it on the same node\n"},
    {VIP "[ui]\nforward = 80:443, 81:80\n" NODES,
	"f:4: [ui] forward: port 80 is the port of the UI: HAProxy cannot listen on "
	"it on the same node\n"},
    {VIP "[ui]\nforward = 81:80\nstats = 80\n" NODES,
	"f:5: [ui] stats: port 80 is the port of the UI: HAProxy cannot listen on it "
	"on the same node\n"},
    {VIP "[ui]\nforward = 81:9201\n" NODES,
	"f:4: [ui] forward: port 9201 conflicts with [check] port\n"},
    {VIP "[ui]\nforward = 81:9501\n" NODES,
	"f:4: [ui] forward: port 9501 conflicts with [check] rpc_port\n"},
    {VIP "[ui]\nforward = 80:80\n" CC1 "roles = controller\n" CC2 "roles = proxy\n" CC3
	 "roles = proxy\n",
	""},
    {VIP "[ui]\nforward = 81:80, 82:80\nstats = Off\n" NODES, ""},
    /* Pins. */
    {VIP CC1 PIN CC2 PIN CC3 PIN, ""},
    {VIP CC1 PIN CC2 PIN CC3 "roles = proxy\n[check]\nquorum = no\n", ""},
    {VIP CC1 CC2 PIN CC3 PIN,
	"f:3: [node cc1] pin: warning: other controllers have pins, and this "
	"one has none: any key is accepted for it (see \"cmonha-ui pins\")\n"},
    {VIP CC1 PIN CC2 PIN CC3 PIN "roles = proxy\n[check]\nquorum = no\n",
	"f:11: [node cc3] pin: this node has no controller\n"},
    /* Durations. */
    {VIP "advert_interval = 205ms\n" NODES,
	"f:3: [cluster] advert_interval: must be a multiple of 10ms\n"},
    {VIP "advert_interval = 1205ms\nvrrp_version = 2\n" NODES,
	"f:3: [cluster] advert_interval: must be whole seconds with vrrp_version = 2: "
	"write 2s, or leave out this setting\n"},
};

TEST_CASE(rules)
{
	tcase_add_checked_fixture(tcase, parsed_begin, parsed_end);
}

TEST_EACH(reports_every_problem, (int)(COUNT_OF(files)))
{
	parsed_expect_problems(files[_i].content, files[_i].problems);
}

TEST_EACH(only_warns_about_what_is_in_force, (int)(COUNT_OF(files)))
{
	parsed_expect_in_force(
	    files[_i].content, files[_i].problems, strcmp(files[_i].content, VIP) != 0);
}

TEST(each_rule_has_a_row)
{
	parsed_expect_all_rules("src/lib/cluster/rules.c", "<the end>",
	    &files[0].problems, sizeof(files) / sizeof(files[0]), sizeof(files[0]));
}
