# shellcheck shell=sh
# Up to 0.17.0 the default forward also served a web UI that has only port 80. An upgrade keeps that forward for such a site.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

APPLIED=/var/lib/cmonha-ui/cluster.conf

serves() { host exec cc1 curl -sfk -m 20 https://10.0.0.101:81/; }

HOSTS_ELECTIONS=no host up cc1
exits 0 cc1 systemctl start cmon
configure cc1 cc1
exits 0 cc1 cmonha-ui apply
eventually "the node serves" serves

label="the upgrade"
exits 0 cc1 sh -ec "cd /etc/cmonha-ui/generations/current; sed -i '/^forward = /d' $CONF $APPLIED cluster.conf; sed -i '1c 0.17.0' about"
exits 0 cc1 cmonha-ui hook installed
exits 1 cc1 grep -x 0.17.0 /etc/cmonha-ui/generations/current/about
exits 0 cc1 grep -x 'forward = 81:80' /var/lib/cmonha-ui/defaults.conf
eventually "the node still serves" serves

label="an edit ends the kept value"
exits 0 cc1 sed -i '/^\[ui\]/a request_timeout = 7s' $CONF
exits 78 cc1 cmonha-ui apply
says err 'write "forward = 81:80"'
exits 0 cc1 sed -i '/^\[ui\]/a forward = 81:80' $CONF
exits 0 cc1 cmonha-ui apply

label="a rollback finds the kept value again"
exits 0 cc1 cmonha-ui rollback 1
exits 1 cc1 grep '^forward' $APPLIED
eventually "the node serves" serves
