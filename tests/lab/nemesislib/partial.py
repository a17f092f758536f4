"""Faults that leave a node running, and take only some of its traffic. They are rules in the switch."""

from .following import drop_at_switch, pass_at_switch
from .hands import Hands
from .history import ADDRESSES, VIP, Fault, address_of

# What is dropped. NODE stands for the node's port of the switch, and OWN for its address.
TRAFFIC = {
    "users": ("oifname NODE tcp dport { 81, 10002, 10003 }", f"oifname NODE ip daddr {VIP}"),
    "outgoing": ("iifname NODE tcp dport { 80, 443, 9201 }",),
    "check": (f"oifname NODE ip saddr {{ {', '.join(ADDRESSES)} }} tcp dport 9201",),
    "web-ui": ("ip daddr OWN tcp dport { 80, 443 }",),
}


async def drop(_: Hands, fault: Fault) -> None:
    """The node's own firewall would do the same, but other faults flush that."""
    own = address_of(fault.node)
    matches = [match.replace("NODE", fault.node).replace("OWN", own) for match in TRAFFIC[fault.argument]]
    await drop_at_switch(f"partial_{fault.node}", matches)


async def let_pass(_: Hands, fault: Fault) -> None:
    """Deletes the rules of drop()."""
    await pass_at_switch(f"partial_{fault.node}")
