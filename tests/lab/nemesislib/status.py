"""`cmonha-ui status --cluster`, asked once a second from the network of the users."""

import asyncio
import json
from collections.abc import Iterator
from typing import Any

from . import lab
from .history import CLIENT, Finding, History, Report, now

EVERY = 1.0  # seconds
LIMIT = 10.0


async def ask_on(history: History) -> None:
    """Runs until it is cancelled."""
    program, file = lab.RUN / "package/usr/sbin/cmonha-ui", lab.LATEST_FILE
    words = "nsenter", f"--net={lab.namespace(CLIENT)}", "--", str(program), "status", "--cluster", "--json"
    while True:
        start = now()
        outcome = await lab.run(*words, f"--config={file}", limit=LIMIT)
        history.reports.append(read(start, now(), outcome))
        await asyncio.sleep(max(0.0, EVERY - (now() - start) / 1000))


def read(start: float, end: float, outcome: lab.Outcome) -> Report:
    """A command that fails or hangs is not OK, and names no cause either."""
    try:
        judged = json.loads(outcome.output)
    except ValueError:
        return Report(start, end, False, (Finding("no-report", "", f"status {outcome.status}: {outcome.last_line}"),))
    return Report(start, end, outcome.status == 0, tuple(_findings(judged)))


def _findings(judged: dict[str, Any]) -> Iterator[Finding]:
    """Only what the command prints counts. A node's problem has its own kind in that node's part of the report."""
    for problem in judged["problems"]:
        kind, name, text = problem["kind"], "", problem["text"]
        if kind == "node":
            name, _, text = text.partition(": ")
            status = next(node["status"] for node in judged["nodes"] if node["name"] == name)
            kinds = (own["kind"] for own in status["problems"] if text.startswith(own["text"])) if status else None
            kind = next(kinds, kind) if kinds else "silent"
        yield Finding(kind, name, text)
