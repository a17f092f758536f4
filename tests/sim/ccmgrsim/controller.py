"""One user's client for a controller, with a session there and the password to get another one."""

import http.client
import json
import select
import ssl
import threading
from typing import Any

CONNECT_WITHIN = 3.0  # seconds
ANSWER_WITHIN = 120.0
AGAIN = (401, 403)

Reply = tuple[int, dict[str, Any]]


class Unreachable(Exception):
    """The controller did not answer, or does not know the user. The real server passes on the headers of an error."""

    def __init__(self, reason: str, headers: "dict[str, str] | None" = None) -> None:
        super().__init__(reason)
        self.headers = headers or {}


def unverified() -> ssl.SSLContext:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname = False
    tls.verify_mode = ssl.CERT_NONE
    return tls


def relay(url: str, path: str, body: bytes, cookies: str) -> tuple[int, bytes, str]:
    """Returns status, body and cookie of the reply to a request with the browser's own cookies."""
    connection = http.client.HTTPSConnection(url, timeout=ANSWER_WITHIN, context=unverified())
    try:
        connection.request("POST", path, body, {"Cookie": cookies})
        response = connection.getresponse()
        cookie = response.headers.get("Set-Cookie", "").partition(";")[0]
        return response.status, response.read(), cookie and f"{cookie}; Path=/"
    except (OSError, http.client.HTTPException):
        return 500, b'{"request_status":"UnknownError"}', ""
    finally:
        connection.close()


class Controller:
    """Asks, and logs in first if the controller wants that. Connections are kept and used again."""

    def __init__(self, url: str, user: str, password: str) -> None:
        self._host = url.removeprefix("https://").rstrip("/")
        self._login = {"operation": "authenticateWithPassword", "user_name": user, "password": password}
        self._cookie = ""
        self._idle: list[http.client.HTTPSConnection] = []
        self._lock = threading.Lock()
        self._tls = unverified()

    def log_in(self) -> dict[str, Any]:
        """Logs in, and returns the user as the controller knows them."""
        _, reply = self._ask("/v2/auth", json.dumps(self._login).encode())
        if reply.get("request_status") != "Ok":
            raise Unreachable(f"{reply.get('request_status')}: {reply.get('error_string')}")
        return dict(reply.get("user") or {})

    def ask(self, path: str, body: bytes) -> Reply:
        """Returns the status and the object of the answer. An unknown session is renewed once."""
        if not self._cookie:
            self.log_in()
        status, reply = self._ask(path, body)
        if status in AGAIN:
            self.log_in()
            status, reply = self._ask(path, body)
        return status, reply

    def close(self) -> None:
        """Closes the idle connections; the others end by themselves."""
        with self._lock:
            while self._idle:
                self._idle.pop().close()

    def _ask(self, path: str, body: bytes) -> Reply:
        connection, extensions = self._connection(), {}
        try:
            headers = {"Content-Type": "application/json", "Cookie": self._cookie, "User-Agent": "Go-http-client/1.1"}
            connection.request("POST", path, body, headers)
            response = connection.getresponse()
            # Go's client follows this redirect with the same body.
            if response.status == 307:
                response.read()
                connection.request("POST", response.headers["Location"], body, headers)
                response = connection.getresponse()
            extensions = {name: text for name, text in response.getheaders() if name.lower().startswith("x-")}
            reply = json.loads(response.read())
        except (OSError, http.client.HTTPException, ValueError) as error:
            connection.close()
            raise Unreachable(str(error) or type(error).__name__, extensions) from error
        if cookie := response.headers.get("Set-Cookie", "").partition(";")[0]:
            self._cookie = cookie
        with self._lock:
            self._idle.append(connection)
        return response.status, reply

    def _connection(self) -> http.client.HTTPSConnection:
        """Returns an open, idle connection, or else a new one."""
        with self._lock:
            while self._idle:
                connection = self._idle.pop()
                if connection.sock and not select.select([connection.sock], [], [], 0)[0]:
                    return connection
                connection.close()
        try:
            connection = http.client.HTTPSConnection(self._host, timeout=CONNECT_WITHIN, context=self._tls)
            connection.connect()
        except (OSError, http.client.HTTPException) as error:
            raise Unreachable(str(error)) from error
        connection.sock.settimeout(ANSWER_WITHIN)
        return connection
