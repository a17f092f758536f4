# shellcheck shell=sh disable=SC2154 # the variables are those of tests/cli/one
# Jobs that go on for more than a minute after a reload. A renewed certificate or an updated library causes a reload at any time,
# and some clients start a job again if its connection is closed.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"
# shellcheck source=../drains.sh
. "$repository/tests/hosts/drains.sh"

serve_with "$VIP/24" cluster.preempt=no
proxies_serve
start_job https://10.0.0.101:81/single
at_proxy=$job
start_job https://127.0.0.1:10001
exits 0 cc1 systemctl reload cmonha-ui-haproxy cmonha-ui-leader
sleep 70
is "the proxy's former worker still runs" reports cc1 '.haproxy.old_workers == 1'
end_job
is "the script at the proxy gets its response too" wait "$at_proxy"
eventually "the former worker ends with its last request" has_one_worker cc1
