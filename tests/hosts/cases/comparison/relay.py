"""Passes TCP connections on, and cuts them on command."""

from __future__ import annotations

import contextlib
import select
import socket
import threading

QUIET_SECONDS = 0.3  # what HAProxy has sent before a fault still reaches the client


class Relay:
    def __init__(self, target: tuple[str, int]) -> None:
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._must_cut, self._has_cut = threading.Event(), threading.Event()
        self.port: int = self._listener.getsockname()[1]
        threading.Thread(target=self._serve, daemon=True).start()

    def cut(self) -> None:
        """Returns when the present connection is closed. Later ones pass."""
        self._must_cut.set()
        self._has_cut.wait()

    def close(self) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _serve(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                with self._listener.accept()[0] as near, socket.create_connection(self._target) as far:
                    # A side that closes with unread data resets its connection. The next one must still pass.
                    with contextlib.suppress(ConnectionError):
                        self._copy({near: far, far: near})
                if self._must_cut.is_set():
                    self._must_cut.clear()
                    self._has_cut.set()

    def _copy(self, other: dict[socket.socket, socket.socket]) -> None:
        while True:
            is_last = self._must_cut.is_set()
            ready = select.select(list(other), [], [], QUIET_SECONDS)[0]
            if is_last and not ready:
                return
            for each in ready:
                if not (data := each.recv(65536)):
                    return
                other[each].sendall(data)
