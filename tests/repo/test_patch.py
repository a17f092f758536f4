"""When the patch playbook takes a cluster for recovered, and which node it takes next."""

import itertools
import pathlib
import sys
import unittest
from typing import Any
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "conf/provisioning/ansible/playbooks/files"))

import recovery  # noqa: E402  (the path must be set first)

Data = dict[str, Any]
WELL = {"problems": [], "drain": None, "roles": ["controller", "proxy"], "vrrp": {"state": "backup"},
        "web_ui": {"follows": True}, "shown": True}
DRAINED = {**WELL, "drain": {"author": "alice"}, "vrrp": {"state": "fault"}}


def cluster(third: Any = WELL, leader: Any = "cc1", **others: Any) -> Data:
    nodes = [{"name": f"cc{number}", "status": status, "fault": None if status else "no answer"}
             for number, status in enumerate([WELL, WELL, third], 1)]
    return {"nodes": nodes, "problems": [], "service": {"served": True}, "needs_leader": True,
            "leadership": {"name": leader}, **others}


def problem(kind: str) -> Data:
    return {"problems": [{"kind": kind, "text": "a problem"}]}


class Recovery(unittest.TestCase):
    def test_each_obstacle_is_named(self) -> None:
        for status, words in [
            (cluster(None), "cc3: no answer"),
            (cluster(DRAINED), "cc3: it is drained by alice"),
            (cluster({**WELL, **problem("controller")}), "cc3: a problem (controller)"),
            (cluster({**WELL, "vrrp": {"state": "fault"}}), "cc3: it cannot take"),
            (cluster({**WELL, "vrrp": None}), "cc3: it cannot take"),
            (cluster({**WELL, "takes_users": False}), "cc3: it takes no users"),
            (cluster({**WELL, "shown": False}), "cc3: its web UI"),
            (cluster(leader=None), "no controller leads"),
            (cluster(service={"served": False}), "not served"),
            (cluster(**problem("vip")), "(vip)"),
            (cluster({**WELL, **problem("not-upgraded")}, **problem("node")), "(not-upgraded)"),
        ]:
            self.assertIn(words, "".join(recovery.obstacles(status, {"full"}, "cc2")))

    def test_what_is_no_obstacle(self) -> None:
        for status in [
            cluster(DRAINED),
            cluster({**WELL, "takes_users": True, "vrrp": {"state": "unknown"}}),
            cluster(**problem("versions-differ")),
            cluster({**WELL, **problem("outdated")}, **problem("node")),
            cluster({**WELL, **problem("full")}, **problem("node")),
            cluster({**WELL, "roles": ["controller"], "vrrp": None}),
            cluster({**WELL, "web_ui": None, "shown": False}),
            cluster(leader=None, needs_leader=False),
        ]:
            self.assertEqual(list(recovery.obstacles(status, {"full"}, "cc3")), [])

    def test_the_leader_goes_last(self) -> None:
        for leader, order in [("cc3", ["cc2", "cc1", "cc3"]), (None, ["cc3", "cc2", "cc1"])]:
            ranks = {recovery.rank(cluster(leader=leader), name): name for name in order}
            self.assertEqual([ranks[rank] for rank in sorted(ranks)], order)

    def polls(self, *answers: Any) -> int:
        """Returns how often the cluster is asked, once a second, until it has been well for two seconds."""
        with mock.patch("recovery.read_cluster", side_effect=answers) as read, mock.patch("recovery.time") as clock:
            clock.monotonic.side_effect = itertools.count()
            recovery.wait(5, 2, set(), None)
        return read.call_count

    def test_a_relapse_begins_the_wait_again(self) -> None:
        well = [cluster()] * 9
        self.assertEqual(self.polls(*well), 3)
        for relapse in [cluster(None), cluster(leader="cc2"), ValueError("no output")]:
            self.assertEqual(self.polls(cluster(), relapse, *well), 5)

    def test_the_wait_ends_with_its_reason(self) -> None:
        with self.assertRaisesRegex(SystemExit, "within 5 s: cc3: no answer"):
            self.polls(*[cluster(None)] * 5)
