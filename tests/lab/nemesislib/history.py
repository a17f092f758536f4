"""All that happened, in the order in which it was noticed; and the text of a part of it."""

import re
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import groupby
from typing import Any, NamedTuple

NODES = ("cc1", "cc2", "cc3")
CLIENT = "client"
HOSTS = (*NODES, CLIENT)
ADDRESSES = {f"10.0.0.{100 + number}": name for number, name in enumerate(NODES, 1)}
VIP = "10.0.0.200"

# What daemons say at every start.
NOISE = re.compile(r"Reading included configuration file|NOTICE: setting config option|Command line:|'--use-file|is deprecated")

Pairs = frozenset[tuple[str, str]]
NO_PAIRS: Pairs = frozenset()


def address_of(node: str) -> str:
    """The node's own address."""
    return next(address for address, name in ADDRESSES.items() if name == node)


def now() -> float:
    """CLOCK_MONOTONIC in ms."""
    return time.monotonic_ns() / 1e6


class Reply(NamedTuple):
    """One question and what came of it."""

    client: str  # "vip", "session", "login", "cc1:81", "cc1:9201"
    start: float
    end: float
    outcome: str  # a status, or what went wrong
    node: str = ""  # whose page it was
    word: str = ""  # what it said of itself: role, reason
    via: str = ""  # whose web UI passed it on

    def __str__(self) -> str:
        return " ".join(part for part in (self.outcome, self.node, self.word, self.via and f"via {self.via}") if part)


class Job(NamedTuple):
    """A job that a person has started, and what they were told."""

    start: float
    end: float
    title: str
    user: str
    outcome: str  # a status, or "broken"
    answered_for: str  # the user that the reply names
    tries: int


class Finding(NamedTuple):
    """A problem that `status --cluster` prints."""

    kind: str  # the product's; "silent" for a node that does not answer
    node: str  # "" for one of the whole cluster
    text: str


class Report(NamedTuple):
    """One run of `status --cluster`."""

    start: float
    end: float
    ok: bool
    findings: tuple[Finding, ...] = ()

    @property
    def announces_outage(self) -> bool:
        """It says that no backend is available."""
        return any(finding.kind in ("no-data", "two-leaders") for finding in self.findings)

    def __str__(self) -> str:
        return "OK" if self.ok else "; ".join(" ".join(filter(None, finding)) for finding in self.findings)


@dataclass(frozen=True)
class Holding:
    """A node has got or lost the VIP."""

    at: float
    node: str
    has: bool


@dataclass(frozen=True)
class Event:
    """A line of a simulated controller."""

    at: float
    node: str
    name: str
    fields: dict[str, Any]

    def __str__(self) -> str:
        words = " ".join(f"{name}={value}" for name, value in self.fields.items())
        return f"{self.name} {words}".strip()


@dataclass(frozen=True)
class Line:
    """A line of a node's journal."""

    at: float
    node: str
    unit: str
    text: str
    priority: int = 6  # info


@dataclass
class Fault:
    """Something broken on purpose, from the command's begin until healed."""

    kind: str
    node: str  # "" for those between nodes
    argument: str
    begun: float  # it may have taken effect from here on
    done: float = float("inf")  # and has for sure from here on
    healing: float = float("inf")  # until here for sure
    healed: float = float("inf")  # and perhaps until here
    note: str = ""
    blocked: Pairs = NO_PAIRS  # frames from the first to the second are lost
    undo: Any = None  # what the healer has to remember

    @property
    def active(self) -> bool:
        """Not healed yet."""
        return self.healed == float("inf")

    @property
    def rolls(self) -> bool:
        """It goes from node to node, and users are to be served while it is made and undone too."""
        return self.kind == "edit"

    @property
    def had_effect(self) -> bool:
        """There was something to break."""
        return "no effect" not in self.note

    def __str__(self) -> str:
        words = " ".join(part for part in (self.kind, self.node, self.argument) if part)
        return f"{words} ({self.note})" if self.note else words

    def overlaps(self, start: float, end: float) -> bool:
        """Whether it may have been in force at some moment in between."""
        return self.begun <= end and self.healed >= start


@dataclass
class History:
    """Everything. Append only."""

    began: float = field(default_factory=now)
    replies: list[Reply] = field(default_factory=list)
    jobs: list[Job] = field(default_factory=list)
    reports: list[Report] = field(default_factory=list)
    holdings: list[Holding] = field(default_factory=list)
    events: list[Event] = field(default_factory=list)
    lines: list[Line] = field(default_factory=list)
    faults: list[Fault] = field(default_factory=list)
    marks: list[tuple[float, str]] = field(default_factory=list)

    def mark(self, text: str) -> None:
        """A remark of the program itself."""
        self.marks.append((now(), text))

    def around(self, start: float, end: float) -> Iterator[str]:
        """What happened in between, by time; ms count from the start of the run."""
        rows = [*self._rows(), *_runs(one for one in self.replies if one.end >= start and one.start <= end)]
        for at, who, what in sorted(row for row in rows if start <= row[0] <= end):
            yield f"{at - self.began:10.1f}  {who:<9} {what}"

    def _rows(self) -> Iterator[tuple[float, str, str]]:
        for at, text in self.marks:
            yield at, "nemesis", text
        for one in self.faults:
            yield one.begun, "fault", f"BEGIN {one}"
            yield one.done, "fault", f"done  {one}"
            yield one.healing, "fault", f"HEAL  {one}"
            yield one.healed, "fault", f"healed {one}"
        for text, same in groupby(self.reports, str):
            yield next(same).start, "status", text
        for job in self.jobs:
            yield job.end, job.user, f"job {job.title}: {job.outcome} at try {job.tries}"
        for move in self.holdings:
            yield move.at, move.node, "VIP here" if move.has else "VIP gone"
        for event in self.events:
            yield event.at, event.node, f"cmon: {event}"
        for line in self.lines:
            if not NOISE.search(line.text):
                yield line.at, line.node, f"{line.unit}: {line.text}"


def _runs(replies: Iterator[Reply]) -> Iterator[tuple[float, str, str]]:
    """Equal neighbours of one client as one row."""
    last: dict[str, list[Reply]] = {}
    for one in sorted(replies, key=lambda one: one.start):
        run = last.setdefault(one.client, [])
        if run and run[-1][3:] != one[3:]:
            yield _run_row(run)
            run.clear()
        run.append(one)
    for run in last.values():
        yield _run_row(run)


def _run_row(run: list[Reply]) -> tuple[float, str, str]:
    return run[0].start, run[0].client, f"{run[0]}  ×{len(run)}, {run[-1].end - run[0].start:.0f} ms"
