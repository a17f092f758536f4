"""balanced.py LAB URL: a person works behind the load balancer of lab/cases/zones.sh.

Each event but the election hits the person's own proxy, and a job is under way during each.
"""

import collections
import re
import subprocess
import sys
import time
from collections.abc import Callable

from events import NODES, Event, Lab
from person import Person, judge
from webdriver import Browser, wait_until

START_JOB = """window.outcome = null;
fetch('/single/v2/jobs', {method: 'POST', headers: {'Content-Type': 'application/json'},
    body: JSON.stringify({operation: 'createJobInstance', title: arguments[0], takes: 6})})
    .then(response => window.outcome = response.status, () => window.outcome = 'a broken connection');"""


def address(node: str) -> str:
    return f"10.0.{node[-1]}.10{node[-1]}"


def output(*command: str) -> str:
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


def find_proxy() -> str:
    """The browser's connection lasts, whereas those of the checks come and go."""
    seen: collections.Counter[str] = collections.Counter()
    for _ in range(10):
        seen.update(re.findall(r"(\d):81\b", output("ss", "-Htn", "state", "established", "dport", ":81")))
        time.sleep(0.05)
    return "cc" + seen.most_common(1)[0][0]


def election(lab: Lab, _proxy: str) -> Event:
    leader = lab.leader()
    lab.do("exec", leader, "systemctl", "stop", "cmon")
    yield f"{leader} has stopped leading"
    lab.do("exec", leader, "systemctl", "start", "cmon")


def drain(lab: Lab, proxy: str) -> Event:
    lab.do("exec", proxy, "cmonha-ui", "drain")
    wait_until("the browser leaves the drained proxy", lambda: find_proxy() != proxy)
    lab.do("shutdown", proxy)
    lab.do("boot", proxy, "--no-wait")
    check = ("curl", "-si", "-m", "1", f"http://{address(proxy)}:81/cmonha-ui/ready")
    answers: list[str] = []

    def is_up() -> bool:
        answers.extend(output(*check).split()[1:2])
        return len(answers) >= 10

    wait_until("its HAProxy is back", is_up, 90)
    assert set(answers) == {"503"}, f"after the reboot the check answers {answers}"
    yield f"{proxy} was drained and rebooted"
    lab.do("exec", proxy, "cmonha-ui", "undrain")


def isolation(lab: Lab, proxy: str) -> Event:
    for end in "saddr", "daddr":
        lab.do("exec", "client", "nft", f"add rule ip zones across ip {end} {address(proxy)} drop")
    yield f"{proxy} was cut off"
    lab.do("exec", "client", "nft", "flush chain ip zones across")


def power(lab: Lab, proxy: str) -> Event:
    lab.do("power-off", proxy)
    yield f"{proxy} has lost power"
    lab.do("boot", proxy)


def count_jobs(lab: Lab, title: str) -> int:
    logs = (lab.ask("exec", node, "cat", "/run/cmon-sim/events.jsonl") for node in NODES)
    return sum(log.count(f'"title": "{title}"') for log in logs)


def live_through(lab: Lab, browser: Browser, person: Person, event: Callable[[Lab, str], Event]) -> None:
    title = event.__name__
    person.log_in_afresh()
    proxy = find_proxy()
    lab.lead(next(node for node in NODES if node != proxy))
    assert person.wait(), "the page has no data before the event"
    browser.run(START_JOB, title)
    wait_until("the job arrives", lambda: count_jobs(lab, title))
    since, course = person.now(), event(lab, proxy)
    proof = next(course)
    steps = person.go_on(60)
    gap, failed, asked = judge(person.requests(), since, person.now())
    next(course, None)
    lab.settle()
    assert not steps, f"{proof}, and the person had to {', '.join(steps)}"
    wait_until("the job's request ends", lambda: browser.run("return window.outcome"))
    outcome, runs = browser.run("return window.outcome"), count_jobs(lab, title)
    print(f"{proof}: no data for {gap:.0f} ms, {failed} of {asked} requests failed; the job got {outcome}", flush=True)
    assert runs == 1, f"the job ran {runs} times"
    assert event is not drain or outcome == 200, "the drain has broken the job"


def main() -> None:
    lab = Lab(sys.argv[1], None)
    with Browser(9517, scripts=True, any_certificate=False) as browser:
        person = Person(browser, sys.argv[2])
        lab.settle()
        person.enter()
        for event in election, drain, isolation, power:
            live_through(lab, browser, person, event)


if __name__ == "__main__":
    main()
