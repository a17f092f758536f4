# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A user of Firefox, which unlike Chromium repeats no request over HTTP/2, on the README's cluster; see browser/firefox.py.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# Since 2.8 HAProxy offers HTTP/2 wherever a bind line names no protocols. This gives earlier versions the same default.
sed -i -E '/^\s*bind .*-secure.sock .* ssl /{/ alpn /!s|$| alpn h2,http/1.1|}' "$HOSTS/usr/share/cmonha-ui/templates/haproxy.cfg"
cp -RL /etc/fonts "$HOSTS/client/etc"

LAB_UI=ccmgr host up cc1 cc2 cc3
give_ssh cc1 cc2 cc3
start_controllers "cc1 cc2 cc3"
initialize cc1 --vip "$VIP" --certificate self-signed --node cc1=10.0.0.101,cc2=10.0.0.102,cc3=10.0.0.103
exits 0 cc1 env PATH="$here/own:/usr/sbin:/usr/bin" cmonha-ui apply --cluster
for node in cc1 cc2 cc3; do exits 0 $node systemctl start cmonha-ui-login.socket; done

host join client "$repository/tests/run/unittests" "$repository/tests/browser/firefox.py"
is "the user's tests pass" test $? -eq 0
