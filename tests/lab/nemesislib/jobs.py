"""Two people who take turns at one browser and start numbered jobs; and what must hold of those."""

import asyncio
import contextlib
import itertools
import socket
from collections import Counter
from collections.abc import Iterator

from .history import History, Job, now
from .user import BROKEN, LOGIN_WITHIN, Browser

PEOPLE = "alice", "bob"  # ../nemesis gives them accounts
PASSWORD = "secret"
TURN = 10  # jobs of one person
TAKES = 1.0  # seconds, so that a job is under way at almost every fault
WITHIN = 10.0
PAUSE = 0.1
FRESH = 1000.0  # ms


class Operators(Browser):
    """The browser retries a job whose connection breaks, as Chromium does."""

    def __init__(self, history: History) -> None:
        super().__init__()
        self._history = history
        self._numbers = itertools.count(1)

    async def work(self) -> None:
        """Every other turn begins with a logout; the rest log in over the former session."""
        for turn, name in enumerate(itertools.cycle(PEOPLE)):
            while not await self._log_in(name, logs_out=turn % 4 < 2):
                await asyncio.sleep(TAKES)
            for _ in range(TURN):
                job = await self._start(name)
                self._history.jobs.append(job)
                await asyncio.sleep(PAUSE)
                if job.outcome == "401":
                    break

    def _is_served(self) -> bool:
        """A login without a leader counts as a wrong password, and would lock the other user out too."""
        recent = itertools.takewhile(lambda one: one.end > now() - FRESH, reversed(self._history.replies))
        return {one.word for one in recent if one.client == "vip"} == {"Ok"}

    async def _log_in(self, name: str, logs_out: bool) -> bool:
        if not self._is_served():
            return False
        with contextlib.suppress(*BROKEN):
            async with asyncio.timeout(LOGIN_WITHIN), self._connection() as connection:
                if logs_out:
                    await self._request(connection, "/proxy/auth/logout")
                login = {"username": name, "password": PASSWORD}
                return (await self._request(connection, "/proxy/auth/login", login)).status == "200"
        return False

    async def _start(self, name: str) -> Job:
        start, title, cookies = now(), f"{name}-{next(self._numbers)}", self._cookies()
        body = {"operation": "createJobInstance", "title": title, "takes": TAKES}
        for tries in (1, 2):
            try:
                async with asyncio.timeout(WITHIN), self._connection() as connection:
                    _keep_alive(connection[1].get_extra_info("socket"))
                    response = await self._request(connection, "/single/v2/jobs", body, cookies)
                if response.status != "421":
                    return Job(start, now(), title, name, response.status, response.member("asked_by"), tries)
            except (EOFError, ConnectionResetError):
                continue
            except BROKEN:
                break
        return Job(start, now(), title, name, "broken", "", tries)


def _keep_alive(connection: socket.socket) -> None:
    """The next holder of the VIP resets a connection only when it gets a packet, as it does from a page that polls."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL):
        connection.setsockopt(socket.IPPROTO_TCP, option, 1)


Breach = tuple[float, float, str]  # from when to when, and what


def doubled(history: History) -> Iterator[Breach]:
    """The jobs that controllers have got more than once."""
    arrivals = [event for event in history.events if event.name == "job"]
    for title, count in Counter(event.fields["title"] for event in arrivals).items():
        if count > 1:
            same = [event for event in arrivals if event.fields["title"] == title]
            yield same[0].at, same[-1].at, f"job {title} reached {' and '.join(event.node for event in same)}"


def mistaken(history: History) -> Iterator[Breach]:
    """The jobs that were started, or answered, as somebody else's."""
    for event in history.events:
        if event.name == "job" and event.fields["title"].partition("-")[0] != event.fields["user"]:
            yield event.at, event.at, f"job {event.fields['title']} was started as {event.fields['user']}"
    for job in history.jobs:
        if job.answered_for not in ("", job.user):
            yield job.start, job.end, f"the reply to job {job.title} was that of {job.answered_for}"
