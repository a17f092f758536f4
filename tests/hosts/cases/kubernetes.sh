# shellcheck shell=sh disable=SC2154,SC2034 # the variables are those of tests/cli/one
# ccmgr's Kubernetes pages keep the controller URL of its start. The command that changes the URL advises a restart.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

ADVICE='Kubernetes pages.*"systemctl restart cmon-proxy", which ends the logins'

# advises COUNT COMMAND: the command gives the advice in so many lines, and restarts nothing.
advises() {
	pid=$(host exec cc1 systemctl show --property=MainPID --value cmon-proxy)
	exits 0 cc1 cmonha-ui "$2"
	is "the advice is given $1 times" test "$(cat out err | grep -c "$ADVICE")" = "$1"
	is "the web UI is not restarted" test "$(host exec cc1 systemctl show --property=MainPID --value cmon-proxy)" = "$pid"
}
follow() { exits 0 cc1 sed -i "s/^follow = .*/follow = $1/" $CONF; }
web_ui() { exits 0 cc1 systemctl "$1" cmon-proxy && await_web_ui cc1; }

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1
exits 0 cc1 systemctl start cmon
web_ui start
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443 ui.follow=yes
advises 1 apply
advises 0 apply
eventually "monitoring stays at OK" host exec cc1 cmonha-ui status --cluster --monitoring
on cc1 cmonha-ui status --cluster --monitoring
lacks out Kubernetes
on cc1 cmonha-ui status
lacks out Kubernetes

advises 1 remove
advises 1 apply

# A file from the vendor's documentation does not tell the version, until ccmgr has read it.
exits 0 cc1 sed -i '/^pool_visible/d; s/127.0.0.1:10001/127.0.0.1:9501/' /usr/share/ccmgr/ccmgr.yaml
advises 1 apply
exits 0 cc1 grep -q 127.0.0.1:10001 /usr/share/ccmgr/ccmgr.yaml

web_ui restart
follow no
advises 1 apply

# A ccmgr that is stopped reads the new URL when it starts.
exits 0 cc1 systemctl stop cmon-proxy
follow yes
advises 0 apply

# Without single_controller the pages ask ccmgr itself.
exits 0 cc1 sed -i /^single_controller/d /usr/share/ccmgr/ccmgr.yaml
web_ui start
advises 0 remove
says err 'refers to its earlier controller again'
