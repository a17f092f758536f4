"""What the administrator and the package manager do, at the worst moment."""

import asyncio
import pathlib
from functools import partial

from . import lab
from .hands import Hands, insist
from .history import Fault
from .schedule import EDITS

RESTART = "systemctl restart cmonha-ui-keepalived.service"
CLUSTER_FILE = "/etc/cmonha-ui/cluster.conf"
UNTIL_NOTHING_IS_KEPT = "cd /var/lib/cmonha-ui; while flock lock test -e former.conf; do sleep 1.1; done"


def _reinstall(package: str) -> tuple[str, ...]:
    return ("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "-y", "-q", "--reinstall", package)


async def unit(_: Hands, fault: Fault) -> None:
    """Restart or reload."""
    verb, name = fault.argument.split()
    outcome = await lab.execute(fault.node, "systemctl", verb, name, limit=40)
    if outcome.status:
        fault.note = f"status {outcome.status}: {outcome.last_line}"


async def apply(_: Hands, fault: Fault) -> None:
    """Another interval."""
    text = (lab.RUN / "cluster.conf").read_text().replace("[check]", f"[check]\ninterval = {fault.argument}")
    changed = lab.RUN / f"cluster.{fault.node}.conf"
    changed.write_text(text)
    outcome = await _apply(fault.node, changed)
    if outcome.status:
        fault.note = f"status {outcome.status}: {outcome.output.strip()}"


async def _apply(node: str, file: pathlib.Path) -> lab.Outcome:
    outcome = await lab.lab("copy", str(file), f"{node}:{CLUSTER_FILE}", limit=20)
    if not outcome.status:
        outcome = await lab.execute(node, "cmonha-ui", "apply", limit=60)
    if not outcome.status:
        draft = lab.LATEST_FILE.with_suffix(".new")  # the status may be reading the file
        draft.write_text(file.read_text())
        draft.replace(lab.LATEST_FILE)
    return outcome


async def unapply(_: Hands, fault: Fault) -> None:
    """The file as on the other nodes. Must work once nothing else is broken on the node."""
    await insist(lambda: _apply(fault.node, lab.RUN / "cluster.conf"), f"apply on {fault.node}")


async def edit(_: Hands, fault: Fault) -> None:
    """Another cluster file, node after node; the last one is forgotten."""
    name, pause, *nodes = fault.argument.split()
    file = lab.RUN / "cluster.edited.conf"
    text = (lab.RUN / "cluster.conf").read_text()
    port = text.partition("forward = 81:")[2].split()[0]
    old, new = (one.replace("PORT", port) for one in EDITS[name])
    file.write_text(text.replace(old, new))
    fault.undo = [(nodes[-1], file), *((node, lab.RUN / "cluster.conf") for node in nodes)]
    for node in nodes[:-1]:
        if (await _apply(node, file)).status:
            fault.undo.insert(0, (node, file))
        await asyncio.sleep(int(pause))


async def finish_edit(_: Hands, fault: Fault) -> None:
    """The nodes that lack it get it; then all get the first file again, which is one more change."""
    for node, file in fault.undo:
        await insist(partial(_apply, node, file), f"apply of {file.name} on {node}")
    for node in fault.argument.split()[2:]:
        await insist(partial(lab.execute, node, "sh", "-c", UNTIL_NOTHING_IS_KEPT, limit=40), f"the former port of {node}")


async def reinstall(_: Hands, fault: Fault) -> None:
    """apt-get install --reinstall."""
    outcome = await lab.execute(fault.node, *_reinstall("cmonha-ui"), limit=90)
    if outcome.status:
        fault.note = f"status {outcome.status}: {outcome.last_line}"
        fault.undo = True


async def finish_reinstall(_: Hands, fault: Fault) -> None:
    """One that failed (a full disk, a node switched off) is repeated."""
    await lab.execute(fault.node, "env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--configure", "-a", limit=90)
    await insist(lambda: lab.execute(fault.node, *_reinstall("cmonha-ui"), limit=90), f"reinstall on {fault.node}")


async def upgrade(_: Hands, fault: Fault) -> None:
    """The distribution replaces HAProxy or keepalived; the package's trigger makes ours the new one, if it may."""
    outcome = await lab.execute(fault.node, *_reinstall(fault.argument), limit=90)
    if outcome.status:
        fault.note = f"status {outcome.status}: {outcome.last_line}"


async def finish_upgrade(_: Hands, fault: Fault) -> None:
    """One that failed is repeated; and the operator restarts the keepalived of an active node, as apt and status advise."""
    await lab.execute(fault.node, "env", "DEBIAN_FRONTEND=noninteractive", "dpkg", "--configure", "-a", limit=90)
    if fault.note:
        await insist(lambda: lab.execute(fault.node, *_reinstall(fault.argument), limit=90), f"reinstall on {fault.node}")
    status = await lab.execute(fault.node, "cmonha-ui", "status", limit=20)
    if RESTART in status.output:
        await insist(lambda: lab.execute(fault.node, *RESTART.split()), RESTART)
