"""A person at a browser, with certificate errors on: accepts the certificate once, logs in once, and works.

After each event: did they have to do anything, and for how long did nothing come? The open page asks for data ten times
a second; nothing is reloaded unless the page does not come back by itself.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import pathlib
import statistics
import sys
import time
from collections.abc import Callable

from changes import CHANGES
from events import EVENTS, LEADER_FAILS, MEASURED, NODES, WITHOUT_LEADER, Lab, ManualLab, PoolLab
from webdriver import Browser, WebDriverError, wait_until

KNOWN = EVENTS | MEASURED | CHANGES  # the last two run only with --only
REBOOTS = "reboots"  # also runs only with --only; each round is one of the six orders
TITLES = {name: event[0] for name, event in KNOWN.items()} | {REBOOTS: "all nodes reboot in turn"}
ORDERS = itertools.cycle(itertools.permutations(NODES))
PATIENCE = 30.0  # seconds until a person does something about a page without data
BETWEEN = 5.0  # the same before an event, where nothing is measured
AGAIN = 15_000.0  # ms until they reload a page once more
RELOADS = 2  # failed reloads until the person restarts the browser
IN_AT_LAST = 300.0  # seconds; the manual setup finds a new leader after a minute
STEADY = 10  # answered requests in a row after which the page counts as working
ACCEPT = "thisisunsafe"  # what Chromium takes for "proceed" on its warning

Request = tuple[float, float, str]  # when it was sent, when it ended, and what came


@dataclasses.dataclass
class Result:
    """The result of one event: what happened, what the person did, and for how long nothing came."""

    proof: str
    steps: list[str]
    gap: float = 0.0  # ms
    failed: int = 0
    asked: int = 0
    election: float | None = None  # ms

    def __str__(self) -> str:
        lost = f"{self.failed} of {self.asked} requests failed"
        if self.election:
            lost += f", the election took {self.election:.0f} ms"
        if self.steps:
            return f"no data for {self.gap / 1000:.0f} s, until they {', '.join(self.steps)}; {lost} ({self.proof})"
        return f"nothing to do; no data for {self.gap:.0f} ms, {lost} ({self.proof})"


class Person:
    """A user who works in one page."""

    def __init__(self, browser: Browser, url: str) -> None:
        self._browser = browser
        self._url = url
        self._past: list[Request] = []  # the requests of pages that were left

    def now(self) -> float:
        """Returns the time in ms by the browser's clock, which continues across reloads of the page."""
        return float(self._browser.run("return performance.timeOrigin + performance.now()"))

    def _age(self) -> float:
        """Returns the age of the page in ms."""
        return float(self._browser.run("return performance.now()"))

    def ui(self) -> str:
        """Returns the node whose web UI the page comes from."""
        return str(self._browser.run("return fetch('/node.txt', {cache: 'no-store'}).then(r => r.text())")).strip()

    def works(self, since: float = 0) -> bool:
        """Returns whether the last requests all got data. Only requests sent after `since` count."""
        last = self._last(since)
        return len(last) == STEADY and all(what in NODES for what in last)

    def _is_refused(self) -> bool:
        """Returns whether the web UI believes that the person is logged in while its controller does not."""
        last = self._last(0)
        return len(last) == STEADY and all(what == "200 AuthRequired" for what in last)

    def _last(self, since: float) -> list[str]:
        """Returns the results of the last requests that were sent after `since`."""
        if self._browser.title() != "ClusterControl":
            return []
        sent = "return log.filter(r => r[0] >= arguments[0]).slice(-arguments[1]).map(r => r[2])"
        return list(self._browser.run(sent, since, STEADY))

    def is_logged_out(self) -> bool:
        """Returns whether the page shows the login."""
        return self._browser.title() == "ClusterControl" and bool(
            self._browser.run("return !document.querySelector('#login').hidden")
        )

    def requests(self) -> list[Request]:
        """Returns all requests of this person."""
        if self._browser.title() != "ClusterControl":
            return self._past
        return self._past + [(sent, ended, what) for sent, ended, what in self._browser.run("return log")]

    def wait(self, patience: float = PATIENCE) -> bool:
        """Waits for data without acting, and returns whether it comes."""
        since, end = self.now(), time.monotonic() + patience
        while time.monotonic() < end and not self.is_logged_out():
            if self.works(since):
                return True
            time.sleep(0.2)
        return False

    def go_on(self, patience: float = PATIENCE) -> list[str]:
        """Waits for data, and acts only if none comes. Returns what the person had to do."""
        return [] if self.wait(patience) else self.enter()

    def work_during(self, task: Callable[[], object]) -> list[str]:
        """Runs the task, and logs in meanwhile if the page asks for it. Its duration must not count as an outage."""
        steps: list[str] = []
        with concurrent.futures.ThreadPoolExecutor() as pool:
            running = pool.submit(task)
            while concurrent.futures.wait([running], timeout=0.2).not_done:
                if self.is_logged_out():
                    steps += self.enter()
            running.result()
        return steps

    def enter(self) -> list[str]:
        """Does what is needed until data comes, and returns those actions."""
        steps: list[str] = []
        in_vain = 0  # pages that were loaded without success

        def step() -> bool:
            nonlocal in_vain
            if self.is_logged_out():
                steps.append("log in")
                self._log_in()
            elif self._sees_warning():
                steps.append("accept a certificate")
                self._browser.type(ACCEPT)
                wait_until("the warning goes", lambda: not self._sees_warning())
            elif self._browser.title() != "ClusterControl":
                steps.append("reload")
                self._open()
            elif not self.works() and self._age() > AGAIN:
                if self._is_refused():
                    steps.append("log out")
                    self._browser.run("return fetch('/proxy/auth/logout').then(() => 0)")
                in_vain += 1
                if in_vain % RELOADS == 0:  # all came by one connection, which may lead to a follower for hours
                    steps.append("restart the browser")
                    self._past = self.requests()
                    self._browser.restart()
                self._open()
            return self.works()

        if not self.is_logged_out():
            steps.append("reload")
            self._open()
        wait_until("the person is in", step, limit=IN_AT_LAST)
        return list(dict.fromkeys(steps))

    def log_in_afresh(self) -> None:
        """Logs in again, as on the next morning: a node that has restarted gets a session only by a login."""
        self._browser.run("show(false); return fetch('/proxy/auth/logout').then(() => 0)")
        self._log_in()
        self.go_on(BETWEEN)

    def _open(self) -> None:
        self._past = self.requests()
        with contextlib.suppress(WebDriverError):  # what the browser shows then is a page too
            self._browser.open(self._url)

    def _sees_warning(self) -> bool:
        return self._browser.run("return document.body?.className") == "ssl"

    def _log_in(self) -> None:
        self._browser.run(
            "const form = document.querySelector('#login');"
            "document.querySelector('#wrong').textContent = '';"
            "form.username.value = 'dba'; form.password.value = 'secret'; form.requestSubmit();"
        )
        wait_until("an answer to the login", lambda: not self.is_logged_out() or self._browser.run(
            "return document.querySelector('#wrong').textContent"))


def judge(requests: list[Request], since: float, until: float) -> tuple[float, int, int]:
    """Returns the longest time without data, and the numbers of failed and of all requests.

    All three count from the last data that came before the event.
    """
    good = sorted(ended for _, ended, what in requests if what in NODES)
    before = max((ended for ended in good if ended <= since), default=since)
    moments = [before, *(ended for ended in good if ended > since), until]
    during = [what for sent, _, what in requests if sent >= before]
    return max(b - a for a, b in zip(moments, moments[1:])), sum(what not in NODES for what in during), len(during)


def gather_roles(lab: Lab, person: Person) -> None:
    """Arranges that one node leads, is active and serves the person, who may move when the leader does."""
    def is_gathered() -> bool:
        person.go_on(BETWEEN)
        lab.gather_roles(person.ui())
        person.go_on(BETWEEN)
        return lab.leader() == lab.holder() == person.ui()

    wait_until("one node has all roles", is_gathered, IN_AT_LAST)


def live_through(lab: Lab, person: Person, name: str) -> Result:
    """Runs one event, from a healthy cluster until it has recovered."""
    _, arrange, event = KNOWN[name]
    person.go_on(BETWEEN)
    if arrange(lab, person.ui()):
        person.go_on(BETWEEN)
    lab.ui, since = person.ui(), person.now()
    lab.leader_lost = None
    course = event(lab)
    proof = f"{next(course)}; web UI of {lab.ui}"
    try:
        steps = person.go_on()
        election = lab.election()  # only now, so that asking for it delays no login
    finally:
        later = person.work_during(lambda: next(course, None))  # restores the cluster, whatever the person met
    later += person.work_during(lab.settle)
    later += person.go_on()
    steps = list(dict.fromkeys(steps + later))
    return Result(proof, steps, *judge(person.requests(), since, person.now()), election)


def reboot_all(lab: Lab, person: Person) -> Result:
    """Reboots one node after the other, as the manual says. Each login is a step of its own."""
    order, since, steps = next(ORDERS), person.now(), []
    for node in order:
        lab.do("exec", node, "cmonha-ui", "drain")
        lab.do("shutdown", node)
        steps += person.go_on()
        lab.do("boot", node)
        lab.settle()
        lab.do("exec", node, "cmonha-ui", "undrain")
        steps += person.go_on()
    return Result(", ".join(order), steps, *judge(person.requests(), since, person.now()))


def table(results: dict[str, list[Result]]) -> None:
    """Formats the results with one row for each event."""
    print(f"\n{'event':34}  n  {'the person':46}  no data, median and most")
    for name, found in results.items():
        steps = list(dict.fromkeys(step for result in found for step in result.steps))
        done = f"{', '.join(steps)} ({sum(bool(result.steps) for result in found)} times)" if steps else "nothing to do"
        gaps = [result.gap for result in found]
        times = f"{statistics.median(gaps):6.0f} ms {max(gaps):6.0f} ms"
        print(f"{TITLES[name]:34} {len(found):2}  {done:46}  {times}")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lab", required=True, help="the lab's command")
    setup = parser.add_mutually_exclusive_group(required=True)
    setup.add_argument("--package", type=pathlib.Path, help="what is installed, to make a newer one")
    setup.add_argument("--manual", action="store_true", help="the nodes have the manual setup")
    parser.add_argument("--no-leader", action="store_true", help="the controllers have none: a pool, or one alone")
    parser.add_argument("--url", required=True, help="what the person types")
    parser.add_argument("--rounds", type=int, default=1, help="of each event (default 1)")
    parser.add_argument("--only", action="append", choices=TITLES, metavar="EVENT", help=", ".join(TITLES))
    parser.add_argument("--same-roles", action="store_true",
                        help="a leader that fails always has the virtual IP and the person too")
    parser.add_argument("--samples", type=pathlib.Path, metavar="FILE", help="one line of JSON for each event")
    options = parser.parse_args()
    kind = PoolLab if options.no_leader else Lab
    lab = ManualLab(options.lab, None) if options.manual else kind(options.lab, options.package)
    results: dict[str, list[Result]] = {}
    failed = 0
    with Browser(9517, scripts=True, any_certificate=False) as browser:
        person = Person(browser, options.url)
        lab.settle()
        lab.lead(NODES[0])
        first = person.enter()
        assert first == ["reload", "accept a certificate", "log in"], f"at first: {first}"
        events = options.only or (WITHOUT_LEADER if options.no_leader else EVENTS)
        wanted = [name for name in events for _ in range(options.rounds)]
        if wanted.count(REBOOTS) > 1:
            wanted += [REBOOTS] * (-wanted.count(REBOOTS) % 6)  # all orders
        for before, name in zip(["", *wanted], wanted):
            what = TITLES[name]
            try:
                if before.startswith(("power", "ui", "drain", REBOOTS)) and not options.manual:
                    person.log_in_afresh()
                if options.same_roles and name in LEADER_FAILS:
                    gather_roles(lab, person)
                result = reboot_all(lab, person) if name == REBOOTS else live_through(lab, person, name)
            except (AssertionError, WebDriverError) as error:
                failed += 1
                print(f"not ok - {what}: {error}", flush=True)
                continue
            results.setdefault(name, []).append(result)
            if options.samples:
                with options.samples.open("a") as samples:
                    print(json.dumps({"event": name, "title": what} | dataclasses.asdict(result)), file=samples)
            good = not result.steps or (name == REBOOTS and result.steps == ["log in"])
            failed += not good
            print(f"{'ok' if good else 'not ok'} - {what}: {result}", flush=True)
    table(results)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
