"""Time that passes only while there is nothing else to do, so that no load of the machine shows in a test."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import selectors
from collections.abc import Awaitable, Callable
from typing import Any


class Clock(selectors.SelectSelector):
    """A clock that jumps at once to the moment that is waited for."""

    def __init__(self) -> None:
        super().__init__()
        self.now = 0.0

    def select(self, timeout: float | None = None) -> Any:
        """Without a time-out it is a real event that the loop waits for."""
        if timeout is None:
            return super().select()
        self.now += max(timeout, 0)
        return super().select(0)


class Loop(asyncio.SelectorEventLoop):
    """An event loop that goes by such a clock."""

    def __init__(self) -> None:
        self._clock = Clock()
        super().__init__(self._clock)

    def time(self) -> float:
        """Seconds since the start of the loop."""
        return self._clock.now


def on_own_clock(test: Callable[[Any], Awaitable[None]]) -> Callable[[Any], None]:
    """Decorates a test that is a coroutine, in a class that is an ordinary TestCase."""
    @functools.wraps(test)
    def run(case: Any) -> None:
        with contextlib.closing(Loop()) as loop:
            try:
                loop.run_until_complete(test(case))
            finally:
                for task in asyncio.all_tasks(loop):
                    task.cancel()
                loop.run_until_complete(asyncio.sleep(0))

    return run
