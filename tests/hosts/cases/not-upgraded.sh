# shellcheck shell=sh
# Monitoring hears of a node whose files cannot be generated, and of an upgrade whose apply has failed.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

OWN=/etc/cmonha-ui/templates/haproxy.cfg
APPLIED=/etc/cmonha-ui/generations/current/templates/haproxy.cfg

monitoring_says() { host exec cc1 cmonha-ui status --cluster --monitoring | tee said | grep "^CMONHA $1"; }

# upgrade_fails_at LINE: the applied copy of a template has a line that the previous version could use.
upgrade_fails_at() {
	exits 0 cc1 sh -ec "echo '$1' | tee -a $OWN >>$APPLIED; sed -i '1c 0.18.0' /etc/cmonha-ui/generations/current/about"
	exits 0 cc1 cmonha-ui hook installed
	says err 'the applied files stay in use'
	# The hosts do not run the job that the watcher queues for this.
	is "an inspection is requested" host exec cc1 test -e /run/cmonha-ui/inspection-due
	exits 0 cc1 cmonha-ui hook inspect
}
is_corrected() {
	exits 0 cc1 sh -ec "sed -i '\$d' $OWN; cmonha-ui apply"
	eventually "monitoring is satisfied" monitoring_says OK
}

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
put cc1 $OWN <"$repository/build/templates/haproxy.cfg"
configure cc1 cc1
exits 0 cc1 cmonha-ui apply
eventually "monitoring is satisfied" monitoring_says OK

label="a template that does not render"
upgrade_fails_at '{{gone}}'
is "monitoring warns" monitoring_says 'WARNING.*files cannot be generated'
exits 78 cc1 cmonha-ui status
says err gone
is_corrected

label="a template whose result HAProxy rejects"
upgrade_fails_at 'gone'
is "monitoring warns" monitoring_says 'WARNING.*version 0.18.0 has generated the files in force'
is_corrected
