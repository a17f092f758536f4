"""What was really so, derived from the history: spans of time, each with what held in it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from .history import ADDRESSES, NODES, Fault, History

FOREVER = float("inf")
Span = tuple[float, float]


def union(spans: Iterable[Span]) -> list[Span]:
    """Put together and in order."""
    result: list[Span] = []
    for start, end in sorted(spans):
        if result and start <= result[-1][1]:
            result[-1] = result[-1][0], max(end, result[-1][1])
        elif end > start:
            result.append((start, end))
    return result


def common(some: Iterable[Span], others: Iterable[Span]) -> list[Span]:
    """What lies in both."""
    others = list(others)
    return union((max(a, c), min(b, d)) for a, b in some for c, d in others if min(b, d) > max(a, c))


def without(some: Iterable[Span], others: Iterable[Span]) -> list[Span]:
    """What lies in the first alone."""
    result = union(some)
    for start, end in union(others):
        result = [piece for a, b in result for piece in ((a, min(b, start)), (max(a, end), b)) if piece[1] > piece[0]]
    return result


def steady(history: History, window: Span) -> Iterator[tuple[Span, Fault | None]]:
    """The spans in which nothing was being broken or healed, and one fault was in force or none."""
    faults = [fault for fault in history.faults if fault.overlaps(*window)]
    for alone in (None, *faults):
        spans = [window]
        if alone:
            spans = common(spans, [(alone.begun, alone.healed) if alone.rolls else (alone.done, alone.healing)])
        for span in without(spans, ((fault.begun, fault.healed) for fault in faults if fault is not alone)):
            yield span, alone


def claimants(history: History, since: float) -> set[str]:
    """The nodes whose controllers have called themselves leader at some time since then."""
    found = {fault.node for fault in history.faults if fault.argument == "claim-leader" and fault.healed >= since}
    for node in NODES:
        roles = [event for event in history.events if event.node == node and event.name in ("role", "start")]
        earlier = sum(event.at <= since for event in roles)
        if any(event.fields.get("role") == "leader" for event in roles[max(earlier - 1, 0) :]):
            found.add(node)
    return found


def isolated(fault: Fault, node: str) -> bool:
    """Whether it leaves the node no connection to any other."""
    return all(fault.blocked & {(node, other), (other, node)} for other in NODES if other != node)


@dataclass(frozen=True)
class Known:
    """A majority knew this leader."""

    node: str
    start: float
    end: float


def known_leaders(history: History) -> list[Known]:
    """Spans in which a leader and so many followers agreed that they are a majority."""
    belief: dict[str, tuple[str, int]] = {}  # node -> whom it takes for the leader of which term
    result: list[Known] = []
    leader, since = "", history.began
    for at, node, word in sorted(_beliefs(history), key=lambda row: row[0]):
        belief[node] = word
        new = _agreed(belief)
        if new != leader:
            if leader:
                result.append(Known(leader, since, at))
            leader, since = new, at
    if leader:
        result.append(Known(leader, since, FOREVER))
    return result


NOBODY = ("", 0)


def _beliefs(history: History) -> Iterator[tuple[float, str, tuple[str, int]]]:
    for event in history.events:
        fields = event.fields
        if event.name == "role":
            if fields["role"] == "leader":
                yield event.at, event.node, (event.node, int(fields["term"]))
            elif not str(fields["why"]).endswith(" leads"):  # then it was said a moment before whom it follows
                yield event.at, event.node, NOBODY
        elif event.name == "leader" and fields["leader"]:
            yield event.at, event.node, (ADDRESSES[fields["leader"]], int(fields["term"]))
        elif event.name in ("start", "stop", "leader"):
            yield event.at, event.node, NOBODY
    for fault in history.faults:  # a controller that ends without a word
        ends = fault.kind in ("power-off", "shutdown") or (fault.kind, fault.argument) == ("kill", "cmon all")
        if ends and fault.had_effect:
            yield fault.done, fault.node, NOBODY


def _agreed(belief: dict[str, tuple[str, int]]) -> str:
    words = list(belief.values())
    for node, word in belief.items():
        if word[0] == node and words.count(word) > len(NODES) // 2:
            return node
    return ""


def holding(history: History, node: str) -> list[Span]:
    """When the node had the VIP."""
    spans: list[Span] = []
    since: float | None = None
    for move in history.holdings:
        if move.node != node:
            continue
        if move.has and since is None:
            since = move.at
        elif not move.has and since is not None:
            spans.append((since, move.at))
            since = None
    return union([*spans, (since, FOREVER)] if since is not None else spans)
