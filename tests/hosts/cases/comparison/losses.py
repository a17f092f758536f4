"""Faults while a job is under way: through cmonha-ui no client may start more jobs than it does directly.

Asked directly, a server that has ended stays away. Behind the proxies the server goes on, as another node does that
accepts the shared login or the password. So any request that a client repeats is carried out.
"""

from __future__ import annotations

import contextlib
import importlib.util
import itertools
import json
import shutil
import socket
import struct
import subprocess
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass

import server
from client import PATIENCE, Address
from messages import CHANGE, Case
from relay import Relay

JOB = Case(operation=CHANGE)
UNKNOWN = "the outcome of this request is unknown"
numbers = itertools.count(1)

# The arguments of both programs are the URL, the name of the case and the body. The first request opens the connection.
REQUESTS = """
import requests, sys, urllib3
policy = urllib3.Retry(2, status_forcelist=(429, 500, 502, 503, 504), allowed_methods=None)
session = requests.Session()
session.mount(sys.argv[1], requests.adapters.HTTPAdapter(max_retries=policy))
session.get(sys.argv[1], verify=False)
print(session.post(sys.argv[1], sys.argv[3], headers={"X-Case": sys.argv[2]}, verify=False).text)
"""
HTTP_CLIENT = """
import http.client, ssl, sys
scheme, _, host, path = sys.argv[1].split("/", 3)
kept = (http.client.HTTPConnection(host) if scheme == "http:" else
        http.client.HTTPSConnection(host, context=ssl._create_unverified_context()))
kept.request("GET", "/")
kept.getresponse().read()
kept.request("POST", "/" + path, sys.argv[3], {"X-Case": sys.argv[2]})
print(kept.getresponse().read().decode())
"""


@dataclass(frozen=True)
class Client:
    name: str
    words: tuple[str, ...]
    repeats_always: bool = False  # after any broken connection, so only a HAProxy that lives can stop it
    is_installed: bool = True

    def run(self, url: str, case: str) -> str:
        values = {"URL": url, "CASE": case, "HEADER": f"X-Case: {case}", "BODY": JOB.body.decode(),
                  "LONG": Case(operation=CHANGE, size=2000).body.decode()}
        # Without TLS curl would ask for an upgrade, which HAProxy 2.4.0 refuses if the request has a body.
        if url.startswith("http:"):
            values["--http2"] = "--http1.1"
        command = [values.get(word, word) for word in self.words]
        return subprocess.run(["timeout", str(PATIENCE), *command], capture_output=True, text=True).stdout


def curl(options: str, is_kept: bool = False, body: str = "BODY") -> Client:
    words = ("-sk", *options.split(), "URL")
    first = (*words, "-o", "/dev/null", "--next") * is_kept
    name = f"curl {options}" + " on a kept connection" * is_kept
    return Client(name, ("curl", *first, *words, "-H", "HEADER", "-d", body))


EXPECTING = curl("--http1.1 --retry 2 -HExpect:100-continue", True, "LONG")
CLIENTS = (
    curl("--http2"), curl("--http2", True), curl("--http1.1", True), curl("--http1.1 --retry 2"),
    EXPECTING, curl("--http2 -HSec-Fetch-Site:cross-site"),
    Client("wget", ("wget", "-qO-", "--no-check-certificate", "--content-on-error", "--waitretry=0",
                    "--header", "HEADER", "--post-data", "BODY", "URL"), True, bool(shutil.which("wget"))),
    Client("requests with retries", (sys.executable, "-c", REQUESTS, "URL", "CASE", "BODY"), True,
           bool(importlib.util.find_spec("requests"))),
    Client("http.client", (sys.executable, "-IS", "-c", HTTP_CLIENT, "URL", "CASE", "BODY")))

Fault = Callable[[socket.socket], None]


def reset(connection: socket.socket) -> None:
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


def break_off(connection: socket.socket) -> None:
    connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{")


ENDS: dict[str, Fault] = {
    "the server closes the connection": lambda _: None,
    "the server resets the connection": reset,
    "the server ends within its header": lambda connection: connection.sendall(b"HTTP/1.1 200 OK\r\nContent-"),
    "the server ends within its reply": break_off,
}


def start_job(client: Client, address: Address, prefix: str, fault: Fault | None, times: int = 1) -> tuple[int, str]:
    """Returns how many jobs the server has got, and what the client has printed last."""
    name = f"loss{next(numbers)}"
    entry = server.expected[name] = server.Expected(JOB, fault=fault)
    entry.progress.has_interim.set()
    url = f"http{'s' * address.has_tls}://{address.host}:{address.port}{prefix}{JOB.target}"
    printed = [client.run(url, name) for _ in range(times)]
    return len(entry.requests), printed[-1]


def count_directly(client: Client, pem: str, fault: Fault) -> int:
    with server.listen(0, pem) as listener:
        def end(connection: socket.socket) -> None:
            listener.shutdown(socket.SHUT_RDWR)
            fault(connection)

        return start_job(client, Address("127.0.0.1", listener.getsockname()[1]), "", end)[0]


def mark_down(count: int) -> Fault:
    """When so many jobs have arrived the node fails its health check, and their connections stay silent."""
    arrived = threading.Barrier(count, server.is_follower.set, PATIENCE)
    # The check fails until the last connection has ended, since the previous test's DOWN can end the first ones.
    ended = threading.Barrier(count, server.is_follower.clear)

    def fault(connection: socket.socket) -> None:
        arrived.wait()
        connection.settimeout(PATIENCE)
        try:
            connection.recv(1)
        finally:
            ended.wait()

    return fault


def lose_proxy(client: Client, address: Address, prefix: str) -> int:
    """Counts the jobs if the client's connection breaks under way, as when the holder of the virtual IP fails."""
    with contextlib.closing(Relay((address.host, address.port))) as relay:
        return start_job(client, Address("127.0.0.1", relay.port, address.has_tls), prefix, lambda _: relay.cut())[0]


def says_unknown(printed: str) -> bool:
    return UNKNOWN in printed and json.loads(printed)["request_status"] == "UnknownError"
