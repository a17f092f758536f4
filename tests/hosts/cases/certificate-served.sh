# shellcheck shell=sh
# What HAProxy serves while the certificate's files are renewed, spoilt and left to expire, and where that is reported.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

COPY=/etc/cmonha-ui/haproxy.pem LIVE=/etc/letsencrypt/live/cc

# issue NAME END [HOST]: writes NAME.crt and NAME.key, valid until END, a date in the syntax of date(1).
issue() { "$repository/tests/lab/issue-certificate" "$@" 2>err || fail "the certificate $1 is issued"; }

# renew HOST CERTIFICATE [KEY]: renews the certificate as certbot does, with new files and links to them.
renew() {
	put "$1" "/etc/letsencrypt/archive/$2.crt" <"$2.crt"
	put "$1" "/etc/letsencrypt/archive/${3:-$2}.key" <"${3:-$2}.key"
	exits 0 "$1" sh -c "chmod 700 /etc/letsencrypt/archive && mkdir -p $LIVE && cd $LIVE &&
		ln -sf ../../archive/${3:-$2}.key privkey.pem && ln -sf ../../archive/$2.crt fullchain.pem"
}

serves() { host exec "$1" openssl s_client -connect 127.0.0.1:81 </dev/null 2>/dev/null | grep -q "^subject=CN *= *$2\$"; }
has_problem() { reports cc1 "any(.problems[]; .kind == \"$1\" and .severity == \"$2\")"; }
expiry() { host exec cc1 curl -s -m 50 http://127.0.0.1:9201/metrics | sed -n 's/^cmonha_certificate_expiry_timestamp_seconds //p'; }
end_of() { date -d "$(openssl x509 -noout -enddate -in "$1.crt" | cut -d = -f 2)" +%s.000; }
# The watcher starts the inspection within ten seconds of a request, but on these hosts such a start is left to the
# test.
inspect() { exits 0 cc1 systemctl start cmonha-ui-inspect.service; }

issue first '90 days'
issue second '91 days'
issue third '92 days'
issue stranger '93 days' other.example.com
issue soon '9 days'
issue expired yesterday

host up cc1
host exec cc1 systemctl start cmon
alone cc1 "ui.certificate=$LIVE/fullchain.pem"
renew cc1 first second
exits 78 cc1 cmonha-ui apply
says err "private key in $LIVE/privkey.pem does not belong to the certificate in $LIVE/fullchain.pem"
exits 69 cc1 cmonha-ui apply --force
says err 'does not belong to the certificate'
exits 1 cc1 test -e $COPY

renew cc1 first
exits 0 cc1 cmonha-ui apply
says out 'the UI is at https://cc.example.com:81/'
lacks err 'does not cover'
on cc1 cmonha-ui status
says out 'https://cc.example.com:81/'
on cc1 cmonha-ui status --cluster --json
is "the cluster's URL has the name too" jq -e '.service.url == "https://cc.example.com:81/"' out
is "the first certificate is served" serves cc1 first
is "the metric has the certificate's expiry" test "$(expiry)" = "$(end_of first)"
exits 0 cc1 stat -c %a $COPY
says out '600'
exits 1 cc1 grep -rl 'PRIVATE KEY' /etc/cmonha-ui/generations /var/lib/cmonha-ui

# The watcher notices a renewal, and the inspection loads it.
is_requested() { host exec cc1 test -e /run/cmonha-ui/inspection-due; }
is_at_rest() { host exec cc1 systemctl start cmonha-ui-inspect.service && ! is_requested; }
eventually "the inspections end" is_at_rest
renew cc1 second
eventually "the watcher requests an inspection" is_requested
inspect
eventually "the renewal is loaded" serves cc1 second
eventually "the renewal is reported" reports cc1 '.certificate.subject == "CN=second"'

# A renewal with the wrong key is reported, and survives a reload, a restart and an upgrade.
renew cc1 soon first
inspect
eventually "the wrong key is reported" reports cc1 'any(.problems[]; .text | test("does not belong.*stays in use"))'
for command in 'systemctl reload cmonha-ui-haproxy' 'systemctl restart cmonha-ui-haproxy' 'cmonha-ui apply --upgrade'; do
	exits 0 cc1 sh -c "$command"
	eventually "the previous certificate is served" serves cc1 second
done
says err 'the previous certificate stays in use'

# An apply that fails puts the previous copy back.
renew cc1 first
host exec cc1 cat $COPY >before
echo nonsense | put cc1 /etc/cmonha-ui/templates/haproxy.cfg
exits 69 cc1 cmonha-ui apply
exits 0 cc1 cat $COPY
is "the copy is unchanged" cmp -s out before
host exec cc1 rm /etc/cmonha-ui/templates/haproxy.cfg

# A certificate that is not a renewal waits for an administrator.
for each in first:'is an earlier one' stranger:'is for other names'; do
	renew cc1 "${each%:*}"
	inspect
	eventually "the refusal is reported" reports cc1 "any(.problems[]; .text | test(\"${each#*:}\"))"
	is "the certificate stays" serves cc1 second
done
renew cc1 third

# A renewal that HAProxy's own test rejects is not kept either.
host exec cc1 sh -c 'cp /etc/cmonha-ui/haproxy.cfg /run/kept && echo nonsense >>/etc/cmonha-ui/haproxy.cfg'
inspect
eventually "the refusal is reported" reports cc1 'any(.problems[]; .text | test("HAProxy rejects"))'
exits 0 cc1 cat $COPY
is "the copy is unchanged" cmp -s out before
host exec cc1 sh -c 'cat /run/kept >/etc/cmonha-ui/haproxy.cfg'

# A reload loads the renewal at once, and so does an apply that changes nothing else.
exits 0 cc1 systemctl reload cmonha-ui-haproxy
eventually "a reload loads the certificate" serves cc1 third
renew cc1 soon
exits 0 cc1 cmonha-ui apply
eventually "an apply loads the certificate" serves cc1 soon
eventually "the expiry is announced" has_problem certificate-expiring warning
eventually "the warning causes no further inspections" is_at_rest

# The same nine days are no reason to warn if they are the certificate's whole lifetime.
openssl x509 -in soon.crt -key soon.key -days 9 -out brief.crt 2>err
renew cc1 brief soon
for command in 'check --live' apply; do
	# shellcheck disable=SC2086 # words
	exits 0 cc1 cmonha-ui $command
	lacks err 'expires on'
done
eventually "a new certificate with a short lifetime is no problem" reports cc1 'all(.problems[]; .kind != "certificate-expiring")'
for command in status verify; do
	on cc1 cmonha-ui $command
	lacks out 'expires on'
done
renew cc1 soon
for command in 'check --live' apply; do
	# shellcheck disable=SC2086 # words
	exits 0 cc1 cmonha-ui $command
	says err 'fullchain.pem expires on'
done
for command in status verify; do
	exits 1 cc1 cmonha-ui $command
	says out 'the served certificate expires on'
done

# authority NAME: writes NAME.crt and NAME.key. All have the same name, as after a change of key.
authority() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=authority -addext basicConstraints=critical,CA:true \
		-keyout "$1.key" -out "$1.crt" 2>err
}
authority authority
authority former

# The issuer that the file lacks may be a company's root, which users have.
openssl x509 -in soon.crt -preserve_dates -CA authority.crt -CAkey authority.key -out bare.crt 2>err
renew cc1 bare soon
exits 0 cc1 cmonha-ui apply
says err 'lacks the certificate of the issuer CN=authority'
on cc1 cmonha-ui verify
is "that is only a note" test "$(grep 'lacks the certificate of the issuer' out | cut -d : -f 1)" = note

# A certificate for clients is neither loaded nor applied.
printf '%s\n' subjectAltName=DNS:cc.example.com extendedKeyUsage=clientAuth >client.ext
openssl x509 -req -in third.csr -days 90 -extfile client.ext -CA authority.crt -CAkey authority.key -out client.crt 2>err
renew cc1 client third
inspect
eventually "the purpose is reported" reports cc1 'any(.problems[]; .kind == "certificate-renewal" and (.text | test("not issued for servers")))'
exits 78 cc1 cmonha-ui apply
says err 'is not issued for servers'
is "the certificate stays" serves cc1 soon

# Clients cannot verify a certificate that comes with another issuer's. Only a forced apply installs it.
cat bare.crt former.crt >misled.crt
renew cc1 misled soon
inspect
eventually "the chain is the reason" reports cc1 'any(.problems[]; .text | test("not loaded, because .* lacks a valid chain"))'
exits 1 cc1 cmonha-ui diff
says out 'an apply needs --force'
exits 78 cc1 cmonha-ui apply
says err "the certificate in $LIVE/fullchain.pem lacks a valid chain"
says err 'add --force'
is "the warning stays" has_problem certificate-renewal warning
exits 0 cc1 sh -c "$(reported cc1 '.problems[] | select(.kind == "certificate-renewal")' | jq -r .remedy | grep -o 'cmonha-ui apply[^"]*')"
for command in status verify; do
	exits 1 cc1 cmonha-ui $command
	says out 'lacks the certificate of the issuer CN=authority, so clients cannot verify it'
done
eventually "monitoring reports the chain" has_problem certificate-chain warning
eventually "nobody is advised to replace an authority's certificate with a self-signed one" \
	reports cc1 'any(.problems[]; .kind == "certificate-expiring" and (.remedy | startswith("renew the file")))'
renew cc1 soon
exits 78 cc1 cmonha-ui apply
says err 'is self-signed'
exits 0 cc1 cmonha-ui apply --force

# An expired certificate is installed only by force, and what is served is judged, not the file.
renew cc1 expired
inspect
eventually "the refusal is reported" has_problem certificate-renewal warning
is "an expired certificate does not replace a valid one" serves cc1 soon
is "the metric has the certificate's expiry" test "$(expiry)" = "$(end_of soon)"
exits 78 cc1 cmonha-ui apply
says err 'fullchain.pem expired on '
exits 0 cc1 cmonha-ui apply --force
exits 1 cc1 cmonha-ui status
says out 'the served certificate expired on '
exits 2 cc1 cmonha-ui status --cluster --monitoring
says out 'cc1: the served certificate expired on '
exits 1 cc1 cmonha-ui verify
says out 'critical: cc1: the served certificate expired on '
lacks out 'does not cover'

# Another node with another certificate is named.
host up cc2
renew cc2 first
alone cc2 "ui.certificate=$LIVE/fullchain.pem"
exits 0 cc2 cmonha-ui apply
for command in verify 'status --cluster'; do
	# shellcheck disable=SC2086 # words
	on cc1 cmonha-ui $command
	says out 'note: cc2 shows users another certificate than cc1: see'
done

# An apply that removes the difference on the other node clears the finding at once.
renew cc2 expired
exits 0 cc2 cmonha-ui apply --force
on cc1 cmonha-ui status --cluster
lacks out 'another certificate'

# An inspection that began before an apply publishes nothing after it. This one is held up at a call of systemctl.
echo 'cmonhachk 9201/tcp' | host exec cc1 tee -a /etc/services >out
DUPLICATE='any(.notes[]; .text | test("duplicate line"))'
inspect
eventually "the duplicate is reported" reports cc1 "$DUPLICATE"
put cc1 /run/held/systemctl <<-'END'
	#!/bin/sh
	case $* in *list-units*) touch /run/held/reached && cat /run/held/gate ;; esac
	exec /run/held/real "$@"
END
exits 0 cc1 sh -c 'cd /run/held && mkfifo gate && chmod +x systemctl && cp /usr/bin/systemctl real'
host exec cc1 unshare --mount sh -c 'mount --bind /run/held/systemctl /usr/bin/systemctl && cmonha-ui hook inspect' &
inspection=$!
eventually "the inspection is held up" host exec cc1 test -e /run/held/reached
exits 0 cc1 sh -c 'sed -i "$ d" /etc/services && cmonha-ui apply && : >/run/held/gate'
wait $inspection
is "the finding ends with the apply" reports cc1 "$DUPLICATE | not"

# The copy goes when the cluster file stops naming a certificate, and when the product is removed.
alone cc1
exits 0 cc1 cmonha-ui apply
eventually "the proxy serves a certificate of its own" serves cc1 $VIP
eventually "that one is reported" reports cc1 ".certificate.subject == \"CN=$VIP\""

# Files that killed runs have staged are deleted too, even by an apply with nothing to do.
staged_key=/etc/cmonha-ui/.haproxy.pem.cmonha-new staged_lineage=/var/lib/cmonha-ui/.lineage.json.cmonha-new
exits 0 cc1 sh -c "touch $staged_lineage && cmonha-ui apply && test ! -e $staged_lineage"
staged="$staged_key /etc/cmonha-ui/tls/.ui.key.cmonha-new /var/lib/cmonha-ui/received/.0.pem.cmonha-new $LIVE/.fullchain.pem.cmonha-new"
staged="$staged /run/cmonha-ui/.leader.pem.cmonha-new /run/cmonha-ui/staged/generated/haproxy.pem"
for path in $staged; do host exec cc2 cat $COPY | put cc2 "$path"; done
exits 0 cc2 flock /run/cmonha-ui/cluster.lock cmonha-ui apply
exits 2 cc2 sh -c "ls $staged"
is "only what a running apply --cluster needs is left" test "$(cat out)" = "${staged##* }"
exits 0 cc2 sh -c "cmonha-ui apply && test ! -e /run/cmonha-ui/staged"
exits 0 cc2 sh -c "cp $COPY $staged_key && touch $staged_lineage && cmonha-ui remove"
exits 0 cc2 test ! -e $COPY -a ! -e $staged_key -a ! -e $staged_lineage -a -e $LIVE/privkey.pem
