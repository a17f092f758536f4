# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# The cluster page and the outage page in Chromium, behind the real HAProxy, while checks hang and nodes are off.
# PICTURES=DIRECTORY keeps pictures of the pages.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../setups.sh
. "$repository/tests/hosts/setups.sh"

NODES='cc1 cc2 cc3'

LAB_UI=ccmgr host up cc1 cc2 cc3
start_controllers "$NODES"
for node in $NODES; do
	configure "$node" "$NODES" ui.forward=81:443 ui.follow=yes
	exits 0 "$node" cmonha-ui apply
done
eventually "the cluster is well" is_well cc1

password=$(host exec cc1 sed -n 's/^stats *//p' /etc/cmonha-ui/stats.passwords)
host join client /usr/bin/python3 -B "$repository/tests/browser/incident.py" "$password" ${PICTURES:+"$PICTURES"} >browser 2>&1
status=$?
cat browser
has_exited 0

label="API clients keep their errors"
for node in $NODES; do exits 0 "$node" systemctl stop cmon-proxy; done
# refreshes OPTION…: prints the status and the header.
refreshes() { host exec client curl -sk -m 20 -o /dev/null -w '%{http_code} %header{refresh}\n' "$@" "https://$VIP:81/a?b" | tee out; }
has_error() { refreshes | grep -q '^503'; }
eventually "a script gets an error" has_error
is "it gets no refresh" grep -qx '503 ' out
refreshes -H 'Accept: text/html' >/dev/null
says out '503 2; url=/./a?b'
