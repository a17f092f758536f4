#!/usr/bin/python3
"""Tests of what the nemesis concludes: no lab, no root. The last line is `N passed, M failed`."""

import pathlib
import sys
import unittest
import unittest.mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

from nemesislib.history import Event, Fault, History, Holding, Line, Reply, now  # noqa: E402
from nemesislib.invariants import Judge  # noqa: E402
from nemesislib.lab import Process  # noqa: E402
from nemesislib.promises import MODEL  # noqa: E402
from nemesislib.schedule import round_steps  # noqa: E402
from nemesislib.watch import Census  # noqa: E402


def setUpModule() -> None:
    """The judge also reads the kernel's log, which only root may open and which says nothing about these histories."""
    patch = unittest.mock.patch("nemesislib.invariants.KernelLog", **{"return_value.crashes.return_value": []})
    patch.start()
    unittest.addModuleCleanup(patch.stop)


class Processes(unittest.TestCase):
    """How many there are at the end."""

    def test_a_child_that_has_not_become_another_program_is_no_leak(self) -> None:
        census = Census()
        judge = Judge(History(), census)
        xinetd = Process(100, "xinetd", 1, 500, 1000, 1 << 20)
        for process in (xinetd, xinetd, Process(101, "xinetd", 100, 600, 1000, 1 << 20)):
            census._note(now(), "cc1", "xinetd", process)
        self.assertEqual(list(judge.leaks()), [])
        census._note(now(), "cc1", "xinetd", Process(101, "xinetd", 100, 600, 1000, 1 << 20))
        self.assertEqual([one.rule for one in judge.leaks()], ["leaks"])


class Round(unittest.TestCase):
    """A minute at whose begin cc1 leads and cc2 has the virtual IP. Times are in seconds."""

    def setUp(self) -> None:
        self.history = History(began=0)
        self.history.holdings.append(Holding(0, "cc2", True))
        self.elect(1, at=0)

    def elect(self, number: int, at: int) -> None:
        self.history.events.append(Event(at * 1000, f"cc{number}", "role", {"role": "leader", "term": at}))
        self.history.events.append(Event(at * 1000, "cc3", "leader", {"leader": f"10.0.0.10{number}", "term": at}))

    def fault(self, words: str, start: int, end: int, *blocked: tuple[str, str]) -> None:
        kind, node, *argument = words.split()
        times = start * 1000 - 1, start * 1000, end * 1000, end * 1000 + 1
        self.history.faults.append(Fault(kind, node, " ".join(argument), *times, blocked=frozenset(blocked)))

    def sees(self, client: str, node: str, start: int, end: int, every: int = 100) -> None:
        for at in range(start * 1000, end * 1000, every):
            self.history.replies.append(Reply(client, at, at + 5, "200" if node else "503", node))

    def holds(self, node: str, start: int, end: int) -> None:
        self.history.holdings += [Holding(start * 1000, node, True), Holding(end * 1000, node, False)]

    def broken(self, *rules: str) -> None:
        violations = Judge(self.history, Census()).round_over((0, 60000), 50000)
        self.assertEqual([one.rule for one in violations], list(rules))

    def test_one_page_of_a_follower_counts_whatever_is_broken(self) -> None:
        self.fault("loss cc3 30", 1, 20)
        self.fault("freeze cc1", 1, 20)
        self.sees("cc2:81", "cc3", 5, 6, every=1000)
        self.broken("no follower")

    def test_a_false_claim_is_believed_only_for_a_moment(self) -> None:
        self.fault("sim cc3 claim-leader", 1, 20)
        self.sees("vip", "cc3", 1, 2)
        self.broken()
        self.sees("vip", "cc3", 2, 9)
        self.broken("former leader")

    def test_a_session_must_leave_the_former_leader(self) -> None:
        self.elect(2, at=10)
        self.sees("session", "cc1", 0, 15)
        self.broken()
        self.sees("session", "cc1", 15, 17)
        self.broken("former leader")

    def test_a_failover_must_come_while_the_fault_lasts(self) -> None:
        self.fault("stop cc2 haproxy all", 1, 10)
        self.sees("vip", "", 1, 4)
        self.broken()
        self.sees("vip", "", 4, 10)
        self.broken("serves")

    def test_of_two_faults_at_once_nothing_is_promised(self) -> None:
        self.fault("stop cc2 haproxy all", 1, 40)
        self.fault("stop cc3 haproxy all", 2, 15)
        self.sees("vip", "", 1, 17)
        self.broken()
        self.sees("vip", "", 17, 25)
        self.broken()
        self.sees("vip", "", 25, 31)
        self.broken("serves")

    def test_users_need_the_ui_of_the_leader_alone(self) -> None:
        self.fault("ui cc1 down", 1, 10)
        self.sees("vip", "", 1, 10)
        self.broken()
        self.fault("ui cc3 down", 21, 40)
        self.sees("vip", "", 21, 40)
        self.broken("serves")

    def test_good_replies_in_between_do_not_hide_bad_ones(self) -> None:
        self.sees("vip", "cc1", 0, 10)
        self.sees("vip", "", 0, 10, every=300)
        self.broken("serves")

    def test_two_holders_must_end_with_the_split(self) -> None:
        self.fault("cut cc3 silent", 1, 10)
        self.holds("cc3", 3, 11)
        self.broken()
        self.holds("cc3", 11, 14)
        self.broken("one holder")

    def test_an_edit_is_judged_while_it_is_applied(self) -> None:
        self.history.faults.append(Fault("edit", "", "router-id 4 cc3 cc1 cc2", 1000, 10000, 11000, 20000))
        self.holds("cc3", 4, 13)
        self.broken("one holder")

    def test_a_frozen_node_is_no_holder(self) -> None:
        self.fault("freeze cc2", 1, 10)
        self.holds("cc3", 3, 11)
        self.broken()
        self.holds("cc1", 4, 9)
        self.broken("one holder")

    def test_a_leader_needs_one_of_the_others(self) -> None:
        self.sees("cc1:9201", "cc1", 0, 25)
        self.fault("block cc1", 1, 10, ("cc1", "cc2"))
        self.broken()
        self.fault("block cc1", 20, 30, ("cc1", "cc2"), ("cc3", "cc1"))
        self.broken("majority")

    def test_a_process_may_end_on_a_broken_node_but_not_crash(self) -> None:
        self.fault("kill cc2 haproxy all", 1, 1)
        ends = ("cc2", "9/KILL"), ("cc3", "9/KILL", "crashes"), ("cc2", "11/SEGV", "crashes")
        for node, status, *rules in ends:
            self.history.lines = [Line(1100, node, "haproxy", f"Main process exited, code=killed, status={status}")]
            self.broken(*rules)

    def test_each_fault_of_the_model_is_made(self) -> None:
        steps = [step for number in range(2000) for step in round_steps("1", number)]
        made = {" ".join([step.kind, *step.argument.split()[:words]]) for step in steps for words in (0, 1)}
        self.assertEqual({name for names, *_ in MODEL for name in names} - made, set())


def main() -> int:
    result = unittest.main(exit=False).result
    bad = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - bad} passed, {bad} failed")
    return 1 if bad else 0


if __name__ == "__main__":
    sys.exit(main())
