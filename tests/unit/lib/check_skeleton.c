#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/cluster.h"
#include "cluster/placeholder.h"
#include "cluster/skeleton.h"
#include "unit.h"

#define THREE "cc1=10.0.0.101, cc2 = 10.0.0.102,cc3=10.0.0.103"

static struct skeleton skeleton;
static struct text file;
static struct problems problems;
static struct cluster *cluster;

static void
begin(void)
{
	skeleton = (struct skeleton){.nodes = THREE};
	file = (struct text){0};
	problems = (struct problems){.file = "f"};
	cluster = allocate(sizeof(*cluster));
}

static void
end(void)
{
	text_free(&file);
	problems_free(&problems);
	free(cluster);
}

static void
set(const char *section, const char *key, const char *value)
{
	ck_assert_uint_lt(skeleton.count, SETTINGS_MAX);
	skeleton.settings[skeleton.count++] = (struct setting){section, key, value};
}

/* Writes the file and reads it again: nothing may be wrong with it. */
static void
write_and_read(void)
{
	const char *reason = skeleton_write(&skeleton, &file);

	ck_assert_msg(!reason, "%s", reason);
	cluster_parse(&file, cluster, &problems);
	ck_assert_str_eq(text_string(&problems.lines), "");
}

/* The same cluster as that of the other file. */
static void
assert_same_model(const char *content)
{
	struct cluster *other = allocate(sizeof(*other));
	struct text text = {0};

	text_addf(&text, "%s", content);
	ck_assert_int_eq(cluster_parse(&text, other, &problems), 0);
	ck_assert_str_eq(cluster->settings, other->settings);
	text_free(&text);
	free(other);
}

TEST_CASE(skeleton)
{
	tcase_add_checked_fixture(tcase, begin, end);
}

TEST(least)
{
	set("cluster", "vip", "10.0.0.200/24");
	write_and_read();
	assert_same_model(
	    "[cluster]\nvip=10.0.0.200/24\n[node cc1]\naddress=10.0.0.101\n"
	    "[node cc2]\naddress=10.0.0.102\n[node cc3]\naddress=10.0.0.103\n");
}

TEST(everything)
{
	set("cluster", "vip", "10.0.0.200/24, 10.0.0.201");
	set("cluster", "interface", "eth1");
	set("cluster", "virtual_router_id", "7");
	set("cluster", "vrrp_version", "2");
	set("cluster", "advert_interval", "1s");
	set("cluster", "lost_adverts", "9");
	set("cluster", "preempt", "yes");
	set("cluster", "yield_when_impaired", "no");
	set("cluster", "balancer_delay", "9s");
	set("ui", "tls_ciphers", "HIGH");
	set("ui", "tls_min_version", "1.3");
	set("ui", "forward", "81:443, 82:80");
	set("ui", "stats", "off");
	set("ui", "cut_sessions", "no");
	set("ui", "show", "any");
	set("ui", "follow", "yes");
	set("ui", "leader_port", "10009");
	set("ui", "certificate", "/etc/ui.pem");
	set("ui", "client_connections", "off");
	set("ui", "request_timeout", "5s");
	set("ui", "stats_bind", "node");
	set("ui", "trusted_proxies", "192.0.2.9");
	set("ui", "stats_admin", "yes");
	set("check", "port", "9999");
	set("ui", "key", "/etc/ui.key");
	set("ui", "shared_login", "no");
	set("ui", "rpc_address", "yes");
	set("ui", "redirect_81", "no");
	set("ui", "fragments", "yes");
	set("check", "server", "systemd");
	set("check", "source", "s9s");
	set("check", "interval", "2s");
	set("check", "deadline", "3s");
	set("check", "quorum", "no");
	set("check", "rpc_port", "9511");
	set("check", "allow", "192.0.2.0/24");
	set("check", "listener_users", "a, 5");
	set("check", "s9s_home", "/srv");
	set("check", "services_line", "no");
	write_and_read();
	FOR_EACH (key, keys, key_count)
		ck_assert_msg(
		    key->section == SECTION_NODE || *key_line(cluster, NULL, key),
		    "give the key %s a value in both lists of this test", key->name);
	assert_same_model(
	    "[cluster]\nvip=10.0.0.200/24, 10.0.0.201\ninterface=eth1\n"
	    "virtual_router_id=7\nadvert_interval=1s\nlost_adverts=9\npreempt=yes\n"
	    "yield_when_impaired=no\nbalancer_delay=9s\nvrrp_version=2\n"
	    "[ui]\nforward=81:443, 82:80\nstats=off\ncut_sessions=no\nshow=any\n"
	    "follow=yes\nleader_port=10009\ncertificate=/etc/ui.pem\n"
	    "client_connections=off\nrequest_timeout=5s\nstats_bind=node\n"
	    "stats_admin=yes\nkey=/etc/ui.key\nshared_login=no\nrpc_address=yes\n"
	    "tls_ciphers=HIGH\ntls_min_version=1.3\ntrusted_proxies=192.0.2.9\n"
	    "redirect_81=no\nfragments=yes\n"
	    "[check]\nport=9999\nserver=systemd\nsource=s9s\ninterval=2s\n"
	    "deadline=3s\nquorum=no\nrpc_port=9511\nallow=192.0.2.0/24\n"
	    "listener_users=a, 5\ns9s_home=/srv\nservices_line=no\n"
	    "[node cc1]\naddress=10.0.0.101\n[node cc2]\naddress=10.0.0.102\n"
	    "[node cc3]\naddress=10.0.0.103\n");
}

TEST(the_last_word_counts)
{
	set("ui", "stats", "9700");
	set("cluster", "vip", "10.0.0.200");
	set("ui", "stats", "9800");
	write_and_read();
	ck_assert_int_eq(cluster->stats, 9800);
	ck_assert_ptr_null(strstr(file.data, "9700"));
}

/* Every other key is there as a comment with its default, and as that it can be used.
 */
TEST(explains_itself)
{
	struct text without_marks = {0};

	set("cluster", "vip", "10.0.0.200");
	write_and_read();
	for (size_t i = 0; i < key_count && keys[i].section != SECTION_NODE; i++) {
		char wanted[256];

		if (strcmp(keys[i].name, "vip") == 0)
			snprintf(wanted, sizeof(wanted), "\nvip = 10.0.0.200\n");
		else if (!placeholder_offers_default(&keys[i]))
			snprintf(wanted, sizeof(wanted),
			    "\n# Default: %s.\n# To change that, add the key %s here.\n",
			    keys[i].default_text ? keys[i].default_text
						 : keys[i].default_value,
			    keys[i].name);
		else if (keys[i].default_text)
			snprintf(wanted, sizeof(wanted),
			    "\n# Default: %s.\n#%s =%s%s\n", keys[i].default_text,
			    keys[i].name, *keys[i].default_value ? " " : "",
			    keys[i].default_value);
		else
			snprintf(wanted, sizeof(wanted), "\n#%s = %s\n", keys[i].name,
			    keys[i].default_value);
		ck_assert_msg(strstr(file.data, wanted), "%s", wanted);
	}
	ck_assert_ptr_nonnull(strstr(file.data,
	    "\n\n# The ID of this cluster in VRRP, the protocol by which keepalived moves the\n"
	    "# virtual IP. It must differ from the ID of every router that uses multicast\n"
	    "# VRRP on the same network segment.\n"
	    "#virtual_router_id = 51\n\n# The version of VRRP"));
	for (char *line = strtok(file.data, "\n"); line; line = strtok(NULL, "\n")) {
		ck_assert_msg(strlen(line) <= 80, "%s", line);
		if (line[0] != '#')
			text_addf(&without_marks, "%s\n", line);
		else if (!strchr(" \t", line[1]))
			text_addf(&without_marks, "%s\n", line + 1);
	}
	assert_same_model(without_marks.data);
	text_free(&without_marks);
}

static const struct {
	const char *section, *key, *nodes, *reason;
} wrongs[] = {
    {"cluster", "vips", THREE, "--set has an unknown setting"},
    {"Cluster", "vip", THREE, "--set has an unknown setting"},
    {"node", "priority", THREE, "--set has an unknown setting"},
    {"node cc1", "priority", THREE, "--set has an unknown setting"},
    {"", "", THREE, "--set has an unknown setting"},
    {"ui", "port", THREE, "--set has an unknown setting"},
    {"ui", "stats", "10.0.0.101",
	"give each node a name and an address, as in cc1=10.0.0.101"},
    {"ui", "stats", "cc1=10.0.0.101,",
	"give each node a name and an address, as in cc1=10.0.0.101"},
    {"ui", "stats", "", "give each node a name and an address, as in cc1=10.0.0.101"},
};

TEST_EACH(refuses, COUNT_OF(wrongs))
{
	const char *reason;

	skeleton.nodes = wrongs[_i].nodes;
	set(wrongs[_i].section, wrongs[_i].key, "1");
	reason = skeleton_write(&skeleton, &file);
	ck_assert_ptr_nonnull(reason);
	ck_assert_str_eq(reason, wrongs[_i].reason);
}

/* What is no node or no value is left to the reader, who says where. */
TEST(reader_finds_the_rest)
{
	set("cluster", "vip", "10.0.0.200");
	set("ui", "stats", "many");
	skeleton.nodes = "c/c=10.0.0.101, cc2=, =10.0.0.103, cc4=10.0.0.104=5";
	ck_assert_ptr_null(skeleton_write(&skeleton, &file));
	ck_assert_int_eq(cluster_parse(&file, cluster, &problems), -1);
	ck_assert_ptr_nonnull(
	    strstr(problems.lines.data, " [ui] stats: \"many\" must be"));
	ck_assert_ptr_nonnull(strstr(problems.lines.data, " [node c/c] node name may"));
	ck_assert_ptr_nonnull(
	    strstr(problems.lines.data, " [node cc2] address: \"\" is"));
	ck_assert_ptr_nonnull(strstr(problems.lines.data, " [node] missing node name"));
	ck_assert_ptr_nonnull(
	    strstr(problems.lines.data, " [node cc4] address: \"10.0.0.104=5\" is"));
}

/* A value cannot bring in lines of its own. */
TEST(no_lines_smuggled_in)
{
	set("cluster", "vip", "10.0.0.200\npreempt = yes");
	ck_assert_ptr_nonnull(skeleton_write(&skeleton, &file));
	text_clear(&file);
	skeleton.count = 0;
	set("cluster", "vip", "10.0.0.200");
	skeleton.nodes = THREE ",x]\npriority=3\n[node y=10.0.0.7";
	ck_assert_ptr_nonnull(skeleton_write(&skeleton, &file));
}
