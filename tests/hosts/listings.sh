# shellcheck shell=sh disable=SC2034,SC2154 # the variables are those of tests/cli/one and of the tests
# Stand-ins on cc1 for the programs whose output may be large or late, and what is expected of the tool then.
# shellcheck source=functions.sh
. "$repository/tests/hosts/functions.sh"

FOR_EVERYBODY='ufw allow proto tcp from 0.0.0.0/0 to any port 81'
FOR_CHOSEN='ufw allow proto tcp from YOUR_NETWORK to any port 81'
UNTRIED='are not checked, because'

# give_program PATH: the standard input becomes a shell script there.
give_program() { { echo '#!/bin/sh' && cat; } | put cc1 "$1" && host exec cc1 chmod 755 "$1"; }

# give_ufw COUNT [RULE]: ufw has that rule for so many hosts, by default a ban, and then admits everybody to the web UI.
give_ufw() {
	awk -v count="$1" -v rule="${2:-Anywhere  REJECT IN}" 'BEGIN {
		print "Status: active\nDefault: deny (incoming), allow (outgoing)"
		while (count--) printf "%s  198.%d.%d.%d\n", rule, 18 + count / 65536, count / 256 % 256, count % 256
		print "443/tcp  ALLOW IN  Anywhere"
	}' | put cc1 /run/ufw
	give_program /usr/sbin/ufw <<-'END'
		case $1 in version) echo ufw 0.36.2 ;; *) cat /run/ufw ;; esac
	END
}

dry_run() { exits 0 cc1 cmonha-ui apply --cluster --dry-run --skip cc2; }

# give_journal BYTES COMMAND: the watcher's journal has 1000 entries of that size, one of them with a key in its further lines.
# journalctl runs the command after the 900th entry that it prints.
give_journal() {
	give_program /usr/sbin/journalctl <<-END
		case \$* in *watch*--reverse*) numbers='1000 -1 1' ;; *watch*) numbers=1000 ;; *) exit ;; esac
		seq \$numbers | awk 'BEGIN { for (filler = "x"; length(filler) < $1;) filler = filler filler }
			{ print substr(filler, 1, $1), "entry", \$1 }
			\$1 == 990 { print "  -----BEGIN PRIVATE KEY-----\n  planted\n  -----END PRIVATE KEY-----" }
			NR == 900 { fflush(); system("$2") }'
	END
}

report_journal() {
	exits 0 cc1 cmonha-ui report --output -
	tar -xOf out --wildcards '*/journal/watch.txt' >journal
	rm out
}

# has_entries FIRST: the journal ends with the entries from that one to the newest.
has_entries() { [ "$(grep -o 'entry [0-9]*$' journal | tail -n $((1001 - $1)))" = "$(seq -f 'entry %g' "$1" 1000)" ]; }
