"""A person who is logged in at https://VIP/ and asks for the clusters, as the page of the web UI does."""

from __future__ import annotations

import asyncio
import contextlib
import gzip
import json
import ssl
from collections.abc import AsyncIterator
from typing import Any, NamedTuple

from . import client
from .history import CLIENT, NODES, VIP, History, Reply, now

QUESTION = client.Question("vip", CLIENT, VIP, 443, "/single/v2/clusters", every=0.1)
LOGIN = {"username": "dba", "password": "secret"}
LOGIN_WITHIN = 5.0  # seconds
# ccmgr takes a login without a leader for a wrong password, and locks an address out after ten of those in five
# minutes. So the user pauses after a refusal, and longer while the status says that nobody can be served (ms).
PAUSE, PAUSE_IN_OUTAGE = 2000.0, 10000.0
BROKEN = (OSError, EOFError, ValueError, asyncio.LimitOverrunError)  # time-outs and errors of TLS are OSErrors


class Response(NamedTuple):
    """An HTTP response."""

    status: str
    headers: dict[str, str]
    body: bytes
    cookies: list[str]  # each Set-Cookie

    def member(self, name: str) -> str:
        """Returns a member of the JSON object in the body, or "" if there is none."""
        try:
            return str(json.loads(self.body)[name])
        except (ValueError, LookupError, TypeError):
            return ""


async def read_response(reader: asyncio.StreamReader) -> Response:
    """Reads one response, with a length or in chunks, and leaves the connection usable."""
    first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1").split("\r\n")
    _, status, *_ = first.split()
    fields = [(name.lower(), value.strip()) for name, _, value in (line.partition(":") for line in lines)]
    headers = dict(fields)
    if headers.get("transfer-encoding") != "chunked":
        body = await reader.readexactly(int(headers.get("content-length", 0)))
    else:
        body = b""
        while size := int(await reader.readline(), 16):
            body += (await reader.readexactly(size + 2))[:-2]
        await reader.readline()
    body = gzip.decompress(body) if headers.get("content-encoding") == "gzip" else body
    return Response(status, headers, body, [value for name, value in fields if name == "set-cookie"])


Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Browser:
    """A browser, all of whose connections share the cookies."""

    def __init__(self) -> None:
        self._jar: dict[str, str] = {}

    @contextlib.asynccontextmanager
    async def _connection(self) -> AsyncIterator[Connection]:
        async with asyncio.timeout(QUESTION.limit):
            plain = await client.connect(QUESTION)
            reader, writer = await asyncio.open_connection(sock=plain, ssl=client.TLS, server_hostname="")
        try:
            yield reader, writer
        finally:
            writer.transport.abort()

    def _cookies(self) -> str:
        return "; ".join(f"{name}={value}" for name, value in self._jar.items())

    async def _request(self, connection: Connection, path: str, body: dict[str, Any] | None = None,
                       cookies: str | None = None) -> Response:
        """Follows the redirects by which a request goes on to another node, with the cookies of that moment."""
        reader, writer = connection
        text = json.dumps(body) if body else ""
        for _ in range(len(NODES) + 1):
            lines = [f"{'POST' if body else 'GET'} {path} HTTP/1.1", f"Host: {VIP}"]
            lines += [f"Cookie: {cookies or self._cookies()}", "Sec-Fetch-Site: same-origin", "Sec-Fetch-Mode: cors"]
            # Without gzip ccmgr 2.4.0 sends the controller's Content-Length for a longer body, and fails.
            lines += ["Accept-Encoding: gzip"]
            lines += ["Content-Type: application/json", f"Content-Length: {len(text)}", "", text]
            writer.write("\r\n".join(lines).encode())
            response = await read_response(reader)
            for cookie in response.cookies:
                name, _, value = cookie.partition(";")[0].partition("=")
                self._jar[name] = value
                if "max-age=0" in cookie.lower():
                    del self._jar[name]
            location = response.headers.get("location", "")
            if response.status != "307" or not location.startswith("?"):
                break
            path, cookies = path.partition("?")[0] + location, None
        return response


class User(Browser):
    """The person who watches the clusters."""

    def __init__(self, history: History) -> None:
        super().__init__()
        self._history = history
        self._logging_in = False
        self._refused_at = float("-inf")

    async def ask(self, question: client.Question) -> Reply:
        """Tries once on a new connection, and notes whose web UI it has reached."""
        start, via = now(), ""
        try:
            async with asyncio.timeout(question.limit), self._connection() as connection:
                name = (await self._request(connection, "/node.txt")).body.decode("latin-1").strip()
                via = name if name in NODES else ""
                reply = await self._data(connection, question.name, start, via)
        except BROKEN as error:
            return Reply(question.name, start, now(), _failure(error), via=via)
        if reply.outcome == "401":
            await self._log_in()
        return reply

    async def stay(self) -> None:
        """Asks over one connection for as long as that lasts, and then over the next."""
        while True:
            try:
                async with self._connection() as connection:
                    while True:
                        async with asyncio.timeout(QUESTION.limit):
                            self._history.replies.append(await self._data(connection, "session", now(), ""))
                        await asyncio.sleep(QUESTION.every)
            except BROKEN as error:
                self._history.replies.append(Reply("session", now(), now(), _failure(error)))
            await asyncio.sleep(QUESTION.every)

    async def _data(self, connection: Connection, name: str, start: float, via: str) -> Reply:
        response = await self._request(connection, QUESTION.path, {"operation": "getAllClusterInfo"})
        node, word = response.member("answered_by"), response.member("request_status")
        return Reply(name, start, now(), response.status, node, word, via)

    def may_log_in(self, moment: float) -> bool:
        """Returns whether the pause after the last refusal is over."""
        outage = any(report.announces_outage for report in self._history.reports[-1:])
        return not self._logging_in and moment - self._refused_at >= (PAUSE_IN_OUTAGE if outage else PAUSE)

    async def _log_in(self) -> None:
        """A 401 may also be the controller's, so the page asks first whether the session is lost."""
        start = now()
        if not self.may_log_in(start):
            return
        self._logging_in = True
        try:
            async with asyncio.timeout(LOGIN_WITHIN), self._connection() as connection:
                if (await self._request(connection, "/proxy/auth/check")).status != "401":
                    return
                self._refused_at = start  # also if the answer never comes
                response = await self._request(connection, "/proxy/auth/login", LOGIN)
            if response.status == "200":
                self._refused_at = float("-inf")
            self._history.replies.append(Reply("login", start, now(), response.status))
        except BROKEN as error:
            self._history.replies.append(Reply("login", start, now(), _failure(error)))
        finally:
            self._logging_in = False


def _failure(error: BaseException) -> str:
    if isinstance(error, ssl.SSLError):
        return "tls-failure"
    if isinstance(error, (EOFError, ConnectionResetError)):
        return "closed"
    return client.failure(error) if isinstance(error, OSError) else "garbage"
