# shellcheck shell=sh
# The remedies that the leader port names when it does not repeat a refused password. leader_port.py has the guard's rules.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

OWN='{"username":"own","password":"secret"}'

# page PATH [BODY]: a browser's request to the web UI. Leaves the reply in out, and fails unless that says Ok.
page() {
	touch jar && cp jar jar.before
	host exec client curl -sk -m 30 --compressed -b "$here/jar.before" -c "$here/jar" "https://10.0.0.101$1" ${2:+-d "$2"} >out
	[ "$(jq -r .request_status out)" = Ok ]
}
log_in() { page /proxy/auth/login "$1"; }
has_data() { page "$1/v2/clusters" '{"operation":"getAllClusterInfo","xid":"controller"}'; }
is_barred() { not has_data "$1" && grep -q 'has refused this password' out; }
# A controller that is alone cannot be elected.
forget_sessions() { exits 0 cc1 sh -c 'systemctl restart cmon && /usr/lib/hosts/cmon-simctl fault claim-leader'; }
# refuse_for_a_while PREFIX: the controller forgets its sessions, and refuses the password at the web UI's next login only.
refuse_for_a_while() {
	forget_sessions
	exits 0 cc1 /usr/lib/hosts/cmon-simctl password dba other
	eventually "the password is not repeated" is_barred "$1"
	exits 0 cc1 /usr/lib/hosts/cmon-simctl password dba secret
	is "the leader port does not know that it is valid again" is_barred "$1"
}
edit_web_ui() {
	exits 0 cc1 systemctl stop cmon-proxy
	exits 0 cc1 sed -i "$1" /usr/share/ccmgr/ccmgr.yaml
	exits 0 cc1 systemctl start cmon-proxy
	await_web_ui cc1
}
# The simulated web UI forgets its own users at a restart, and the real one refuses to register them again.
log_in_own() {
	page /proxy/auth/register "{\"user\":$OWN}"
	log_in "$OWN" && page /proxy/admin/reload
}

LAB_UI=ccmgr HOSTS_ELECTIONS=no host up cc1
start_controllers cc1
edit_web_ui 's/xid: .*/xid: controller/; s/^single_controller: .*/single_controller: controller/'
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443 ui.follow=yes
exits 0 cc1 cmonha-ui apply
eventually "a user logs in" log_in '{"username":"dba","password":"secret"}'
is "the user has data" has_data /single
refuse_for_a_while /single
says out 'Log out, and log in again'
is "the user logs out" page /proxy/auth/logout
is "the user logs in again" log_in '{"username":"dba","password":"secret"}'
forget_sessions
eventually "the web UI can renew the session again" has_data /single

edit_web_ui '/^single_controller/d; s/- xid: .*/&\n      username: dba\n      password: secret/'
is "a user of the web UI logs in" log_in_own
eventually "the account in ccmgr.yaml gets data" has_data ''
refuse_for_a_while ''
remedy=$(sed -n 's/.*, and run \(.*\) on cc1[.].*/\1/p' out)
exits 0 cc1 sh -c "${remedy:-false}"
await_web_ui cc1
is "the user logs in again" log_in_own
eventually "the account gets data again" has_data ''
