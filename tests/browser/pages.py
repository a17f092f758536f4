#!/usr/bin/python3
"""The pages in Chromium, in each state of the cluster. Runs in the client's network of a lab with three nodes, of which
cc1 leads; see `run`."""

import argparse
import subprocess
import sys
import time
import traceback
from collections.abc import Callable

import checks
from webdriver import Browser, wait_until

NODES = ("cc1", "cc2", "cc3")
NO_LEADER = "No ClusterControl node is available right now"
SERVED = "Users are served"
ATTENTION = "Users are served, but the cluster needs attention"
UNSERVED = "Users are not served"


class Lab:
    """The lab's command, and what is true there."""

    def __init__(self, command: str, vip: str) -> None:
        self._command = command
        self.vip = vip

    def do(self, *words: str) -> str:
        """What the command prints; it must succeed."""
        done = subprocess.run([self._command, *words], check=True, stdout=subprocess.PIPE, text=True)
        return done.stdout.strip()

    def holder(self) -> str:
        """The active node."""
        return self.do("vip").split()[0]

    def page(self, path: str = "/", node: str = "") -> str:
        """The URL of the page of the cluster with its password, at this node or else at the virtual IP."""
        address = f"10.0.0.{101 + NODES.index(node)}" if node else self.vip
        lines = self.do("exec", node or self.holder(), "cat", "/etc/cmonha-ui/stats.passwords").splitlines()
        password = next(line.split()[1] for line in lines if line.startswith("stats"))
        return f"https://stats:{password}@{address}:9600{path}"

    def lead(self, node: str) -> None:
        """Leadership to this node."""
        self.do("lead", node)


class Run:
    """The cases, one after the other: each finds the cluster in the state that the one before left."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        self._off = ""
        self.failed = False

    def case(self, name: str, function: Callable[[], None]) -> None:
        """Run it, and print what came of it."""
        begin = time.monotonic()
        try:
            function()
            verdict = "ok"
        except Exception:  # a case that fails must not hide those after it
            traceback.print_exc(file=sys.stdout)
            self.failed = True
            verdict = "not ok"
        print(f"{verdict} - {name}  ({(time.monotonic() - begin) * 1000:.0f} ms)", flush=True)

    def see(self, browser: Browser, heading: str, leader: str, path: str = "/") -> None:
        """Open the page, and wait until it has that heading, and says that of the leader: its own reloads bring it there."""
        browser.open(self._lab.page(path))
        wait_until(f"{heading}: {leader}", lambda: checks.heading(browser) == heading and checks.leader(browser) == leader)

    # ------------------------------------------------------------ the page of the cluster

    def leader(self, browser: Browser) -> None:
        """Title, who leads, colours; all of it without JavaScript."""
        browser.open("data:text/html,<title>a</title><script>document.title='b'</script>")
        assert browser.title() == "a", "JavaScript is not off"
        self.see(browser, SERVED, "cc1 is the leader")
        assert browser.title() == SERVED
        assert checks.hues(browser, ".role") == {"leader": "green", "follower": "grey"}
        assert checks.hues(browser, "h1") == {SERVED: "green"}
        present = "header *, dl *, [aria-labelledby=nodes] *"
        assert "red" not in checks.hues(browser, present).values(), "something is red"
        assert checks.has(browser, "Its controller follows another controller.")
        assert checks.has(browser, f"Virtual IP {self._lab.vip} is on")

    def use(self, browser: Browser) -> None:
        """By everybody: eyes, keyboard, screen reader; the page that does not reload, so that it holds still."""
        self.see(browser, SERVED, "cc1 is the leader", "/still")
        checks.is_reachable(browser)
        assert browser.run("return document.querySelector('details').open"), "the events are closed"
        checks.is_readable(browser)
        checks.is_accessible(browser, "Nodes", "Incidents", "The latest events")
        assert ("navigation", "Links") in browser.accessible()

    def reload(self, browser: Browser) -> None:
        """By itself, and the link stops that."""
        moment = "return document.querySelector('footer time').dateTime"
        self.see(browser, SERVED, "cc1 is the leader")
        before = browser.run(moment)
        wait_until("it reloads", lambda: browser.run(moment) != before)
        browser.run("document.querySelector('a[href=\"/still\"]').click()")
        wait_until("the other page", lambda: checks.has(browser, "Resume refresh"))
        assert browser.run("return document.querySelector('meta[http-equiv=refresh]')") is None
        browser.run("document.querySelector('a[href=\"/haproxy\"]').click()")
        wait_until("statistics", lambda: checks.has(browser, "Statistics Report"))

    def failover(self, browser: Browser) -> None:
        """The open page shows the new leader by itself."""
        self.see(browser, SERVED, "cc1 is the leader")
        self._lab.lead("cc2")
        wait_until("the new leader", lambda: checks.leader(browser) == "cc2 is the leader")
        history = "return [...document.querySelectorAll('table')].pop().textContent"
        wait_until("the events have it", lambda: "cc2 is the leader" in browser.run(history))
        browser.run("document.querySelector('a[href^=\"/?period=hour\"]').click()")
        wait_until("the incident", lambda: checks.has(browser, "The last hour") and checks.has(browser, "leader cc1 -> cc2"))

    def grows_old(self, browser: Browser) -> None:
        """A paused page goes out of date, and one that reloads does so only when its node loses power.

        chromedriver cannot look at a tab whose reload hangs, so the paused page opens that tab and looks at it.
        """
        holder = self._lab.holder()
        self._off = next(name for name in NODES if name not in ("cc2", holder))
        url = self._lab.page("/still", self._off)
        wait_until("all is well", lambda: (browser.open(url), checks.heading(browser) == SERVED)[1])
        assert checks.is_fresh(browser)
        browser.run("window.tab = open('/', '', 'popup'); scrollTo(0, document.body.scrollHeight)")
        wait_until("the paused page is old", lambda: checks.is_stale(browser, "paused"))
        checks.is_readable(browser)
        wait_until("the other one is not", lambda: checks.is_fresh(browser, "tab"))
        self._lab.do("power-off", self._off)
        wait_until("the dead node's page is old", lambda: checks.is_stale(browser, "another node", "tab"), limit=30)
        browser.run("tab.close()")

    def node_down(self, browser: Browser) -> None:
        """A warning, and no more: users are served."""
        self.see(browser, ATTENTION, "cc2 is the leader")
        wait_until("it is missed", lambda: checks.has(browser, "2 of 3"))
        # The other HAProxy may still be on its way to the leader, which is red.
        wait_until("a warning is left", lambda: checks.hues(browser, "h1") == {ATTENTION: "yellow"})
        assert checks.hues(browser, ".role")["no answer"] == "red"
        checks.is_readable(browser)

    def node_returns(self, page: Browser, user: Browser) -> None:
        """All is well again, and the page counts the user's connection."""
        self._lab.do("boot", self._off)
        wait_until("all is well", lambda: checks.hues(page, "h1") == {SERVED: "green"}, limit=60)
        user.open(f"https://{self._lab.vip}/")
        user.run("window.stream = fetch('/stream')")
        users = "return [...document.querySelectorAll('[data-label^=Backends]')].map(e => e.textContent)"
        wait_until("the user", lambda: "cc2" in page.run(users))

    # ------------------------------------------------------------ without a leader, and what users see

    def two_leaders(self, page: Browser, user: Browser) -> None:
        """Both pages say so."""
        self._lab.do("sim", "cc1", "fault", "claim-leader")
        self.see(page, UNSERVED, "2 controllers claim to lead: cc1, cc2")
        wait_until("the problem", lambda: "claims to lead" in checks.hues(page, ".role"))
        assert checks.hues(page, "h1") == {UNSERVED: "red"}
        assert checks.hues(page, ".role")["claims to lead"] == "red"
        self.see_no_leader(user, "Two controllers claim to lead.")
        self._lab.do("sim", "cc1", "fault", "none")
        wait_until("the UI by itself", lambda: checks.has(user, "node: cc2"))

    def no_leader(self, page: Browser, user: Browser) -> None:
        """Two of three controllers are stopped."""
        for node in ("cc2", "cc3"):
            self._lab.do("exec", node, "systemctl", "stop", "cmon.service")
        self.see(page, UNSERVED, "There is no leader")
        wait_until("the reason", lambda: checks.has(page, "it is not running on this node"))
        checks.is_readable(page)
        self.see_no_leader(user, "too few of its servers are running")
        checks.is_accessible(user, "What the nodes report")
        checks.is_readable(user)
        for node in ("cc2", "cc3"):
            self._lab.do("exec", node, "systemctl", "start", "cmon.service")
        wait_until("the UI by itself", lambda: checks.has(user, "role: leader"), limit=60)

    def see_no_leader(self, user: Browser, words: str) -> None:
        """The page in place of the UI."""
        user.open(f"https://{self._lab.vip}/")
        wait_until(words, lambda: checks.heading(user) == NO_LEADER and checks.has(user, words))

    def taken_along(self, user: Browser, url: str, before: str, after: str) -> None:
        """An open page of the former leader's UI, which asks it for more: its stream ends, its next answers are the
        new leader's, and a reload shows it."""
        wait_until(before, lambda: (user.open(url), checks.has(user, f"node: {before}"))[1])
        user.run(
            "window.ended = false;"
            "const read = r => r.read().then(a => a.done ? (window.ended = true) : read(r));"
            "window.streams = fetch('/stream').then(r => read(r.body.getReader())).catch(() => window.ended = true);"
        )
        self._lab.lead(after)
        wait_until("the stream ends", lambda: user.run("return window.ended"))
        ask = "return fetch('/', {cache: 'no-store'}).then(r => r.text()).catch(e => String(e))"
        wait_until(after, lambda: f"node: {after}" in user.run(ask))
        user.reload()
        wait_until("the page", lambda: checks.has(user, f"node: {after}") and checks.has(user, "role: leader"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--vip", required=True)
    parser.add_argument("--lab", required=True, help="the lab's command")
    options = parser.parse_args()
    lab = Lab(options.lab, options.vip)
    run = Run(lab)
    with Browser(9515, scripts=False) as page, Browser(9516, scripts=True) as user:
        plain, secure = f"https://{lab.vip}/", f"https://{lab.vip}:444/"
        run.case("leader: title, words, colours, no JavaScript", lambda: run.leader(page))
        run.case("contrast, light, dark, narrow, Tab, screen reader", lambda: run.use(page))
        run.case("it reloads by itself, and not after that link", lambda: run.reload(page))
        run.case("failover: the open page follows", lambda: run.failover(page))
        run.case("two leaders: both pages say so", lambda: run.two_leaders(page, user))
        run.case("plain backend: an open UI goes from cc2 to cc1", lambda: run.taken_along(user, plain, "cc2", "cc1"))
        run.case("TLS backend: an open UI goes from cc1 to cc2", lambda: run.taken_along(user, secure, "cc1", "cc2"))
        run.case("no leader: the reasons, then the UI by itself", lambda: run.no_leader(page, user))
        lab.lead("cc2")
        run.case("a paused page, and that of a node without power, are out of date", lambda: run.grows_old(page))
        run.case("a node is off: a warning", lambda: run.node_down(page))
        run.case("it returns, and a user is counted", lambda: run.node_returns(page, user))
    return 1 if run.failed else 0


if __name__ == "__main__":
    sys.exit(main())
