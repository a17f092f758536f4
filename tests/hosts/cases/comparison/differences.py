"""The intended differences between a request through cmonha-ui and a direct one.

Each function undoes one of them in both exchanges, and asserts what is promised instead. Whatever still differs
is a fault. Each title in DIFFERENCES must be listed, either under "What differs from a direct connection" in
cmonha-ui-network(7), or below. The manual has what a user can act on. These are the remaining differences and details:

* **Spelling**: The controller gets the usual header names with capitals, although HAProxy otherwise writes lower case.
* **Redirects**: A browser's read that would get status 502 is not redirected if it carries credentials, or if the
  leader port has already sent it twice.
* **Write requests**: Each gets a new connection to the web UI and to the controller. A reply below 32 kB is held back
  until it is complete. The web UI closes the connection after reading 256 kB of a request that it refuses, so the
  refusal of a larger request can get lost. The client is then told that the outcome is unknown.
* **The server name**: The TLS handshake with the web server carries the host name that the user has asked for. A ccmgr
  that has its own certificate from Let's Encrypt gets the name in that certificate instead.
* **Expect**: CMON may need this header for a body above 1 kB, so the controller gets it from that size on. Above 60 kB
  it is left out, because HAProxy before 3.3 would then often cut off the reply. In rare cases it does so below that
  size too, and the client gets an incomplete reply without an error. HAProxy answers the client's header itself.
* **Compression**: The leader port has to read CMON's status in the reply. So it removes Accept-Encoding, and holds back
  the first 60 kB of a reply, unless the content type is that of a stream.
* **Logins**: The leader port closes the connection after the response to a login, because ccmgr never uses that
  connection again.
"""

from collections.abc import Callable
from dataclasses import dataclass, field

from messages import READ, Case, Message


@dataclass
class Exchange:
    request: Message
    response: Message
    redirects: list[Message] = field(default_factory=list)


def spelling(_: Case, direct: Exchange, ours: Exchange) -> None:
    """Sorts the headers, puts them in lower case, splits the cookies, and drops hop-by-hop headers."""
    for message in (direct.request, direct.response, ours.request, ours.response):
        cookies = [cookie for value in message.values("cookie") for cookie in value.split("; ")]
        message.remove("connection", "content-length", "transfer-encoding", "cookie")
        headers = [(name.lower(), value) for name, value in message.headers] + [("cookie", each) for each in cookies]
        message.headers = sorted(headers, key=lambda header: header[0])


def address(_: Case, direct: Exchange, ours: Exchange) -> None:
    told = ours.request.values("x-forwarded-for")
    # The client runs on the active node, and the kernel gives a connection to a local /32 address that source.
    assert told == ["10.0.0.200"], f"the address is {told}"
    assert ours.request.values("x-forwarded-proto") == ["https"]
    for request in (direct.request, ours.request):
        request.remove("x-forwarded-for", "x-forwarded-proto")


def cookies(case: Case, direct: Exchange, ours: Exchange) -> None:
    got = ours.response.values("set-cookie")
    if case.client != "browser" and got and (case.reply_cookie or case.cookies in ("plain", "shared")):
        assert got[-1].startswith("sid="), "a program's last cookie is not its session"
    ours.request.headers = [each for each in ours.request.headers if not each[1].startswith("cmonha.")]
    ours.response.headers = [
        (name, value.replace("sid=~cc1:", "sid=").replace("~cc9:other", "") if case.cookies == "shared" else value)
        for name, value in ours.response.headers if not value.startswith("cmonha.")]


def renewal(case: Case, direct: Exchange, ours: Exchange) -> None:
    if ours.redirects:
        redirect = ours.redirects.pop()
        assert case.method == "GET" or (case.method == "POST" and case.operation == READ), "a change is redirected"
        assert case.client == "script" or (case.client == "browser" and case.site == "same-origin")
        assert b'"Ok"' not in redirect.body


def expect_at_web_ui(_: Case, direct: Exchange, ours: Exchange) -> None:
    direct.request.remove("expect")


def expect_at_controller(case: Case, direct: Exchange, ours: Exchange) -> None:
    if not 1000 <= len(case.body) <= 60_000:
        direct.request.remove("expect")
    elif len(case.body) + sum(len(name + value) + 8 for name, value in direct.request.headers) > 63_000:
        for request in (direct.request, ours.request):
            request.remove("expect")


def compression(case: Case, direct: Exchange, ours: Exchange) -> None:
    if case.client != "s9s":
        direct.request.remove("accept-encoding")


Undo = Callable[[Case, Exchange, Exchange], None]

# Each difference is listed with the stage that causes it; "http" is any stage that reads HTTP.
DIFFERENCES: tuple[tuple[str, str, Undo], ...] = (
    ("Spelling", "http", spelling),
    ("The client's address", "web UI", address),
    ("Cookies", "web UI", cookies),
    ("Redirects", "login", renewal),
    ("Expect", "web UI", expect_at_web_ui),
    ("Expect", "leader", expect_at_controller),
    ("Compression", "leader", compression),
)
