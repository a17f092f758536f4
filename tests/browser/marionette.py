"""Firefox, driven by its built-in protocol Marionette, so that the package firefox-esr is all that it needs."""

import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from typing import Any

from webdriver import LIMIT, WebDriverError, wait_until

PORT = 2828
PREFERENCES = {
    "marionette.port": PORT,
    # It asks nobody but the pages' servers.
    "network.captive-portal-service.enabled": False,
    "network.connectivity-service.enabled": False,
    "network.proxy.type": 0,
    "network.trr.mode": 5,
}


class Firefox:
    """A session of Marionette. The methods are those of webdriver.Browser."""

    def __init__(self, connection: socket.socket) -> None:
        self._stream = connection.makefile("rwb")
        self._receive()
        self._command("NewSession", acceptInsecureCerts=True, timeouts={"script": LIMIT * 1000})

    def _receive(self) -> Any:
        """Reads one message, which is its length, a colon and JSON."""
        length = b""
        while (byte := self._stream.read(1)) != b":":
            if not byte:
                raise ConnectionError("Firefox has ended")
            length += byte
        return json.loads(self._stream.read(int(length)))

    def _command(self, name: str, **parameters: Any) -> Any:
        message = json.dumps([0, 1, f"WebDriver:{name}", parameters]).encode()
        self._stream.write(b"%d:%s" % (len(message), message))
        self._stream.flush()
        _, _, error, result = self._receive()
        if error:
            raise WebDriverError(f"{error['error']}: {error['message'][:300]}")
        return result.get("value")

    def open(self, url: str) -> None:
        """Loads the page, to its end."""
        self._command("Navigate", url=url)

    def run(self, script: str, *arguments: Any) -> Any:
        """Runs the body of a function in the page, and returns its result. A promise is waited for."""
        return self._command("ExecuteScript", script=script, args=list(arguments))


def _connect() -> Any:
    with contextlib.suppress(ConnectionRefusedError):
        return socket.create_connection(("127.0.0.1", PORT), timeout=2 * LIMIT)
    return None


@contextlib.contextmanager
def firefox(*prefix: str) -> Iterator[Firefox]:
    """Runs a Firefox with a new profile, behind the command `prefix`."""
    with tempfile.TemporaryDirectory(dir=os.getcwd()) as profile:
        lines = (f"user_pref({json.dumps(name)}, {json.dumps(value)});\n" for name, value in PREFERENCES.items())
        pathlib.Path(profile, "user.js").write_text("".join(lines))
        command = [*prefix, "env", f"HOME={profile}", "firefox-esr", "--headless", "--marionette", "--profile", profile]
        output = subprocess.DEVNULL
        with subprocess.Popen(command, stdout=output, stderr=output, start_new_session=True) as process:
            try:
                with wait_until("Firefox listens", _connect) as connection:
                    yield Firefox(connection)
            finally:
                os.killpg(process.pid, signal.SIGKILL)
