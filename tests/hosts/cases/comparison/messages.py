"""What is sent and seen in a comparison, and the seeded choice of its cases."""

import random
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

Headers = list[tuple[str, str]]

# The limits and buffers along the request path, with and without the reserve for headers.
EDGES = (1000, 1024, 8000, 15360, 16384, 49152, 60000, 64512, 65536, 73728)
READ, CHANGE = "getAllClusterInfo", "createJobInstance"
USER_AGENTS = {"browser": "Mozilla/5.0", "script": "node", "program": "Go-http-client/1.1", "s9s": "s9s-tools/1.0"}
ORIGINS = {"same-origin": "https://cluster.example.test", "cross-site": "https://portal.example.org"}
TARGETS = ("/v2/jobs", "/v2/jobs?a=b&c=%2F", "/v2/clusters?name=Z\xc3\xbcrich", "/v2//tree/../x?{|}", "/k8s/thing")


@dataclass(frozen=True)
class Case:
    """One exchange. Its defaults are the plainest choice."""

    number: int = 0
    client: str = "program"
    version: str = "1.1"
    method: str = "POST"
    target: str = TARGETS[0]
    operation: str = READ
    size: int = 100
    is_chunked: bool = False
    expect: str = ""  # "waits" for the interim response, or "goes on" without it
    pause: float = 0  # seconds, in the middle of each body
    idle: float = 0  # seconds between an earlier request on the connection and this one
    cookies: str = "none"
    site: str = "same-origin"
    status: int = 200
    reply_size: int = 100
    reply_framing: str = "length"  # also "chunks", "end" of the connection, and "stream"
    reply_cookie: int = 0  # its length

    @property
    def body(self) -> bytes:
        if self.method == "GET":
            return b""
        return padded(f'{{"operation":"{self.operation}","text":"', self.size, self.number)

    @property
    def reply(self) -> bytes:
        return padded('{"request_status":"Ok","text":"', self.reply_size, -self.number)


@dataclass
class Message:
    """A request as the server has read it, or a response as the client has."""

    start: str  # the method and the target, or the status
    headers: Headers
    body: bytes = field(repr=False)

    def values(self, name: str) -> list[str]:
        return [value for each, value in self.headers if each.lower() == name]

    def remove(self, *names: str) -> None:
        self.headers = [(name, value) for name, value in self.headers if name.lower() not in names]


@dataclass
class Progress:
    """What the client has read so far, for the server to wait for."""

    has_interim: threading.Event = field(default_factory=threading.Event)
    has_begun: threading.Event = field(default_factory=threading.Event)  # the first half of a chunked body


def padded(begin: str, size: int, seed: int) -> bytes:
    """Returns JSON of that size, if it can be so short, in which no part repeats another."""
    length = max(0, size - len(begin) - 2)
    return (begin + random.Random(seed).randbytes(length).hex()[:length] + '"}').encode()


def choose(chance: random.Random, clients: tuple[str, ...], versions: tuple[str, ...]) -> Case:
    def size() -> int:
        near_edge = chance.choice(EDGES) + chance.choice((-1, 0, 1, chance.randrange(-700, 700)))
        return chance.choice((100, near_edge, near_edge, chance.randrange(400_000)))

    case = Case(
        client=chance.choice(clients), version=chance.choice(versions), target=chance.choice(TARGETS),
        method=chance.choice(("POST", "POST", "POST", "GET", "PUT")), operation=chance.choice((READ, CHANGE)),
        size=size(), is_chunked=chance.random() < 0.25, expect=chance.choice(("", "", "waits", "goes on")),
        pause=chance.choice((0, 0, 0.03)),
        cookies=chance.choice(("none", "plain", "shared", "shared", "large", "many")),
        site=chance.choice(tuple(ORIGINS)), status=chance.choice((200, 200, 200, 400, 404, 500)), reply_size=size(),
        reply_framing=chance.choice(("length", "length", "chunks", "end", "stream")),
        reply_cookie=chance.choice((0, 0, 200, 3000)))
    if case.version != "1.1" or case.client == "s9s" or case.method == "GET":
        case = replace(case, is_chunked=False, expect="")
    if case.version != "1.1" and case.reply_framing == "stream":
        case = replace(case, reply_framing="end")
    if case.version == "2":  # curl would encode the others
        case = replace(case, target=chance.choice(TARGETS[:2]))
    return case


def sample(seed: str, count: int, clients: tuple[str, ...], versions: tuple[str, ...]) -> Iterator[Case]:
    """Yields `count` random cases, and then the cases that a random choice could miss."""
    chance = random.Random(seed)
    for _ in range(count):
        yield choose(chance, clients, versions)
    for size in (999, 1000, 60_000, 100_000):
        yield from (Case(size=size, expect=expect) for expect in ("waits", "goes on"))
    if "browser" in clients:
        yield Case(client="browser", cookies="shared", reply_size=300_000, reply_cookie=3000)
        yield Case(client="browser", cookies="shared", site="cross-site")
        yield Case(client="browser", cookies="shared", operation=CHANGE, expect="goes on", size=2000)
        yield Case(client="browser", cookies="large", operation=CHANGE, size=60_000)


def long_pauses(clients: tuple[str, ...]) -> Iterator[Case]:
    """The web UI server allows 180 s for an exchange, and as long between two."""
    for client in clients:
        if client != "s9s":  # s9s makes only one request on a connection
            yield Case(client=client, idle=181)
        for framing in ("length", "stream"):
            yield Case(client=client, operation=CHANGE, size=8000, pause=85, reply_framing=framing)
