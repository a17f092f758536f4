#!/usr/bin/python3
"""incident.py PASSWORD [DIRECTORY]: both pages in Chromium during incidents, for tests/hosts/cases/incident-pages.sh.

It runs in the client's network, and reports in TAP. With DIRECTORY it saves pictures of the pages there.
"""

import json
import pathlib
import subprocess
import sys
import time
import traceback
from typing import Any

import checks
from webdriver import Browser, wait_until

SITE = "https://10.0.0.200:81"
PAGE = f"https://stats:{sys.argv[1]}@10.0.0.101:9600"
MOMENT = "return document.querySelector('footer time')?.dateTime"
REASON = "https://tickets.example.com/" + "x" * 160


def on(node: str, command: str) -> None:
    subprocess.run(["host", "exec", node, "sh", "-ec", command], check=True, stdout=subprocess.DEVNULL)


def report(node: str) -> Any:
    return json.loads(subprocess.check_output(["host", "exec", node, "curl", "-s", "http://127.0.0.1:9201/status"]))


def save(browser: Browser, name: str) -> None:
    for width in (1280, checks.NARROW) if sys.argv[2:] else ():
        browser.set_view(width, 900, checks.LIGHT, width < 500)
        browser.save(pathlib.Path(sys.argv[2], f"{name}-{width}.png"))
    browser.set_view(1280, 900, checks.LIGHT)


def a_page_with_a_fragment_reloads_and_keeps_its_place(browser: Browser) -> None:
    browser.set_view(checks.NARROW, 500, checks.LIGHT, True)
    browser.open(f"{PAGE}/")
    wait_until("the history", lambda: checks.has(browser, "The last day"))
    browser.run("[...document.querySelectorAll('.bar a')].pop().click()")
    wait_until("the month", lambda: checks.has(browser, "The last month"))
    for _ in range(2):
        before = browser.run(MOMENT)
        wait_until("it reloads", lambda: browser.run(MOMENT) not in (None, before))
    wait_until("the history is in sight", lambda: browser.run(
        "const top = document.querySelector('#period').getBoundingClientRect().top;"
        "return scrollY > 0 && top > -5 && top < innerHeight"))


def the_labels_of_the_axis_stay_apart(browser: Browser) -> None:
    browser.set_view(checks.NARROW, 500, checks.LIGHT, True)
    for period in ("hour", "day", "week", "month"):
        browser.open(f"{PAGE}/still?period={period}")
        edges = browser.run("return [...document.querySelectorAll('.axis text')].map(e => e.getBoundingClientRect())"
                            ".filter(box => box.width).flatMap(box => [box.left, box.right])")
        assert len(edges) >= 4 and edges == sorted(edges), f"{period}: {edges}"


def the_page_returns_after_a_hung_health_check(browser: Browser) -> None:
    browser.open(f"{PAGE}/#incidents")
    on("cc1", "kill -STOP $(pgrep --ns $$ --nslist net -x cmonhachk)")
    try:
        wait_until("the error", lambda: checks.has(browser, "cmonhachk does not answer"))
    finally:
        on("cc1", "kill -CONT $(pgrep --ns $$ --nslist net -x cmonhachk)")
    wait_until("the page", lambda: checks.has(browser, "Nodes that answer"))


def a_drained_node_that_is_off_keeps_its_reason(browser: Browser) -> None:
    on("cc3", f"cmonha-ui drain --force --reason {REASON}; ip link set eth1 down")
    browser.open(f"{PAGE}/")
    wait_until("the drain", lambda: checks.has(browser, "cc3: is drained, and does not answer"))
    wait_until("its reason", lambda: checks.has(browser, REASON))
    browser.open(f"{PAGE}/still")
    checks.is_readable(browser)
    save(browser, "drained")
    on("cc3", "ip link set eth1 up; cmonha-ui undrain")


def a_node_that_stays_down_leaves_time_for_the_keyboard(browser: Browser) -> None:
    browser.open(f"{PAGE}/")
    wait_until("all nodes answer", lambda: checks.has(browser, "3 of 3"))
    for node in ("cc1", "cc2"):
        wait_until(f"{node} has forgotten the drain", lambda: not report(node)["drained_peers"])
    on("cc3", "ip link set eth1 down")
    wait_until("the consequence", lambda: checks.has(browser, "one more failure would end the service"))
    save(browser, "one-off")
    moments, end = set(), time.monotonic() + 10
    while time.monotonic() < end:
        moments.add(browser.run("return performance.timeOrigin"))
        time.sleep(0.2)
    assert len(moments) <= 3, f"{len(moments)} pages in 10 s"

    def first_stop() -> bool:
        browser.open(f"{PAGE}/")
        browser.press_tab()
        return bool(browser.run("return document.activeElement.textContent") == "Pause refresh")
    wait_until("the first stop of the Tab key", first_stop)


def the_outage_page_explains_itself_and_returns_to_its_address(browser: Browser) -> None:
    on("cc2", "ip link set eth1 down")
    browser.open(f"{PAGE}/")
    wait_until("the outage", lambda: checks.heading(browser) == "Users are not served")
    save(browser, "two-off")
    browser.open(f"{SITE}//node.txt?a=b#/clusters")
    wait_until("the explanation", lambda: checks.has(browser, "too few of its servers are running"))
    save(browser, "outage")
    for node in ("cc2", "cc3"):
        on(node, "ip link set eth1 up")
    wait_until("the web UI", lambda: not checks.has(browser, "ClusterControl node is available"), limit=60)
    url = browser.run("return location.href")
    assert url.startswith(f"{SITE}/") and url.endswith("/node.txt?a=b"), url


def main() -> int:
    has_failed = False
    with Browser(9515, scripts=False) as browser:
        for case in (a_page_with_a_fragment_reloads_and_keeps_its_place, the_labels_of_the_axis_stay_apart,
                     the_page_returns_after_a_hung_health_check, a_drained_node_that_is_off_keeps_its_reason,
                     a_node_that_stays_down_leaves_time_for_the_keyboard,
                     the_outage_page_explains_itself_and_returns_to_its_address):
            try:
                browser.set_view(1280, 900, checks.LIGHT)
                case(browser)
                print("ok -", case.__name__.replace("_", " "), flush=True)
            except Exception:  # a case that fails must not hide those after it
                traceback.print_exc(file=sys.stdout)
                print("not ok -", case.__name__.replace("_", " "), flush=True)
                has_failed = True
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
