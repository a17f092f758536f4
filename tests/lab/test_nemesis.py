#!/usr/bin/python3
"""Tests of what the nemesis concludes: no lab, no root."""

from __future__ import annotations

import asyncio
import gzip
import json
import pathlib
import sys
import unittest
import unittest.mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

from nemesislib import lab, user  # noqa: E402
from nemesislib.history import Event, Fault, Finding, History, Holding, Job, Line, Reply, Report, now  # noqa: E402
from nemesislib.invariants import Judge  # noqa: E402
from nemesislib.lab import Outcome, Process  # noqa: E402
from nemesislib.promises import MODEL  # noqa: E402
from nemesislib.schedule import FOLLOWING, PAGES, PARTIAL, read_round, round_steps  # noqa: E402
from nemesislib.status import read as read_report  # noqa: E402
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


class Memory(unittest.TestCase):
    """How a process grows from one calm moment to the next."""

    STEP = [13328, 23440, 23440, 23440, 23440, 23440, 23824, 23824, 23952]

    def leaks(self, part: str, sizes: list[int], most_descriptors: int) -> list[str]:
        census = Census()
        process = Process(100, part, 1, 500, sizes[0], 1 << 20)
        with unittest.mock.patch("nemesislib.lab.descriptors", side_effect=[50, most_descriptors, 50]):
            for _ in range(3):
                census._note(now(), "cc1", part, process)
        census.all[0].calm = [(index * 1000.0, 50, size) for index, size in enumerate(sizes)]
        return [one.rule for one in Judge(History(), census).leaks()]

    def test_haproxy_may_keep_the_memory_of_connections_that_have_piled_up(self) -> None:
        self.assertEqual(self.leaks("haproxy", self.STEP, most_descriptors=470), [])

    def test_the_same_step_without_those_connections_is_a_leak(self) -> None:
        self.assertEqual(self.leaks("haproxy", self.STEP, most_descriptors=80), ["leaks"])

    def test_the_same_step_in_the_health_check_is_a_leak(self) -> None:
        self.assertEqual(self.leaks("check", self.STEP, most_descriptors=470), ["leaks"])

    def test_memory_that_grows_with_each_fault_is_a_leak(self) -> None:
        self.assertEqual(self.leaks("haproxy", [13000 + 10000 * fault for fault in range(9)], most_descriptors=470), ["leaks"])


class Minute(unittest.TestCase):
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


class Round(Minute):
    """What is promised about the replies, the virtual IP and the processes."""

    def broken(self, *rules: str) -> None:
        violations = Judge(self.history, Census()).round_over((0, 60000), 50000)
        self.assertEqual([one.rule for one in violations], list(rules))

    def test_one_page_of_a_follower_counts_whatever_is_broken(self) -> None:
        self.fault("loss cc3 30", 1, 20)
        self.fault("freeze cc1", 1, 20)
        self.sees("cc2:81", "cc3", 5, 6, every=1000)
        self.broken("no follower")

    def test_a_harmless_difference_allows_no_intervention(self) -> None:
        self.fault("differs cc2 bars-nodes", 1, 40)
        self.broken()
        self.history.holdings.append(Holding(20000, "cc2", False))
        for text in ("port 443 of cc1 does not work: sending users to other nodes", "restarting cmonha-ui-haproxy"):
            self.history.lines.append(Line(30000, "cc2", "cmonha-ui-watch", text))
        self.broken("stays", "stays", "stays")
        self.fault("power-off cc2", 19, 40)
        self.broken()

    def test_failed_requests_have_limits_of_their_own(self) -> None:
        texts = {6: "Server cc1 is DOWN", 4: "request failed: client=- GET", 3: "request failed: client=- POST"}
        lines = [Line(1000, "cc2", "cmonha-ui-haproxy", text, priority) for priority, text in texts.items()]
        self.history.lines = lines * 150
        self.broken()
        for extra in (*lines, Line(1000, "cc2", "cmonha-ui-haproxy", "Proxy cmonha_ui_81 stopped", 4)):
            self.history.lines = [*lines * 150, extra]
            self.broken("floods")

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

    def test_a_deposed_leader_counts_also_beside_a_dead_check(self) -> None:
        self.fault("isolate cc1", 1, 25, ("cc1", "cc2"), ("cc1", "cc3"))
        self.fault("no-check cc1", 1, 25)
        self.elect(2, at=9)
        self.sees("vip", "cc1", 0, 9)
        self.broken()
        self.sees("session", "cc1", 20, 21, every=1000)
        self.broken("no deposed leader")

    def test_a_check_must_come_back_while_nobody_helps_it(self) -> None:
        for words in ("stop cc1 check all", "kill cc1 xinetd all"):
            self.setUp()
            self.fault(words, 1, 21)
            self.history.replies = [Reply("cc1:9201", at, at + 5, "refused") for at in range(1000, 7000, 100)]
            self.broken()
            self.history.replies = [Reply("cc1:9201", at, at + 5, "refused") for at in range(1000, 21000, 100)]
            self.broken("revival")

    def test_each_fault_of_the_model_is_made(self) -> None:
        tables = PAGES, FOLLOWING, PARTIAL
        steps = [step for table in tables for number in range(2000) for step in round_steps("1", number, table)]
        made = {" ".join([step.kind, *step.argument.split()[:words]]) for step in steps for words in (0, 1)}
        self.assertEqual({name for names, *_ in MODEL for name in names} - made, set())


class Oracle(Minute):
    """The user is on the web UI of cc3. Each test has an outage from second 10 on; all is healed at second 40."""

    def outage(self, end: int, outcome: str = "503", node: str = "") -> None:
        for at in range(0, 60000, 100):
            seen = (outcome, node) if 10000 <= at < end * 1000 else ("200", "cc1")
            self.history.replies.append(Reply("vip", at, at + 5, *seen, via="cc3"))

    def says(self, finding: Finding | None, seconds: range = range(10, 40)) -> None:
        found = {at: (finding,) for at in seconds if finding}
        self.history.reports = [
            Report(at * 1000, at * 1000 + 50, at not in found, found.get(at, ())) for at in range(80)
        ]

    def broken(self, *rules: str) -> None:
        violations = Judge(self.history, Census(), follow=True).status_over((0, 60000), 40000)
        self.assertEqual([one.rule for one in violations], list(rules))

    def test_ok_is_wrong_after_15_seconds_without_data(self) -> None:
        self.says(None)
        self.outage(24)
        self.broken()
        self.history.replies.clear()
        self.outage(26)
        self.broken("explained")

    def test_only_the_current_leaders_data_is_service(self) -> None:
        self.says(None)
        for node in ("", "cc3", "squatter"):  # a follower's redirection has the status 200 too
            self.history.replies.clear()
            self.outage(40, "200", node)
            self.broken("explained")
        self.history.replies.clear()
        self.outage(40, "200", "cc1")
        self.broken()
        self.elect(2, at=40)
        self.broken("explained")

    def test_a_cause_on_the_users_way_explains_it(self) -> None:
        self.outage(40)
        for finding in (
            Finding("no-data", "", ""),
            Finding("redirection", "cc2", ""),
            Finding("unit", "cc2", "cmonha-ui-haproxy.service is not running"),
            Finding("not-following", "cc3", ""),
            Finding("foreign-listener", "cc3", ""),
            Finding("silent", "cc1", ""),
        ):
            with self.subTest(finding):
                self.says(finding)
                self.broken()

    def test_an_unrelated_warning_is_no_excuse(self) -> None:
        self.outage(40)
        for finding in (
            Finding("files-differ", "", ""),
            Finding("full", "cc2", ""),
            Finding("unit", "cc2", "cmonha-ui-watch.service is not running"),
            Finding("redirection", "cc3", ""),
            Finding("not-following", "cc2", ""),
            Finding("controller", "cc3", ""),
            Finding("silent", "cc4", ""),
            Finding("no-report", "", ""),
        ):
            with self.subTest(finding):
                self.says(finding)
                self.broken("explained")

    def test_a_cause_that_is_late_or_flickers_is_no_excuse(self) -> None:
        self.outage(40)
        self.says(Finding("no-data", "", ""), range(24, 40))
        self.broken()
        for seconds in (range(26, 40), range(10, 24), range(10, 40, 3)):
            self.says(Finding("no-data", "", ""), seconds)
            self.broken("explained")

    def test_a_status_that_hangs_explains_nothing(self) -> None:
        self.outage(40)
        self.says(Finding("no-data", "", ""))
        del self.history.reports[12:40]
        self.broken("explained")

    def test_status_must_be_ok_30_seconds_after_the_heal(self) -> None:
        self.outage(10)
        self.says(Finding("failed-unit", "cc3", ""), range(10, 69))
        self.broken()
        self.says(Finding("failed-unit", "cc3", ""), range(10, 72))
        self.broken("status OK")
        del self.history.reports[5:]
        self.broken("status OK")

    def test_only_a_connection_limit_allows_more_time(self) -> None:
        self.outage(10)
        self.says(Finding("disputed", "", ""), range(10, 72))
        self.history.faults.append(Fault("differs", "cc1", "vip-only", 0, 1, 39000, 40000))
        self.broken("status OK")
        self.history.faults.append(Fault("differs", "cc1", "limit", 0, 1, 39000, 40000))
        self.broken()


class Jobs(unittest.TestCase):
    """What controllers have got, and what people were told."""

    def broken(self, arrivals: list[tuple[str, str, str]], answered_for: str = "alice") -> list[str]:
        history = History()
        history.events += [Event(1, node, "job", {"title": title, "user": name}) for node, title, name in arrivals]
        history.jobs.append(Job(0, 2, "alice-1", "alice", "200", answered_for, 1))
        return [one.rule for one in Judge(history, Census()).jobs()]

    def test_a_job_counts_at_all_controllers(self) -> None:
        self.assertEqual(self.broken([("cc1", "alice-1", "alice"), ("cc1", "bob-2", "bob")]), [])
        self.assertEqual(self.broken([("cc1", "alice-1", "alice"), ("cc2", "alice-1", "alice")]), ["once"])

    def test_another_user_is_found_in_the_job_and_in_the_reply(self) -> None:
        self.assertEqual(self.broken([("cc1", "alice-1", "bob")], answered_for=""), ["own user"])
        self.assertEqual(self.broken([], answered_for="bob"), ["own user"])


class Observers(unittest.TestCase):
    """How replies and reports are read, and when the user logs in."""

    def test_only_printed_problems_are_findings(self) -> None:
        own = [{"kind": "cut-off", "text": "hidden"}, {"kind": "not-following", "text": "astray"}]
        nodes = [{"name": "cc1", "status": None}, {"name": "cc2", "status": {"problems": own}}]
        printed = ("vip", "nobody"), ("node", "cc1: no answer"), ("node", "cc2: astray: apply")
        text = json.dumps({"nodes": nodes, "problems": [{"kind": kind, "text": text} for kind, text in printed]})
        report = read_report(0, 1, Outcome(1, text))
        self.assertFalse(report.ok)
        found = [(one.kind, one.node) for one in report.findings]
        self.assertEqual(found, [("vip", ""), ("silent", "cc1"), ("not-following", "cc2")])
        self.assertFalse(read_report(0, 1, Outcome(0, "")).ok)

    def test_responses_in_chunks_and_with_a_length_follow_each_other(self) -> None:
        packed = gzip.compress(b'{"a":2}')

        async def read() -> list[str]:
            reader = asyncio.StreamReader()
            reader.feed_data(b'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n{"a\r\n4\r\n":1}\r\n0\r\n\r\n')
            reader.feed_data(b"HTTP/1.1 401 No\r\nContent-Encoding: gzip\r\nContent-Length: %d\r\n\r\n" % len(packed))
            reader.feed_data(packed)
            reader.feed_eof()
            return [(await user.read_response(reader)).member("a") for _ in range(2)]

        self.assertEqual(asyncio.run(read()), ["1", "2"])

    def test_a_refused_user_waits_longer_in_an_outage(self) -> None:
        history = History()
        person = user.User(history)
        person._refused_at = 0
        self.assertEqual([person.may_log_in(at) for at in (1000, 3000)], [False, True])
        history.reports.append(Report(0, 1, False, (Finding("no-data", "", ""),)))
        self.assertEqual([person.may_log_in(at) for at in (3000, 11000)], [False, True])

    def test_a_listed_round_can_be_given(self) -> None:
        for number in range(300):
            listed = [str(step) for step in round_steps("1", number, FOLLOWING)]
            self.assertEqual([str(step) for step in read_round("; ".join(listed), FOLLOWING)], listed)
        for wrong in ("kill", "0 ms burn cc1", "0 ms kill cc9 check all"):
            self.assertRaises(ValueError, read_round, wrong, FOLLOWING)


class Commands(unittest.IsolatedAsyncioTestCase):
    """A run ends by cancelling its observers, so it hangs if one of them misses that."""

    @unittest.skipIf(sys.version_info < (3, 11), "the nemesis needs Python 3.11")
    async def test_a_cancellation_counts_while_the_command_exits(self) -> None:
        async def communicate() -> tuple[bytes, None]:
            asyncio.get_running_loop().call_soon(observer.cancel)
            await asyncio.sleep(0)
            return b"", None

        process = unittest.mock.Mock(communicate=communicate)
        with unittest.mock.patch("asyncio.create_subprocess_exec", return_value=process):
            observer = asyncio.create_task(lab.run("true"))
            with self.assertRaises(asyncio.CancelledError):
                await observer


if __name__ == "__main__":
    unittest.main()
