"""Events as in events.py: the cluster file is changed, one node after the other, and then changed back."""

import functools
import time

from events import NODES, Event, Lab
from webdriver import wait_until

FILE = "/etc/cmonha-ui/cluster.conf"
PAUSE = 4.0  # seconds between two nodes, in which keepalived would elect

EDITS = {  # for sed
    "router-id": ("another router ID", "/^vip/a virtual_router_id = 77"),
    "second-vip": ("a second virtual IP", "s|^vip.*|&, 10.0.0.201/24|"),
    "check-port": ("another check port", r"/^\[check]/a port = 9202"),
    "leader-port": ("another leader port", r"/^\[ui]/a leader_port = 9511"),
    "node": ("the active node leaves and returns", r"/^\[node cc3]/,$d"),
}


def all_apart(lab: Lab, _: str) -> bool:
    """The person uses the web UI of cc1; cc2 leads, and cc3 is active."""
    lab.lead("cc2")
    for command in ("drain", "undrain"):
        for node in NODES[:2]:
            lab.do("exec", node, "cmonha-ui", command)
    assert lab.holder() == "cc3"
    return True


def _node_by_node(lab: Lab, nodes: tuple[str, ...], change: str) -> None:
    for node in nodes:
        lab.do("exec", node, "sh", "-ec", change)
        is_listed = lab.ask("exec", node, "grep", f"node {node}", FILE)
        lab.do("exec", node, "cmonha-ui", "apply" if is_listed else "remove")
        time.sleep(PAUSE)
    kept = ("ls", "/var/lib/cmonha-ui/former.conf")
    wait_until("nothing is kept", lambda: not any(lab.ask("exec", node, *kept) for node in nodes), 120)


def file_changes(edit: str, lab: Lab) -> Event:
    """Changes the file on each node, and changes it back in reverse order."""
    _node_by_node(lab, NODES, f"sed -i.before '{edit}' {FILE}; ! cmp -s {FILE} {FILE}.before")
    yield "on cc1, cc2, cc3"
    _node_by_node(lab, NODES[::-1], f"mv {FILE}.before {FILE}")


def xinetd_restarts(lab: Lab) -> Event:
    """Restarts xinetd, as a run of configuration management does."""
    for node in NODES:
        lab.do("exec", node, "test", "-e", "/etc/xinetd.d/cmonhachk")
        lab.do("exec", node, "sh", "-ec", "systemctl restart xinetd; cmonha-ui apply")
    yield "on all nodes"


CHANGES = {name: (title, all_apart, functools.partial(file_changes, edit)) for name, (title, edit) in EDITS.items()}
CHANGES["xinetd"] = ("xinetd is restarted", all_apart, xinetd_restarts)
