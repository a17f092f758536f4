# shellcheck shell=sh
# diff reports what apply changes outside the generated files, and is silent where apply changes nothing.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

YAML=/usr/share/ccmgr/ccmgr.yaml PAGE=/etc/cmonha-ui/templates/no-leader.http COPY=/etc/cmonha-ui/haproxy.pem

# ccmgr writes its file at each reload.
stamps() { host exec cc1 sh -c "stat -c '%n %i %y' $YAML $COPY /var/lib/cmonha-ui/web-ui*; readlink /etc/cmonha-ui/generations/current" 2>&1; }
is_silent() {
	exits 0 cc1 cmonha-ui diff
	is "diff prints nothing" test ! -s out
}
# is_reported LINE: diff and the dry run print that line alone, and change nothing. After an apply diff is silent.
is_reported() {
	exits 0 cc1 cmonha-ui hook ui-changed
	events cc1 >/dev/null
	before=$(stamps)
	exits 1 cc1 cmonha-ui diff
	is "diff prints: $1" test "$(cat out)" = "$1"
	exits 0 cc1 cmonha-ui apply --dry-run
	is "the dry run prints the same" test "$(cat out)" = "$1"
	exits 0 cc1 cmonha-ui apply --cluster --dry-run
	says out "$1"
	is "no file is written" test "$(stamps)" = "$before"
	is "no service is reloaded" not sh -c 'host exec cc1 grep reload /run/systemd/events'
	on cc1 cmonha-ui status --json
	is "status counts no differing file" jq -e '.files_differing == []' out
	exits 0 cc1 cmonha-ui apply
	is_silent
}
write_page() { printf 'HTTP/1.0 503 No leader\r\n\r\n%s\n' "$1" | put cc1 $PAGE; }
set_url() { exits 0 cc1 sed -i "s/url: .*/url: $1/" $YAML; }
NEW_CERTIFICATE="$COPY: the certificate for $CERTIFICATE would be installed"
NEW_URL="$YAML: the controller's URL would be changed"

HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1
exits 0 cc1 systemctl start cmon cmon-proxy
await_web_ui cc1
give_certificate cc1
write_page first
configure cc1 cc1 cluster.advert_interval=50ms ui.forward=81:443 ui.follow=yes "ui.certificate=$CERTIFICATE"
exits 1 cc1 cmonha-ui diff
says out "$NEW_CERTIFICATE"
says out "$NEW_URL"
is "the key is not printed" not grep -F "$(sed -n 2p ui.pem)" out err
exits 0 cc1 cmonha-ui apply
is_silent
exits 0 cc1 cmonha-ui apply --cluster --dry-run
says out 'cc1: nothing to do'

# The node loads no certificate for another name by itself.
"$repository/tests/lab/issue-certificate" other '90 days' other.example.com 2>err || fail "the certificate is issued"
cat other.crt other.key | put cc1 $CERTIFICATE
is_reported "$NEW_CERTIFICATE"
exits 0 cc1 chmod 644 $COPY
is_reported "$NEW_CERTIFICATE"
# apply refuses a certificate without its key.
put cc1 $CERTIFICATE <other.crt
is_silent
exits 78 cc1 cmonha-ui apply
cat other.crt other.key | put cc1 $CERTIFICATE
exits 0 cc1 cmonha-ui apply

# HAProxy quotes a line that it cannot parse, and a word that it does not know.
OWN=/etc/cmonha-ui/templates/leader.cfg
password=$(host exec cc1 sed -n 's/^admin //p' /etc/cmonha-ui/stats.passwords)
printf 'listen own\n  stats auth "own:marker\n  {{admin_password}}\n' | cat "$repository/build/templates/leader.cfg" - | put cc1 $OWN
for words in apply "apply --cluster --dry-run"; do
	# shellcheck disable=SC2086 # several words
	on cc1 cmonha-ui $words
	says err "stats auth ********"
	says err "unknown keyword '********"
	is_not "it prints no password" grep -F -e marker -e "$password" out err
done
exits 0 cc1 rm $OWN

write_page second
is_reported "$PAGE: the edited page would be loaded"

set_url 127.0.0.1:9501
is_reported "$NEW_URL"
# A file from the vendor's documentation does not tell ccmgr's version.
exits 0 cc1 sed -i '/^pool_visible/d; s/:10001/:9501/' $YAML
is_reported "$NEW_URL"
exits 0 cc1 grep -q 127.0.0.1:10001 $YAML

set_url 192.0.2.9:9501
is_silent
set_url 127.0.0.1:10001

exits 0 cc1 sed -i 's/^follow = .*/follow = no/' $CONF
exits 1 cc1 cmonha-ui diff
says out "$NEW_URL"
exits 0 cc1 cmonha-ui apply
is_silent
exits 0 cc1 sed -i 's/^follow = .*/follow = yes/' $CONF
exits 0 cc1 cmonha-ui apply

# Only the reload by an apply tells a downgrade to 2.3.4 from such a file. An agent must not apply for ever.
exits 0 cc1 systemctl stop cmon-proxy
exits 0 cc1 sh -c "sed -i '/^pool_visible/d; s/:10001/:9501/' $YAML &&
	sed -i '/^.Service/a Environment=LAB_UI_RELEASE=2.3.4' \$(find /etc/systemd /usr/lib/systemd -name cmon-proxy.service -type f)"
is_silent
exits 0 cc1 systemctl daemon-reload
exits 0 cc1 systemctl start cmon-proxy
await_web_ui cc1
exits 0 cc1 cmonha-ui apply
exits 0 cc1 grep -q 127.0.0.1:9501 $YAML
is_silent
