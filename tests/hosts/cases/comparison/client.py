"""Sends the request of a case to an address, as its kind of client does."""

import io
import socket
import ssl
import subprocess
import time
from dataclasses import dataclass
from typing import BinaryIO

import wire
from messages import ORIGINS, USER_AGENTS, Case, Headers, Message, Progress

PATIENCE = 60.0
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


@dataclass(frozen=True)
class Address:
    host: str
    port: int
    has_tls: bool = True


def make_headers(case: Case, name: str, cookies: list[str]) -> Headers:
    headers = [("Host", "cluster.example.test"), ("User-Agent", USER_AGENTS[case.client]), ("X-Case", name),
               ("Accept", "*/*"), ("Accept-Encoding", "gzip"), ("X-Forwarded-For", "192.0.2.1")]
    if case.client in ("browser", "script"):
        headers.append(("Sec-Fetch-Mode", "cors"))
    if case.client == "browser":
        headers += [("Sec-Fetch-Site", case.site), ("Origin", ORIGINS[case.site])]
    if case.cookies == "large":
        cookies = cookies + [f"c{n}={'v' * 3000}" for n in range(20)]
    elif case.cookies == "many":
        cookies = cookies + [f"c{n}={n}" for n in range(170)]
        headers += [(f"X-Header-{n}", "a") for n in range(150)]
    if cookies:
        headers.append(("Cookie", "; ".join(cookies)))
    if case.method != "GET":
        headers.append(("Content-Type", "application/json"))
        headers.append(("Transfer-Encoding", "chunked") if case.is_chunked else ("Content-Length", str(len(case.body))))
    if case.client == "s9s":
        headers.append(("Transfer-Encoding", "identity"))
    return headers + [("Expect", "100-continue")] * bool(case.expect)


def connect(address: Address, pause: float = 0) -> socket.socket:
    connection = socket.create_connection((address.host, address.port), PATIENCE + pause)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return TLS.wrap_socket(connection) if address.has_tls else connection


def read_response(stream: BinaryIO) -> Message:
    response = wire.read_head(stream)
    response.start = response.start.split()[1]
    return response


def ask_by_curl(address: Address, case: Case, target: str, headers: Headers) -> Message:
    """Python has no client for HTTP/2."""
    url = f"https://{address.host}:{address.port}{target}"
    command = ["curl", "-sSik", "--http2", "-m", str(PATIENCE), "-X", case.method, url]
    command += [f"-H{name}: {value}" for name, value in headers] + ["--data-binary", "@-"] * bool(case.body)
    output = subprocess.run(command, input=case.body, stdout=subprocess.PIPE, check=True).stdout
    if not output.startswith(b"HTTP/2 "):
        raise ConnectionError("HTTP/2 was not spoken")
    stream = io.BytesIO(output)
    response = read_response(stream)
    response.body = stream.read()
    return response


def ask(address: Address, case: Case, target: str, headers: Headers, progress: Progress) -> Message:
    """Returns the final response."""
    if case.version == "2":
        return ask_by_curl(address, case, target, headers)
    with connect(address, case.pause) as connection, connection.makefile("rb") as stream:
        if case.idle:
            connection.sendall(b"GET / HTTP/1.1\r\nHost: cluster.example.test\r\n\r\n")
            wire.read_body(stream, read_response(stream), False)
            time.sleep(case.idle)
        head = wire.format_head(f"{case.method} {target} HTTP/{case.version}", headers)
        response = Message("100", [], b"")
        if case.expect == "waits":
            connection.sendall(head)
            head, response = b"", read_response(stream)
        if response.start == "100":
            first, second = wire.halves(case.body, case.is_chunked)
            wire.send(connection, head + first, case.pause, second)
        while response.start == "100":
            if response.values("x-interim"):
                progress.has_interim.set()
            response = read_response(stream)

        def note_beginning() -> None:
            if len(response.body) >= len(case.reply) // 2:
                progress.has_begun.set()

        wire.read_body(stream, response, True, note_beginning)
        return response
