"""Habits, and the s9s client that meets them. With LAB_S9S, that program must pass the tests of the stand-in."""

from __future__ import annotations

import json
import os
import pathlib
import shutil
import socket
import ssl
import subprocess
import tempfile
import time

from cmonsim import habits
from cmonsim import settings as settings_module

from .cluster import NEVER_MS, Sim, WithCluster, post, wait_until
from .common import LAB, PATIENCE, PING, Json

RAW_PING = post("/v2/controller", json.dumps(PING))


def log_in(sim: Sim, password: str) -> tuple[Json, str]:
    return sim.rpc("/v2/auth", {"operation": "authenticateWithPassword", "user_name": "dba", "password": password})


def body_of(answer: bytes) -> bytes:
    return answer.partition(b"\r\n\r\n")[2]


class Habits(WithCluster):
    """Each habit does what its row says."""

    def test_ping_by_get(self) -> None:
        reply = json.loads(body_of(self.cc1.raw(b"GET /v2/controller?operation=ping HTTP/1.0\r\n\r\n")))
        expected = {"controller_status": "CmonControllerLeader", "package_name": "cmon", "authenticated": False}
        self.assertEqual(reply | expected, reply)

    def test_slow_start(self) -> None:
        def listens() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex((self.cc3.address, self.cluster.rpc_port)) == 0

        self.addCleanup(self.cc3.stop)
        for _ in range(2):  # The second stop meets a controller that is still starting.
            self.assertEqual(self.cc3.stop(), 0)
            self.cc3.start(NEVER_MS, "--habit", "start-delay=3600000")
        self.assertEqual(self.cc3.ui("GET", "/").status, 200)
        self.assertFalse(listens())
        self.cc3.do("habit", "start-delay=300")
        wait_until("the controller listens", listens)
        wait_until("it has joined", lambda: self.cc3.do("status")["leader"] == self.cc1.address)

    def test_pings(self) -> None:
        for sim, habit, status, word in (
            (self.cc1, "ping=no-role", "Ok", None),
            (self.cc1, "ping=login", "AuthRequired", None),
            (self.cc1, "ping=unknown-operation", "InvalidRequest", None),
            (self.cc1, "leader-word=Master", "Ok", "Master"),
            (self.cc1, "leader-word=-", "Ok", None),
            (self.cc1, "follower-ping=redirect", "Ok", "CmonControllerLeader"),
            (self.cc2, "follower-word=Candidate", "Ok", "Candidate"),
            (self.cc2, "follower-ping=redirect", "Redirect", "CmonControllerFollower"),
            (self.cc2, "follower-ping=bare-redirect", "Redirect", None),
        ):
            with self.subTest(habit):
                sim.do("habit", "reset", habit)
                reply = sim.ping()
                self.assertEqual(reply["request_status"], status)
                self.assertEqual(reply.get("controller_status", reply.get("status")), word)
        self.cc1.do("habit", "reset", "ping=login", "no-ha-word=Alone")
        self.cc1.do("fault", "no-ha")
        reply, _ = self.cc1.rpc("/v2/controller", PING, log_in(self.cc1, "secret")[1])
        self.assertEqual(reply["controller_status"], "Alone")

    def pool_ids(self, habit: str, fault: str) -> set[str | None]:
        for sim in self.sims:
            sim.do("habit", habit)
            sim.do("fault", fault)
        return {sim.rpc("/v2/info", PING)[0].get("pool_id") for sim in self.sims}

    def test_pool_ids(self) -> None:
        self.assertEqual(self.pool_ids("pool-id=-", "none"), {None})
        self.assertEqual(self.pool_ids("pool-id=p", "no-ha"), {"p"})
        for habit, fault, count in (
            ("auto", "none", 1), ("auto", "pool", 1), ("auto", "no-ha", 3), ("own", "pool", 3), ("-", "pool", 1)
        ):
            with self.subTest(habit=habit, fault=fault):
                self.assertEqual(len(self.pool_ids(f"pool-id={habit}", fault) - {None}), count)

    def test_layouts_and_flaws(self) -> None:
        for habit, pattern in (
            ("layout=compact", rb'"request_path":\["v2","controller"\],.*"request_status":"AuthRequired"'),
            ("layout=indented", rb'\n  "request_status": "AuthRequired"'),
            ("flaw=duplicate-key", rb'"rpc_version".*"rpc_version"'),
            ("flaw=latin-1", rb"Z\xfcrich"),
        ):
            with self.subTest(habit):
                self.cc1.do("habit", "reset", "ping=login", habit)
                body = body_of(self.cc1.raw(RAW_PING))
                self.assertRegex(body, pattern)
                self.assertEqual(json.loads(body.decode("latin-1"))["request_status"], "AuthRequired")

    def test_http_statuses(self) -> None:
        self.cc1.do("habit", "ping=login", "refusal-status=401", "denial-status=403")
        self.assertEqual(self.cc1.raw(RAW_PING).split()[1], b"401")
        self.assertEqual(self.cc1.raw(post("/v2/auth", '{"operation": "authenticate"}')).split()[1], b"403")

    def test_connections(self) -> None:
        for habit, has_length, has_farewell in (
            ("connections=close", True, True), ("connections=until-eof", False, True),
            ("connections=until-abrupt-eof", False, False),
        ):
            self.cc1.do("habit", habit)
            with self.subTest(habit), self.cc1.connect() as connection:
                connection.suppress_ragged_eofs = False
                connection.sendall(RAW_PING.replace(b"close", b"keep-alive"))
                answer = connection.recv(4096)
                self.assertEqual(json.loads(body_of(answer))["request_status"], "Ok")
                self.assertEqual(b"Content-Length" in answer, has_length)
                if has_farewell:
                    self.assertEqual(connection.recv(1), b"")
                else:
                    self.assertRaises(ssl.SSLError, connection.recv, 1)

    def test_delays(self) -> None:
        for habit, action in (("delay=150", self.cc1.ping), ("handshake-delay=150", lambda: self.cc1.connect().close()),
                              ("login-delay=150", lambda: log_in(self.cc1, "secret"))):
            self.cc1.do("habit", "reset", habit)
            began = time.monotonic()
            action()
            self.assertGreater(time.monotonic() - began, 0.15)

    def test_suspension(self) -> None:
        self.cc1.do("habit", "suspends=yes")
        self.cc1.do("reset-counters")
        tries = ["x", "x", "secret", "x", "x", "secret", "x", "x", "x", "secret"]
        accepted = [n for n, password in enumerate(tries) if log_in(self.cc1, password)[0]["request_status"] == "Ok"]
        self.assertEqual(accepted, [2, 5])
        status = self.cc1.do("status")
        self.assertIn("dba", status["suspended"])
        self.assertEqual((status["counters"]["logins"], status["counters"]["failed_logins"]), (2, 8))
        self.cc1.do("password", "dba", "new")
        self.assertEqual(log_in(self.cc1, "secret")[0]["request_status"], "AccessDenied")
        self.assertEqual(log_in(self.cc1, "new")[0]["request_status"], "Ok")

    def test_one_time_passwords(self) -> None:
        self.cc1.do("habit", "passwords=one-time")
        self.addCleanup(self.cc1.do, "password", "dba", "secret")
        self.cc1.do("password", "dba", "first")
        statuses = [log_in(self.cc1, password)[0]["request_status"] for password in ("first", "first", "first+")]
        self.assertEqual(statuses, ["Ok", "AccessDenied", "Ok"])

    def test_a_wrong_word_changes_nothing(self) -> None:
        self.assertFalse(self.cc1.control("habit", "delay=5", "delay=soon")["ok"])
        self.assertEqual(self.cc1.do("habit")["habits"]["delay"], "0")

    def test_reset_returns_to_the_options(self) -> None:
        options = ["--name=cc", "--address=127.0.0.1", "--own-sessions=401", "--habit=delay=7"]
        chosen = habits.Habits(settings_module.parse(options).habits)
        chosen.change(["delay=9", "ping=login"])
        chosen.change(["reset"])
        self.assertEqual([chosen[name] for name in ("delay", "ping", "refusal-status")], ["7", "role", "401"])

    def test_every_habit_has_a_test(self) -> None:
        source = pathlib.Path(__file__).read_text()
        self.assertEqual([name for name in habits.HABITS if f'"{name}=' not in source], [])


class S9s(WithCluster):
    """The client asks the follower cc2 for the list."""

    def s9s(self, login: str) -> tuple[int, Json]:
        with tempfile.TemporaryDirectory() as home:
            directory = pathlib.Path(home, ".s9s")
            directory.mkdir()
            shutil.copy(self.cluster.key, directory)
            url = f"https://{self.cc2.address}:{self.cluster.rpc_port}"
            (directory / "s9s.conf").write_text(f'[global]\ncontroller = "{url}"\n{login}\n')
            command = [os.environ.get("LAB_S9S") or LAB / "s9s", "controller", "--list", "--long", "--print-json"]
            environment = os.environ | {"HOME": home}
            done = subprocess.run(command, env=environment, capture_output=True, timeout=PATIENCE, check=False)
        return done.returncode, json.loads(done.stdout or "{}")

    def test_list_across_redirects(self) -> None:
        for habit in ("follower-login=serve", "follower-login=redirect-logins", "follower-login=redirect"):
            for login in ('cmon_user = "ops"', 'cmon_user = "dba"\ncmon_password = "secret"'):
                with self.subTest(habit=habit, login=login):
                    self.cc2.do("habit", habit)
                    self.cc2.do("reset-counters")
                    status, reply = self.s9s(login)
                    self.assertEqual(status, 0)
                    self.assertEqual([row["role"] for row in reply["controllers"]], ["leader", "follower", "follower"])
                    self.assertEqual(self.cc2.do("status")["counters"]["logins"], habit.endswith("serve"))

    def test_failures(self) -> None:
        self.cc2.do("reset-counters")
        status, reply = self.s9s('cmon_user = "dba"\ncmon_password = "wrong"')
        self.assertEqual((status, reply["request_status"]), (3, "AccessDenied"))
        self.assertEqual(self.cc2.do("status")["counters"]["failed_logins"], 1)
        self.assertEqual(self.s9s('cmon_user = "nobody"'), (6, {}))
        self.cc2.do("fault", "redirect")
        status, reply = self.s9s('cmon_user = "dba"\ncmon_password = "secret"')
        self.assertEqual((status, reply["request_status"]), (0, "Ok"))
        self.cc2.do("fault", "refuse")
        status, reply = self.s9s('cmon_user = "ops"')
        self.assertEqual((status, reply["request_status"]), (5, "ConnectError"))
