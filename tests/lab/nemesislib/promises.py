"""What cmonha-ui-failover(7), FAILURES, promises while one failure lasts. Of several at once it says nothing."""

from __future__ import annotations

from .history import Fault

SERVES, ONE_HOLDER, FORMER_LEADER, MAJORITY = "serves", "one holder", "former leader", "majority"
REVIVAL, RELIEF = "revival", "relief"

# For how many ms on end a promise must be broken to count: twice the manual's worst case, so that a busy machine
# passes. `make bench` measures the times themselves.
LIMITS = {SERVES: 6000.0, ONE_HOLDER: 3000.0, FORMER_LEADER: 6000.0, MAJORITY: 3000.0, REVIVAL: 12000.0}
LIMITS[RELIEF] = 30000.0  # the manual's own figure
# After several faults, and while the files differ, the manual has only the longer times of GUARANTEES: 9 s for
# the address and 4.5 s for the leader; 6 s with two holders.
GUARANTEED = {**LIMITS, SERVES: 14000.0, ONE_HOLDER: 8000.0}
# A user of a web UI that follows can be on any node, and must first be moved and then log in again.
FOLLOWING = {**LIMITS, SERVES: GUARANTEED[SERVES]}

ALL = {SERVES, ONE_HOLDER, FORMER_LEADER}
SPLIT = {FORMER_LEADER, MAJORITY}

# Each row has faults (by kind, or with the first word of the argument), what holds if they hit the leader's node, and
# what holds if they hit another node.
MODEL: tuple[tuple[tuple[str, ...], set[str], set[str]], ...] = (
    # Users notice nothing, or a failover.
    (("clock", "disk-full", "forge", "apply", "edit", "upgrade", "loss 1", "delay 10", "stop haproxy"), ALL, ALL),
    # A keepalived that hangs keeps the address.
    (("stop keepalived",), ALL - {ONE_HOLDER}, ALL - {ONE_HOLDER}),
    # Without the leader's node users wait for CMON, or for the administrator.
    (("power-off", "shutdown", "freeze", "address", "ui", "kill xinetd"), ALL - {SERVES}, ALL),
    # A leader that does not answer keeps its users for 11 s.
    (("sim", "stop cmon", "stop check", "stop xinetd"), {ONE_HOLDER}, ALL),
    # Two leaders get no users; another machine with the address gets some.
    (("sim claim-leader", "answer"), ALL - {SERVES}, ALL - {SERVES}),
    # With its link up, each side of a split has an active node.
    (("cut cable",), SPLIT | {ONE_HOLDER}, ALL),
    (("cut silent", "cut late"), SPLIT, ALL - {ONE_HOLDER}),
    (("cut", "partition"), SPLIT, SPLIT),
    # Two nodes that do not hear each other may both reach a majority.
    (("block",), {MAJORITY}, {MAJORITY}),
    # Users move to a node whose web UI has the leader's data.
    (("web-ui", "no-rpc", "point-back"), ALL, ALL),
    # The virtual IP or the users move to a node that works.
    (("drops",), {RELIEF, ONE_HOLDER, FORMER_LEADER}, {RELIEF, ONE_HOLDER, FORMER_LEADER}),
    # Nothing may happen at all.
    (("differs",), ALL, ALL),
    # Another program on the leader port is only promised to be noticed.
    (("squat",), {ONE_HOLDER}, {ONE_HOLDER}),
)
REVIVED = ("stop check", "kill xinetd")


def during(fault: Fault | None, leaders: set[str]) -> set[str]:
    """Returns what holds while this is the only fault, or there is none."""
    if fault is None:
        return ALL
    exact = " ".join([fault.kind, *fault.argument.split()[:1]])
    for name in (exact, fault.kind):
        for names, on_leader, on_other in MODEL:
            if name in names:
                return (on_leader if fault.node in leaders else on_other) | ({REVIVAL} if exact in REVIVED else set())
    return set()
