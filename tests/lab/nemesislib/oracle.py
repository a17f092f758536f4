"""Either users get the current leader's data, or `cmonha-ui status --cluster` says why they do not.

A request passes three nodes, which may be the same: the holder of the VIP, the node whose web UI the user is sent to,
and the leader. A finding about a node is a cause only if it concerns what that node does for this request. Which node
plays which part is taken from the history, not from the status.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from . import truth
from .history import NODES, Finding, History, Report
from .truth import Span

UNEXPLAINED = 15000.0  # ms of one outage
OK_WITHIN = 30000.0  # ms after the last heal
# ms after a connection limit. A node that it has barred measures again only after 35 s; see measurement/pace.c.
OK_AFTER_LIMIT = 40000.0
STALE = 3000.0  # ms for which a report holds if no other follows

# These kinds concern the path of every request, whichever node reports them.
OF_ALL = {"no-data", "two-leaders", "vip", "wrong-server", "foreign-holder", "unlisted-holder", "two-holders"}
# The kinds for each part that a node plays, each with a pattern for the text where the kind is too wide.
LINK = "interface|its address"
OF_HOLDER = {"silent": "", "unit": "haproxy|keepalived", "watch": f"HAProxy|{LINK}", "redirection": "", "closed": "",
             "port": "", "drained": "", "unchecked": "", "refused": "", "cut-off": "", "way": "", "impaired": ""}
OF_WEB_UI = {"silent": "", "unit": "cmonha-ui-leader", "watch": LINK, "not-following": "", "cut-off": "",
             "way": "leader port", "forward": "", "foreign-listener": ""}
OF_LEADER = {"silent": "", "controller": "", "watch": LINK, "loopback": "", "foreign-listener": ""}


class Oracle:
    """Judges the history as it is at this moment."""

    def __init__(self, history: History) -> None:
        self._history = history
        self._leaders = truth.known_leaders(history)
        self._holdings = {node: truth.holding(history, node) for node in NODES}
        self._tries = [one for one in history.replies if one.client == "vip"]

    def outages(self, window: Span) -> list[Span]:
        """Returns the spans between two replies with the data of the node that led meanwhile."""
        served = [
            one.end
            for one in self._tries
            if window[0] <= one.end <= window[1] and one.outcome == "200"
            if one.node in self._leading(one.start, one.end)
        ]
        times = sorted(served)
        return list(zip([window[0], *times], [*times, window[1]]))

    def unexplained(self, outage: Span) -> float:
        """Returns the ms for which no cause was named. They add up, so a cause that flickers is no excuse."""
        reports = [one for one in self._history.reports if one.start <= outage[1] and one.end + STALE >= outage[0]]
        ends = [*(one.start for one in reports[1:]), truth.FOREVER]
        named = [(one.start, min(end, one.end + STALE)) for one, end in zip(reports, ends) if any(self.causes(one))]
        return sum(end - start for start, end in truth.without([outage], named))

    def causes(self, report: Report) -> Iterator[Finding]:
        """Yields the findings that can be why users were not served at the time of the report."""
        span = report.start, report.end
        holders = {node for node in NODES if truth.common(self._holdings[node], [span])}
        web_ui = next((one.via for one in reversed(self._tries) if one.via and one.start <= report.end), "")
        # Without a leader, any controller may be the one that the majority lacks.
        leaders = self._leading(*span) or set(NODES)
        parts = (holders, OF_HOLDER), ({web_ui}, OF_WEB_UI), (leaders, OF_LEADER)
        for finding in report.findings:
            played = (kinds for nodes, kinds in parts if finding.node in nodes)
            patterns = (kinds[finding.kind] for kinds in played if finding.kind in kinds)
            if finding.kind in OF_ALL or any(re.search(pattern, finding.text) for pattern in patterns):
                yield finding

    def last_word(self, start: float, end: float) -> Report | None:
        """Returns the last report that was asked for in between."""
        return next((one for one in reversed(self._history.reports) if start <= one.start <= end), None)

    def _leading(self, start: float, end: float) -> set[str]:
        return {known.node for known in self._leaders if known.start <= end and known.end >= start}


def ok_deadline(history: History, healed: float) -> float:
    """Returns the time by which the status must be OK, after a round that was healed then."""
    limits = [fault.healed for fault in history.faults if fault.argument == "limit" and fault.healed <= healed]
    return max([healed + OK_WITHIN, *(end + OK_AFTER_LIMIT for end in limits)])
