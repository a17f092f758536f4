"""Jobs through a site's own proxy, which stands before the server itself or before cmonha-ui."""

from __future__ import annotations

import contextlib
import itertools
import pathlib
import subprocess
import time
from collections.abc import Iterator

import client
import losses
from client import Address
from messages import Case, Progress

PROGRAM = pathlib.Path(__file__).parents[2] / "front"
NOT_INSTALLED = 77
ports = itertools.count(8400)

# With -i curl prints every status line, also that of an interim response.
CLIENTS = (losses.curl("-i --http1.1"), losses.curl("-i --retry 2", True), losses.CLIENTS[-1])


def open_connection(front: Address) -> None:
    """Leaves the proxy a kept connection, from a client for which HAProxy does not end it."""
    case = Case(client="browser", method="GET")
    client.ask(front, case, "/", client.make_headers(case, "", []), Progress())


@contextlib.contextmanager
def run(kind: str, pem: str, behind: Address) -> Iterator[Address | None]:
    """Yields the address of the proxy, or None if it is not installed."""
    front = Address("127.0.0.1", next(ports))
    url = f"http{'s' * behind.has_tls}://{behind.host}:{behind.port}"
    with subprocess.Popen([PROGRAM, kind, pem, f"{front.host}:{front.port}", url]) as process:
        try:
            until = time.monotonic() + client.PATIENCE
            while process.poll() != NOT_INSTALLED:
                with contextlib.suppress(ConnectionRefusedError):
                    open_connection(front)
                    break
                assert process.returncode is None and time.monotonic() < until, f"{kind} does not start"
                time.sleep(0.05)
            yield None if process.returncode else front
        finally:
            process.terminate()


def start_jobs(front: Address, prefix: str, fault: losses.Fault | None = None) -> list[str]:
    """Returns what is wrong. Each job must arrive once, and its client must get the outcome as the only response."""
    status, text = ("501", losses.UNKNOWN) if fault else ("200", '"Ok"')
    faults = []
    for each in CLIENTS:
        open_connection(front)
        jobs, printed = losses.start_job(each, front, prefix, fault)
        if jobs != 1 or text not in printed or ("-i" in each.words and printed.split()[1] != status):
            faults.append(f"{each.name}: {jobs} jobs; {printed!r:.200}")
    return faults
