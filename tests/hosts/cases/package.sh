# shellcheck shell=sh
# The hooks that the packages' scripts call: what an installation and an upgrade do to the services.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

all="check.socket leader haproxy keepalived watch"
pending=/var/lib/cmonha-ui/setup-pending
nodes=cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103

# policy HOST SCRIPT: installs SCRIPT as /usr/sbin/policy-rc.d. Like the common "exit 101" it has no line "#!".
policy() {
	echo "$2" | put "$1" /usr/sbin/policy-rc.d
	host exec "$1" chmod 0755 /usr/sbin/policy-rc.d
}
# replace PROGRAM…: replaces the programs on cc1, as a package manager does.
replace() {
	for program; do
		# shellcheck disable=SC2016 # for the inner shell
		host exec cc1 sh -c 'cp "$0" "$0.new" && mv "$0.new" "$0"' "$program"
	done
}
new_template() { host exec cc1 sh -c 'echo "# newer" >>/usr/share/cmonha-ui/templates/haproxy.cfg'; }

# rpm needs these names before it has unpacked the sources, so the spec file has its own list.
label=rpm/cmonha-ui.spec
is "our_services are the units that apply enables" test \
	"$(sed -n 's/^%global our_services //p' "$repository/$label" | xargs -n 1 | sort)" = \
	"$(cd "$repository/conf/units" && grep -l '^WantedBy=' -- *.service | sort)"

HOSTS_ELECTIONS=no host up cc1 cc2 cc4
host exec cc1 systemctl start cmon
events cc1 >/dev/null
replace /usr/sbin/haproxy /usr/sbin/keepalived

# Without a cluster file nothing happens.
exits 0 cc1 cmonha-ui hook installed
says err "nothing is configured yet"
exits 0 cc1 cmonha-ui hook triggered
did cc1

# policy-rc.d forbids the start: the files are written and the units enabled.
policy cc2 "exit 101"
exits 0 cc2 cmonha-ui hook answered -- $VIP/24 $nodes 81:80 true
lacks out --set
exits 0 cc2 grep -x 'shared_login = yes' "$CONF"
exits 0 cc2 cmonha-ui hook installed
says out 'One step is left: the nodes share no certificate'
says out 'cmonha-ui certificate --enable && cmonha-ui apply --cluster'
did cc2 enable "$all"
exits 0 cc2 test -s /etc/cmonha-ui/haproxy.cfg

# After the finishing step only the passwords may differ, and a reconfiguration keeps its keys.
exits 0 cc2 cmonha-ui certificate --enable
exits 0 cc2 cmonha-ui hook next-step
lacks out --enable
says out '    cmonha-ui apply --cluster'
exits 0 cc2 env DEBCONF_RECONFIGURE=1 cmonha-ui hook answered -- $VIP/24 $nodes 82:80 true
exits 0 cc2 grep '^[a-z]' "$CONF.dpkg-new"
for line in 'forward = 82:80' 'follow = yes' 'certificate = /etc/cmonha-ui/certificate.pem' 'shared_login = yes'; do says out "$line"; done
# It adds none to a file that lacks them, since only this node would get them.
exits 0 cc2 sed -i -E '/^(follow|shared_login) /d' "$CONF"
exits 0 cc2 env DEBCONF_RECONFIGURE=1 cmonha-ui hook answered -- $VIP/24 $nodes 82:80 true
exits 1 cc2 grep -E '^(follow|shared_login) ' "$CONF.dpkg-new"

# A host without a node's address leaves the apply to cmonha-ui-setup.service, unless nothing may be started.
exits 0 cc4 cmonha-ui hook answered -- $VIP/24 $nodes 81:80 true
# shellcheck disable=SC2016 # for the script
policy cc4 '[ "$2" != start ] || exit 101'
exits 0 cc4 cmonha-ui hook installed
did cc4
host exec cc4 rm /usr/sbin/policy-rc.d
exits 0 cc4 cmonha-ui hook installed
did cc4 queue setup
exits 0 cc4 test -e $pending
exits 0 cc4 cmonha-ui remove
exits 1 cc4 test -e $pending

# A policy that forbids only restarts does not concern an installation.
# shellcheck disable=SC2016 # for the script
policy cc1 '[ "$2" != restart ] || exit 101'
alone cc1
: | put cc1 $pending
exits 0 cc1 cmonha-ui hook installed
did cc1 enable "$all" start "$all"
exits 1 cc1 test -e $pending
eventually "cc1 gets the virtual IP" holds cc1
eventually "cc1 is reported as the master" reports cc1 '.vrrp.state == "master"'

# The finishing step does not cut the users off from a web UI without TLS.
exits 0 cc1 sh -c "sed /^forward/d $CONF >/run/plain.conf && cmonha-ui certificate --enable --config /run/plain.conf &&
	rm /etc/cmonha-ui/certificate.pem && grep -x 'forward = 81:80' /run/plain.conf"

# The policy does concern an upgrade, even if it names only one of the services.
replace /usr/sbin/haproxy /usr/sbin/keepalived
for service in haproxy keepalived; do
	policy cc1 "[ \"\$*\" != 'cmonha-ui-$service restart' ] || exit 101"
	new_template
	exits 0 cc1 cmonha-ui hook installed
	exits 0 cc1 cmonha-ui hook triggered
	did cc1
	exits 0 cc1 cmonha-ui diff
done

# Other exit statuses allow the restart. The only holder of the virtual IP keeps its outdated keepalived.
policy cc1 "exit 104"
exits 0 cc1 cmonha-ui hook triggered
says err "will be restarted automatically"
on cc1 grep -E 'haproxy|keepalived' /run/systemd/events
is "HAProxy is reloaded, and nothing else happens" test "$(cat out)" = "reload cmonha-ui-haproxy.service"
events cc1 >/dev/null
host exec cc1 rm /usr/sbin/policy-rc.d
exits 0 cc1 cmonha-ui drain --force
exits 0 cc1 cmonha-ui hook triggered
did cc1 reload watch stop keepalived start keepalived
exits 0 cc1 cmonha-ui hook triggered
did cc1
exits 0 cc1 cmonha-ui undrain
events cc1 >/dev/null

# An upgrade renders the applied file, and only reports an edit.
new_template
alone cc1 ui.stats=9601
exits 0 cc1 cmonha-ui hook installed
did cc1 reload haproxy
exits 1 cc1 grep -q 9601 /etc/cmonha-ui/haproxy.cfg

# Units that systemd has loaded and scripts of the package that is being replaced call the new program, so no hook may vanish.
host up cc5
for hook in recover haproxy-starting haproxy-started haproxy-users haproxy-reloading haproxy-stopped haproxy-alive \
	keepalived-starting keepalived-reloading keepalived-stopped resigning resigned leader-starting ui-changed stragglers \
	xinetd-stopping programs-replaced answers \
	$(cat "$repository"/conf/units/* "$repository"/debian/*.p* "$repository"/rpm/*.spec | grep -v '^[[:space:]]*#' |
		sed -n 's/.*cmonha-ui hook \([a-z0-9-]*\).*/\1/p' | grep -vx answered | sort -u); do
	on cc5 env LD_PRELOAD=/usr/lib/hosts/hurry.so cmonha-ui hook "$hook"
	is "the command is known, and ends by itself" test "$status" -ne 64 -a "$status" -lt 124
done
exits 64 cc5 cmonha-ui hook nonsense
