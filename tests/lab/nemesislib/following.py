"""Faults of the path that requests take where web UIs follow the leader: the port, the web UI, and its controller."""

from . import lab
from .hands import Hands, NoEffect, NotHealed, do_in_lab, insist
from .history import VIP, Fault, address_of

LEADER_UNIT = "cmonha-ui-leader.service"
WEB_UI_UNIT = "cmon-proxy.service"
SQUATTER_UNIT = "squatter.service"
# The guard comes first, or it would hand the port over to systemd's socket.
CHECK_UNITS = "cmonha-ui-xinetd.service", "xinetd.service", "cmonha-ui-check.socket", "cmonha-ui-check.service"
# A controller that stands alone answers every request, and its data is that of no node.
SQUATTER = (
    "/opt/cmon-sim/cmon-sim --name squatter --address 127.0.0.1 --no-ha --rpc-port 10001 --plain-port off "
    "--ui-port off --user dba=secret --own-sessions 401 --state-dir /run/squatter"
)
TABLES = {
    "flushed": "nft flush ruleset",
    "replaced": "table=$(nft list table inet cmonha_ui); "
    f"printf 'flush ruleset\\n%s\\n' \"$table\" | sed 's/{VIP}/10.0.0.222/' | nft -f -",
}
POINT_BACK = (
    "grep -q 127.0.0.1:10001 /usr/share/ccmgr/ccmgr.yaml; "
    "sed -i s/127.0.0.1:10001/127.0.0.1:9501/ /usr/share/ccmgr/ccmgr.yaml; "
    # A server that is not running reads the file when it starts.
    "curl -sk -m 5 https://127.0.0.1/proxy/admin/reload || true"
)


async def _shell(fault: Fault, script: str) -> lab.Outcome:
    return await do_in_lab("exec", fault.node, "sh", "-ec", script)


async def _repair(fault: Fault, script: str) -> None:
    await insist(lambda: lab.execute(fault.node, "sh", "-ec", script, limit=60), f"{script} on {fault.node}")


async def stop_check(_: Hands, fault: Fault) -> None:
    """Stops whatever serves the check. Unlike one that hangs or is killed, it stays dead."""
    active = await _shell(fault, f"for u in {' '.join(CHECK_UNITS)}; do ! systemctl -q is-active $u || echo $u; done")
    fault.undo = active.output.split()
    if not fault.undo:
        raise NoEffect("is stopped already")
    await lab.execute(fault.node, "sh", "-c", "; ".join(f"systemctl stop {unit}" for unit in fault.undo))


async def start_check(_: Hands, fault: Fault) -> None:
    """Starts the units that were active."""
    await _repair(fault, f"systemctl start {' '.join(fault.undo)}")


async def _at_switch(rules: str) -> lab.Outcome:
    return await lab.run("nsenter", f"--net={lab.namespace('switch')}", "--", "nft", rules)


async def drop_at_switch(table: str, matches: list[str]) -> None:
    """The switch drops the frames that match."""
    rules = "".join(f"{match} drop; " for match in matches)
    chain = f"chain forward {{ type filter hook forward priority 0; {rules}}}"
    outcome = await _at_switch(f"table bridge {table} {{ {chain}; }}")
    if outcome.status:
        raise NoEffect(outcome.output.strip())


async def pass_at_switch(table: str) -> None:
    """Undoes drop_at_switch()."""
    outcome = await _at_switch(f"delete table bridge {table}")
    if outcome.status:
        raise NotHealed(outcome.output.strip())


async def block_rpc(hands: Hands, fault: Fault) -> None:
    """Drops what the node sends to port 9501 of the leader. The rule is in the switch, where no flush reaches it."""
    leader = hands.leader()
    if leader in ("", fault.node):
        raise NoEffect("no other node leads")
    fault.note = f"towards {leader}"
    match = f"ip saddr {address_of(fault.node)} ip daddr {address_of(leader)} tcp dport 9501"
    await drop_at_switch(f"rpc_{fault.node}", [match])


async def open_rpc(_: Hands, fault: Fault) -> None:
    """Deletes the rule of block_rpc()."""
    await pass_at_switch(f"rpc_{fault.node}")


async def squat(_: Hands, fault: Fault) -> None:
    """The leader port's HAProxy is stopped, and a program of the user nobody listens there."""
    await _shell(fault, f"systemctl stop {LEADER_UNIT}")
    options = f"--collect --unit={SQUATTER_UNIT} --uid=nobody -p RuntimeDirectory=squatter -p Type=notify"
    outcome = await lab.execute(fault.node, "systemd-run", *options.split(), *SQUATTER.split())
    if outcome.status:
        fault.note = f"nobody listens: {outcome.last_line}"


async def evict(_: Hands, fault: Fault) -> None:
    """The program is gone already if the node has booted meanwhile."""
    await _repair(fault, f"systemctl stop {SQUATTER_UNIT} || true; systemctl start {LEADER_UNIT}")


async def change_table(_: Hands, fault: Fault) -> None:
    """Does what a firewall does when it loads its rules, or a copy saved for another VIP. Nobody undoes it."""
    await _shell(fault, TABLES[fault.argument])


async def point_back(_: Hands, fault: Fault) -> None:
    """The web UI uses its own node's controller again."""
    await _shell(fault, POINT_BACK)


async def apply(_: Hands, fault: Fault) -> None:
    """This is the remedy that the status names."""
    await _repair(fault, "cmonha-ui apply")


async def stop_web_ui(_: Hands, fault: Fault) -> None:
    """Stops the web UI, whose users lose their sessions."""
    await _shell(fault, f"systemctl stop {WEB_UI_UNIT}")


async def start_web_ui(_: Hands, fault: Fault) -> None:
    """Starts the web UI again."""
    await _repair(fault, f"systemctl start {WEB_UI_UNIT}")
