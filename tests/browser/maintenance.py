"""All nodes are drained, upgraded and rebooted, one after the other, while a person works. Prints the transcript.

They may have to log in again when it is the turn of the node whose web UI they use, and at no other time.
"""

import argparse
import pathlib
import sys

from events import NODES, Lab
from person import Person, Result, judge
from webdriver import Browser

PATIENCE = 12.0  # seconds; an election, and then some


def show(lab: Lab, node: str, *command: str) -> str:
    """Runs the command on the node, and shows it as a terminal would."""
    said = lab.do("exec", node, *command)
    print(f"{node}# {' '.join(command)}\n{said}", flush=True)
    return said


def maintain(lab: Lab, person: Person, node: str, version: str) -> bool:
    """Returns whether the person had to do no more than drain has announced."""
    ui, since = person.ui(), person.now()
    patience = PATIENCE if ui == node else 5 * PATIENCE
    announced = "will have to log in again" in show(lab, node, "cmonha-ui", "drain", "--reason", "upgrade")
    print(f"{node}# apt install cmonha-ui; reboot")
    lab.do("install", node)
    assert lab.version(node) == version, f"{lab.version(node)} is installed"
    lab.do("shutdown", node)
    steps = person.go_on(patience)
    lab.do("boot", node)
    lab.settle()
    assert "no longer" in show(lab, node, "cmonha-ui", "undrain")
    after = person.go_on()
    good = not after and (announced if ui == node else not steps)
    result = Result(f"web UI of {ui}", steps + after, *judge(person.requests(), since, person.now()))
    print(f"{'ok' if good else 'not ok'} - maintenance of {node}: {result}\n", flush=True)
    return good


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lab", required=True, help="the lab's command")
    parser.add_argument("--package", required=True, type=pathlib.Path, help="what is installed, to make a newer one")
    parser.add_argument("--url", required=True, help="what the person types")
    parser.add_argument("nodes", nargs=len(NODES), choices=NODES, help="in this order")
    options = parser.parse_args()
    lab = Lab(options.lab, options.package)
    with Browser(9517, scripts=True, any_certificate=False) as browser:
        person = Person(browser, options.url)
        lab.settle()
        person.enter()
        version = lab.newer_package()
        passed = sum(maintain(lab, person, node, version) for node in options.nodes)
    said = show(lab, NODES[0], "cmonha-ui", "verify")
    assert "follow the leader: cc1, cc2, cc3" in said and "; certificate " in said
    assert "another certificate" not in said
    return 0 if passed == len(NODES) else 1


if __name__ == "__main__":
    sys.exit(main())
