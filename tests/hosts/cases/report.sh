# shellcheck shell=sh disable=SC2154 # the variables of tests/cli/one
# What is in the archive of report, and that none of many planted secrets is. Each of them has the word "planted".
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# unpack: leaves the files of the archive in ./report.
unpack() {
	rm -rf report && mkdir report
	is "tar can read it" tar -xf "$1" -C report --strip-components=1
}

HOSTS_ELECTIONS=no host up cc1 cc2

# Nothing is configured, and nothing runs.
exits 0 cc1 sh -c "cd '$here' && cmonha-ui report"
says out "wrote cmonha-ui-report-2"
mode cmonha-ui-report-2*.tar 600
unpack cmonha-ui-report-2*.tar
says report/versions.txt "HAProxy version"
says report/status.txt "cluster.conf"
says report/pings/own-127.0.0.1-9501-controller.txt "reason refused"

echo kept >existing
ln -s nowhere link
for output in existing link no/directory; do
	exits 73 cc1 cmonha-ui report --output "$here/$output"
	says err "name a new file with --output"
done
says existing kept
absent nowhere

for node in cc1 cc2; do host exec $node systemctl start cmon; done
alone cc1 ui.follow=no
host exec cc1 sh -c "echo '# The root login is planted-comment.' >>$CONF"
printf 'admin planted-former\nstats %s\n' "planted's" | put cc1 /etc/cmonha-ui/stats.passwords
exits 0 cc1 cmonha-ui apply
printf 'admin planted-admin\nstats planted "quoted" one\n' | put cc1 /etc/cmonha-ui/stats.passwords
{
	cat "$repository/build/templates/haproxy.cfg"
	cat <<-'END'
		# planted-template-comment
		userlist mine
		user me insecure-password planted-plain
		backend mine
		mode http
		timeout server 77s # planted-inline
		stats auth me:planted-stats
		http-request set-header X-Site planted-header
		http-request redirect location https://me:planted-userinfo@example.org/T0planted12345678?a=planted-query
	END
} | put cc1 /etc/cmonha-ui/templates/haproxy.cfg
exits 0 cc1 cmonha-ui apply
says out "templates/haproxy.cfg"
printf '! planted-bang\nauth_pass planted-vrrp\n' | put cc1 /etc/cmonha-ui/templates/keepalived.conf
echo planted-stray | put cc1 /etc/cmonha-ui/notes.txt
printf 'RPC_PORT=9500\nCMON_PASSWORD="planted-cmon"\nODD=planted-odd\n' | put cc1 /etc/default/cmon
printf 'rpc_key=planted-rpc\n' | put cc1 /etc/cmon.cnf
put cc1 /usr/share/ccmgr/ccmgr.yaml <<'END'
port: 19051
odd: planted-yaml
instances:
  - xid: c1
    url: https://me:planted-url@127.0.0.1:9501
    password: planted-ccmgr
END
exits 0 cc1 cmonha-ui drain --force --reason "token=planted-reason"
exits 0 cc2 /usr/lib/hosts/cmon-simctl habit follower-word='Odd planted-rpc'
hash=$(host exec cc1 grep -om 1 '[^$]\{80,\}$' /etc/cmonha-ui/users.cfg)
is "there is a hash to look for" test -n "$hash"
# This script is found before the real journalctl, which an ordinary user cannot replace.
put cc1 /usr/sbin/journalctl <<END
#!/bin/sh
cat <<'JOURNAL'
watcher: an ordinary line
haproxy: unknown keyword planted-plain, planted-admin planted-former planted "quoted" one
haproxy: unknown keyword 'planted'\''s'
check: planted-cmon planted-ccmgr planted-rpc
haproxy: \$6\$salt\$$hash
haproxy: Authorization: Basic planted-basic
haproxy: -----BEGIN PRIVATE KEY-----
haproxy: planted-pem
haproxy: -----END PRIVATE KEY-----
watcher: the last line
JOURNAL
END
host exec cc1 chmod +x /usr/sbin/journalctl

is_clean() {
	grep -r -e planted -e "$hash" report >found
	silent found
	for file in report/*.json; do is "$file is JSON" jq -n input "$file" >/dev/null; done
	says report/journal/watch.txt "an ordinary line"
	says report/journal/watch.txt "the last line"
}
exits 0 cc1 cmonha-ui report --output -
mv out piped.tar
unpack piped.tar
is_clean
for unit in "$repository"/conf/units/*.service; do
	is "the journal of ${unit##*/} is included" grep -rqF -e " --unit=${unit##*/}" report/journal
done
says report/history.txt "cc1 was drained for 30 min"
says report/history.txt "only cc3 has seen are missing"
says report/status.json '"node": "cc1"'
says report/status.json '"roles": ['
says report/cluster.json '"address": "10.0.0.103"'
says report/clustercontrol.json '@127.0.0.1:9501"'
says report/files/etc/cmonha-ui/cluster.conf "address = 10.0.0.101"
says report/files/etc/cmonha-ui/haproxy.cfg "server cc2 10.0.0.102:80"
says report/files/etc/cmonha-ui/templates/haproxy.cfg "timeout server 77s"
says report/pings/cc2-10.0.0.102-9501-controller.txt "HTTP/1.1 200"
says report/pings/cc2-10.0.0.102-9501-controller.txt '"Odd ********"'
says report/pings/own-10.0.0.101-9501-controller.txt "understood as: role "

# Both cluster files are broken, and the messages about them quote values.
host exec cc1 sh -c "printf '[cluster]\npassword = planted-key\nvip = planted-admin\n' | tee $CONF >/var/lib/cmonha-ui/cluster.conf"
exits 0 cc1 cmonha-ui report --output "$here/broken.tar"
unpack broken.tar
is_clean
says report/status.txt "cluster.conf:2"
says report/history.txt "cc1 was drained"
