"""What must hold. `nemesis --rules` prints the table at the end."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import combinations

from . import jobs, promises, truth
from .history import NODES, Fault, History, Line, Reply, now
from .oracle import OK_AFTER_LIMIT, OK_WITHIN, UNEXPLAINED, Oracle, ok_deadline
from .promises import FOLLOWING, FORMER_LEADER, GUARANTEED, LIMITS, MAJORITY, ONE_HOLDER, RELIEF, REVIVAL, SERVES
from .truth import Span
from .watch import Census, KernelLog, Life

HEALS = 40.0  # seconds within which all is well again
GAP = 500.0  # ms: what is wrong again so soon has not been right in between
OUTAGE = 2000.0  # ms without the leader's data from which it is counted as one
NOTICED = LIMITS[FORMER_LEADER]  # ms after which a node that is cut off has no users
AFTERMATH = 20000.0  # ms after a fault in which processes of its node may still end: another fault may hold them up
CRASHED = re.compile(
    r"Sanitizer|runtime error:|[Aa]ssertion|SECURITY VIOLATION|bogus VRRP|code=dumped|/(SEGV|BUS|ILL|FPE|SYS)\b"
    r"|Segmentation fault|SIGSEGV|status=139"
)
FAILED = re.compile(r"[Mm]ain process exited, (?!code=exited, status=0)")
INTERVENED = re.compile(r"sending users to other nodes|restarting|(restart|reload) keepalived")
FAILED_REQUEST = re.compile(r"(request|connection) failed: client=")
LINES = 150  # per minute and unit
KEEPALIVED_LINES = 430  # it logs each advertisement that is forged, or of a second active node
DESCRIPTORS = {"check": 128, "haproxy": 1024, "keepalived": 64, "xinetd": 32}
DESCRIPTORS_MORE = {"check": 12, "haproxy": 400, "keepalived": 12, "xinetd": 12}  # HAProxy keeps idle connections
ENOUGH = 6  # calm moments in a process's life to distinguish growth from warming up
KIBS = {"check": 32 << 10, "haproxy": 160 << 10, "keepalived": 48 << 10, "xinetd": 16 << 10}
KIBS_MORE = 6 << 10
KIBS_PER_CONNECTION = 48  # HAProxy's heap was measured to keep up to 41
HOW_MANY = {"check": 1, "haproxy": 2, "keepalived": 2, "xinetd": 1}


@dataclass(frozen=True)
class Violation:
    """Something that must not be."""

    rule: str
    start: float
    end: float
    text: str


class Judge:
    """Checks the history piece by piece, as it grows."""

    def __init__(self, history: History, census: Census, follow: bool = False) -> None:
        self.limits = FOLLOWING if follow else LIMITS
        self.history = history
        self.census = census
        self.kernel = KernelLog()
        self.judged: Counter[str] = Counter()  # by promise, the faults that lasted alone for longer than its limit
        self.outages: list[tuple[float, float]] = []  # ms: how long, and for how long without a named cause
        self.recoveries: list[float] = []
        self.most_lines = (0, "")
        self._floods_told: set[tuple[str, str, int]] = set()
        self._lines_seen = 0
        self._gone_seen = 0

    def round_over(self, window: Span, healed: float) -> list[Violation]:
        """All that happened from one calm to the next; the last fault was healed in between."""
        replies = [one for one in self.history.replies if window[0] <= one.start <= window[1]]
        lines, self._lines_seen = self.history.lines[self._lines_seen :], len(self.history.lines)
        leaders = truth.claimants(self.history, window[0])
        self._note_recovery(replies, healed)
        return [
            *self._followers(replies, leaders),
            *self._deposed(replies),
            *self._promises(replies, leaders, window),
            *self._interventions(lines, window),
            *self._crashes(lines),
            *self._ends(),
            *self._floods(lines),
        ]

    def status_over(self, window: Span, healed: float) -> Iterator[Violation]:
        """What the status said in that time, held against what users got."""
        oracle = Oracle(self.history)
        for start, end in oracle.outages(window):
            if end - start < OUTAGE:
                continue
            silent = oracle.unexplained((start, end))
            self.outages.append((end - start, silent))
            if silent >= UNEXPLAINED:
                said = oracle.last_word(start, (start + end) / 2) or "nothing"
                text = f"users went without the leader's data for {end - start:.0f} ms from {self._at(start)}"
                yield Violation("explained", start, end, f"{text}, {silent:.0f} ms with no cause named; status: {said}")
        deadline = ok_deadline(self.history, healed)
        last = oracle.last_word(healed, deadline)
        if not last or not last.ok:
            yield Violation("status OK", healed, deadline, f"after the heal it says: {last or 'nothing'}")

    # What users see

    def _deposed(self, replies: list[Reply]) -> Iterator[Violation]:
        """Unlike the promises, this holds with any number of faults: a dead check must not weaken it."""
        users = [one for one in replies if one.client in ("vip", "session") and shown(one)]
        leaders = truth.known_leaders(self.history)
        for node in NODES:
            cuts = (fault for fault in self.history.faults if truth.isolated(fault, node))
            alone = [(fault.done + NOTICED, fault.healing) for fault in cuts]
            for start, end in truth.common(alone, ((one.start, one.end) for one in leaders if one.node != node)):
                if wrong := [one for one in users if one.node == node and start <= one.start and one.end <= end]:
                    text = f"{node} is shown {len(wrong)} times from {self._at(wrong[0].start)}"
                    yield Violation("no deposed leader", wrong[0].start, wrong[-1].end, text)

    def _followers(self, replies: list[Reply], leaders: set[str]) -> Iterator[Violation]:
        for node in sorted(set(NODES) - leaders):
            if wrong := [one for one in replies if shown(one) == node]:
                text = f"{node} is shown {len(wrong)} times, first to {wrong[0].client} at {self._at(wrong[0].start)}"
                yield Violation("no follower", wrong[0].start, wrong[-1].end, text)

    def _promises(self, replies: list[Reply], leaders: set[str], window: Span) -> Iterator[Violation]:
        faults = [fault for fault in self.history.faults if fault.overlaps(*window)]
        limits = GUARANTEED if len(faults) > 1 or any(fault.rolls for fault in faults) else self.limits
        for span, fault in truth.steady(self.history, window):
            due = promises.during(fault, leaders)
            self.judged.update(promise for promise in due if fault and span[1] - span[0] > limits[promise])
            for promise, what, spans in self._breaches(replies, fault):
                for start, end in truth.common(spans, [span]):
                    if promise in due and end - start > limits[promise]:
                        text = f"{what} for {end - start:.0f} ms from {self._at(start)}; fault: {fault or 'none'}"
                        yield Violation(promise, start, end, text)

    def _breaches(self, replies: list[Reply], fault: Fault | None) -> Iterator[tuple[str, str, list[Span]]]:
        """When things were not as a promise has them, whether or not it was due."""
        for known in truth.known_leaders(self.history):
            wrong = [one for one in replies if known.start <= one.start <= known.end and shown(one) != known.node]
            yield SERVES, f"the VIP does not show {known.node}", _times(one for one in wrong if one.client == "vip")
            yield FORMER_LEADER, f"another node than {known.node} is shown", _times(one for one in wrong if shown(one))
        if fault and fault.kind == "drops":
            gaps = Oracle(self.history).outages((fault.done, fault.healing))
            # The gaps between two good replies adjoin, and would be taken for one long outage.
            yield RELIEF, "the VIP does not show the leader", [gap for gap in gaps if gap[1] - gap[0] > 1000]
        running = [node for node in NODES if not (fault and (fault.kind, fault.node) == ("freeze", node))]
        for pair in combinations(running, 2):
            both = truth.common(*(truth.holding(self.history, node) for node in pair))
            yield ONE_HOLDER, f"the VIP is on {' and '.join(pair)}", _joined(both)
        for node in NODES:
            if fault and truth.isolated(fault, node):
                claims = (one for one in replies if one.client == f"{node}:9201" and shown(one))
                yield MAJORITY, f"the check of {node} says leader", _times(claims)
        if fault:
            tries = (one for one in replies if one.client == f"{fault.node}:9201")
            dead = _times(one for one in tries if not one.outcome.isdigit())
            yield REVIVAL, f"the check of {fault.node} does not answer", dead

    def _interventions(self, lines: list[Line], window: Span) -> Iterator[Violation]:
        faults = [fault for fault in self.history.faults if fault.overlaps(*window)]
        if {fault.kind for fault in faults} != {"differs"}:
            return
        events = [(move.at, f"{move.node} loses the VIP") for move in self.history.holdings if not move.has]
        events += [(line.at, f"{line.node}: {line.text}") for line in lines if INTERVENED.search(line.text)]
        for at, text in events:
            if faults[0].begun <= at <= window[1]:
                yield Violation("stays", at, at, f"{text} at {self._at(at)}")

    def _note_recovery(self, replies: list[Reply], healed: float) -> None:
        """From the last heal with a leader known to the last try that did not get it."""
        for known in truth.known_leaders(self.history)[-1:]:
            start = max(known.start, healed)
            wrong = [one.start for one in replies if one.client == "vip" and shown(one) != known.node]
            self.recoveries.append(max([start, *wrong]) - start)

    # Processes and their words

    def _crashes(self, lines: Iterable[Line]) -> Iterator[Violation]:
        for line in lines:
            failed = FAILED.search(line.text) and not self._touched(line.node, line.at, line.at)
            if failed or CRASHED.search(line.text):
                yield Violation("crashes", line.at, line.at, f"{line.node}: {line.unit}: {line.text}")
        for text in self.kernel.crashes():
            yield Violation("crashes", now(), now(), f"kernel: {text}")

    def _touched(self, node: str, start: float, end: float) -> bool:
        near = (fault for fault in self.history.faults if fault.overlaps(start - AFTERMATH, end))
        return any(fault.node == node or fault.rolls for fault in near if fault.kind != "differs")

    def _ends(self) -> Iterator[Violation]:
        """Processes that were there and are not any more."""
        gone, self._gone_seen = self.census.gone[self._gone_seen :], len(self.census.gone)
        for at, life in gone:
            if not life.superseded and not self._touched(life.node, life.last, at):
                age = (at - life.first) / 1000
                text = f"{life.node}: {life.process.comm} {life.process.pid} ended, not by us, {age:.0f} s old"
                yield Violation("crashes", life.last, at, text)

    def _floods(self, lines: Iterable[Line]) -> Iterator[Violation]:
        """Counted by the minute of the run."""
        units = {(line.node, _log_of(line)) for line in lines if line.unit != "cmon"}
        for node, unit in sorted(units):
            mine = [line for line in self.history.lines if (line.node, _log_of(line)) == (node, unit)]
            minutes = Counter(int((line.at - self.history.began) // 60000) for line in mine)
            minute = max(minutes, key=lambda minute: minutes[minute])
            self.most_lines = max(self.most_lines, (minutes[minute], f"{unit} on {node}"))
            limit = KEEPALIVED_LINES if unit == "cmonha-ui-keepalived" else LINES
            if minutes[minute] > limit and (node, unit, minute) not in self._floods_told:
                self._floods_told.add((node, unit, minute))
                start = self.history.began + minute * 60000
                texts = Counter(re.sub(r"\d+", "N", line.text) for line in mine if start <= line.at < start + 60000)
                often = "; ".join(f"{count} × {text}" for text, count in texts.most_common(3))
                yield Violation("floods", start, start, f"{node}: {unit}: {minutes[minute]} lines in a minute: {often}")

    def jobs(self) -> Iterator[Violation]:
        """At the end of the run, since a copy may arrive late."""
        yield from (Violation("once", *breach) for breach in jobs.doubled(self.history))
        yield from (Violation("own user", *breach) for breach in jobs.mistaken(self.history))

    def leaks(self) -> Iterator[Violation]:
        """At the end of the run, by what was noted in calm moments."""
        for life in self.census.all:
            if life.part in KIBS and life.calm:
                yield from _growth(life)
        for node in NODES:
            for part, most in HOW_MANY.items():
                # Old HAProxy processes end with their sessions, or by hard-stop-after; one seen once may be between fork and exec.
                lives = [life for life in self.census.of(part) if life.node == node and life.samples > 1]
                count = sum(not life.superseded for life in lives)
                if count > most:
                    yield Violation("leaks", now(), now(), f"{node}: {count} processes of {part}")

    def sizes(self) -> Iterator[str]:
        """What was the most in calm moments, for the report."""
        for part in KIBS:
            weighed = [row for life in self.census.all if life.part == part for row in life.calm]
            if weighed:
                files, size = max(row[1] for row in weighed), max(row[2] for row in weighed)
                yield f"{part} {files} descriptors, {size} KiB"

    def _at(self, moment: float) -> str:
        return f"{moment - self.history.began:.0f}"


def _log_of(line: Line) -> str:
    """The clients decide how many requests fail, and the journal limits those lines by themselves, in each priority."""
    return f"{line.unit} (failed requests, priority {line.priority})" if FAILED_REQUEST.search(line.text) else line.unit


def _kept_heap(life: Life) -> int:
    """KiB that are no leak. Connections pile up in HAProxy while a web UI is silent, and malloc keeps their memory for reuse."""
    if life.part != "haproxy":
        return 0
    piled_up = life.most_descriptors - min(row[1] for row in life.calm)
    return max(piled_up, 0) * KIBS_PER_CONNECTION


def _growth(life: Life) -> Iterator[Violation]:
    """Above the bound; or the least of the later half of its life is more than that of the earlier half."""
    start, end = life.calm[0][0], life.calm[-1][0]
    kibs_more = KIBS_MORE + _kept_heap(life)
    bounds = (DESCRIPTORS[life.part], DESCRIPTORS_MORE[life.part], "descriptors"), (KIBS[life.part], kibs_more, "KiB")
    for column, (most, more, what) in enumerate(bounds, 1):
        sizes = [int(row[column]) for row in life.calm]
        early, late = min(sizes[: len(sizes) // 2 or 1]), min(sizes[len(sizes) // 2 :])
        if what == "KiB" and life.process.sanitized:
            continue
        if max(sizes) > most or (len(sizes) >= ENOUGH and late > early + more):
            text = f"{life.node}: {life.process.comm} in {(end - start) / 1000:.0f} s: {what} {sizes}"
            yield Violation("leaks", start, end, text)


def shown(one: Reply) -> str:
    """Which node this reply passes off as the leader; "" for none."""
    if one.outcome != "200":
        return ""
    return one.client.partition(":")[0] if one.client.endswith(":9201") else one.node


def _joined(spans: Iterable[Span]) -> list[Span]:
    return [(start, end - GAP) for start, end in truth.union((start, end + GAP) for start, end in spans)]


def _times(replies: Iterable[Reply]) -> list[Span]:
    return _joined((one.start, one.start) for one in replies)


def _within(promise: str) -> str:
    usual, longest = LIMITS[promise] / 1000, GUARANTEED[promise] / 1000
    longer = f" ({longest:.0f} s with several faults or an edit)" if longest > usual else ""
    return f"where it is promised, within {usual:.0f} s{longer}"


RULES = {
    "explained": f"users are never without the current leader's data for {UNEXPLAINED / 1000:.0f} s of one outage "
    "while `cmonha-ui status --cluster`, asked from their network, names no cause that lies on their way",
    "status OK": f"{OK_WITHIN / 1000:.0f} s after each round at the latest, that status is OK; "
                 f"{OK_AFTER_LIMIT / 1000:.0f} s after a connection limit",
    "heals": f"within {HEALS:.0f} s after each round: the leader by every way of asking, one holder, "
    "`cmonha-ui status` well on every node; a repeated apply or reinstall works",
    "no follower": "whatever is broken, not one reply shows a controller that has not called itself leader in this "
    "round: through the VIP, in a session, at a node's port 81, at its check",
    "no deposed leader": "whatever else is broken, the VIP never shows a node that has been cut off for "
    f"{NOTICED / 1000:.0f} s while the others have another leader",
    SERVES: f"{_within(SERVES)} the VIP shows the leader that a majority knows; web UIs that follow always have "
    f"{FOLLOWING[SERVES] / 1000:.0f} s",
    FORMER_LEADER: f"{_within(FORMER_LEADER)} nothing shows another controller than that one",
    ONE_HOLDER: f"{_within(ONE_HOLDER)} the VIP is on one running node at most",
    MAJORITY: f"{_within(MAJORITY)} the check of a node that is cut off from the others no longer says leader",
    REVIVAL: f"{_within(REVIVAL)} a check that hangs, or whose xinetd is killed, answers again by itself",
    RELIEF: f"{_within(RELIEF)} users are served again although a node still loses some of its traffic",
    "stays": "harmless differences between the nodes cause no move of the VIP, no exclusion and no restart",
    "once": "whatever is broken, no controller gets a job twice, although the browser repeats it",
    "own user": "whatever is broken, no job is started or answered as that of the person who was logged in before",
    "crashes": "no dump, no sanitizer's or kernel's word of one; no process ends on a node that was left alone",
    "leaks": "in calm times neither descriptors nor memory nor processes of ours grow",
    "floods": f"no unit logs more than {LINES} lines in a minute, keepalived {KEEPALIVED_LINES}; "
    f"failed reads and failed writes may add {LINES} each",
}
