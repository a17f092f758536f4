# shellcheck shell=sh disable=SC2034,SC2154 # tests/cli/one sets and reads these variables
# The package scripts keep the names that the site's firewall rules use, and nothing else. tests/firewall loads the result.

OWN=site/etc/firewalld/services

# new_site FILE RULE: the package is installed, and the site's firewall has this rule.
new_site() {
	label=$2
	rm -rf site
	mkdir -p site/etc site/usr/lib/firewalld/services "site/${1%/*}"
	cp "$repository"/conf/firewall/*.xml site/usr/lib/firewalld/services
	printf 'ssh 22/tcp\ncmonhachk 9202/tcp\t\t# added by cmonha-ui\n' >site/etc/services
	echo "$2" >"site/$1"
}
# calls COMMANDS: runs them as a package script does.
calls() {
	status=0
	DPKG_ROOT=$here/site sh -ec "umask 077; . '$repository/src/release/firewall-names'; $1" >out 2>err || status=$?
}
# keeps SERVICE…
keeps() {
	calls keep_firewalld_services
	has_exited 0
	is "the kept services are: $*" test "$(find site/etc -path '*/services/cmonha*' -printf '%f\n' | sort | xargs)" = "$*"
}

new_site etc/firewalld/zones/public.xml '<zone><rule><service name="cmonha-ui-admins"/><accept/></rule></zone>'
keeps cmonha-ui-admins.xml
says err "a rule of firewalld refers to the service cmonha-ui-admins, so it is kept as $here/$OWN/cmonha-ui-admins.xml"
same "$OWN/cmonha-ui-admins.xml" "$repository/conf/firewall/cmonha-ui-admins.xml"
mode "$OWN/cmonha-ui-admins.xml" 644
echo "the site's version" | tee edited >"$OWN/cmonha-ui-admins.xml"
keeps cmonha-ui-admins.xml
same edited "$OWN/cmonha-ui-admins.xml"
silent err

new_site etc/firewalld/policies/in.xml "<policy><service name = 'cmonha-ui'/></policy>"
keeps cmonha-ui.xml
new_site etc/firewalld/services/site.xml '<service><include service="cmonha-ui-nodes"/><include service="cmonha-ui-users"/></service>'
keeps cmonha-ui-nodes.xml cmonha-ui-users.xml
new_site usr/lib/firewalld/zones/site.xml '<zone><service name="cmonha-ui-users"/></zone>'
keeps cmonha-ui-users.xml
new_site srv/public.xml '<zone><service name="cmonha-ui-users"/></zone>'
mkdir -p site/etc/firewalld/zones && ln -s ../../../srv/public.xml site/etc/firewalld/zones
keeps cmonha-ui-users.xml
new_site etc/firewalld/zones/public.xml.old '<zone><service name="cmonha-ui-users"/></zone>'
keeps

new_site etc/firewalld/zones/public.xml '<zone><service name="cmonha-ui"/></zone>'
: >"$OWN"
calls 'keep_firewalld_services; echo removed'
has_exited 1
silent out
says err "firewalld would refuse your rules without"

# The stand-in for the tool says how it is called. The lab's case remove.sh runs the real hook.
mkdir bin && printf '#!/bin/sh\necho "$*"\n' >bin/cmonha-ui && chmod +x bin/cmonha-ui
for rule in 'tcp dport cmonhachk accept' 'tcp dport { ssh,cmonhachk } accept' '-A INPUT -p tcp --dport cmonhachk -j ACCEPT'; do
	new_site etc/nftables.conf "$rule"
	PATH=$here/bin:$PATH calls release_port_name
	has_exited 0
	silent out
	says err 'a firewall rule refers to the port cmonhachk'
done
new_site etc/nftables.conf 'tcp dport 9202 accept # for cmonhachk'
PATH=$here/bin:$PATH calls release_port_name
has_exited 0
says out 'hook release-port-name'
silent err

new_site etc/iptables/rules.v4 '-A OUTPUT -m owner --uid-owner cmonha-ui -j ACCEPT'
calls rules_name_account
has_exited 0
new_site etc/nftables.d/out.nft 'meta skuid { "root", "cmonha-ui" } accept'
calls rules_name_account
has_exited 0
new_site etc/nftables.conf 'include "/etc/cmonha-ui/address.nf[t]"'
calls rules_name_account
has_exited 1
