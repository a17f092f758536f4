# shellcheck shell=sh
# With a web UI that follows: an apply without changes leaves it alone, and rpc_address is verified.
# shellcheck source=../functions.sh
. "$repository/tests/hosts/functions.sh"

YAML=/usr/share/ccmgr/ccmgr.yaml
HOSTS_ELECTIONS=no LAB_UI=ccmgr host up cc1
host exec cc1 systemctl start cmon cmon-proxy
await_web_ui cc1
exits 0 cc1 cmonha-ui init --vip $VIP/24 --node cc1=10.0.0.101 --set cluster.advert_interval=50ms --set ui.rpc_address=yes
exits 0 cc1 cmonha-ui apply
says err 'follows the leader now'

# The real ccmgr rewrites its file when it is asked to load it. A ccmgr that is not responding shows that it is not
# asked.
pid=$(host exec cc1 systemctl show --property=MainPID --value cmon-proxy)
host exec cc1 sh -c "stat -c '%i %y' $YAML; kill -STOP $pid" >before
exits 0 cc1 cmonha-ui apply --force
says out 'nothing to do'
is_not "the web UI is not asked" grep -q "does not load" err
exits 0 cc1 sh -c "stat -c '%i %y' $YAML; kill -CONT $pid"
same out before

verifies() { host exec cc1 cmonha-ui verify | grep -qF "$1"; }
eventually "rpc_address is tried" verifies "ok: API clients reach a controller at $VIP:"
host exec cc1 systemctl stop cmonha-ui-leader
eventually "a dead rpc_address is reported" verifies "API clients reach no controller at $VIP:"
