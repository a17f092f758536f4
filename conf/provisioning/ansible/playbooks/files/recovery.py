"""Waits until the cluster has fully recovered, and prints a label and this node's rank in the patching order as JSON.

The exit status of "cmonha-ui status --cluster" is not enough. It excuses a drained node that is down, and it
complains of different versions, which are normal while cmonha-ui itself is being updated.
"""

from __future__ import annotations

import argparse
import json
import pathlib
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

STATUS_COMMAND = ["/usr/sbin/cmonha-ui", "status", "--cluster", "--json"]
NODE_FILE = pathlib.Path("/var/lib/cmonha-ui/node")
STATUS_SECONDS = 60
POLL_SECONDS = 2
# Going on with the updates and reboots is the remedy for these kinds of problem.
CURED_BY_PATCHING = {"versions-differ", "outdated"}


def describe(problems: list[dict[str, Any]], ignored: set[str]) -> list[str]:
    return [f"{problem['text']} ({problem['kind']})" for problem in problems
            if problem["kind"] not in ignored | CURED_BY_PATCHING]


def node_obstacles(status: dict[str, Any], ignored: set[str], may_be_drained: bool) -> Iterator[str]:
    yield from describe(status["problems"], ignored)
    if status.get("drain"):
        if not may_be_drained:
            yield f"it is drained by {status['drain']['author']}; when that work is done, run cmonha-ui undrain there"
    elif "takes_users" in status:
        if not status["takes_users"]:
            yield "it takes no users"
    elif "proxy" in status["roles"] and (status.get("vrrp") or {}).get("state") not in ("master", "backup"):
        yield "it cannot take the virtual IP"
    if (status.get("web_ui") or {}).get("follows") and not status["shown"]:
        yield "its web UI cannot serve users"


def obstacles(cluster: dict[str, Any], ignored: set[str], drained: str | None) -> Iterator[str]:
    """Yields the reasons why no node may be stopped now. Only the node `drained` may have a drain."""
    # The kind "node" repeats the nodes' own problems without their kinds.
    yield from describe(cluster["problems"], ignored | {"node"})
    if cluster.get("service", {}).get("served") is False:
        yield "users are not served"
    if cluster.get("needs_leader") and not cluster["leadership"]["name"]:
        yield "no controller leads"
    for node in cluster["nodes"]:
        found = node_obstacles(node["status"], ignored, node["name"] == drained) if node["status"] else [node["fault"]]
        yield from (f"{node['name']}: {text}" for text in found)


def rank(cluster: dict[str, Any], name: str) -> int:
    """The lowest rank goes first. Users are normally on the file's first node, so the followers go from its end."""
    names = [node["name"] for node in reversed(cluster["nodes"])]
    return len(names) if name == cluster["leadership"]["name"] else names.index(name)


def read_cluster() -> dict[str, Any]:
    result = subprocess.run(STATUS_COMMAND, capture_output=True, text=True, timeout=STATUS_SECONDS, check=False)
    if not result.stdout:
        raise ValueError(result.stderr.strip())
    return dict(json.loads(result.stdout))


def wait(timeout: int, settle: int, ignored: set[str], drained: str | None) -> dict[str, Any]:
    """Returns the cluster's status once it has had no obstacle and the same leader for `settle` seconds."""
    deadline = time.monotonic() + timeout
    well_since, leader = None, None
    while True:
        try:
            cluster = read_cluster()
            found = list(obstacles(cluster, ignored, drained))
        except (OSError, ValueError, subprocess.TimeoutExpired) as error:
            found = [f"cmonha-ui status has failed: {error}"]
        now = time.monotonic()
        if not found and well_since is not None and leader != cluster["leadership"]["name"]:
            found = ["the leader keeps changing"]
        if found:
            if now >= deadline:
                sys.exit(f"the cluster has not recovered within {timeout} s: {'; '.join(found)}")
            well_since = None
        else:
            if well_since is None:
                well_since, leader = now, cluster["leadership"]["name"]
            if now - well_since >= settle:
                return cluster
        time.sleep(POLL_SECONDS)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--timeout", type=int, required=True, help="seconds after which an obstacle is a failure")
    parser.add_argument("--settle", type=int, default=0, help="seconds for which the cluster must stay well")
    parser.add_argument("--ignore", default="", help="kinds of problem that are no obstacle, separated by commas")
    parser.add_argument("--drained", action="store_true", help="this node may be drained")
    options = parser.parse_args()
    if not NODE_FILE.exists():
        sys.exit("cmonha-ui is not applied on this host: set it up, or leave it out with --limit")
    name = NODE_FILE.read_text(encoding="utf-8").strip()
    ignored = set(options.ignore.replace(",", " ").split())
    cluster = wait(options.timeout, options.settle, ignored, name if options.drained else None)
    manager = "apt" if pathlib.Path("/usr/bin/apt-get").exists() else "dnf"
    print("cmonha-ui answer:", json.dumps({"rank": rank(cluster, name), "manager": manager}))


if __name__ == "__main__":
    main()
