# shellcheck shell=sh
# Which symbolic links of other accounts root's commands follow.
# shellcheck source=../functions.sh disable=SC2154 # the variables are those of tests/cli/one
. "$repository/tests/hosts/functions.sh"

# plant LINK: the account cmonha-ui links that name to a file of root's.
plant() { exits 0 cc1 sh -c "mkdir -p ${1%/*} && ln -s /etc/private $1 && chown -h cmonha-ui $1"; }

host up cc1
if host exec cc1 id cmonha-ui >/dev/null 2>&1; then
	configure cc1 cc1
	exits 0 cc1 cmonha-ui apply --no-start
	echo '{"time_ms":1700000000000,"kind":"started","node":"secret","observer":"cc1"}' | put cc1 /etc/private
	for link in /var/lib/cmonha-ui/events/days/2023-11-14 /run/cmonha-ui/history/events; do plant $link; done
	exits 0 cc1 cmonha-ui history
	lacks out secret
	exits 0 cc1 sh -c "chown -h root $link && cmonha-ui history"
	says out secret

	link=/etc/cmonha-ui/templates/watch.conf
	plant $link
	exits 78 cc1 cmonha-ui render
	says err "chown -h root $link"
	exits 0 cc1 rm $link

	# Now the links to the generated files become another account's, while the next generation is root's.
	exits 0 cc1 chown -hR haproxy /etc/cmonha-ui
	configure cc1 cc1 ui.client_connections=300
	exits 0 cc1 cmonha-ui apply --no-start
	exits 0 cc1 cmonha-ui diff
else
	skip "links of other accounts: without root the hosts have no second user"
fi
