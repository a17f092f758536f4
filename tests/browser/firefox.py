"""A user of Firefox during failovers. tests/hosts/cases/firefox.sh runs this in the client's network of tests/hosts."""

import contextlib
import json
import os
import pathlib
import re
import subprocess
import unittest
from collections.abc import Iterator

from marionette import firefox
from webdriver import wait_until

NODES = ("cc1", "cc2", "cc3")
VIP = "10.0.0.200"

SCRIPTS = """
const post = (path, body) =>
    fetch(path, {method: "POST", headers: {"Content-Type": "application/json"}, body: JSON.stringify(body)});
window.logIn = () => post("/proxy/auth/login", {username: "dba", password: "secret"}).then(r => r.ok, () => false);
window.read = () => post("/single/v2/clusters", {operation: "getAllClusterInfo"})
    .then(r => r.json()).then(reply => reply.answered_by, () => null);
window.outcomes = {};
window.startJob = (title, takes) => void post("/single/v2/jobs", {operation: "createJobInstance", title, takes})
    .then(r => String(r.status), () => "network error").then(outcome => window.outcomes[title] = outcome);
"""
PROTOCOL = "return performance.getEntriesByType('navigation')[0].nextHopProtocol"


def host(*words: str) -> str:
    result = subprocess.run(["host", *words], capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    assert result.returncode == 0, f"host {' '.join(words)}: {result.stdout}{result.stderr}"
    return result.stdout.strip()


def is_ready(node: str) -> bool:
    status = json.loads(host("exec", node, "curl", "-fs", "-m", "20", "http://127.0.0.1:9201/status"))
    with contextlib.suppress(KeyError, TypeError):
        states = {server["state"] for server in status["haproxy"]["servers"]}
        return status["vrrp"]["state"] in ("backup", "master") and states == {"up"}
    return False


def settle() -> str:
    """Returns the active node, once all nodes serve and another one leads. So no failure takes the record of jobs."""
    wait_until("all nodes are ready", lambda: all(map(is_ready, NODES)))
    active = host("vip")
    leader = next(node for node in NODES if node != active)
    wait_until(f"{leader} leads", lambda: host("lead", leader) and host("leader") == leader)
    return active


def count_jobs(title: str) -> int:
    logs = pathlib.Path(os.environ["HOSTS"]).glob("cc?/run/cmon-sim/events.jsonl")
    return sum(log.read_text().count(f'"title": "{title}"') for log in logs)


@contextlib.contextmanager
def power_loss(node: str) -> Iterator[None]:
    host("power-off", node)
    try:
        yield
    finally:
        host("boot", node)


@contextlib.contextmanager
def forced_drain(node: str) -> Iterator[None]:
    host("exec", node, "cmonha-ui", "drain", "--force")
    try:
        yield
    finally:
        host("exec", node, "cmonha-ui", "undrain")


@contextlib.contextmanager
def haproxy_crash(node: str) -> Iterator[None]:
    kill = "master=$(cat /run/cmonha-ui/haproxy.pid); kill -STOP $master; kill -KILL $(pgrep -P $master) $master"
    host("exec", node, "sh", "-c", f"{kill}; systemctl restart cmonha-ui-haproxy")
    yield


class InFirefox(unittest.TestCase):
    """Each test has a new browser."""

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.browser = stack.enter_context(firefox("host", "exec", "client"))

    def log_in(self) -> None:
        self.browser.open(f"https://{VIP}:81/node.txt")
        self.assertEqual(self.browser.run(PROTOCOL), "h2")
        self.browser.run(SCRIPTS)
        wait_until("the user logs in", lambda: self.browser.run("return window.logIn()"))

    def await_data(self) -> None:
        wait_until("the leader's data arrives", lambda: self.browser.run("return window.read()") == host("leader"))

    def outcome(self, title: str) -> str:
        """The page polls meanwhile, as the web UI does."""
        script = "window.read(); return window.outcomes[arguments[0]]"
        return str(wait_until(f"the job {title} ends", lambda: self.browser.run(script, title)))

    def test_a_job_at_a_failover_runs_once(self) -> None:
        for failure in (haproxy_crash, forced_drain, power_loss):
            title = failure.__name__
            active = settle()
            self.log_in()
            self.await_data()
            self.browser.run("window.startJob(arguments[0], 600)", title)
            wait_until("the job arrives", lambda: count_jobs(title))
            with failure(active):
                self.assertIn(self.outcome(title), ("network error", "500"), title)
                self.await_data()
                self.assertEqual(count_jobs(title), 1, title)

    def test_a_login_survives(self) -> None:
        active = settle()
        self.log_in()
        self.await_data()
        wait_until(f"{active} leads", lambda: host("lead", active) and host("leader") == active)
        self.await_data()
        with power_loss(active):
            self.await_data()

    def await_reloads(self) -> None:
        """Two reloads show that more has happened than one that was under way."""
        loaded = "return document.querySelector('[role=status]') && performance.timeOrigin"
        for _ in range(2):
            before = wait_until("the cluster page is shown", lambda: self.browser.run(loaded))
            wait_until("the cluster page reloads", lambda: self.browser.run(loaded) not in (None, before))

    def test_the_cluster_page_reloads_after_a_move(self) -> None:
        password = re.findall(r"(?m)^stats\s+(\S+)", host("exec", "cc1", "cat", "/etc/cmonha-ui/stats.passwords"))[0]
        for failure in (forced_drain, power_loss):
            active = settle()
            self.browser.open(f"https://stats:{password}@{VIP}:9600/")
            self.await_reloads()
            with failure(active):
                self.await_reloads()
