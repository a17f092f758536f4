"""What the controller says: RPC operations, from a request object to a reply object."""

from __future__ import annotations

import asyncio
import contextlib
import datetime
import functools
import uuid
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any

from .accounts import FAILURES_THAT_SUSPEND, Accounts
from .election import Elector
from .events import Counters
from .habits import ABSENT, Habits
from .settings import Settings

VERSION = "1.9.8.6000"
SERVER = "cmon/1.9.8"  # the client reads its version from this header
ONLINE, OFFLINE = "CmonHostOnline", "CmonHostOffLine"

Json = dict[str, Any]


class HangUp(Exception):
    """The controller closes the connection after these bytes."""


@dataclass
class Call:
    """One operation asked for: the request object and what came with it."""

    operation: str
    request: Json
    cookie: str = ""
    new_cookie: str = ""  # set by a login
    path: str = ""


Operations = dict[str, Callable[[Call], Awaitable[Json]]]


def timestamp() -> str:
    """Now, as the client writes it."""
    now = datetime.datetime.now(datetime.timezone.utc)
    return now.strftime("%Y-%m-%dT%H:%M:%S.") + f"{now.microsecond // 1000:03d}Z"


class Controller:
    """Answers for one node. Open facts of the real one are habits that a test can choose."""

    def __init__(
        self, settings: Settings, elector: Elector | None, accounts: Accounts
    ) -> None:
        self.claims_leader = False  # whatever the election says
        self.denies_ha = False
        self.in_pool = False  # of controllers, which has no leader
        self.habits = Habits(settings.habits)
        self.counters = Counters()
        self.host_status: dict[str, str] = {}  # address -> what the table says
        self.record: Callable[..., None] = lambda event, **fields: None  # as EventLog.write
        self._hurry = asyncio.Event()
        self._settings = settings
        self._elector = elector
        self._accounts = accounts
        self._paths: dict[str, Operations] = {
            "/v2/controller": {"ping": self._ping},
            "/v2/info": {"ping": self._info},
            "/v2/host": {"getControllers": self._get_controllers},
            "/v2/clusters": {"ping": self._data, "getAllClusterInfo": self._list_clusters},
            "/v2/jobs": {"createJobInstance": self._create_job},
            "/v2/users": {"whoAmI": self._who_am_i},
            "/v2/auth": {
                "authenticate": self._authenticate,
                "authenticateResponse": self._authenticate_response,
                "authenticateWithPassword": self._authenticate_with_password,
                "logout": self._data,  # sessions are not stored, so this only refuses an unknown one
            },
        }
        self._id = str(uuid.uuid5(uuid.NAMESPACE_URL, f"cmon-sim:{settings.address}"))

    @property
    def role(self) -> str:
        """What this controller calls itself: leader, follower or no-ha."""
        if self._elector is None or self.denies_ha:
            return "no-ha"
        leads = self.claims_leader or self._elector.is_leader
        return "leader" if leads else "follower"

    @property
    def suspended(self) -> list[str]:
        """The users who cannot log in, whatever their password."""
        if self.habits["suspends"] == "no":
            return []
        return [user for user, count in self._accounts.failures.items() if count >= FAILURES_THAT_SUSPEND]

    def operations(self, path: str) -> Operations:
        """The operations at this path, with or without the last slash; empty: none."""
        return self._paths.get(path.removesuffix("/"), {})

    async def reply(self, path: str, call: Call) -> Json:
        """The reply object, complete."""
        call.path = path
        operation = self.operations(path).get(call.operation, self._unknown)
        redirects = {"redirect": True, "redirect-logins": call.operation in self.operations(path)}
        redirected = redirects.get(self.habits["follower-login"]) and path.startswith("/v2/auth")
        reply = self.redirect(call) if redirected and self.role == "follower" else await operation(call)
        return {"controller_id": self._id} | reply

    def refusal(self, call: Call, status: str, text: str) -> Json:
        """A reply that something did not work."""
        return _stamped(call, request_status=status, error_string=text, request_path=call.path.strip("/").split("/"))

    def redirect(self, call: Call) -> Json:
        """Go to the leader: look for it among these."""
        settings = self._settings
        return _stamped(
            call,
            error_string="Redirect notification.",
            request_status="Redirect",
            status=self.habits["follower-word"],
            controllers={
                f"{settings.names[address]}:{settings.rpc_port}": self._entry(address)
                for address in settings.peers
            },
        )

    def no_controllers(self, call: Call) -> Json:
        """The table of a controller without HA."""
        return _stamped(call, total=0, controllers=[])

    async def _unknown(self, call: Call) -> Json:
        return self.refusal(call, "InvalidRequest", f"Operation '{call.operation}' is not known here.")

    def _identity(self, call: Call) -> Json:
        """What every kind of ping says."""
        known = self._accounts.user(call.cookie) is not None
        return _stamped(call, authenticated=known, package_name="cmon", package_version="1.9.8", rpc_version="2.0")

    async def _ping(self, call: Call) -> Json:
        habits, reply = self.habits, self._identity(call)
        if habits["ping"] == "unknown-operation":
            return await self._unknown(call)
        if habits["ping"] == "login" and not reply["authenticated"]:
            return self.refusal(call, "AuthRequired", "Authentication is required.")
        if self.role == "follower" and habits["follower-ping"] != "serve":
            reply = self.redirect(call)
            if habits["follower-ping"] == "bare-redirect":
                del reply["status"]
            return reply
        word = habits[f"{self.role}-word"]
        return reply if word == ABSENT or habits["ping"] == "no-role" else reply | {"controller_status": word}

    async def _info(self, call: Call) -> Json:
        pool_id = self.habits["pool-id"]
        if pool_id == ABSENT and not self.in_pool:
            return self._identity(call)
        if pool_id == "own" or (pool_id == "auto" and self.role == "no-ha" and not self.in_pool):
            pool_id = self._id
        elif pool_id in ("auto", ABSENT):
            pool_id = str(uuid.uuid5(uuid.NAMESPACE_URL, "cmon-sim:" + ",".join(sorted(self._settings.peers))))
        return self._identity(call) | {"pool_id": pool_id}

    async def _get_controllers(self, call: Call) -> Json:
        if self._accounts.user(call.cookie) is None:
            return self.refusal(call, "AuthRequired", "Authentication is required.")
        if self.role == "no-ha":
            return self.no_controllers(call)
        if self.role == "follower":
            return self.redirect(call)
        entries = [self._entry(address) for address in self._settings.peers]
        return _stamped(call, total=len(entries), controllers=entries)

    async def _authenticate(self, call: Call) -> Json:
        user = str(call.request.get("username") or call.request.get("user_name") or "")
        given = self._accounts.challenge(user)
        if given is None:
            return self._logged_in(call, user, None)
        call.new_cookie, challenge = given
        return _stamped(call, challenge=challenge)

    async def _authenticate_response(self, call: Call) -> Json:
        signature = str(call.request.get("signature", ""))
        user = self._accounts.challenged(call.cookie)
        return self._logged_in(call, user, await self._accounts.respond(call.cookie, signature))

    async def _authenticate_with_password(self, call: Call) -> Json:
        user, password = (str(call.request.get(k, "")) for k in ("user_name", "password"))
        session = self._accounts.password(user, password)
        if session and user not in self.suspended and self.habits["passwords"] == "one-time":
            self._accounts.set_password(user, f"{password}+")
        return self._logged_in(call, user, session)

    def _logged_in(self, call: Call, name: str, session: str | None) -> Json:
        if session is None or name in self.suspended:
            self.counters.failed_logins += 1
            self._accounts.failures[name] += 1
            return self.refusal(call, "AccessDenied", "The login was refused.")
        self.counters.logins += 1
        del self._accounts.failures[name]
        call.new_cookie = session
        return _stamped(call, user=_describe_user(name))

    async def _who_am_i(self, call: Call) -> Json:
        """With this request ccmgr 2.3.4 adopts the session that a browser has at the controller."""
        reply = await self._data(call)
        return _stamped(call, user=_describe_user(reply["asked_by"])) if reply["request_status"] == "Ok" else reply

    async def _data(self, call: Call) -> Json:
        """What a web UI shows: who answered stands for it."""
        if self._accounts.user(call.cookie) is None:
            return self.refusal(call, "AuthRequired", "Authentication is required.")
        if self.role == "follower":
            self.record("redirect", operation=call.operation)
            return self.redirect(call)
        user = self._accounts.user(call.cookie)
        return _stamped(call, answered_by=self._settings.name, asked_by=user, total=0, clusters=[])

    async def _list_clusters(self, call: Call) -> Json:
        """The request may name the `size` of the reply and the `seconds` that it takes, or say that it is `fatal`."""
        reply = await self._data(call)
        if reply["request_status"] != "Ok":
            return reply
        if "seconds" in call.request:
            await asyncio.sleep(float(call.request["seconds"]))
        if how := call.request.get("fatal"):
            self.counters.echoed.append(f"fatal {how}")
            if how == "crash":
                self._accounts.forget_sessions()
            raise HangUp(b"HTTP/1.1 200 OK\r\nContent-Length: 99\r\n\r\n{" if how == "truncate" else b"")
        return reply | {"hosts": _hosts(int(call.request["size"]))} if "size" in call.request else reply

    async def _create_job(self, call: Call) -> Json:
        """Records the job's `title`, and answers after the seconds that the request says it `takes`."""
        reply = await self._data(call)
        if reply["request_status"] == "Ok":
            self.record("job", title=call.request.get("title"), user=reply["asked_by"])
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(self._hurry.wait(), float(call.request.get("takes", 0)))
        return reply

    def finish_jobs(self) -> None:
        """Those that are waiting are answered now."""
        self._hurry.set()
        self._hurry = asyncio.Event()

    def _entry(self, address: str) -> Json:
        """A row of the controller table, as this node sees the other."""
        assert self._elector
        leader = self._settings.address if self.role == "leader" else self._elector.leader
        leads = address == leader
        seen = ONLINE if address in self._elector.online else OFFLINE
        return {
            "class_name": "CmonController",
            "owner_user_name": "system",
            "owner_group_name": "admins",
            "hostname": self._settings.names[address],
            "hoststatus": self.host_status.get(address, seen),
            "ip": address,
            "message": "Acting as leader." if leads else "Accepting heartbeats.",
            "port": self._settings.rpc_port,
            "role": "leader" if leads else "follower",
            "version": VERSION,
        }


@functools.lru_cache(maxsize=4)
def _hosts(size: int) -> list[Json]:
    """Rows of about 100 bytes each."""
    return [{"class_name": "CmonHost", "hostname": f"db{number}.example", "unique_id": str(uuid.uuid4())[:30]}
            for number in range(size // 100)]


def _describe_user(name: str) -> Json:
    return {"class_name": "CmonUser", "user_name": name, "origin": "CmonDb", "groups": []}


def _stamped(call: Call, **fields: object) -> Json:
    """The fields that every reply has, and these."""
    now = timestamp()
    reply = {
        "reply_received": now,
        "request_created": call.request.get("request_created", now),
        "request_id": call.request.get("request_id", 0),
        "request_processed": now,
        "request_status": "Ok",
    }
    return reply | fields
