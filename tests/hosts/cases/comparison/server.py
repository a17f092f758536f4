"""Stands for the web UI and for the controller. It records each request of a case, and replies as the case says."""

from __future__ import annotations

import contextlib
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass, field

import wire
from messages import Case, Message, Progress

LEADER = b'{"request_status":"Ok","controller_status":"CmonControllerLeader"}'
PATIENCE = 60.0


@dataclass
class Expected:
    case: Case
    requests: list[Message] = field(default_factory=list)
    progress: Progress = field(default_factory=Progress)
    fault: Callable[[socket.socket], None] | None = None  # takes the place of the first reply
    refuses_at_once: bool = False  # before it reads the body, as ccmgr does without a session
    site: str | None = None  # the name in the TLS handshake


expected: dict[str, Expected] = {}  # by the header X-Case
is_follower = threading.Event()


def reply(connection: socket.socket, entry: Expected, version: str) -> bool:
    """Returns True if the connection stays open."""
    case = entry.case
    framing = "end" if version == "HTTP/1.0" and case.reply_framing != "length" else case.reply_framing
    content_type = "text/event-stream" if framing == "stream" else "application/json"
    headers = [("Content-Type", content_type), ("X-Other", "a, b")]
    if case.reply_cookie:
        headers.append(("Set-Cookie", f"sid={'n' * case.reply_cookie}; Path=/; HttpOnly"))
    headers.append({"length": ("Content-Length", str(len(case.reply))), "end": ("Connection", "close")}.get(
        framing, ("Transfer-Encoding", "chunked")))
    head = wire.format_head(f"HTTP/1.1 {case.status} Status", headers)
    first, second = wire.halves(case.reply, framing in ("chunks", "stream"))
    if framing == "stream":
        connection.sendall(head + first)
        if not entry.progress.has_begun.wait(PATIENCE):
            return False
        head = first = b""
    wire.send(connection, head + first, case.pause, second)
    return framing != "end" and version == "HTTP/1.1"


def converse(connection: socket.socket) -> None:
    with connection.makefile("rb") as stream:
        stays = True
        while stays:
            request = wire.read_head(stream)
            request.start, _, version = request.start.rpartition(" ")
            if request.values("expect"):
                connection.sendall(b"HTTP/1.1 100 Continue\r\nX-Interim: server\r\n\r\n")
            entry = expected.get("".join(request.values("x-case")))
            if entry and entry.refuses_at_once:
                # Go's server reads the rest only to keep the connection. Otherwise the kernel resets that.
                if request.values("connection") == ["close"]:
                    raise ConnectionError("the reset overtakes the refusal")
                stays = reply(connection, entry, version)
                wire.read_body(stream, request, False)
                continue
            wire.read_body(stream, request, False)
            # The others are health checks, and renewals, which have the client's headers.
            if entry and "/proxy/auth/" not in request.start:
                entry.requests.append(request)
                entry.site = getattr(connection, "site", None)
                if entry.fault and len(entry.requests) == 1:
                    entry.fault(connection)
                    raise ConnectionError("the server ends without closing TLS")
                # HAProxy may cut a reply off that it reads along with the interim one: see "Expect" in the manual.
                if request.values("expect") and not entry.progress.has_interim.wait(PATIENCE):
                    return
                stays = reply(connection, entry, version)
            else:
                role = LEADER.replace(b"Leader", b"Follower") if is_follower.is_set() else LEADER
                connection.sendall(wire.format_head("HTTP/1.1 200 OK", [("Content-Length", str(len(role)))]) + role)


def handle(connection: socket.socket, tls: ssl.SSLContext | None) -> None:
    with contextlib.suppress(OSError, ValueError), connection:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls is None:
            converse(connection)
            return
        with tls.wrap_socket(connection, server_side=True) as secure:
            converse(secure)
            secure.unwrap()


def listen(port: int, certificate: str | None) -> socket.socket:
    tls = None
    if certificate:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate)
        tls.sni_callback = lambda connection, name, _: setattr(connection, "site", name)
    listener = socket.create_server(("", port))

    def accept() -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=handle, args=(listener.accept()[0], tls), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return listener
