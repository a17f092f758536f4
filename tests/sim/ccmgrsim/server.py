"""The ports of the web UI server, and who is logged in."""

from __future__ import annotations

import argparse
import contextlib
import json
import pathlib
import secrets
import socket
import ssl
import subprocess
import threading
import time
from http.cookies import CookieError, SimpleCookie
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from .controller import Controller, Unreachable, relay
from .http2 import Session
from .settings import IS_OLD, Settings

TLS_HANDSHAKE = b"\x16"  # how a TLS client begins
HANDSHAKE_WITHIN = 10.0  # seconds
IDLE = 180.0
KEEP_ALIVE_SECONDS, KEEP_ALIVE_PROBES = 15, 9  # of TCP, as Go's servers have them
COOKIE_LENGTH = 200
ELEVATED = "-elevated"  # the cookie says so, not the server's memory
# An address is locked out after this many failed logins within this many seconds.
FAILURES, FAILURES_COUNT_FOR = 10, 300.0
WRONG_PROTOCOL = b"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"
# The HTTP statuses of this server's own answers.
STATUS = {"Ok": 200, "AuthRequired": 401, "AccessDenied": 401, "TooMany": 429}

Json = dict[str, Any]


class Ui:
    """What all connections share: the settings, the users and their clients for the controllers."""

    def __init__(self, directory: pathlib.Path) -> None:
        self._file = directory / "ccmgr.yaml"
        self.settings = self.at_start = Settings(self._file)
        self._sessions: dict[str, str] = {}  # cookie -> user
        self._passwords: dict[str, str] = {}
        self.own_users: dict[str, str] = {}  # their passwords; no controller knows them
        self._controllers: dict[tuple[str, str], Controller] = {}  # by user and URL
        self.failures: dict[str, list[float]] = {}  # by address: when its logins have failed

    def log_in(self, user: str, password: str) -> str | None:
        """Returns the cookie of a new session, if this server or a controller knows the user."""
        if user in self.own_users:
            return self.new_session(user) if password == self.own_users[user] else None
        known = False
        for instance in self.settings.instances:
            controller = Controller(instance["url"], user, password)
            with contextlib.suppress(Unreachable):
                controller.log_in()
                self._controllers[user, instance["url"]] = controller
                known = True
        if not known:
            return None
        self._passwords[user] = password
        return self.new_session(user)

    def new_session(self, user: str) -> str:
        cookie = secrets.token_hex(COOKIE_LENGTH // 2)
        self._sessions[cookie] = user
        return cookie

    def describe(self, user: str) -> Json:
        """The member `user` of an answer."""
        return {"username": user, "admin" if user in self.own_users else "cmon": True}

    def audit(self, text: str) -> None:
        """Add a line to the log."""
        with open(self.settings.values.get("logfile") or "/dev/null", "a", encoding="utf-8") as log:
            print(f"[AUDIT] {text}", file=log)

    def log_out(self, cookie: str) -> None:
        """Forget the session."""
        self._sessions.pop(cookie.removesuffix(ELEVATED), None)

    def user(self, cookie: str) -> str | None:
        """Returns the user who has this session."""
        return self._sessions.get(cookie.removesuffix(ELEVATED))

    def controller(self, user: str) -> Controller | None:
        """Returns this user's client for the controller that people see."""
        single = self.settings.single
        return self._controllers.get((user, single["url"])) if single else None

    def stored_controller(self, xid: str) -> Controller | None:
        """Returns the client with the account in the file, which this server's own users share."""
        for instance in self.settings.instances:
            if instance.get("xid") == xid and instance.get("username"):
                url, user = instance["url"], instance["username"]
                return self._controllers.setdefault(("", url), Controller(url, user, instance["password"]))
        return None

    def reload(self) -> None:
        """Reloads the file. A new URL is a new controller: users stay logged in here, and log in there on demand."""
        found = Settings(self._file)
        if found.broken:
            return
        self.settings = found
        urls = [instance["url"] for instance in self.settings.instances]
        for user, password in tuple(self._passwords.items()):
            for url in urls:
                self._controllers.setdefault((user, url), Controller(url, user, password))
        for user, url in tuple(self._controllers):
            if url not in urls:
                self._controllers.pop((user, url)).close()


class Handler(BaseHTTPRequestHandler):
    """What both ports have in common."""

    protocol_version = "HTTP/1.1"
    timeout = IDLE
    server: "Port"

    def log_message(self, format: str, *arguments: Any) -> None:
        """Keeps requests out of the journal."""

    def answer(self, status: int, body: bytes, content_type: str, **headers: str) -> None:
        """Sends a complete response."""
        self.send_response(status)
        for name, text in headers.items():
            self.send_header(name.replace("_", "-"), text)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class ToTls(Handler):
    """The plain port, which redirects every request to TLS."""

    def do_GET(self) -> None:
        """Redirects, and drops the port of the Host header. A challenge of Let's Encrypt is answered instead."""
        settings = self.server.ui.settings
        if settings.values.get("acme_enabled") and self.path.startswith("/.well-known/acme-challenge/"):
            proof = pathlib.Path("/usr/share/ccmgr/autocert-cache", self.path.rpartition("/")[2] + "+http-01")
            self.answer(*((200, proof.read_bytes()) if proof.exists() else (404, b"")), "text/plain")
            return
        host = self.headers.get("Host", "").partition(":")[0]
        port = self.server.ui.settings.port("port", "PORT")
        place = f"https://{host}{'' if port == 443 else f':{port}'}{self.path}"
        body = f'<a href="{place}">Moved Permanently</a>.\n\n'.encode()
        self.answer(301, body, "text/html; charset=utf-8", Location=place)

    do_HEAD = do_POST = do_GET


class Web(Handler):
    """The web UI."""

    def end_headers(self) -> None:
        """Browsers that accepted the certificate once come by TLS from then on."""
        self.send_header("Strict-Transport-Security", "max-age=31536000; includeSubdomains")
        super().end_headers()

    @property
    def cookie(self) -> str:
        """Returns the session's cookie, or "" if there is none."""
        jar: SimpleCookie = SimpleCookie()
        with contextlib.suppress(CookieError):
            jar.load(self.headers.get("Cookie", ""))
        return jar["sid"].value if "sid" in jar else ""

    def say(self, status: str, text: str = "", cookie: str = "", **members: Any) -> None:
        """Sends an answer of this server's own."""
        reply = {"request_status": status} | ({"error_string": text} if text else {}) | members
        headers = {"Set_Cookie": f"sid={cookie}; Path=/; HttpOnly; Secure; SameSite=None"} if cookie else {}
        self.answer(STATUS[status], json.dumps(reply).encode(), "application/json; charset=utf-8", **headers)

    def do_GET(self) -> None:
        """Serves files, and the requests that need no body."""
        path = self.path.partition("?")[0]
        if path.startswith("/proxy/"):
            self._own(path, b"")
        elif path.startswith("/single/cmon-ssh/"):
            if self.server.ui.user(self.cookie):
                self._file(path.removeprefix("/single/cmon-ssh"))
            else:
                self.say("AuthRequired", "authentication is required")
        elif path == "/ccmgr.js":
            shown = self.server.ui.at_start
            facts = {
                "SINGLE_CONTROLLER": shown.values["single_controller"],
                "POOL_VISIBLE": shown.values.get("pool_visible"),
                "INSTANCES": shown.instances,
            }
            self.answer(200, f"window.CCMGR = {json.dumps(facts)};".encode(), "application/javascript")
        else:
            self._file(path)

    do_HEAD = do_GET

    def do_OPTIONS(self) -> None:
        """Go's server itself answers the question about the whole server."""
        self.answer(200 if self.path == "*" else 404, b"", "text/plain")

    def do_POST(self) -> None:
        """Serves logins, and the requests for the controller."""
        path = self.path.partition("?")[0]
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if path.startswith("/proxy/"):
            self._own(path, body)
        elif IS_OLD and path.startswith("/single/v2/"):
            self._relay(path.removeprefix("/single"), body)
        elif path == "/single/v2/auth" and b'"authenticateWithPassword"' in body:
            self._log_in(body, "user_name")
        elif path.startswith("/single/v2/"):
            self._pass_on(path.removeprefix("/single"), body)
        elif path.startswith("/v2/") and self.server.ui.user(self.cookie) in self.server.ui.own_users:
            self._ask(self.server.ui.stored_controller(json.loads(body).get("xid", "")), path, body)
        else:
            self.answer(404, b"404 page not found", "text/plain")

    def _own(self, path: str, body: bytes) -> None:
        ui = self.server.ui
        user = ui.user(self.cookie)
        if path == "/proxy/auth/login":
            self._log_in(body, "username")
        elif IS_OLD and path == "/proxy/auth/apply-controller-session":
            self._adopt_session()
        elif path == "/proxy/auth/register":
            self._register(json.loads(body)["user"])
        elif path == "/proxy/auth/elevate-session":
            given = json.loads(body)
            if user and ui.own_users.get(given["username"]) == given["password"]:
                self.say("Ok", cookie=self.cookie.removesuffix(ELEVATED) + ELEVATED)
            else:
                self.say("AuthRequired", "Invalid credentials")
        elif path == "/proxy/auth/check-elevated-session":
            self.say("Ok" if user and self.cookie.endswith(ELEVATED) else "AuthRequired")
        elif path == "/proxy/auth/check":
            if user:
                ui.audit(f"session of {user} renewed")  # in release 2.4.0 no other request renews it
                self.say("Ok", user=ui.describe(user))
            else:
                self.say("AuthRequired", "not authenticated")
        elif path == "/proxy/auth/logout":
            ui.log_out(self.cookie)
            self.say("Ok", cookie=secrets.token_hex(16))  # this cookie grants no access
        elif path == "/proxy/admin/reload":
            ui.reload()
            self.say("Ok")
        else:
            self.answer(404, b"404 page not found", "text/plain")

    def _register(self, given: Json) -> None:
        """Anybody may become the first administrator."""
        users = self.server.ui.own_users
        if users:
            self.say("AccessDenied", "Admin user already exists")
        else:
            users[given["username"]] = given["password"]
            self.say("Ok")

    def _log_in(self, body: bytes, member: str) -> None:
        try:
            given = json.loads(body)
            user, password = str(given[member]), str(given["password"])
        except (ValueError, LookupError, TypeError):
            user = password = ""
        # The first forwarded address is believed, whoever has sent it.
        source = self.headers.get("X-Forwarded-For", "").partition(",")[0].strip() or self.client_address[0]
        self.server.ui.audit(f"login of {user} (source {source})")
        failures = self.server.ui.failures.setdefault(source, [])
        if sum(time.monotonic() - at < FAILURES_COUNT_FOR for at in failures) >= FAILURES:
            self.say("TooMany", "Too many failed attempts, please wait")
        elif cookie := self.server.ui.log_in(user, password):
            failures.clear()
            self.say("Ok", cookie=cookie, user=self.server.ui.describe(user))
        else:
            failures.append(time.monotonic())
            self.say("AccessDenied", "User not found or wrong password")

    def _pass_on(self, path: str, body: bytes) -> None:
        user = self.server.ui.user(self.cookie)
        self._ask(self.server.ui.controller(user) if user else None, path, body)

    def _ask(self, controller: Controller | None, path: str, body: bytes) -> None:
        if controller is None:
            self.say("AuthRequired", "authentication is required")
            return
        try:
            status, reply = controller.ask(path, body)
        except Unreachable as error:
            self.answer(502, json.dumps({"error": str(error)}).encode(), "application/json", **error.headers)
            return
        self.answer(status, json.dumps(reply).encode(), "application/json")

    def _ask_as_browser(self, path: str, body: bytes) -> tuple[int, bytes, str]:
        single = self.server.ui.settings.single or {"url": ""}
        return relay(single["url"], path, body, "; ".join(self.headers.get_all("Cookie", [])))

    def _relay(self, path: str, body: bytes) -> None:
        status, reply, cookie = self._ask_as_browser(path, body)
        self.answer(status, reply, "application/json", **({"Set_Cookie": cookie} if cookie else {}))

    def _adopt_session(self) -> None:
        """Creates a session of this server, for a browser that has one of the controller."""
        if b'"answered_by"' in self._ask_as_browser("/v2/clusters", b'{"operation":"getAllClusterInfo"}')[1]:
            self.say("Ok", cookie=self.server.ui.new_session("adopted"))
        else:
            self.say("AccessDenied", "User not found or wrong password")

    def _file(self, path: str) -> None:
        """Serves a file. Any other path gets the page, which does its own routing."""
        root = pathlib.Path(self.server.ui.settings.values["frontend_path"]).resolve()
        file = (root / path.lstrip("/")).resolve()
        if not file.is_relative_to(root) or not file.is_file():
            file = root / "index.html"
        if not file.is_file():
            self.answer(404, b"404 page not found", "text/plain")
            return
        kind = "text/html; charset=utf-8" if file.suffix == ".html" else "text/plain; charset=utf-8"
        self.answer(200, file.read_bytes(), kind, Cache_Control="no-cache, no-store, must-revalidate")


class Port(ThreadingHTTPServer):
    """One port on all addresses, with or without TLS."""

    daemon_threads = True
    request_queue_size = 1024
    address_family = socket.AF_INET6

    def __init__(self, port: int, handler: type[Handler], ui: Ui, tls: ssl.SSLContext | None = None) -> None:
        self.ui = ui
        self._tls = tls
        super().__init__(("::", port), handler)

    def server_bind(self) -> None:
        """Binds the socket so that it accepts IPv4 too. Its connections inherit the keep-alive times."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPINTVL, KEEP_ALIVE_SECONDS)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPCNT, KEEP_ALIVE_PROBES)
        self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        super().server_bind()

    def finish_request(self, request: Any, client_address: Any) -> None:
        """Runs in the connection's own thread, so that nobody waits for another's handshake."""
        if self._tls:
            request.settimeout(HANDSHAKE_WITHIN)
            with contextlib.suppress(OSError):
                if request.recv(1, socket.MSG_PEEK) not in (TLS_HANDSHAKE, b""):
                    request.recv(65536)
                    request.sendall(WRONG_PROTOCOL)
                    return
                with self._tls.wrap_socket(request, server_side=True) as secure:
                    if secure.selected_alpn_protocol() == "h2":
                        handle = super().finish_request
                        Session(secure, lambda exchange: handle(exchange, client_address)).serve(IDLE)
                    else:
                        super().finish_request(secure, client_address)
            return
        super().finish_request(request, client_address)

    def handle_error(self, request: Any, client_address: Any) -> None:
        """A browser that left is no error."""


def certificate(directory: pathlib.Path, settings: Settings) -> ssl.SSLContext:
    """The certificate is made once, self-signed and for no name.

    With Let's Encrypt a client must ask for one of the domains.
    """
    files = directory / "server.crt", directory / "server.key"
    if not files[0].exists():
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        command += ["-days", "3650", "-subj", "/O=Simulated ccmgr", "-out", str(files[0]), "-keyout", str(files[1])]
        subprocess.run(command, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*files)
    context.set_alpn_protocols(["h2", "http/1.1"])
    if settings.values.get("acme_enabled"):
        domains = settings.values["acme_domains"]
        refusal = ssl.ALERT_DESCRIPTION_INTERNAL_ERROR
        context.sni_callback = lambda _socket, name, _context: None if name in domains else refusal
    return context


def main() -> int:
    """Serve until a signal ends the process, and every login with it."""
    parser = argparse.ArgumentParser(prog="ccmgr", description="simulated web UI server of ClusterControl 2.x")
    parser.add_argument("--basedir", type=pathlib.Path, default=pathlib.Path("/usr/share/ccmgr"))
    directory = parser.parse_args().basedir
    ui = Ui(directory)
    plain = Port(ui.settings.port("http_port", "HTTP_PORT"), ToTls, ui)
    threading.Thread(target=plain.serve_forever, daemon=True).start()
    Port(ui.settings.port("port", "PORT"), Web, ui, certificate(directory, ui.settings)).serve_forever()
    return 0
