/*
 * The rules that ufw and firewalld lack, by stand-ins that print as these programs do.
 */
#include "base/file.h"
#include "base/member.h"
#include "cluster/finding.h"
#include "firewall/firewall.h"
#include "firewall/ufw.h"
#include "parsed.h"
#include "scratch.h"
#include "stand_in.h"

static void
begin(void)
{
	stand_in_begin();
	stand_in_program("firewall-cmd", "exit 252");
	stand_in_program("ufw", "echo Status: inactive");
	stand_in_program("iptables-save", "");
	stand_in_program("ip6tables-save", "");
	stand_in_program("nft", "");
	ck_assert_int_eq(parsed_from(VIP CC1 CC2), 0);
}

static void
expect_commands(const char *firewall, bool with_page, const char *lines)
{
	json_auto_t *findings = json_array();
	json_auto_t *all = firewall_list_commands(
	    parsed_cluster, parsed_cluster->nodes, "eth1", true, with_page, findings);

	ck_assert_pstr_eq(member_text(all, firewall), lines);
}

static void
expect_findings(const char *lines)
{
	json_auto_t *findings = json_array();
	AUTO(text) found = {0};

	firewall_check(parsed_cluster, parsed_cluster->nodes, "eth1", true, findings);
	FOR_EACH_ITEM (finding, findings)
		text_addf(&found, "%s: %s\n", member_string(finding, "kind"),
		    member_string(finding, "text"));
	ck_assert_str_eq(text_string(&found), lines);
}

static void
give_ufw(const char *version, const char *status)
{
	stand_in_program("ufw",
	    FORMAT("[ $1 = version ] && echo ufw %s || echo 'Status: active\n%s'",
		version, status));
}

#define OPEN                "Default: allow (incoming), allow (outgoing)\n"
#define CLOSED              "Default: deny (incoming), allow (outgoing)\n"
#define FOR_NODES           CLOSED "Anywhere  ALLOW IN  10.0.0.96/28\n"
#define OFFICE              "192.168.50.0/24"
#define USERS               "81,10002,10003"
#define ANYBODY             "0.0.0.0/0"
#define UI_FOR(hosts)       "443/tcp  ALLOW IN  " hosts "\n"
#define ALLOW(hosts, ports) "ufw allow proto tcp from " hosts " to any port " ports "\n"
#define DOUBT(port, why)                                                               \
	"# Note: the audience of port " port " cannot be copied, because " why         \
	", so replace YOUR_NETWORK with the hosts to admit"
#define NOBODY          "no rule plainly opens it to users"
#define EXCEPTION       "some hosts are denied that port"
#define CONDITION       "its rule has a rate limit or another condition"
#define DENIAL          "a rule denies the new ports"
#define UNREAD          "it also has a policy, a redirection or a rule of another program"
#define ASK(why, ports) DOUBT("443", why) ".\n" ALLOW("YOUR_NETWORK", ports)
#define INSERT(ports)                                                                   \
	DOUBT("443", DENIAL)                                                            \
	" and YOUR_POSITION with a place before the denial.\n"                          \
	"ufw insert YOUR_POSITION allow proto tcp from YOUR_NETWORK to any port " ports \
	"\n"
#define OVERRIDES                                                                      \
	"# Note: a rule denies or limits this traffic, and is overridden only for addresses of the cluster.\n"
#define BARRED                                                                         \
	"# Note: a rule bars 10.0.0.102, so remove that rule, or replace YOUR_NETWORK with this address to override it.\n"
#define ADD_USERS ASK(NOBODY, USERS)
#define ADD_VRRP  "ufw allow proto vrrp from 10.0.0.102 to any\n"
#define ADD_NODE  ALLOW("10.0.0.102", "9501,80,443,9201," USERS)

static const struct {
	const char *rules, *commands;
} ufw_cases[] = {
    {OPEN, NULL},
    {CLOSED, ADD_USERS ADD_NODE ADD_VRRP},
    {CLOSED "Anywhere  ALLOW IN  10.0.0.96/28/vrrp", ADD_USERS ADD_NODE},
    {CLOSED "Anywhere/tcp  ALLOW IN  Anywhere/tcp", ADD_VRRP},
    {CLOSED "Anywhere/tcp  ALLOW IN  Anywhere/tcp\n224.0.0.18/vrrp  ALLOW IN  Anywhere",
	ADD_VRRP},
    {FOR_NODES "80,443/tcp  ALLOW IN  Anywhere", ALLOW(ANYBODY, USERS)},
    {FOR_NODES "81,10002,10003/tcp (cmonha-ui-users) ALLOW IN  Anywhere  (log) # on 1",
	NULL},
    {FOR_NODES "81/udp  ALLOW IN  Anywhere\n10000:10002/tcp  LIMIT IN  Anywhere",
	ASK(NOBODY, "81,10003")},
    {FOR_NODES "Anywhere on eth1  ALLOW IN  192.168.0.0/16", NULL},
    {FOR_NODES "Anywhere on eth+  ALLOW IN  10.0.0.0/24", NULL},
    {FOR_NODES "Anywhere on eth2  ALLOW IN  Anywhere", ADD_USERS},
    {FOR_NODES "Anywhere (v6)  ALLOW IN  Anywhere (v6)", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW IN  192.168.0.0/16/udp", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW IN  53", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW FWD  Anywhere  # ALLOW IN later, allow (incoming)",
	ADD_USERS},
    /* These audiences are plain. */
    {FOR_NODES UI_FOR(OFFICE) UI_FOR("192.0.2.7") "80  ALLOW IN  Anywhere",
	ALLOW(OFFICE, USERS) ALLOW("192.0.2.7", USERS)},
    {UI_FOR("10.0.0.101") UI_FOR(OFFICE) CLOSED "Anywhere  ALLOW IN  10.0.0.102",
	ALLOW(OFFICE, USERS)},
    {FOR_NODES "Anywhere  ALLOW IN  192.0.2.7\n" UI_FOR("Anywhere"),
	ALLOW(ANYBODY, USERS)},
    {FOR_NODES "80  ALLOW IN  192.0.2.7\n" UI_FOR(OFFICE), ALLOW(OFFICE, USERS)},
    {"80  ALLOW IN  10.0.0.102\n" FOR_NODES
     "22  ALLOW IN  Anywhere\n" UI_FOR("Anywhere"),
	ALLOW(ANYBODY, USERS)},
    {FOR_NODES "Anywhere  DENY IN  192.168.50.0/25\n" UI_FOR(OFFICE),
	ALLOW(OFFICE, USERS)},
    {FOR_NODES "443  DENY IN  192.0.2.7\n" UI_FOR(OFFICE) "443  DENY IN  Anywhere",
	ALLOW(OFFICE, USERS)},
    {FOR_NODES "443  DENY IN  192.0.2.7\n" USERS
	       "/tcp  DENY IN  192.0.2.7\n" UI_FOR("Anywhere"),
	ALLOW(ANYBODY, USERS)},
    {FOR_NODES "22  DENY IN  Anywhere\n224.0.0.1  DENY IN  Anywhere\n" UI_FOR(OFFICE),
	ALLOW(OFFICE, USERS)},
    {FOR_NODES
	"443 on eth0  DENY IN  Anywhere\n443 (Log IN on web) on wg0  ALLOW IN  Anywhere\n443 on wg1  ALLOW IN  Anywhere",
	"ufw allow in on wg0 proto tcp from 0.0.0.0/0 to any port " USERS "\n"
	"ufw allow in on wg1 proto tcp from 0.0.0.0/0 to any port " USERS "\n"},
    {FOR_NODES "10.0.0.101  ALLOW IN  Anywhere",
	"ufw allow proto tcp from 0.0.0.0/0 to 10.0.0.200 port " USERS "\n"},
    {FOR_NODES "10.0.0.0/24  DENY IN  192.0.2.7\n" UI_FOR("Anywhere"),
	"ufw allow proto tcp from 0.0.0.0/0 to 10.0.0.200 port " USERS "\n"},
    {FOR_NODES "10.0.0.0/24  ALLOW IN  192.0.2.7\n" UI_FOR(OFFICE),
	ALLOW(OFFICE, USERS)},
    /* These are not. */
    {FOR_NODES "443  DENY IN  Anywhere\n" UI_FOR(OFFICE), ADD_USERS},
    {FOR_NODES "192.0.2.1 443  ALLOW IN  Anywhere", ADD_USERS},
    {FOR_NODES "443  DENY IN  192.168.50.66\n" UI_FOR(OFFICE), ASK(EXCEPTION, USERS)},
    {FOR_NODES "443 on eth0  DENY IN  Anywhere\n" UI_FOR(OFFICE),
	ASK(EXCEPTION, USERS)},
    {FOR_NODES "443  DENY IN  192.0.2.7\n443 on wg0  ALLOW IN  Anywhere",
	ASK(EXCEPTION, USERS)},
    {FOR_NODES "192.0.2.1 443  DENY IN  Anywhere\n" UI_FOR(OFFICE),
	ASK(EXCEPTION, USERS)},
    {FOR_NODES "10.0.0.101  DENY IN  192.168.50.66\n" UI_FOR(OFFICE),
	ASK(EXCEPTION, USERS)},
    {FOR_NODES "443  LIMIT IN  Anywhere\nAnywhere  ALLOW IN  192.0.2.7",
	ASK(CONDITION, USERS)},
    {FOR_NODES "443  LIMIT IN  Anywhere\n" USERS "/tcp  ALLOW IN  " OFFICE, NULL},
    {FOR_NODES UI_FOR("1000:2000/tcp"), ASK(CONDITION, USERS)},
    {FOR_NODES UI_FOR("10.0.7.0/255.0.255.0"), ASK(CONDITION, USERS)},
    {FOR_NODES "443 on a!b  ALLOW IN  Anywhere", ASK(CONDITION, USERS)},
    {FOR_NODES UI_FOR("Anywhere") "80  ALLOW IN  " OFFICE,
	ASK("port 80, where the web UI may be instead, is open to fewer hosts", USERS)},
    {FOR_NODES "81  DENY IN  Anywhere\nAnywhere  ALLOW IN  Anywhere", INSERT("81")},
    {FOR_NODES UI_FOR(OFFICE) "Anywhere  DENY IN  Anywhere", INSERT(USERS)},
    /* These concern the nodes. */
    {OPEN "9201  DENY IN  10.0.0.102", BARRED
	"ufw prepend allow in on eth1 proto tcp from YOUR_NETWORK to any port 9201\n"},
    {OPEN "9201  DENY IN  53", NULL},
    {OPEN "Anywhere  REJECT IN  192.0.2.7", NULL},
    {OPEN "9201/tcp  LIMIT IN  Anywhere", OVERRIDES
	"ufw prepend allow in on eth1 proto tcp from 10.0.0.102 to any port 9201\n"},
    {"Default: allow (incoming), deny (outgoing)\n80,443,9501/tcp  ALLOW OUT  Anywhere on eth1",
	"ufw allow out proto tcp to 10.0.0.200 port 81\n"
	"ufw allow out proto tcp to 10.0.0.102 port 9201,81,10002,10003\n"
	"ufw allow out proto vrrp to 10.0.0.102\n"},
};

START_TEST(ufw_lacks_rules)
{
	give_ufw("0.36.2", ufw_cases[_i].rules);
	expect_commands("ufw", false, ufw_cases[_i].commands);
}
END_TEST

START_TEST(an_old_ufw_admits_only_vrrp_too)
{
	give_ufw("0.36.1", CLOSED "Anywhere/tcp  ALLOW IN  Anywhere/tcp");
	expect_commands("ufw", true,
	    "iptables -I ufw-before-input -p 112 -s 10.0.0.102 -j ACCEPT\n"
	    "sed -i --follow-symlinks '/^:ufw-before-input /a -A ufw-before-input -p 112 -s 10.0.0.102 -j ACCEPT' /etc/ufw/before.rules\n");
	give_ufw("0.36.1", OPEN
	    "Anywhere/tcp  ALLOW OUT  Anywhere/tcp\n10.0.0.102  DENY OUT  Anywhere");
	expect_commands("ufw", true,
	    BARRED
	    "# iptables -I ufw-before-output -p 112 -d YOUR_NETWORK -j ACCEPT\n"
	    "# sed -i --follow-symlinks '/^:ufw-before-output /a -A ufw-before-output -p 112 -d YOUR_NETWORK -j ACCEPT' /etc/ufw/before.rules\n");
}
END_TEST

static const struct {
	const char *line;
	bool admits_vrrp, names_web_ui;
} early_rules[] = {
    {"-A ufw-before-input -p 112 -j ACCEPT", true, false},
    {"-A ufw-before-input -p vrrp -s 10.0.0.102 -j ACCEPT", true, false},
    {"-A ufw-before-input -p 112 -s 10.0.0.103 -j ACCEPT", false, false},
    {"-A ufw-before-input -p 112 -d 224.0.0.18 -j ACCEPT", false, false},
    {"-A ufw-before-input -p 112 -j DROP", false, false},
    {"-A ufw-before-output -p 112 -j ACCEPT", false, false},
    {"#-A ufw-before-input -p 112 -j ACCEPT --dport 443", false, false},
    {"-A ufw-before-input -p udp --dport 443 -j ACCEPT", false, false},
    {"-A ufw-before-input -p tcp --dports 80,443 -j DROP", false, true},
    {"-A ufw-before-input -p tcp --destination-port https -j DROP", false, true},
};

START_TEST(before_rules_are_read)
{
	AUTO_FREE struct flows *flows =
	    flows_list(parsed_cluster, parsed_cluster->nodes, "eth1", true, false);
	AUTO(ruleset) rules = {0};
	AUTO(rule_advice) advice = {0};

	ufw_parse(CLOSED UI_FOR(OFFICE), early_rules[_i].line, "", &rules);
	advice = rule_advice_find(flows, &rules, NULL);
	ck_assert_int_eq(advice.count, early_rules[_i].admits_vrrp ? 2 : 3);
	ck_assert_str_eq(
	    advice.at->source, early_rules[_i].names_web_ui ? "YOUR_NETWORK" : OFFICE);
}
END_TEST

START_TEST(each_port_gets_the_audience_of_the_one_behind_it)
{
	ck_assert_int_eq(
	    parsed_from(VIP
		"[ui]\nforward = 81:8443, 82:19501/tcp\nrpc_address = yes\n" CC1 CC2),
	    0);
	give_ufw("0.36.2",
	    FOR_NODES UI_FOR("Anywhere") "8443  ALLOW IN  " OFFICE
					 "\n80  ALLOW IN  192.168.50.66");
	expect_commands("ufw", true,
	    ALLOW(OFFICE, USERS) DOUBT("19501", NOBODY) ".\n" ALLOW("YOUR_NETWORK",
		"82") DOUBT("9501", NOBODY) ".\n" ALLOW("YOUR_NETWORK", "10004")
		ALLOW(OFFICE, "9600"));
}
END_TEST

START_TEST(each_address_family_has_its_own_audience)
{
	ck_assert_int_eq(
	    parsed_from("[cluster]\nvip = 10.0.0.200/24, fd00::200/64\n" CC1 CC2), 0);
	give_ufw("0.36.2", FOR_NODES UI_FOR("Anywhere") UI_FOR("fd00:50::/64"));
	expect_commands(
	    "ufw", false, ALLOW(ANYBODY, USERS) ALLOW("fd00:50::/64", USERS));
	give_ufw("0.36.2", FOR_NODES UI_FOR("Anywhere") UI_FOR("Anywhere (v6)"));
	expect_commands("ufw", false, ALLOW(ANYBODY, USERS) ALLOW("::/0", USERS));
}
END_TEST

#define TABLE(name, chain, rule)                                                       \
	"table inet " name " {\n\tchain " chain " {\n\t\t" rule " drop\n}"

static const struct {
	const char *program, *listing;
	bool restricts;
} other_rules[] = {
    {"iptables-save",
	"-A INPUT -p tcp -m comment --comment output --dports 80,443 -j f2b", true},
    {"iptables-save", "-A ufw-user-input -p tcp --dport 443 -j ACCEPT", false},
    {"iptables-save", "-A IN_public_allow -p tcp --dport 443 -j ACCEPT", false},
    {"ip6tables-save", "-A ufw6-user-input -p tcp --dport 443 -j ACCEPT", false},
    {"ip6tables-save", "-A ufw6-after-input -p tcp --dport 443 -j DROP", true},
    {"nft", TABLE("site", "input", "tcp dport { 80, 440-450 }"), true},
    {"nft", TABLE("site", "input", "tcp dport 22 counter packets 443"), false},
    {"nft", TABLE("site", "input", "udp dport 443"), false},
    {"nft", TABLE("site", "output", "tcp dport 443"), false},
    {"nft", TABLE("firewalld", "input", "tcp dport 443"), false},
    {"nft", TABLE("cmonha_ui", "input", "tcp dport 443"), false},
};

START_TEST(rules_of_other_programs_are_not_interpreted)
{
	give_ufw("0.36.2", FOR_NODES UI_FOR(OFFICE));
	stand_in_program(
	    other_rules[_i].program, FORMAT("echo '%s'", other_rules[_i].listing));
	expect_commands("ufw", false,
	    other_rules[_i].restricts ? ASK(UNREAD, USERS) : ALLOW(OFFICE, USERS));
}
END_TEST

#define FILTER(rules) "*filter\n" rules "\nCOMMIT\n"
#define INPUT(ports)  "-A INPUT -p tcp -m multiport --dports " ports " -j DROP\n"
#define JAIL(ports)   "-A INPUT -p tcp -m multiport --dports " ports " -j f2b-ui\n"
#define HOOK(table, hook, rules)                                                       \
	"table " table " {\n\tchain a {\n\t\ttype " hook " priority 0;\n\t\t" rules    \
	"\n\t}\n}\n"
#define SITE(rules) HOOK("inet site", "filter hook input", rules)
#define WEB_CHAIN   "\n\t}\n\tchain web {\n\t\ttcp dport 443 drop"

/* tests/firewall has such rules as the real programs list them. */
static const struct {
	const char *iptables, *ip6tables, *nft, *unnamed;
} own_rules[] = {
    {"", "", "", NULL},
    {FILTER(INPUT("22,443")), "", "", USERS},
    {FILTER(INPUT("80")), "", "", USERS},
    {FILTER(INPUT("1:1023")), "", "", "10002,10003"},
    {FILTER(INPUT("443,9501") INPUT("81,10002:10003")), "", "", "10004"},
    {FILTER(INPUT("443")), "", SITE("tcp dport { 81, 10002-10003 } drop"), NULL},
    {FILTER(INPUT("443," USERS) JAIL("443")), "", "", USERS},
    {FILTER(INPUT("443," USERS) JAIL("443," USERS)), "", "", NULL},
    {"", FILTER(INPUT("443")), "", USERS},
    {"", FILTER(INPUT("443," USERS)), "", NULL},
    {FILTER(INPUT("443")), FILTER(INPUT("443," USERS)), "", USERS},
    {FILTER("-A IN_b -p tcp --dport 443 -j DROP\n-A a -g IN_b\n-A INPUT -j a"), "", "",
	USERS},
    {FILTER("-A FORWARD -j DOCKER\n-A DOCKER -p tcp --dport 443 -j ACCEPT"), "", "",
	NULL},
    {FILTER(INPUT("443") "-A FORWARD -p tcp --dports " USERS " -j DROP"), "", "",
	USERS},
    {FILTER("-A INPUT -j ufw-user-input\n-A ufw-user-input -p tcp --dport 443"), "", "",
	NULL},
    {FILTER("-A INPUT -j INPUT_ZONES\n-A INPUT_ZONES -g IN_a\n-A IN_a --dport 443"), "",
	"", NULL},
    {"*nat\n-A PREROUTING -p tcp --dport 443 -j DNAT", "", "", NULL},
    {"*raw\n-A PREROUTING -p tcp --dport 443 -j DROP", "", "", USERS},
    {"*raw\n-A PREROUTING -d 127.0.0.1/32 ! -i lo -p tcp --dport 443 -j DROP", "", "",
	NULL},
    {"*raw\n-A PREROUTING -d 192.0.2.2/32 ! -i br0 -p tcp --dport 443 -j DROP", "", "",
	NULL},
    {"", "", SITE("tcp dport 443 ip saddr != { 10.0.81.1, 10.0.0.81 } drop"), USERS},
    {"", "", SITE("ip saddr . tcp dport { 10.0.0.81 . 443 } accept"), USERS},
    {"", "", SITE("tcp dport vmap { 22 : accept, 443 : drop }"), USERS},
    {"", "", SITE("tcp dport @web drop"), "10002,10003"},
    {"", "", SITE("udp dport 443 drop"), NULL},
    {"", "", SITE("iif vmap { \"eth1\" : jump web, \"lo\" : accept }" WEB_CHAIN),
	USERS},
    {"", "", SITE("accept" WEB_CHAIN), NULL},
    {"", "", HOOK("inet site", "filter hook forward", "jump web" WEB_CHAIN), NULL},
    {"", "", HOOK("ip site", "nat hook prerouting", "tcp dport 443 dnat to a"), NULL},
    {"", "", HOOK("inet cmonha_ui", "filter hook prerouting", "tcp dport 443"), NULL},
    {"", "", HOOK("inet firewalld", "filter hook input", "tcp dport 443"), NULL},
};

START_TEST(own_rules_must_name_our_ports_too)
{
	json_auto_t *findings = json_array();
	const char *unnamed = own_rules[_i].unnamed;

	parsed_cluster->rpc_address = true;
	stand_in_program("iptables-save", FORMAT("echo '%s'", own_rules[_i].iptables));
	stand_in_program(
	    "ip6tables-save", FORMAT("echo '%s'", own_rules[_i].ip6tables));
	stand_in_program("nft",
	    FORMAT(
		"case $* in *'set inet site '*web) echo 'elements = { 81,\n443 }' ;;\n"
		"*) echo '%s' ;; esac",
		own_rules[_i].nft));
	firewall_check_others(parsed_cluster, parsed_cluster->nodes, true, findings);
	ck_assert_uint_eq(json_array_size(findings), unnamed != NULL);
	FOR_EACH_ITEM (finding, findings) {
		ck_assert_ptr_nonnull(strstr(
		    member_string(finding, "text"), FORMAT("ports %s, ", unnamed)));
		ck_assert_int_eq(finding_severity(finding), SEVERITY_OK);
	}
}
END_TEST

START_TEST(a_part_of_own_rules_is_not_judged)
{
	json_auto_t *findings = json_array();

	stand_in_program("iptables-save", "echo '" FILTER(INPUT("443")) "'");
	stand_in_program("nft", "exec yes");
	firewall_check_others(parsed_cluster, parsed_cluster->nodes, true, findings);
	ck_assert_uint_eq(json_array_size(findings), 1);
	ck_assert(member_is(json_array_get(findings, 0), "kind", "untried"));
}
END_TEST

START_TEST(a_proxy_has_no_audience_to_copy)
{
	parsed_cluster->nodes[0].roles = NODE_PROXY;
	give_ufw("0.36.2", FOR_NODES UI_FOR("Anywhere") "81  ALLOW IN  " OFFICE);
	expect_commands("ufw", false, ASK("this node is only a proxy", "10002,10003"));
}
END_TEST

#define EXCESS                                                                                        \
	"firewall: ufw lets in hosts that may not reach ClusterControl directly, on the ports " USERS \
	"\n"
#define OURS_FOR(hosts) USERS "/tcp  ALLOW IN  " hosts "\n"

static const struct {
	const char *rules, *findings;
} excess_cases[] = {
    {FOR_NODES UI_FOR(OFFICE) OURS_FOR("Anywhere"), EXCESS},
    {OPEN UI_FOR("10.0.0.102") "443  DENY IN  Anywhere", EXCESS},
    {FOR_NODES "443  DENY IN  192.0.2.7\n" UI_FOR("Anywhere") OURS_FOR("Anywhere"),
	EXCESS},
    {OURS_FOR("10.0.0.101") CLOSED "Anywhere  ALLOW IN  10.0.0.102\n" UI_FOR(OFFICE)
	    OURS_FOR(OFFICE),
	""},
    {FOR_NODES OURS_FOR("Anywhere"), ""},
};

START_TEST(a_wider_audience_is_reported)
{
	give_ufw("0.36.2", excess_cases[_i].rules);
	expect_findings(excess_cases[_i].findings);
}
END_TEST

static const struct {
	const char *rules, *remedy;
} remedies[] = {
    {FOR_NODES UI_FOR("Anywhere"),
	"run \"ufw allow proto tcp from 0.0.0.0/0 to any port " USERS "\""},
    {FOR_NODES UI_FOR(OFFICE) UI_FOR("192.0.2.7"), USERS " && ufw allow"},
    {FOR_NODES,
	"with the hosts to admit; run \"ufw allow proto tcp from YOUR_NETWORK "},
    {FOR_NODES UI_FOR(OFFICE) OURS_FOR("Anywhere"),
	"run \"ufw insert YOUR_POSITION deny proto tcp from YOUR_NETWORK "},
    {OPEN "Anywhere  DENY IN  10.0.0.102", "--dry-run\" prints the missing rules"},
};

START_TEST(a_finding_has_the_same_advice)
{
	json_auto_t *findings = json_array();

	give_ufw("0.36.1", remedies[_i].rules);
	firewall_check(parsed_cluster, parsed_cluster->nodes, "eth1", true, findings);
	ck_assert_ptr_nonnull(strstr(
	    member_string(json_array_get(findings, 0), "remedy"), remedies[_i].remedy));
}
END_TEST

START_TEST(a_controller_needs_neither_users_nor_vrrp)
{
	parsed_cluster->nodes[0].roles = NODE_CONTROLLER;
	give_ufw("0.36.2", CLOSED);
	expect_commands("ufw", true, ALLOW("10.0.0.102", "9501,80,443,9201"));
}
END_TEST

START_TEST(only_users_without_any_port_are_a_problem)
{
	give_ufw("0.36.2", CLOSED);
	expect_findings(
	    "closed: ufw does not let users in on the ports 81,10002,10003\n"
	    "firewall: ufw does not let other nodes in on the ports 9501,80,443,9201,81,10002,10003 and by VRRP\n");
	give_ufw("0.36.2",
	    "81  ALLOW IN  Anywhere\nAnywhere  ALLOW IN  10.0.0.102\nAnywhere/tcp  ALLOW OUT  Anywhere/tcp");
	expect_findings(
	    "firewall: ufw does not let users in on the ports 10002,10003\n"
	    "firewall: ufw denies outgoing traffic to other nodes by VRRP\n");
}
END_TEST

#define WORK     "work (active)\n  interfaces: eth0 eth1\n"
#define INTERNAL "internal (active)\n  sources: 10.0.0.96/28\n  services: nodes\n"
#define TRUSTING WORK "  target: ACCEPT\n"
#define POLICY                                                                         \
	"  priority: -1\n  target: DROP\n  ingress-zones: HOST\n  egress-zones: ANY\n  protocols: tcp\n"
#define ADD(where, rule)                                                               \
	"firewall-cmd --" where " --add-rich-rule='rule " rule " accept'\n"            \
	"firewall-cmd --permanent --" where " --add-rich-rule='rule " rule             \
	" accept'\n"
#define COPY(zone, source)                                                             \
	ADD("zone=" zone, "family=ipv4" source " port port='{" USERS "}' protocol=tcp")
#define ASK_WORK(why)                                                                  \
	DOUBT("443", why) ".\n" COPY("work", " source address=YOUR_NETWORK")
#define HTTPS               INTERNAL WORK "  services: https\n"
#define RULE(before, after) "\trule " before " service name=\"https\" " after "\n"
#define FROM_OFFICE         "source address=\"" OFFICE "\""
#define INCOMING            "in (active)\n  ingress-zones: ANY\n  egress-zones: HOST\n  target: "
#define VRRP_OUT                                                                       \
	ADD("policy=out",                                                              \
	    "family=ipv4 destination address=10.0.0.102 protocol value=vrrp")

static const struct {
	const char *zones, *policies, *commands;
} firewalld_cases[] = {
    {TRUSTING, "", NULL},
    {INTERNAL WORK "  services: ssh users", "", NULL},
    {INTERNAL "public\n  ports: 443/tcp 10002-10003/tcp", "",
	ADD("zone=public", "family=ipv4 port port=81 protocol=tcp")},
    {INTERNAL WORK "  ports: 81/udp 443/tcp 10000-10003/tcp\n  source-ports: 81/tcp",
	"", ADD("zone=work", "family=ipv4 port port=81 protocol=tcp")},
    {INTERNAL WORK "office (active)\n  sources: ipset:office\n  services: users", "",
	NULL},
    {WORK
	"\trule family=\"ipv4\" source address=\"10.0.0.0/8\" service name=\"nodes\" log prefix=\"a b\" accept",
	"", NULL},
    {TRUSTING "\trule family=\"ipv4\" source NOT address=\"10.0.0.0/8\" drop", "",
	NULL},
    {TRUSTING "internal (active)\n  sources: 10.0.0.102\n  protocols: tcp", "",
	ADD("zone=internal",
	    "family=ipv4 source address=10.0.0.102 protocol value=vrrp")},
    {WORK "  services: nodes\n\trule port port=\"9201\" protocol=\"tcp\" reject", "",
	OVERRIDES ADD("zone=work",
	    "priority=-32768 family=ipv4 source address=10.0.0.102 port port=9201 protocol=tcp")},
    {WORK "  services: nodes\n\trule priority=\"1\" drop", "", NULL},
    {TRUSTING, "out (disabled)\n" POLICY, NULL},
    {TRUSTING, "out\n" POLICY "  egress-zones:", NULL},
    {TRUSTING, "forwarded (active)\n" POLICY "  ingress-zones: work", NULL},
    {TRUSTING, "out (active)\n" POLICY, VRRP_OUT},
    {TRUSTING, "out (active)\n" POLICY "  egress-zones: work", VRRP_OUT},
    {TRUSTING,
	"a\n" POLICY "  priority: 5\nb\n" POLICY "  target: CONTINUE\nout\n" POLICY
	"z\n" POLICY,
	VRRP_OUT},
    {TRUSTING "\trule source NOT address=\"" OFFICE "\" protocol value=\"112\" drop",
	"",
	OVERRIDES ADD("zone=work",
	    "priority=-32768 family=ipv4 source address=10.0.0.102 protocol value=vrrp")},
    /* These audiences are plain. */
    {HTTPS
	"home (active)\n  interfaces: wg0\n  services: https\ndmz\n  services: https",
	"", COPY("work", "") COPY("home", "")},
    {INTERNAL WORK "home (active)\n  sources: " OFFICE "\n  services: https", "",
	COPY("home", "")},
    {INTERNAL WORK RULE(FROM_OFFICE, "log limit value=\"1/s\" accept"), "",
	COPY("work", " source address=" OFFICE)},
    {INTERNAL WORK RULE("source ipset=\"office\"",
	 "accept") "\trule source ipset=\"other\" service name=\"users\" accept",
	"", COPY("work", " source ipset=office")},
    {HTTPS "\trule " FROM_OFFICE " drop\n\trule priority=\"9\" drop", "",
	COPY("work", "")},
    {INTERNAL WORK RULE("priority=\"9\" " FROM_OFFICE,
	 "accept") "\trule priority=\"1\" source address=\"192.0.2.7\" drop\n"
		   "\trule priority=\"2\" source address=\"192.168.50.66\" accept\n"
		   "\trule priority=\"3\" protocol value=\"udp\" drop\n" RULE(
		       "source NOT address=\"192.168.0.0/16\"", "drop"),
	"", COPY("work", " source address=" OFFICE)},
    {HTTPS, INCOMING "CONTINUE\n\trule icmp-type name=\"redirect\" accept",
	COPY("work", "")},
    {HTTPS, INCOMING "DROP\n  ingress-zones: libvirt", COPY("work", "")},
    /* These are not. */
    {INTERNAL WORK "docker (active)\n  interfaces: docker0\n  target: ACCEPT", "",
	ASK_WORK(NOBODY)},
    {INTERNAL WORK RULE("", "log prefix=\"we accept it\"")
	    RULE("family=\"ipv6\"", "accept"),
	"", ASK_WORK(NOBODY)},
    {HTTPS RULE("source ipset=\"office\"", "reject"), "", ASK_WORK(EXCEPTION)},
    {INTERNAL WORK RULE(FROM_OFFICE, "accept") RULE("source ipset=\"office\"", "drop"),
	"", ASK_WORK(EXCEPTION)},
    {INTERNAL WORK RULE("", "accept limit value=\"1/s\""), "", ASK_WORK(CONDITION)},
    {INTERNAL WORK RULE("source NOT address=\"10.0.0.102\"", "accept"), "",
	ASK_WORK(CONDITION)},
    {INTERNAL WORK RULE("source mac=\"02:00:00:00:00:01\"", "accept"), "",
	ASK_WORK(CONDITION)},
    {INTERNAL WORK RULE("priority=\"9\"", "accept") "\trule priority=\"5\" " FROM_OFFICE
						    " drop",
	"", ASK_WORK(DENIAL)},
    {HTTPS "\trule priority=\"5\" service name=\"users\" drop", "", ASK_WORK(DENIAL)},
    {HTTPS, INCOMING "CONTINUE\n" RULE(FROM_OFFICE, "drop"), ASK_WORK(UNREAD)},
    {HTTPS, INCOMING "DROP\n  ingress-zones: work", ASK_WORK(UNREAD)},
    {HTTPS "  forward-ports:\n\tport=443:proto=tcp:toport=8443:toaddr=", "",
	ASK_WORK(UNREAD)},
    {HTTPS "\trule service name=\"broken\" drop", "", ASK_WORK(UNREAD)},
};

static void
give_firewalld(const char *zones, const char *permanent, const char *policies)
{
	stand_in_program("firewall-cmd",
	    FORMAT(
		"case $* in --permanent*zones) echo '%s'; exit ;; --permanent*) shift ;; esac\n"
		"case $1 in\n"
		"--info-service=broken) exit 1 ;;\n"
		"--info-service=https) echo 'https\n  ports: 443/tcp' ;;\n"
		"--list-all-zones) echo '%s' ;;\n"
		"--list-all-policies) echo '%s' ;;\n"
		"--get-default-zone) echo public ;;\n"
		"--info-ipset=office) echo 'office\n  entries: 192.0.2.0/24' ;;\n"
		"--info-service=users) echo 'users\n  ports: 81/tcp 10002-10004/tcp' ;;\n"
		"--info-service=nodes) echo 'nodes\n  ports: 80/tcp 443/tcp 9201/tcp 9501/tcp\n"
		"  protocols: vrrp\n  includes: users' ;; esac",
		permanent, zones, policies));
}

START_TEST(only_permanent_rules_are_copied)
{
	static const char *const permanent[] = {
	    INTERNAL WORK, INTERNAL, HTTPS RULE(FROM_OFFICE, "drop")};

	FOR_EACH_OF (zones, permanent) {
		give_firewalld(HTTPS, *zones, "");
		expect_commands("firewalld", false,
		    ASK_WORK("its run-time and permanent rules differ"));
	}
	give_firewalld(HTTPS, "work\n  ports: 443/tcp", "");
	expect_commands("firewalld", false, COPY("work", ""));
}
END_TEST

START_TEST(a_policy_may_admit_users)
{
	give_firewalld(HTTPS, HTTPS, "out\n" POLICY "  target: ACCEPT");
	expect_findings(
	    "closed: firewalld does not let users in on the ports " USERS "\n");
	give_firewalld(HTTPS, HTTPS, INCOMING "CONTINUE\n  services: users");
	expect_findings(
	    "firewall: firewalld does not let users in on the ports " USERS "\n");
}
END_TEST

START_TEST(firewalld_lacks_rules)
{
	give_firewalld(firewalld_cases[_i].zones, firewalld_cases[_i].zones,
	    firewalld_cases[_i].policies);
	expect_commands("firewalld", false, firewalld_cases[_i].commands);
}
END_TEST

#define UNTRIED(name)                                                                  \
	"untried: the rules of " name                                                  \
	" are not checked, because they are too many or were not listed in time\n"

START_TEST(a_firewall_that_is_off_is_not_mentioned)
{
	stand_in_program("nft", "exec yes");
	expect_findings("");
}
END_TEST

START_TEST(a_part_of_ufw_gets_no_advice)
{
	stand_in_program(
	    "ufw", "echo 'Status: active\n" CLOSED UI_FOR("Anywhere") "'; exec yes");
	expect_commands("ufw", false, NULL);
	expect_findings(UNTRIED("ufw"));
}
END_TEST

static const char *const questions[] = {"--list-all-zones", "--get-default-zone",
    "--info-service=https", "--list-all-policies", "--direct*", "--permanent*"};

START_TEST(a_part_of_firewalld_gets_no_advice)
{
	stand_in_program(
	    "firewall-cmd", FORMAT("case $* in %s) exec yes ;;\n"
				   "*zones) echo '" HTTPS "' ;;\n"
				   "*=https) echo 'https\n  ports: 443/tcp' ;; esac",
				questions[_i]));
	expect_commands("firewalld", false, NULL);
	expect_findings(UNTRIED("firewalld"));
}
END_TEST

static const char *const listers[] = {"iptables-save", "ip6tables-save", "nft"};

START_TEST(a_part_of_other_rules_may_hide_a_restriction)
{
	give_ufw("0.36.2", FOR_NODES UI_FOR("Anywhere"));
	stand_in_program(listers[_i], "exec yes");
	expect_commands("ufw", false, ASK(UNREAD, USERS));
	expect_findings(UNTRIED(
	    "iptables or nftables") "firewall: ufw does not let users in on the ports " USERS
				    "\n");
}
END_TEST

Suite *
unit_suite(void)
{
	Suite *suite = suite_create("firewall");
	TCase *cases = tcase_create("all");

	tcase_add_unchecked_fixture(cases, scratch_create, scratch_remove);
	tcase_add_checked_fixture(cases, scratch_empty, NULL);
	tcase_add_checked_fixture(cases, parsed_begin, parsed_end);
	tcase_add_checked_fixture(cases, begin, NULL);
	tcase_add_loop_test(cases, ufw_lacks_rules, 0, COUNT_OF(ufw_cases));
	tcase_add_test(cases, an_old_ufw_admits_only_vrrp_too);
	tcase_add_test(cases, each_port_gets_the_audience_of_the_one_behind_it);
	tcase_add_test(cases, each_address_family_has_its_own_audience);
	tcase_add_test(cases, a_proxy_has_no_audience_to_copy);
	tcase_add_test(cases, only_permanent_rules_are_copied);
	tcase_add_loop_test(
	    cases, own_rules_must_name_our_ports_too, 0, COUNT_OF(own_rules));
	tcase_add_test(cases, a_part_of_own_rules_is_not_judged);
	tcase_add_test(cases, a_policy_may_admit_users);
	tcase_add_loop_test(cases, before_rules_are_read, 0, COUNT_OF(early_rules));
	tcase_add_loop_test(
	    cases, a_wider_audience_is_reported, 0, COUNT_OF(excess_cases));
	tcase_add_test(cases, a_controller_needs_neither_users_nor_vrrp);
	tcase_add_test(cases, only_users_without_any_port_are_a_problem);
	tcase_add_loop_test(cases, firewalld_lacks_rules, 0, COUNT_OF(firewalld_cases));
	tcase_add_loop_test(cases, rules_of_other_programs_are_not_interpreted, 0,
	    COUNT_OF(other_rules));
	tcase_add_loop_test(
	    cases, a_finding_has_the_same_advice, 0, COUNT_OF(remedies));
	tcase_add_test(cases, a_firewall_that_is_off_is_not_mentioned);
	tcase_add_test(cases, a_part_of_ufw_gets_no_advice);
	tcase_add_loop_test(
	    cases, a_part_of_firewalld_gets_no_advice, 0, COUNT_OF(questions));
	tcase_add_loop_test(
	    cases, a_part_of_other_rules_may_hide_a_restriction, 0, COUNT_OF(listers));
	suite_add_tcase(suite, cases);
	return suite;
}
