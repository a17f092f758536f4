/*
 * The rules that ufw and firewalld lack, by stand-ins that print as these programs do.
 */
#include "base/file.h"
#include "base/member.h"
#include "host/firewall.h"
#include "parsed.h"
#include "scratch.h"
#include "stand_in.h"

static void
begin(void)
{
	stand_in_begin();
	stand_in_program("firewall-cmd", "exit 252");
	stand_in_program("ufw", "echo Status: inactive");
	ck_assert_int_eq(parsed_from(VIP CC1 CC2), 0);
}

static void
expect_commands(const char *firewall, bool with_page, const char *lines)
{
	json_auto_t *all = firewall_list_commands(
	    parsed_cluster, parsed_cluster->nodes, "eth1", true, with_page);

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
	stand_in_program(
	    "ufw", PATH("[ $1 = version ] && echo ufw %s || echo 'Status: active\n%s'",
		       version, status));
}

#define OPEN      "Default: allow (incoming), allow (outgoing)\n"
#define CLOSED    "Default: deny (incoming), allow (outgoing)\n"
#define FOR_NODES CLOSED "Anywhere  ALLOW IN  10.0.0.96/28\n"
#define ADD_USERS "ufw allow 81,10002,10003/tcp\n"
#define ADD_VRRP  "ufw allow proto vrrp from 10.0.0.102 to any\n"
#define ADD_NODE  "ufw allow proto tcp from 10.0.0.102 to any port 9501,80,443,9201\n"

static const struct {
	const char *rules, *commands;
} ufw_cases[] = {
    {OPEN, NULL},
    {CLOSED, ADD_USERS ADD_VRRP ADD_NODE},
    {CLOSED "Anywhere  ALLOW IN  10.0.0.96/28/vrrp", ADD_USERS ADD_NODE},
    {CLOSED "Anywhere/tcp  ALLOW IN  Anywhere/tcp", ADD_VRRP},
    {CLOSED "Anywhere/tcp  ALLOW IN  Anywhere/tcp\n224.0.0.18/vrrp  ALLOW IN  Anywhere",
	ADD_VRRP},
    {FOR_NODES "80,443/tcp  ALLOW IN  Anywhere", ADD_USERS},
    {FOR_NODES "81,10002,10003/tcp (cmonha-ui-users) ALLOW IN  Anywhere  (log) # on 1",
	NULL},
    {FOR_NODES "81/udp  ALLOW IN  Anywhere\n10000:10002/tcp  LIMIT IN  Anywhere",
	"ufw allow 81,10003/tcp\n"},
    {FOR_NODES "Anywhere on eth1  ALLOW IN  192.168.0.0/16", NULL},
    {FOR_NODES "Anywhere on eth2  ALLOW IN  Anywhere", ADD_USERS},
    {FOR_NODES "Anywhere (v6)  ALLOW IN  Anywhere (v6)", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW IN  192.168.0.0/16/udp", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW IN  53", ADD_USERS},
    {FOR_NODES "Anywhere  ALLOW FWD  Anywhere  # ALLOW IN later", ADD_USERS},
    {FOR_NODES "10.0.0.101  ALLOW IN  Anywhere", ADD_USERS},
    {FOR_NODES "81  DENY IN  Anywhere\nAnywhere  ALLOW IN  Anywhere",
	"ufw prepend allow in on eth1 proto tcp to any port 81\n"},
    {OPEN "Anywhere  REJECT IN  192.0.2.7", NULL},
    {OPEN "9201/tcp  LIMIT IN  Anywhere",
	"ufw prepend allow in on eth1 proto tcp from 10.0.0.102 to any port 9201\n"},
    {"Default: allow (incoming), deny (outgoing)\n80,443,9501/tcp  ALLOW OUT  Anywhere on eth1",
	"ufw allow out proto tcp to 10.0.0.200 port 81\n"
	"ufw allow out proto vrrp to 10.0.0.102\n"
	"ufw allow out proto tcp to 10.0.0.102 port 9201,81,10002,10003\n"},
};

START_TEST(ufw_lacks_rules)
{
	give_ufw("0.36.2", ufw_cases[_i].rules);
	expect_commands("ufw", false, ufw_cases[_i].commands);
}
END_TEST

START_TEST(an_old_ufw_admits_all_protocols_of_a_node)
{
	give_ufw("0.36.1", CLOSED);
	expect_commands("ufw", true,
	    ADD_USERS
	    "ufw allow 9600/tcp\nufw allow from 10.0.0.102 to any\n" ADD_NODE);
}
END_TEST

START_TEST(a_controller_needs_neither_users_nor_vrrp)
{
	parsed_cluster->nodes[0].roles = NODE_CONTROLLER;
	give_ufw("0.36.2", CLOSED);
	expect_commands("ufw", true, ADD_NODE);
}
END_TEST

START_TEST(only_users_without_any_port_are_a_problem)
{
	give_ufw("0.36.2", CLOSED);
	expect_findings(
	    "closed: ufw does not let users in on the ports 81,10002,10003\n"
	    "firewall: ufw does not let other nodes in on the ports 9501,80,443,9201 and by VRRP\n");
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
#define ADD(options) "firewall-cmd --permanent " options "\nfirewall-cmd --reload\n"

static const struct {
	const char *zones, *policies, *commands;
} firewalld_cases[] = {
    {TRUSTING, "", NULL},
    {INTERNAL WORK "  services: ssh users", "", NULL},
    {INTERNAL "public\n  ports: 10002-10003/tcp", "",
	ADD("--zone=public --add-port=81/tcp")},
    {INTERNAL WORK "  ports: 81/udp 10000-10003/tcp\n  source-ports: 81/tcp", "",
	ADD("--zone=work --add-port=81/tcp")},
    {INTERNAL WORK "office (active)\n  sources: ipset:office\n  services: users", "",
	NULL},
    {WORK
	"\trule family=\"ipv4\" source address=\"10.0.0.0/8\" service name=\"nodes\" log prefix=\"a b\" accept",
	"", NULL},
    {TRUSTING "\trule family=\"ipv4\" source NOT address=\"10.0.0.0/8\" drop", "",
	NULL},
    {TRUSTING "internal (active)\n  sources: 10.0.0.102\n  protocols: tcp", "",
	ADD("--zone=internal --add-rich-rule='rule family=ipv4 source address=10.0.0.102 protocol value=vrrp accept'")},
    {WORK "  services: nodes\n\trule port port=\"9201\" protocol=\"tcp\" reject", "",
	ADD("--zone=work --add-rich-rule='rule priority=-32768 family=ipv4 source address=10.0.0.102 port port=9201 protocol=tcp accept'")},
    {WORK "  services: nodes\n\trule priority=\"1\" drop", "", NULL},
    {TRUSTING, "out\n" POLICY, NULL},
    {TRUSTING, "out (active)\n" POLICY,
	ADD("--policy=out --add-rich-rule='rule family=ipv4 destination address=10.0.0.102 protocol value=vrrp accept'")},
};

START_TEST(firewalld_lacks_rules)
{
	stand_in_program("firewall-cmd",
	    PATH(
		"case $1 in\n"
		"--list-all-zones) echo '%s' ;;\n"
		"--list-all-policies) echo '%s' ;;\n"
		"--get-default-zone) echo public ;;\n"
		"--info-ipset=office) echo 'office\n  entries: 192.0.2.0/24' ;;\n"
		"--info-service=users) echo 'users\n  ports: 81/tcp 10002-10004/tcp' ;;\n"
		"--info-service=nodes) echo 'nodes\n  ports: 80/tcp 443/tcp 9201/tcp 9501/tcp\n"
		"  protocols: vrrp\n  includes: users' ;; esac",
		firewalld_cases[_i].zones, firewalld_cases[_i].policies));
	expect_commands("firewalld", false, firewalld_cases[_i].commands);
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
	tcase_add_test(cases, an_old_ufw_admits_all_protocols_of_a_node);
	tcase_add_test(cases, a_controller_needs_neither_users_nor_vrrp);
	tcase_add_test(cases, only_users_without_any_port_are_a_problem);
	tcase_add_loop_test(cases, firewalld_lacks_rules, 0, COUNT_OF(firewalld_cases));
	suite_add_tcase(suite, cases);
	return suite;
}
