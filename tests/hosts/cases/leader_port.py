"""The cases of leader-port.sh, which runs them on a host that has the virtual IP and a simulated controller.

With CMON_REPLIES=DIRECTORY, the replies of a real CMON that are recorded there as *-rep.json are passed through too.
"""

import concurrent.futures
import http.client
import itertools
import json
import os
import pathlib
import re
import resource
import signal
import socket
import ssl
import struct
import subprocess
import time
import unittest
from collections.abc import Callable
from typing import Any

LEADER_PORT, RPC_ADDRESS = ("127.0.0.1", 10001), ("10.0.0.200", 10004)
PATIENCE = 30.0
REFUSAL_LASTS = 2  # seconds at most, for a login without a cookie
RELOAD = ["systemctl", "reload", "cmonha-ui-leader"]
S9S = "s9s-tools/1.0"
REFUSED = b'"request_status":"AuthRequired"'
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE

Address = tuple[str, int]


def sim(*words: str) -> dict[str, Any]:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect("/run/cmon-sim/control")
        connection.sendall(json.dumps(words).encode() + b"\n")
        answer: dict[str, Any] = json.loads(connection.makefile().readline())
    assert answer["ok"], answer
    return answer


def counted(name: str) -> Any:
    return sim("status")["counters"][name]


def connect(address: Address) -> ssl.SSLSocket:
    return TLS.wrap_socket(socket.create_connection(address, PATIENCE))


def send(address: Address, path: str, body: bytes, agent: str = "Go-http-client/1.1", more: str = "",
         in_pieces: bool = False) -> ssl.SSLSocket:
    connection = connect(address)
    head = f"POST {path} HTTP/1.1\r\nHost: cmon\r\nUser-Agent: {agent}\r\n{more}Content-Length: {len(body)}\r\n\r\n"
    if in_pieces:
        connection.sendall(head.encode())
        time.sleep(0.02)
    connection.sendall(body if in_pieces else head.encode() + body)
    return connection


def receive(connection: ssl.SSLSocket) -> tuple[int, bytes]:
    with connection, http.client.HTTPResponse(connection) as response:
        response.begin()
        return response.status, response.read()


def wait_until(what: str, condition: Callable[[], bool], seconds: float = PATIENCE) -> None:
    until = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < until, f"never came: {what}"
        time.sleep(0.05)


def set_leading(leads: bool) -> None:
    """Returns when the leader port knows the role. That port never delays the health check's requests."""
    sim("fault", "claim-leader" if leads else "none")
    wanted = 200 if leads else 503
    wait_until(f"status {wanted}", lambda: receive(send(LEADER_PORT, "/echo", b"{}", "cmonhachk/0"))[0] == wanted)


def resign_unnoticed(*habits: str) -> None:
    """The word comes first: a check that saw a follower in between would make HAProxy cut a request off."""
    sim("habit", "follower-word=CmonControllerLeader", *habits)
    sim("fault", "none")


def accepted_at_leader_port() -> int:
    return subprocess.check_output(["ss", "-Htnp", "state", "established", "sport", ":10001"]).count(b"haproxy")


def workers(master: str) -> set[str]:
    return set(pathlib.Path(f"/proc/{master}/task/{master}/children").read_text().split())


def reload() -> None:
    """Returns when the former worker has handed over and ended, which a connection to the controller would delay."""
    set_leading(False)
    master = pathlib.Path("/run/cmonha-ui/leader.pid").read_text().strip()  # a reload removes the file for a moment
    before = workers(master)
    subprocess.run(RELOAD, check=True)
    wait_until("a new worker", lambda: bool(workers(master) - before))
    # In HAProxy 3.0 a half-closed connection can keep the former worker long after it has handed over.
    patience = time.monotonic() + 20
    wait_until("the handover", lambda: not workers(master) & before or time.monotonic() > patience, 70)
    for pid in workers(master) & before:
        os.kill(int(pid), signal.SIGTERM)
    wait_until("the end of the former worker", lambda: not workers(master) & before)
    set_leading(True)


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.addCleanup(sim, "habit", "reset")
        set_leading(True)
        sim("reset-counters")


class Replies(Case):
    """A refused session gets status 401, no other reply does, and no body changes."""

    def passes(self, status: int, *bodies: bytes) -> None:
        for framing in ("keep", "close", "until-eof"):
            sim("habit", f"connections={framing}")
            for body in bodies:
                with self.subTest(framing=framing, body=body[:80]):
                    self.assertEqual(receive(send(LEADER_PORT, "/echo", body)), (status, body))

    def test_refusals(self) -> None:
        before = (
            b"", b'"request_path":["v2","clusters"],', b'"a":{"request_status":"Ok","b":[{"c":[]}]},',
            rb'"text":"] } [ \" \\",', b'"zone":"Z\xfcrich",', b'"id":1,"id":-2.5e3,"none":null,',
            b'"messages":[%b"last"],' % (b'"a line of a log",' * 3000),
        )
        self.passes(401, *(b"{%b%b}" % (members, REFUSED) for members in before))
        self.passes(401, b'\n{\n\t"list": [ ],\r\n\t"request_status"\t:\n"AuthRequired"\n}\n')
        self.passes(401, b'{%b,"messages":[%b0]}' % (REFUSED, b"0," * 100_000))

    def test_other_replies(self) -> None:
        """The web UI repeats a request after a 401, so these would be carried out twice."""
        others = (
            b'"job":{%b}' % REFUSED, b'"jobs":[{%b}]' % REFUSED, b'"text":%b' % json.dumps(REFUSED.decode()).encode(),
            rb'"a\"request_status":"AuthRequired"', b'"last_request_status":"AuthRequired"',
            b'"a":"request_status","AuthRequired":1', b'"job":{"a":{},"b":"}",%b}' % REFUSED,
            b'"data":[%b{%b}]' % (b"0," * 100_000, REFUSED),
        )
        self.passes(200, *(b'{%b,"request_status":"Ok"}' % members for members in others))
        self.passes(200, b"[{%b}]" % REFUSED, b'{"request_status":"AuthRequiredSoon"}', b"not JSON", b"")

    @unittest.skipUnless("CMON_REPLIES" in os.environ, "no recordings given")
    def test_recordings(self) -> None:
        bodies = [path.read_bytes() for path in pathlib.Path(os.environ["CMON_REPLIES"]).glob("*-rep.json")]
        self.assertTrue(bodies)
        self.passes(200, *bodies)
        for body in bodies:
            self.assertEqual(receive(send(RPC_ADDRESS, "/echo", body, S9S)), (200, body))


class ChangedPassword(Case):
    """ccmgr renews a session with the password of the user's login, and sends the refused cookie along."""

    def log_in(self, password: str, session: str = "", address: Address = LEADER_PORT) -> str:
        return self.post(json.dumps(self.login(password)), session, address)

    def login(self, password: str) -> dict[str, str]:
        return {"operation": "authenticateWithPassword", "user_name": self.id(), "password": password}

    def post(self, body: str, session: str = "", address: Address = LEADER_PORT) -> str:
        cookie = f"Cookie: cmon-sid={session}\r\n" if session else ""
        _, reply = receive(send(address, "/v2/auth", body.encode(), more=cookie))
        return str(json.loads(reply)["request_status"])

    def test_an_old_password_is_tried_once(self) -> None:
        sim("password", self.id(), "new")
        for status in ("200", "401", "403"):
            sim("habit", f"denial-status={status}", "delay=100")
            sim("reset-counters")
            with self.subTest(status), concurrent.futures.ThreadPoolExecutor(6) as page:
                outcomes = set(page.map(self.log_in, [f"old{status}"] * 12, "abcdefghijkl"))
                self.assertEqual((outcomes, counted("failed_logins")), ({"AccessDenied"}, 1))
        self.assertEqual(self.log_in("new", "a"), "Ok")

    def test_a_second_try_at_once_does_not_count(self) -> None:
        """ccmgr tries each refused password twice. A slow machine gets further attempts."""
        for attempt in itertools.count():
            sim("reset-counters")
            begun = time.monotonic()
            self.assertEqual([self.log_in(f"wrong{attempt}") for _ in range(2)], ["AccessDenied"] * 2)
            if time.monotonic() - begun < 1 or attempt == 20:
                break
        self.assertEqual(counted("failed_logins"), 1)

    def test_people_and_programs_reach_the_controller(self) -> None:
        self.log_in("wrong")
        for _ in range(2):
            self.log_in("wrong", "a", RPC_ADDRESS)
        time.sleep(REFUSAL_LASTS)
        self.log_in("wrong")
        self.assertEqual(counted("failed_logins"), 4)

    def test_a_login_lifts_the_bar(self) -> None:
        self.assertEqual(self.log_in("right", "a"), "AccessDenied")
        sim("password", self.id(), "right")
        self.assertEqual([self.log_in("right", session) for session in ("a", "", "a")], ["AccessDenied", "Ok", "Ok"])

    def test_a_login_in_another_spelling_lifts_the_bar(self) -> None:
        """ccmgr makes a login of its own, and then passes the client's on with the cookie."""
        for password in ("plain", "a<b/c", "Z\u00fcrich", "5\u20ac", "back\\up"):
            own = json.dumps(self.login(password), ensure_ascii=False, separators=(",", ":")).replace("<", r"\u003c")
            clients = json.dumps(self.login(password), sort_keys=True, indent=1).replace("/", r"\/")
            with self.subTest(password):
                sim("reset-counters")
                self.assertEqual({self.post(clients, "a") for _ in range(3)}, {"AccessDenied"})
                self.assertEqual(counted("failed_logins"), 1)
                sim("password", self.id(), password)
                self.assertEqual([self.post(own), self.post(clients, "a")], ["Ok", "Ok"])

    def test_a_login_at_rpc_address_lifts_the_bar(self) -> None:
        self.assertEqual(self.log_in("right", "a"), "AccessDenied")
        sim("password", self.id(), "right")
        self.assertEqual([self.log_in("right", "a", address) for address in (RPC_ADDRESS, LEADER_PORT)], ["Ok", "Ok"])

    def test_a_refusal_at_rpc_address_bars_nothing(self) -> None:
        self.assertEqual(self.log_in("right", "a", RPC_ADDRESS), "AccessDenied")
        sim("password", self.id(), "right")
        self.assertEqual(self.log_in("right", "a"), "Ok")

    def test_the_bar_concerns_one_name_and_password(self) -> None:
        sim("password", self.id(), "new")
        sim("password", "namesake", "back\\up")
        for _ in range(2):
            self.assertEqual([self.log_in("back\\up", "a"), self.log_in("new", "a")], ["AccessDenied", "Ok"])
            self.assertEqual(self.post(json.dumps(self.login("back\\up") | {"user_name": "namesake"}), "a"), "Ok")
        self.assertEqual(counted("failed_logins"), 1)

    def test_a_refused_logout_bars_no_other(self) -> None:
        for _ in range(2):
            _, reply = receive(send(LEADER_PORT, "/v2/auth", b'{"operation":"logout"}', more="Cookie: cmon-sid=a\r\n"))
            self.assertEqual(json.loads(reply)["request_status"], "AuthRequired")

    def test_the_bar_outlasts_reloads(self) -> None:
        for _ in range(3):
            self.assertEqual(self.log_in("wrong", "a"), "AccessDenied")
            reload()
        self.assertEqual(counted("failed_logins"), 1)

    def test_unfinished_logins_hold_nobody_up(self) -> None:
        """The logins fill HAProxy's buffer by their body or by their header, and meet each of its queues."""
        sim("password", self.id(), "right")
        for number in range(128):
            header, body = (b"", b" " * 70_000) if number % 2 else (b"x" * 63_000, b" " * 3000)
            connection = connect(LEADER_PORT)
            self.addCleanup(connection.close)
            connection.sendall(b"POST /v2/auth HTTP/1.1\r\nHost: x\r\nCookie: cmon-sid=x%b\r\n"
                               b"Content-Length: 99999\r\n\r\n%d%b" % (header, number, body))
        self.assertEqual(self.log_in("right", "a"), "Ok")

    def test_only_a_refusal_bars(self) -> None:
        sim("password", self.id(), "right")
        resign_unnoticed("follower-login=redirect")
        self.assertEqual(self.log_in("right", "a"), "Redirect")
        sim("fault", "claim-leader")
        self.assertEqual(self.log_in("right", "a"), "Ok")


class Reads(Case):
    """Reads share the connections to the controller, which gets each of them twice at most."""

    def log_in(self, address: Address = LEADER_PORT) -> str:
        sim("password", "reader", "secret")
        body = b'{"operation":"authenticateWithPassword","user_name":"reader","password":"secret"}'
        with send(address, "/v2/auth", body) as connection, http.client.HTTPResponse(connection) as response:
            response.begin()
            return f"Cookie: {response.headers['Set-Cookie'].partition(';')[0]}\r\n"

    def read(self, cookie: str, address: Address = LEADER_PORT, **members: object) -> int:
        """Returns the status, or 0 if the response breaks off."""
        body = json.dumps({"operation": "getAllClusterInfo", "test": self.id()} | members).encode()
        try:
            return receive(send(address, "/v2/clusters", body, more=cookie))[0]
        except (OSError, http.client.HTTPException):
            return 0

    def test_overlapping_reads_open_no_connections(self) -> None:
        cookie = self.log_in()
        with concurrent.futures.ThreadPoolExecutor(6) as page:
            for _ in range(10):
                self.assertEqual(set(page.map(lambda _: self.read(cookie, seconds=0.1), range(6))), {200})
        self.assertLessEqual(counted("tls_handshakes"), 15, "60 reads, of which six overlap")

    def test_a_shared_connection_carries_no_session(self) -> None:
        cookie = self.log_in()
        self.assertEqual([self.read(one) for one in (cookie, "", cookie, "")], [200, 401, 200, 401])

    def test_a_fatal_read_is_sent_twice(self) -> None:
        for address, connections in itertools.product((LEADER_PORT, RPC_ADDRESS), ("keep", "close")):
            with self.subTest(address=address, connections=connections):
                sim("habit", f"connections={connections}")
                cookie = self.log_in(address)
                with concurrent.futures.ThreadPoolExecutor(6) as page:
                    list(page.map(lambda _: self.read(cookie, address, seconds=0.1), range(6)))
                sim("reset-counters")
                self.assertEqual(self.read(cookie, address, fatal="hang-up"), 502)
                self.assertEqual(counted("echoed").count("fatal hang-up"), 2)

    def test_equal_reads_have_two_tries_each(self) -> None:
        cookie = self.log_in()
        with concurrent.futures.ThreadPoolExecutor(6) as page:
            self.assertEqual(set(page.map(lambda _: self.read(cookie, fatal="hang-up"), range(6))), {502})
        self.assertEqual(counted("echoed").count("fatal hang-up"), 12)

    def test_a_read_that_returns_after_a_login_is_the_second_try(self) -> None:
        self.assertEqual([self.read(self.log_in(), fatal="crash") for _ in range(2)], [401, 502])
        self.assertEqual(counted("echoed").count("fatal crash"), 2)

    def test_a_later_equal_read_has_both_tries_again(self) -> None:
        self.assertEqual([self.read(self.log_in(), fatal="crash") for _ in range(4)], [401, 502, 401, 502])
        self.assertEqual(counted("echoed").count("fatal crash"), 4)

    def test_a_reply_that_breaks_off_is_not_asked_for_more_often(self) -> None:
        self.assertIn(self.read(self.log_in(), fatal="truncate"), (0, 502))
        self.assertIn(counted("echoed").count("fatal truncate"), (1, 2))

    def test_a_read_with_a_password_is_sent_once(self) -> None:
        self.assertIn(self.read(self.log_in(), fatal="hang-up", sudo_password="x"), (0, 502))
        self.assertEqual(counted("echoed").count("fatal hang-up"), 1)

    def test_a_redirect_is_no_try(self) -> None:
        cookie = self.log_in()
        resign_unnoticed()
        with concurrent.futures.ThreadPoolExecutor(1) as page:
            status = page.submit(self.read, cookie, fatal="hang-up")
            events = pathlib.Path("/run/cmon-sim/events.jsonl")
            before = events.read_text().count('"redirect"')
            wait_until("three redirects", lambda: events.read_text().count('"redirect"') >= before + 3)
            sim("fault", "claim-leader")
            self.assertEqual((status.result(), counted("echoed").count("fatal hang-up")), (502, 2))


class Leavers(Case):
    """Clients that do not wait."""

    def test_an_abandoned_request_is_not_carried_out(self) -> None:
        set_leading(False)
        abandoned = []
        kinds = [(S9S, size) for size in (1, 7000, 15_000, 200_000)] + [("curl", size) for size in (1, 15_000, 59_000)]
        kinds += [("curl", size) for size in (63_000, 70_000, 200_000)]
        for kind in itertools.product((LEADER_PORT, RPC_ADDRESS), kinds, (False, True), (False, True)):
            address, (agent, size), in_pieces, resets = kind
            path = "/echo?" + re.sub(r"\W+", "-", str(kind))
            try:
                connection = send(address, path, b"{%b}" % (b" " * size), agent, in_pieces=in_pieces)
            except OSError:
                may_fail = size > 60_000 or agent == S9S and (in_pieces or size > 8000)
                self.assertTrue(may_fail, "only these may fail at once")
                continue
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", resets, 0))
            abandoned.append(connection)
        patient = [send(address, "/echo?patient", b"{}", S9S) for address in (LEADER_PORT, RPC_ADDRESS)]
        # Each HAProxy has read what came before the request that it answers.
        for address in (LEADER_PORT, RPC_ADDRESS):
            self.assertEqual(receive(send(address, "/echo", b"{}", "cmonhachk/0"))[0], 503)
        for connection in abandoned:
            # Unread session tickets would turn every close into a reset.
            connection.setblocking(False)
            try:
                connection.recv(1)
            except OSError:
                pass
            connection.close()
        set_leading(True)
        self.assertEqual([receive(connection)[0] for connection in patient], [200, 200])
        # By HAProxy's own clock this takes 5 s, in which every request that still waits has its next try.
        receive(send(LEADER_PORT, "/echo", b'{"request_status":"Redirect"}'))
        self.assertEqual([query for query in counted("echoed") if query], ["patient"] * 2)

    def test_a_long_request_is_served(self) -> None:
        for address, agent in itertools.product((LEADER_PORT, RPC_ADDRESS), (S9S, "curl")):
            self.assertEqual(receive(send(address, "/echo", b" " * 200_000, agent)), (200, b" " * 200_000))

    def test_a_long_request_does_not_wait_for_a_leader(self) -> None:
        set_leading(False)
        for address, size in itertools.product((LEADER_PORT, RPC_ADDRESS), (61_000, 70_000, 200_000)):
            with self.subTest(address=address, size=size):
                begun = time.monotonic()
                try:
                    connection = send(address, "/echo", b" " * size)
                except OSError:
                    self.assertGreater(size, 65_536, "only a request above the buffer is refused while it is sent")
                else:
                    self.assertEqual(receive(connection), (503, b"No controller leads.\n"))
                self.assertLess(time.monotonic() - begun, 10, "a request that waits takes 15 s")

    def test_a_client_without_a_request_disturbs_nobody(self) -> None:
        with connect(LEADER_PORT) as bystander:
            for address in (LEADER_PORT, RPC_ADDRESS) * 10:
                connect(address).close()
                socket.create_connection(address).close()
                for first in (b"", b"P"):
                    with connect(address) as connection:
                        connection.sendall(first)
                        connection.shutdown(socket.SHUT_WR)
                        try:
                            while connection.recv(4096):
                                pass
                        except ConnectionResetError:
                            pass
            bystander.sendall(b"POST /echo HTTP/1.0\r\n\r\n")
            self.assertEqual(receive(bystander)[0], 200)


class Abandoned(Case):
    """The client never closes a connection unless the response tells it to, like ccmgr."""

    READ = b'{"operation":"getAllClusterInfo"}'

    def is_kept(self, address: Address, path: str, body: bytes) -> bool:
        connection = send(address, path, body)
        self.addCleanup(connection.close)
        with http.client.HTTPResponse(connection) as response:
            response.begin()
            response.read()
        if response.will_close:
            connection.close()
        return not response.will_close

    def test_single_use_requests(self) -> None:
        wrong = b'{"operation":"authenticateWithPassword","user_name":"stranger","password":"wrong"}'
        # The leader port refuses the second login by itself.
        for path, body in (("/v2/auth", wrong), ("/v2/auth", wrong), ("/v2/users", b'{"operation":"whoAmI"}'),
                           ("/v2/info", b'{"operation":"ping"}'), ("/v2/cmon-ssh/index.html", b"")):
            with self.subTest(path=path):
                self.assertFalse(self.is_kept(LEADER_PORT, path, body))
        self.assertTrue(self.is_kept(LEADER_PORT, "/v2/clusters", self.READ))

    def test_any_other_request(self) -> None:
        for address, half_of_limit in ((RPC_ADDRESS, 125), (LEADER_PORT, 650)):
            kept = sum(self.is_kept(address, "/v2/clusters", self.READ) for _ in range(half_of_limit + 20))
            self.assertIn(kept, range(half_of_limit - 10, half_of_limit + 1))

    def renews_at_full_port(self) -> None:
        """A login with a cookie enters the frontend a second time, so it must not depend on a free connection there."""
        resource.setrlimit(resource.RLIMIT_NOFILE, (2048, 2048))
        sim("password", "renewer", "secret")
        login = b'{"operation":"authenticateWithPassword","user_name":"renewer","password":"secret"}'
        renewal = connect(LEADER_PORT)
        renewal.sendall(b"POST /v2/auth HTTP/1.1\r\nHost: cmon\r\nCookie: cmon-sid=expired\r\n"
                        b"Content-Length: %d\r\n\r\n" % len(login))
        for _ in range(1350):
            self.addCleanup(socket.create_connection(LEADER_PORT, PATIENCE).close)
        wait_until("a full port", lambda: accepted_at_leader_port() >= 1200)
        renewal.sendall(login)
        self.assertEqual(receive(renewal)[0], 200)

    def test_renewal_at_full_port(self) -> None:
        self.renews_at_full_port()

    def test_renewal_at_full_port_with_api_clients(self) -> None:
        for _ in range(60):
            self.assertTrue(self.is_kept(RPC_ADDRESS, "/v2/clusters", self.READ))
        self.renews_at_full_port()

    def test_connections_to_the_controller(self) -> None:
        for number in range(130):
            login = {"operation": "authenticateWithPassword", "user_name": f"visitor{number}", "password": "wrong"}
            self.is_kept(LEADER_PORT, "/v2/auth", json.dumps(login).encode())
        listing = subprocess.check_output(["ss", "-Htn", "state", "established", "sport", ":9501"])
        self.assertLess(len(listing.splitlines()), 115)


class Slow(Case):
    def test_a_request_outlasts_a_reload(self) -> None:
        sim("habit", "delay=7000")
        user = send(LEADER_PORT, "/echo?slow", b"{}")
        wait_until("the controller has the request", lambda: "slow" in counted("echoed"))
        sim("habit", "reset")
        subprocess.run(RELOAD, check=True)
        self.assertEqual(receive(user), (200, b"{}"))

    def test_a_handshake_may_take_10_s(self) -> None:
        """The check keeps its connection, so only the users' new ones meet the delay."""
        sim("habit", "connections=close")
        receive(send(LEADER_PORT, "/echo", b"{}"))
        sim("habit", "reset")
        pings = counted("pings")
        wait_until("the check has a connection again", lambda: counted("pings") > pings + 3)
        sim("habit", "handshake-delay=10000")
        users = [send(LEADER_PORT, "/echo", b"{}", agent) for agent in (S9S, "curl", "curl")]
        self.assertEqual([receive(user)[0] for user in users], [200] * 3)


if __name__ == "__main__":
    unittest.main()
