"""What only shows on the connection itself: interim responses, its end, a refusal before the body, and the TLS name.

Each function returns what is wrong.
"""

import itertools
import ssl
from dataclasses import replace
from typing import BinaryIO

import client
import server
import wire
from client import Address
from messages import CHANGE, Case, Message, Progress

JOB = Case(operation=CHANGE)
numbers = itertools.count(1)


def expect(case: Case) -> tuple[str, server.Expected]:
    name = f"connection{next(numbers)}"
    server.expected[name] = server.Expected(case)
    return name, server.expected[name]


def send_job(stream: BinaryIO, prefix: str, agent: str) -> Message:
    """Returns the first response, which may be an interim one."""
    headers = [(name, agent if name == "User-Agent" else value)
               for name, value in client.make_headers(JOB, expect(JOB)[0], [])]
    stream.write(wire.format_head(f"POST {prefix}{JOB.target} HTTP/1.1", headers) + JOB.body)
    stream.flush()
    response = client.read_response(stream)
    wire.read_body(stream, response, False)
    return response


def share_connection(address: Address, prefix: str) -> list[str]:
    """A proxy sends the requests of several clients over one connection. Only that of libcurl may end it."""
    faults = []
    with client.connect(address) as connection, connection.makefile("rwb") as stream:
        for agent in "Mozilla/5.0", "Go-http-client/1.1", "Mozilla/5.0", "curl/8.0.1":
            response = send_job(stream, prefix, agent)
            if (response.start, response.values("connection")) != ("200", ["close"] * agent.startswith("curl")):
                faults.append(f"{agent} gets {response}")
    return faults


def upgrade_connection(address: Address, prefix: str) -> list[str]:
    name, entry = expect(Case(method="GET"))
    headers = [("Connection", "Upgrade"), ("Upgrade", "console")]
    entry.fault = lambda connection: connection.sendall(wire.format_head("HTTP/1.1 101 Switching Protocols", headers))
    with client.connect(address) as connection, connection.makefile("rb") as stream:
        connection.sendall(wire.format_head(f"GET {prefix}/v2/console HTTP/1.1", [
            ("Host", "cluster.example.test"), ("User-Agent", "curl/8.0.1"), ("X-Case", name), *headers]))
        response = client.read_response(stream)
    is_upgraded = (response.start, [value.lower() for value in response.values("connection")]) == ("101", ["upgrade"])
    return [] if is_upgraded else [f"it gets {response}"]


def open_websocket(address: Address, prefix: str) -> list[str]:
    """Over HTTP/2 a browser asks for the console with the method CONNECT (RFC 8441), which is otherwise refused."""
    settings, headers, reset, end_of_headers = 4, 1, 3, 4

    def frame(kind: int, flags: int, stream: int, payload: bytes) -> bytes:
        return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload

    name, entry = expect(Case(method="GET"))
    fields = [(":method", "CONNECT"), (":protocol", "websocket"), (":scheme", "https"),
              (":path", f"{prefix}/v2/console"), (":authority", "cluster.example.test"),
              ("sec-websocket-version", "13"), ("x-case", name)]
    block = "".join(f"\0{chr(len(key))}{key}{chr(len(value))}{value}" for key, value in fields).encode()
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    tls.set_alpn_protocols(["h2"])
    with tls.wrap_socket(client.connect(replace(address, has_tls=False))) as connection:
        connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(settings, 0, 0, b"")
                           + frame(headers, end_of_headers, 1, block))
        with connection.makefile("rb") as stream:
            # Settings and window updates precede the response.
            while (head := stream.read(9)) and head[3] not in (headers, reset):
                stream.read(int.from_bytes(head[:3], "big"))
    arrived = [(request.start.split()[0], request.values("upgrade")) for request in entry.requests]
    return [] if arrived == [("GET", ["websocket"])] else [f"the web UI gets {arrived}"]


def refuse_writes(address: Address, prefix: str, versions: set[str]) -> list[str]:
    faults = []
    for version, size in itertools.product(sorted(versions), (2000, 60_000, 100_000, 200_000)):
        case = replace(JOB, version=version, size=size, status=401)
        name, entry = expect(case)
        entry.refuses_at_once = True
        response = client.ask(address, case, prefix + case.target, client.make_headers(case, name, []), Progress())
        if (response.start, response.body) != ("401", case.reply):
            faults.append(f"HTTP/{version}, {size} bytes: status {response.start}")
    return faults


def name_sites(address: Address, prefix: str) -> list[str]:
    """An address names no site, but must not inherit the name of the previous request."""
    faults = []
    hosts = {"ui.example.test": "ui.example.test", "10.0.0.200": "10.0.0.200",
             "other.example.test.:81": "other.example.test", "[fd00::200]:81": "fd00"}
    for case, host in itertools.product((Case(), JOB), hosts):
        name, entry = expect(case)
        headers = [(key, host if key == "Host" else value) for key, value in client.make_headers(case, name, [])]
        response = client.ask(address, case, prefix + case.target, headers, Progress())
        if (response.start, entry.site) != ("200", hosts[host]):
            faults.append(f"{host}: status {response.start} from the site {entry.site}")
    return faults
