"""Faults that leave a node running and take only some of its traffic, and differences that take none from users."""

import asyncio

from . import lab
from .following import drop_at_switch, pass_at_switch
from .hands import Hands, NoEffect, NotHealed
from .history import ADDRESSES, NODES, VIP, Fault, address_of

FROM_NODES = f"ip saddr {{ {', '.join(ADDRESSES)} }}"
# The rules are in prerouting, where they can tell HAProxy's ports from those of the node's own web UI.
USERS_PORTS = f"ip daddr . tcp dport {{ 0.0.0.0/0 . 81, 0.0.0.0/0 . 10002-10003, {VIP} . 80, {VIP} . 443 }}"

# What the switch drops. NODE stands for the node's port of the switch, and OWN for its address.
AT_SWITCH = {
    "outgoing": ("iifname NODE tcp dport { 80, 443, 9201 }",),
    "check": (f"oifname NODE {FROM_NODES} tcp dport 9201",),
    "web-ui": ("ip daddr OWN tcp dport { 80, 443 }",),
}
# What the node's own firewall drops. A node yields for a closed port only if it sees users try.
AT_NODE = {
    "users": (USERS_PORTS, f"ip daddr {VIP}"),
    "bars-nodes": (f"{FROM_NODES} {USERS_PORTS}",),
    "vip-only": (f"ip daddr != {VIP} {USERS_PORTS}",),
    "limit": tuple(f"ip saddr {one} {USERS_PORTS} tcp flags syn limit rate over 2/minute" for one in ADDRESSES),
}


async def _in_network(node: str, *words: str) -> lab.Outcome:
    return await lab.run("nsenter", f"--net={lab.namespace(node)}", "--", *words)


async def _change(node: str, *words: str) -> None:
    outcome = await _in_network(node, *words)
    if outcome.status:
        raise NoEffect(outcome.output.strip())


def _nodes(fault: Fault) -> list[str]:
    """All nodes share a connection limit."""
    return list(NODES) if fault.argument == "limit" else [fault.node]


async def drop(_: Hands, fault: Fault) -> None:
    """Adds the rules for the fault's argument."""
    table = f"{fault.kind}_{fault.node}"
    if fault.argument in AT_SWITCH:
        own = address_of(fault.node)
        matches = [match.replace("NODE", fault.node).replace("OWN", own) for match in AT_SWITCH[fault.argument]]
        await drop_at_switch(table, matches)
        return
    rules = "".join(f"iifname eth1 {match} drop; " for match in AT_NODE[fault.argument])
    for node in _nodes(fault):
        chain = f"chain c {{ type filter hook prerouting priority 0; {rules}}}"
        await _change(node, "nft", f"table inet {table} {{ {chain}; }}")


async def differ(hands: Hands, fault: Fault) -> None:
    """The route is one that nobody needs, and is there for only a moment."""
    if fault.argument != "route":
        await drop(hands, fault)
        return
    await _change(fault.node, "ip", "route", "add", "default", "dev", "eth1")
    await asyncio.sleep(3)
    await _change(fault.node, "ip", "route", "delete", "default")


async def let_pass(_: Hands, fault: Fault) -> None:
    """Deletes the rules of drop(), which a node may have lost with its power."""
    table = f"{fault.kind}_{fault.node}"
    if fault.argument in AT_SWITCH:
        await pass_at_switch(table)
        return
    for node in _nodes(fault):
        outcome = await _in_network(node, "nft", f"add table inet {table}; delete table inet {table}")
        if outcome.status and lab.init(node):
            raise NotHealed(outcome.output.strip())
