"""picture.py URL FILE: saves the page of the cluster, once it is well and has incidents."""

import pathlib
import sys

import checks
from webdriver import Browser, wait_until


def main() -> None:
    with Browser(9515, scripts=False) as browser:
        browser.set_view(1080, 600, checks.LIGHT)
        browser.open(sys.argv[1])
        wait_until("all is well", lambda: checks.heading(browser) == "Users are served")
        wait_until("the incidents", lambda: checks.has(browser, "Incidents"))
        browser.save(pathlib.Path(sys.argv[2]))


if __name__ == "__main__":
    main()
