# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# A fragment reaches haproxy.cfg however it was saved, or is refused with the reason. hosts/cases/fragments.sh runs HAProxy with them.

OWN=image/etc/cmonha-ui/templates HAPROXY=image/etc/cmonha-ui/haproxy.cfg CONF=image/etc/cmonha-ui/cluster.conf
RULE='http-after-response set-header X-Site "{{name}}"'

apply() { expect "$1" apply --root "$here/image" --node cc1; }
settings() { { cat good.conf && printf '%s\n' '[ui]' "$@"; } >$CONF; }
# refused FRAGMENT WORDS
refused() {
	cp $HAPROXY before
	apply 78
	says err "templates/$1"
	says err "$2"
	same before $HAPROXY
}

image
mkdir $OWN
apply 0
echo "$RULE" >$OWN/haproxy-rules.cfg
refused haproxy-rules.cfg 'write "fragments = yes" in section [ui]'

label="each forward that reads requests gets the lines, with no tag filled in"
settings 'fragments = yes' 'forward = 81:443, 82:8443, 83:9443/tcp'
expect 1 diff --root "$here/image" --node cc1
says out "+$RULE"
apply 0
grep -xF "$RULE" $HAPROXY >found
lines found 2
mode image/etc/cmonha-ui/generations/current/templates/haproxy-rules.cfg 600

label="as people save it"
cp $HAPROXY clean
printf '\357\273\277%s \r' "$RULE" >$OWN/haproxy-rules.cfg
printf '\n' >>$OWN/haproxy-rules.cfg
apply 0
same clean $HAPROXY
printf '%s' "$RULE" >$OWN/haproxy-rules.cfg
apply 0
same clean $HAPROXY
printf '# gepr\374ft\r\n%s\r\n' "$RULE" >$OWN/haproxy-rules.cfg
apply 0
is "a comment in Latin-1 costs no line" grep -aqxF "$RULE" $HAPROXY
echo "$RULE" | iconv -t UTF-16 >$OWN/haproxy-rules.cfg
refused haproxy-rules.cfg UTF-16
: >$OWN/haproxy-rules.cfg
apply 0
lacks $HAPROXY X-Site

label="a section would end our frontend"
printf '%s\n' 'http-request track-sc1 src table site_rates' '  backend site_rates' >$OWN/haproxy-rules.cfg
refused haproxy-rules.cfg:2 'move the section to the end of haproxy-global.cfg'

label="no forward reads requests"
echo "$RULE" >$OWN/haproxy-rules.cfg
echo 'tune.ssl.lifetime 99' >$OWN/haproxy-global.cfg
settings 'fragments = yes' 'forward = 81:443/tcp'
refused haproxy-rules.cfg 'every forward has /tcp'
lacks err haproxy-global.cfg

label="a copy has no place for it"
settings 'fragments = yes'
cp "$repository/build/released/0.20.0/haproxy.cfg" $OWN
refused haproxy-rules.cfg 'templates/haproxy.cfg lacks the tag {{haproxy_rules}}'
says err 'lacks the tag {{haproxy_global}}'
cp "$repository/build/templates/haproxy.cfg" $OWN
apply 0
says $HAPROXY "$RULE"
rm $OWN/haproxy.cfg
apply 0
is "the global line ends that section" test "$(sed '/^defaults/Q' $HAPROXY | grep -v '^\s*\(#\|$\)' | tail -n 1)" = 'tune.ssl.lifetime 99'

label="an upgrade applies no edit, and a rollback restores the fragment"
echo 'tune.ssl.lifetime 77' >$OWN/haproxy-global.cfg
echo '# a later version' >>image/usr/share/cmonha-ui/templates/haproxy.cfg
expect 0 apply --upgrade --root "$here/image"
says $HAPROXY '# a later version'
says $HAPROXY 'lifetime 99'
says $OWN/haproxy-global.cfg 'lifetime 77'
apply 0
says $HAPROXY 'lifetime 77'
expect 0 rollback --root "$here/image"
says $HAPROXY 'lifetime 99'

label="the site's prefix"
is_not "none of our names begins with site_" grep -E '(^|[^_[:alnum:]])site_' "$repository/build/templates/haproxy.cfg"
