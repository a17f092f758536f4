# shellcheck shell=sh
# What works directly works along each request path that the product offers; see comparison/. COMPARISON has further
# options for that program: --long for pauses of minutes, or --seed and --count for another sample.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

# compare [OPTION]: the program is the web UI and the controller too.
compare() {
	eventually "cc1 gets the virtual IP" holds cc1
	# shellcheck disable=SC2086 # words
	host exec cc1 python3 -EsB "$repository/tests/hosts/cases/comparison" ${COMPARISON:-} "$@" $PEM
	is "the comparison runs to its end" test $? -eq 0
}

PEM=/etc/cmonha-ui/certificate.pem
host up cc1
alone cc1 check.quorum=no ui.forward=81:443/tcp,82:80
exits 0 cc1 cmonha-ui certificate
exits 0 cc1 cmonha-ui apply --force
# --long skips this comparison, since its stages have the same time limits as those below.
[ "${COMPARISON:-}" = --long ] || compare

alone cc1 check.quorum=no ui.rpc_address=yes ui.forward=81:443 ui.certificate=$PEM ui.shared_login=yes
exits 0 cc1 cmonha-ui apply --force
exits 0 cc1 systemctl start cmonha-ui-login.socket
compare --shared-login
