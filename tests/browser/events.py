"""What happens to a cluster while a person works. Each event proves that it took place.

An event is a generator: what it does before its `yield` is what the person may notice, and the value says what
happened; after it everything is put in order again, which the person must not notice either.
"""

from __future__ import annotations

import json
import pathlib
import random
import re
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator

from webdriver import wait_until

NODES = ("cc1", "cc2", "cc3")
FREEZE = 1.5  # seconds, as for a snapshot of a virtual machine
SETTLED = 90.0  # seconds for a cluster to recover; this time is not measured

Event = Iterator[str]


class Lab:
    """The lab's command, and questions to it; its nodes have our package."""

    haproxy = "cmonha-ui-haproxy.service"
    services: tuple[str, ...] = ("cmonha-ui.target",)  # what is stopped for maintenance

    def __init__(self, command: str, package: pathlib.Path | None) -> None:
        self.ui = ""  # the node whose web UI the person uses when an event begins
        self.leader_lost: float | None = None  # when the event ended the leader, in ms of CLOCK_MONOTONIC
        self._command = command
        self._package = package
        self._upgrades = 0

    def do(self, *words: str) -> str:
        """Runs the lab's command and returns its output."""
        done = subprocess.run([self._command, *words], capture_output=True, text=True, check=False)
        assert done.returncode == 0, f"lab {' '.join(words)}: status {done.returncode}: {done.stdout}{done.stderr}"
        return done.stdout.strip()

    def ask(self, *words: str) -> str:
        """Does the same, but a failure counts as an answer."""
        return subprocess.run([self._command, *words], capture_output=True, text=True, check=False).stdout.strip()

    def leader(self) -> str:
        """Returns the node whose controller leads, or "" if none does."""
        return self.ask("leader")

    def holder(self) -> str:
        """Returns the node that has the virtual IP, or "" if none or several have it."""
        found = self.ask("vip").split()
        return found[0] if len(found) == 1 else ""

    def whole(self) -> bool:
        """Returns whether the product reports one leader, one active node, and no problem on any node."""
        command = [self._command, "exec", NODES[0], "cmonha-ui", "status", "--cluster"]
        return subprocess.run(command, capture_output=True, check=False).returncode == 0

    def settle(self) -> None:
        """Waits until the cluster has recovered."""
        wait_until("the cluster is whole", self.whole, SETTLED)

    def lead(self, node: str) -> bool:
        """Makes this node lead, and returns whether that was needed. A node that was just down may need retries."""
        if self.leader() == node:
            return False
        wait_until(f"{node} leads", lambda: self.ask("lead", node) and self.leader() == node)
        self.settle()
        return True

    def gather_roles(self, ui: str) -> None:
        """Gives the virtual IP and the leadership to the person's node."""
        drained = []
        while (holder := wait_until("an active node", self.holder)) != ui:
            self.do("exec", holder, "cmonha-ui", "drain", "--force")
            drained.append(holder)
            wait_until("another active node", lambda: self.holder() not in ("", *drained))
        for node in drained:
            self.do("exec", node, "cmonha-ui", "undrain")
        self.settle()
        self.lead(ui)

    def election(self) -> float | None:
        """Returns the ms from the loss of the leader until its successor was elected, or None if none was lost."""
        if self.leader_lost is None:
            return None
        lines = self.do("exec", self.leader(), "cat", "/run/cmon-sim/events.jsonl").splitlines()
        elected = [event for event in map(json.loads, lines) if event.get("role") == "leader"][-1]["monotonic_ms"]
        assert elected > self.leader_lost, "there was no election"
        return float(elected) - self.leader_lost

    def main_pid(self, node: str, unit: str) -> int:
        """Returns the ID of the unit's main process, or 0 if it is not running."""
        return int(self.ask("exec", node, "systemctl", "show", "-p", "MainPID", "--value", unit) or 0)

    def newer_package(self) -> str:
        """Offers the nodes a package that differs from the installed one only in its version, and returns that."""
        assert self._package, "no package, no upgrade"
        self._upgrades += 1
        with tempfile.TemporaryDirectory(prefix="cmonha-browser-") as directory:
            tree = pathlib.Path(directory, "tree")
            subprocess.run(["dpkg-deb", "-R", self._package, tree], check=True)
            control = tree / "DEBIAN" / "control"
            text, count = re.subn(r"(?m)^(Version: .*)$", rf"\1+upgrade{self._upgrades}", control.read_text())
            assert count == 1, text
            control.write_text(text)
            package = pathlib.Path(directory, f"cmonha-ui_upgrade{self._upgrades}.deb")
            subprocess.run(["dpkg-deb", "-Znone", "-b", tree, package], check=True, stdout=subprocess.DEVNULL)
            self.do("publish", str(package))
        return re.findall(r"(?m)^Version: (.*)$", text)[0]

    def version(self, node: str) -> str:
        """Returns the version of the package that is installed on the node."""
        return self.do("exec", node, "dpkg-query", "-W", "-f", "${Version}", "cmonha-ui")


class ManualLab(Lab):
    """A lab with the manual setup on the nodes, as the bench installs it."""

    haproxy = "haproxy.service"
    services = ("haproxy.service", "keepalived.service")

    def whole(self) -> bool:
        """Gives the HAProxies the leader, which takes them a minute to find. Use only between events; see `believe`."""
        leader = self.leader()
        told = [[self._command, "exec", node, "/opt/bench/believe", leader] for node in NODES]
        return bool(leader and self.holder()) and all(subprocess.run(one, check=False).returncode == 0 for one in told)

    def gather_roles(self, ui: str) -> None:
        """Makes the first node lead, since the virtual IP returns to it and the person uses the leader's web UI."""
        wait_until("the virtual IP is back", lambda: self.holder() == NODES[0])
        self.lead(NODES[0])


class PoolLab(Lab):
    """Controllers that have no leader: those of a pool, or one that stands alone."""

    def leader(self) -> str:
        """Returns no node, since none leads."""
        return ""

    def lead(self, node: str) -> bool:
        """Does nothing, since no node can lead."""
        return False


def other(*names: str) -> str:
    """Returns another node than these, preferably cc2, whose controller refuses unknown sessions in its own way."""
    return next(node for node in ("cc2", *NODES) if node not in names)


# ---------------------------------------------------------------- before an event: who is where

# An arrangement takes the node whose web UI the person uses, and returns whether it has moved something.
Arrangement = Callable[[Lab, str], bool]


def as_it_is(_1: Lab, _2: str) -> bool:
    """Moves nothing, for an event in which the roles do not matter."""
    return False


def leader_apart(lab: Lab, _: str) -> bool:
    """Arranges that the leader is not the active node."""
    holder = lab.holder()
    return lab.leader() == holder and lab.lead(other(holder))


def leader_not_used(lab: Lab, ui: str) -> bool:
    """Arranges that the leader is not the person's node."""
    # A status 401 during the change sends the person to the first other node, so the last one is to lead.
    return lab.leader() == ui and lab.lead([node for node in NODES if node != ui][-1])


def leader_together(lab: Lab, _: str) -> bool:
    """Arranges that the leader is the active node."""
    return lab.lead(lab.holder())


# ---------------------------------------------------------------- the events


def leader_moves(lab: Lab) -> Event:
    """The simulated leader hands its role over on command, which CMON cannot do."""
    before = lab.leader()
    after = other(before)
    lab.do("lead", after)
    assert lab.leader() == after, f"{lab.leader()} leads, not {after}"
    yield f"from {before} to {after}"


def controller_restarts(lab: Lab) -> Event:
    """The leader's controller restarts."""
    node = lab.leader()
    before = lab.main_pid(node, "cmon")
    lab.do("exec", node, "systemctl", "restart", "cmon")
    after = lab.main_pid(node, "cmon")
    assert before and after and before != after, f"process {before}, then {after}"
    stopped = lab.do("exec", node, "systemctl", "show", "-p", "ActiveExitTimestampMonotonic", "--value", "cmon")
    lab.leader_lost = int(stopped) / 1000
    leader = wait_until("a leader", lab.leader)
    yield f"on {node}, {leader} leads"


def leader_loses_power(lab: Lab) -> Event:
    """The leader loses power at once, and boots when the person is working again."""
    node = lab.leader()
    yield from _power_off(lab, node)


def address_loses_power(lab: Lab) -> Event:
    """The active node loses power."""
    yield from _power_off(lab, lab.holder())


def user_loses_power(lab: Lab) -> Event:
    """The node whose web UI the person uses loses power."""
    yield from _power_off(lab, lab.ui)


def other_loses_power(lab: Lab) -> Event:
    """A node that the person does not use, and that is not active, loses power."""
    yield from _power_off(lab, other(lab.ui, lab.holder()))


def _power_off(lab: Lab, node: str) -> Event:
    led = lab.leader() == node
    at = float(lab.do("power-off", node).split()[-1])
    assert not lab.ask("exec", node, "true") and re.search(rf"(?m)^{node} .* off", lab.do("status")), f"{node} is on"
    lab.leader_lost = at if led else None
    holder = wait_until("another active node", lambda: {lab.holder()} - {"", node}, SETTLED).pop()
    leader = wait_until("another leader", lambda: {lab.leader()} - {"", node}, SETTLED).pop()
    yield f"{node}; {leader} leads, {holder} is active"
    lab.do("boot", node)


def ui_restarts(lab: Lab) -> Event:
    """The person's web UI restarts, and forgets all sessions."""
    before = lab.main_pid(lab.ui, "cmon-proxy")
    lab.do("exec", lab.ui, "systemctl", "restart", "cmon-proxy")
    assert before != lab.main_pid(lab.ui, "cmon-proxy"), f"process {before} still runs"
    yield f"on {lab.ui}"


def node_has_returned(lab: Lab, ui: str) -> bool:
    """The person's node was down and is back, so a HAProxy without a memory would send them to the wrong one."""
    lab.do("exec", ui, "systemctl", "stop", "cmon-proxy")
    wait_until(f"{ui} is reported", lambda: not lab.whole())
    lab.do("exec", ui, "systemctl", "start", "cmon-proxy")
    lab.settle()
    return True


def address_is_drained(lab: Lab) -> Event:
    """The active node is drained twice, so that two HAProxies take over."""
    holders = [lab.holder()]
    for _ in range(2):
        lab.do("exec", holders[-1], "cmonha-ui", "drain")
        lab.do("exec", holders[-1], "cmonha-ui", "undrain")
        holders.append(wait_until("another active node", lambda: lab.holder() != holders[-1] and lab.holder()))
        lab.settle()
    yield " to ".join(holders)


def address_moves(lab: Lab) -> Event:
    """The virtual IP moves for a short maintenance, as the manual describes it."""
    before = lab.holder()
    lab.do("exec", before, "systemctl", "stop", *lab.services)
    wait_until("another active node", lambda: lab.holder() not in ("", before))
    after = lab.holder()
    lab.do("exec", before, "systemctl", "start", *lab.services)
    yield f"from {before} to {after}"


def haproxy_dies(lab: Lab) -> Event:
    """HAProxy dies on the active node, and systemd restarts it."""
    node = lab.holder()
    before = lab.main_pid(node, lab.haproxy)
    lab.do("kill", node, lab.haproxy)
    after = wait_until("another HAProxy", lambda: {lab.main_pid(node, lab.haproxy)} - {0, before})
    # The next event may hand the address to this HAProxy, which at a real site would not have just started.
    time.sleep(3)
    yield f"on {node}, process {before}, then {after.pop()}"


def leader_freezes(lab: Lab) -> Event:
    """The leader's whole node freezes."""
    yield from _freeze(lab, lab.leader())


def address_freezes(lab: Lab) -> Event:
    """The whole active node freezes."""
    yield from _freeze(lab, lab.holder())


def address_freezes_at_random(lab: Lab) -> Event:
    """A client sends again after about 1.6 s and 3.2 s, so any fixed length would measure one side of that step."""
    yield from _freeze(lab, lab.holder(), round(random.uniform(1, 2), 2))


def _freeze(lab: Lab, node: str, seconds: float = FREEZE) -> Event:
    said = lab.do("freeze", node, str(seconds))
    found = re.search(r"frozen ([0-9]+) ms", said)
    assert found and int(found[1]) >= int(seconds * 1000), said
    yield f"{node}, {found[1]} ms"


def node_is_upgraded(lab: Lab) -> Event:
    """The active node gets a newer package by apt."""
    node = lab.holder()
    wanted = lab.newer_package()
    lab.do("install", node)
    assert lab.version(node) == wanted, f"{lab.version(node)} is installed, not {wanted}"
    yield f"{node} to {wanted}"


EVENTS: dict[str, tuple[str, Arrangement, Callable[[Lab], Event]]] = {
    # This comes first, while the first node has the virtual IP, the user and the leader, as after an installation.
    "power-user": ("the user's node loses power", as_it_is, user_loses_power),
    "leader": ("the leader moves", as_it_is, leader_moves),
    "controller": ("the leader's controller restarts", as_it_is, controller_restarts),
    "power": ("the leader's node loses power", as_it_is, leader_loses_power),
    "power-active": ("the active node loses power", as_it_is, address_loses_power),
    "power-other": ("another node loses power", as_it_is, other_loses_power),
    "ui": ("the user's web UI restarts", as_it_is, ui_restarts),
    "drain": ("two drains after a node's return", node_has_returned, address_is_drained),
    "address": ("the virtual IP moves", as_it_is, address_moves),
    "haproxy": ("HAProxy dies", as_it_is, haproxy_dies),
    "freeze-leader": ("the leader's node freezes", leader_apart, leader_freezes),
    "freeze-address": ("the active node freezes", leader_apart, address_freezes),
    "freeze-both": ("the node that is both freezes", leader_together, address_freezes),
    "upgrade": ("the active node is upgraded", as_it_is, node_is_upgraded),
}

# These events are for the benchmark, where each row is to measure one thing.
MEASURED: dict[str, tuple[str, Arrangement, Callable[[Lab], Event]]] = {
    "power-user-follower": ("the user's node loses power", leader_not_used, user_loses_power),
    "power-active-follower": ("the active node loses power", leader_apart, address_loses_power),
    "freeze-random": ("the node that is both freezes", leader_together, address_freezes_at_random),
}

LEADER_FAILS = ("controller", "power")  # the events whose outage depends on the leader's other roles
WITHOUT_LEADER = ("address", "haproxy", "ui")  # the events that can happen without a leader
