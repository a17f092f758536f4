# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# status warns while only some web UIs have an administrator. With LAB_CCMGR the administrator registers as a visitor
# does.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

WARNING="anybody can still register as the administrator of the web UI on cc2"

register() {
	if [ -n "${LAB_CCMGR:-}" ]; then
		eventually "$1 accepts a registration" host exec "$1" curl -fsk -m 20 https://127.0.0.1/proxy/auth/register \
			-d '{"user": {"username": "admin", "password": "secret"}}'
	else
		exits 0 "$1" sh -c 'printf "users:\n    - username: admin\n" >>/usr/share/ccmgr/ccmgr.yaml'
	fi
	exits 0 "$1" systemctl start cmonha-ui-follow.service
	eventually "$1 reports that registration is closed" reports "$1" '.registration == "closed"'
}

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1 cc2
for node in cc1 cc2; do
	exits 0 "$node" systemctl start cmon cmon-proxy
	await_web_ui "$node"
	configure "$node" "cc1 cc2" ui.follow=no
	exits 0 "$node" sed -i "/^forward/d" "$CONF"
	exits 0 "$node" cmonha-ui apply
	eventually "$node reports that registration is open" reports "$node" '.registration == "open" and .web_ui == null'
done
on cc1 cmonha-ui status --cluster
lacks out "can still register"

register cc1
for option in --cluster ''; do
	on cc1 cmonha-ui status $option
	says out "$WARNING"
done

register cc2
on cc1 cmonha-ui status --cluster
lacks out "can still register"
