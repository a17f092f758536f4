# shellcheck shell=sh disable=SC2154 # the variables of tests/cli/one
# Whatever request head HAProxy accepts, the no-leader page and the cluster page are shown.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

shows() { host exec cc1 curl -sk -m 20 "$@" | grep -q 'What the nodes report'; }

# try_pages SCHEME
try_pages() {
	eventually "the no-leader page is shown" shows "$1://10.0.0.101:81/"
	exits 0 cc1 /usr/bin/python3 -IS "$here/heads.py" "$1://10.0.0.101:81/" 503
	silent out
	exits 0 cc1 /usr/bin/python3 -IS "$here/heads.py" "$1://10.0.0.101:9600/" 200 "Authorization: Basic $login"
	silent out
}

# No controller runs, so there is no leader.
cp "$repository/tests/hosts/cases/heads.py" .
host up cc1
alone cc1
exits 0 cc1 cmonha-ui apply
login=$(host exec cc1 sed -n 's/^stats[ :=]*/stats:/p' /etc/cmonha-ui/stats.passwords | tr -d '\n' | base64 -w 0)
try_pages http

give_certificate cc1
alone cc1 ui.certificate=$CERTIFICATE
exits 0 cc1 cmonha-ui apply
try_pages https
is "HTTP/2 gets the no-leader page too" shows --http2 -H "X-Token: $(printf %050000d 0)" https://10.0.0.101:81/
