"""What is broken when: a pure function of the seed and the number of the round.

A target is a node's name or a part that a node plays when the moment comes: leader, holder (of the VIP), other
(neither), ui (whose web UI the user is on). So the same seed breaks the same things again, though which node leads by
then is the election's luck.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from random import Random

from .history import CLIENT, HOSTS, NODES

TARGETS = ("leader", "leader", "leader", "holder", "holder", "holder", "other", *NODES)
PARTS = ("haproxy", "haproxy", "haproxy", "keepalived", "keepalived", "check", "check", "xinetd", "cmon")
CLAIM = "claim-leader"
SIM_FAULTS = (CLAIM, CLAIM, CLAIM, "hang", "garbage", "http500", "no-ha", "refuse", "slow 400", "drip", "hang-tls",
              "truncated")
UNIT_VERBS = (
    "restart xinetd.service",
    "restart cmonha-ui-haproxy.service",
    "reload cmonha-ui-haproxy.service",
    "restart cmonha-ui-keepalived.service",
    "reload cmonha-ui-keepalived.service",
    "restart cmonha-ui.target",
    "restart cmon.service",
)
# Legal edits of the cluster file: what is replaced, and by what. PORT stands for that of the web UI.
EDITS = {
    "router-id": ("[cluster]", "[cluster]\nvirtual_router_id = 77"),
    "second-vip": ("/24", "/24, 10.0.0.201/24"),
    "adverts": ("[cluster]", "[cluster]\nadvert_interval = 200ms\nlost_adverts = 10"),
    "preempt": ("[cluster]", "[cluster]\npreempt = yes"),
    "priority": ("[node cc3]", "[node cc3]\npriority = 250"),
    "proxy-more": ("[node cc1]", "[node cc4]\naddress = 10.0.0.104\nroles = proxy\n\n[node cc1]"),
    "proxy-less": ("[node cc1]", "[node cc1]\nroles = controller"),
    "check-port": ("[check]", "[check]\nport = 9202"),
    "ports": ("81:PORT", "81:PORT, 82:PORT\nstats = 9601"),
}
LATEST_START = 2500.0


@dataclass(frozen=True)
class Step:
    """One fault of a round; times in ms from the round's begin."""

    start: float
    hold: float
    kind: str
    target: str
    argument: str

    def __str__(self) -> str:
        what = " ".join(part for part in (self.kind, self.target, self.argument) if part)
        return f"{self.start:.0f} ms {what}" + (f" for {self.hold:.0f} ms" if self.hold else "")


Draw = Callable[[Random], str]


def _nothing(_: Random) -> str:
    return ""


def _part(random: Random) -> str:
    part = random.choice(PARTS)
    if part in ("haproxy", "keepalived"):
        return f"{part} {random.choice(('all', 'all', 'first', 'last'))}"
    return f"{part} all"


def _blocks(random: Random) -> str:
    pairs = [f"{a}>{b}" for a in HOSTS for b in HOSTS if a != b]
    return " ".join(sorted(random.sample(pairs, random.randint(1, 5))))


def _groups(random: Random) -> str:
    """Two or three groups; the client in one of them, or hearing everybody."""
    hosts = [*NODES, CLIENT] if random.random() < 0.5 else list(NODES)
    while True:
        groups: list[list[str]] = [[] for _ in range(random.choice((2, 2, 2, 3)))]
        for host in hosts:
            random.choice(groups).append(host)
        named = [group for group in groups if group]
        if len(named) > 1 and sum(any(host in NODES for host in group) for group in named) > 1:
            return "|".join(" ".join(group) for group in named)


def _choice(*words: str) -> Draw:
    return lambda random: random.choice(words)


def _loss(random: Random) -> str:
    return str(random.choice((1, 3, 10, 30)))


def _delay(random: Random) -> str:
    return f"{random.choice((10, 40, 100))} {random.choice((2, 10))}"


def _jump(random: Random) -> str:
    """Seconds: what an NTP client may step, an hour of a wrong time zone, a month of a wrong date."""
    return str(random.choice((1, -1)) * random.choice((2, 30, 3600, 30 * 86400)))


def _interval(random: Random) -> str:
    return f"{random.choice((150, 200, 300, 400, 500))}ms"


def _edit(random: Random) -> str:
    """Which one, the seconds between two nodes, and their order."""
    return " ".join([random.choice(list(EDITS)), random.choice("014"), *random.sample(NODES, len(NODES))])


@dataclass(frozen=True)
class Kind:
    """A row of the table: how often, its argument, whether it lasts and has a target."""

    weight: int
    argument: Draw = _nothing
    lasts: bool = True
    on_node: bool = True
    targets: tuple[str, ...] = ()  # where those of the whole table would mostly miss the user


KINDS = {
    "kill": Kind(16, _part, lasts=False),
    "stop": Kind(12, _part),
    "freeze": Kind(5),
    "power-off": Kind(6),
    "shutdown": Kind(3),
    "cut": Kind(8, _choice("cable", "cable", "silent", "late", "in", "out")),
    "address": Kind(5),
    "replug": Kind(4, _choice("0", "1", "3"), lasts=False),
    "forge": Kind(3, _choice("stranger", "off-link")),
    "answer": Kind(3, on_node=False),
    "block": Kind(6, _blocks, on_node=False),
    "partition": Kind(8, _groups, on_node=False),
    "loss": Kind(5, _loss),
    "delay": Kind(4, _delay),
    "disk-full": Kind(4),
    "clock": Kind(6, _jump),
    "unit": Kind(8, _choice(*UNIT_VERBS), lasts=False),
    "apply": Kind(5, _interval),
    "edit": Kind(10, _edit, on_node=False),
    "reinstall": Kind(3, lasts=False),
    "upgrade": Kind(4, _choice("haproxy", "keepalived"), lasts=False),
    "lead": Kind(10, lasts=False),
    "sim": Kind(10, _choice(*SIM_FAULTS)),
    "ui": Kind(4, _choice("down")),
}


@dataclass(frozen=True)
class Table:
    """What the rounds of a run are drawn from."""

    kinds: dict[str, Kind]
    targets: tuple[str, ...]
    long_hold: tuple[float, float]  # ms


# The long faults outlast an election (5 to 7.5 s) and the limits of the promises.
PAGES = Table(KINDS, TARGETS, (8000, 13000))

ON_USERS_WAY = ("ui", "ui", "ui", "leader", "other")
FOLLOWING_VERBS = ("restart cmon-proxy.service",) * 4 + ("restart cmonha-ui-leader.service",) * 2
# Here they also outlast the time for which users may go without an explanation.
FOLLOWING = Table(
    {
        **{name: kind for name, kind in KINDS.items() if name != "ui"},
        "kill": Kind(22, lambda random: "xinetd all" if random.random() < 0.3 else _part(random), lasts=False),
        "stop": Kind(18, lambda random: "check all" if random.random() < 0.3 else _part(random)),
        "unit": Kind(14, _choice(*UNIT_VERBS, *FOLLOWING_VERBS), lasts=False),
        "isolate": Kind(10, _choice("alone", "with-client"), targets=("leader",)),
        "no-rpc": Kind(10, targets=ON_USERS_WAY),
        "squat": Kind(10, targets=ON_USERS_WAY),
        "nftables": Kind(14, _choice("flushed", "replaced"), lasts=False, targets=("holder", "holder", "other")),
        "point-back": Kind(10, targets=ON_USERS_WAY),
        "web-ui": Kind(10, _choice("down"), targets=ON_USERS_WAY),
    },
    (*TARGETS, "ui", "ui", "ui"),
    (19000, 24000),
)
# A node that half works, for longer than the 30 s after which users must be served again; and what may come on top.
PARTIAL = Table(
    {
        "drops": Kind(120, _choice("users", "outgoing", "check", "web-ui")),
        **{name: KINDS[name] for name in ("kill", "power-off", "apply", "lead")},
    },
    ("holder", "holder", "leader", "ui", "other"),
    (36000, 42000),
)
# Differences between the nodes that cost users nothing. They have every third round of PARTIAL to themselves, because
# beside them a real fault may find no healthy node to yield to.
HARMLESS = replace(PARTIAL, kinds={"differs": Kind(1, _choice("bars-nodes", "vip-only", "limit", "route"))})
SPLITS = {"partition", "block", "isolate"}  # one of them in a round


def round_steps(seed: str, number: int, table: Table) -> list[Step]:
    """The faults of this round, in the order in which they begin."""
    random = Random(f"cmonha-ui nemesis {seed}/{number}")
    if table is PARTIAL and number % 3 == 0:
        table = HARMLESS
    steps: list[Step] = []
    count = random.choice((1, 1, 1, 2, 2, 3, 3))
    for index in range(count):
        steps.append(_step(random, table, index, count, {step.kind for step in steps}))
    for step in [step for step in steps if step.kind == "isolate"]:
        # The worst leader to be cut off: its check is dead, and it goes on serving its data after the election.
        steps += [replace(step, kind="no-check", argument=""), replace(step, kind="sim", argument=CLAIM)]
    return sorted(steps, key=lambda step: step.start)


def _step(random: Random, table: Table, index: int, count: int, taken: set[str]) -> Step:
    kinds = [name for name in table.kinds if name not in SPLITS or not taken & SPLITS]
    name = random.choices(kinds, [table.kinds[kind].weight for kind in kinds])[0]
    kind = table.kinds[name]
    start = random.uniform(0, LATEST_START) if index else 0.0
    # Mostly one fault of a round is a long one.
    is_long = random.random() < 0.8 / count or name == "isolate"
    hold = random.uniform(*table.long_hold) if is_long else random.uniform(200, 3500)
    target = random.choice(kind.targets or table.targets) if kind.on_node else ""
    argument = kind.argument(random)
    lasts = kind.lasts or argument == "xinetd all"  # which takes seconds to come back
    return Step(start, hold if lasts else 0.0, name, target, argument)


def read_round(text: str, table: Table) -> list[Step]:
    """Reads a round as --list prints it."""
    kinds = {**table.kinds, **HARMLESS.kinds, "no-check": Kind(0)}
    steps = []
    for part in text.split(";"):
        found = re.fullmatch(r"(\d+) ms (\S+) ?(.*?)(?: ?for (\d+) ms)?", part.strip())
        if not found or found[2] not in kinds:
            raise ValueError(f'"{part.strip()}" is not "N ms KIND [TARGET] [ARGUMENT] [for N ms]"; see --list')
        target, _, argument = found[3].partition(" ") if kinds[found[2]].on_node else ("", "", found[3])
        if kinds[found[2]].on_node and target not in table.targets:
            raise ValueError(f'"{part.strip()}" needs one of the targets {", ".join(sorted(set(table.targets)))}')
        steps.append(Step(float(found[1]), float(found[4] or 0), found[2], target, argument))
    return steps
