"""The bench's samples, and the values in milliseconds that are taken from those of a failover."""

import json
import math
import pathlib
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

Json = dict[str, Any]
NEVER = math.inf  # not within the limit of the measurement


def load(directory: pathlib.Path, phase: str, case: str) -> list[Json]:
    """The samples of a case; none if it was not measured."""
    path = directory / f"{phase}.{case}.jsonl"
    if not path.exists():
        return []
    return [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()]


def percentile(values: list[float], share: float) -> float:
    """By nearest rank: a value that was seen."""
    ordered = sorted(values)
    return ordered[max(0, math.ceil(share * len(ordered)) - 1)]


# What a sample of a failover says, in ms after the fault


def leader_page(sample: Json) -> float:
    """From then on every new connection got the leader's page."""
    ms = sample["probe"]["ms"]
    return NEVER if ms is None else float(ms)


def session_cut(sample: Json) -> float:
    """Then the open session to the former leader was cut."""
    return float(sample["cut_at"] - sample["probe"]["at"]) if sample["cut_at"] else NEVER


def two_left(sample: Json) -> float:
    """1 if more than one node had the VIP when all was over, else 0."""
    return float(sample["holders"] > 1)


def two_holders(sample: Json) -> float:
    """After the heal of a split; looked at 12 times a second."""
    return float(sample["two_holders"])


@dataclass(frozen=True)
class Case:
    """A row of the table."""

    key: str
    title: str
    value: Callable[[Json], float]
    plotted: str = ""  # its name in the plot; empty: not there
    counted: bool = False  # the value is no time: 1 it was so, 0 it was not

    def values(self, directory: pathlib.Path, phase: str) -> list[float]:
        return [self.value(sample) for sample in load(directory, phase, self.key)]


CASES = (
    Case("leader-moved", "The leader moves, until an open connection to the former one is closed", session_cut),
    Case("haproxy-gone", "HAProxy is killed and cannot restart", leader_page, "HAProxy cannot restart"),
    Case("haproxy-hangs", "HAProxy hangs", leader_page, "HAProxy hangs"),
    Case("keepalived-killed", "keepalived is killed", leader_page, "keepalived is killed"),
    Case("keepalived-killed", "… and two nodes hold the virtual IP 4 s later", two_left, counted=True),
    Case("holder-silent", "The active node is cut off, with its link up", leader_page, "the active node is cut off"),
    Case("holder-silent", "… after the repair, until only one node holds the virtual IP", two_holders),
    Case("users-blocked", "The active node's firewall drops users", leader_page, "its firewall drops users"),
)
