"""Rounds of faults, each healed and followed by calm; and the closing report."""

import asyncio
import gc
import os
import sys
from collections import Counter
from collections.abc import Coroutine, Iterable
from statistics import median
from typing import Any

from . import client, jobs, lab, status, user
from .actions import ACTIONS, NotHealed
from .faults import Breaker
from .history import NODES, History, Reply, now
from .invariants import HEALS, RULES, Judge, Violation, shown
from .oracle import ok_deadline
from .schedule import Step
from .watch import Journal, Watches

CALM = 1000.0  # ms for which all must be well
SETTLED = 4000.0  # ms after the last heal: a node that misses the active one takes over after up to 2.7 s
POLL = 0.1
MARGIN = 2000.0  # ms before and after a violation that are printed
ROWS = 80  # at either end of what is printed
PRINTED = 3  # violations of a rule printed with what happened around them


class Run:
    """One run of the nemesis on the lab that is up."""

    def __init__(self, seed: str, minutes: float, first_round: int, rounds: Iterable[list[Step]], follow: bool) -> None:
        self.seed = seed
        self.rounds = rounds
        self.follow = follow
        self.minutes = minutes
        self.number = first_round
        self.history = History()
        self.watches = Watches(self.history)
        self.breaker = Breaker(self.history, self.watches)
        self.journal = Journal(self.history)
        self.judge = Judge(self.history, self.watches.census, follow)
        self.violations: list[Violation] = []
        self.calm_at = now()  # when the last wait for calm ended

    async def whole(self) -> int:
        """The status to exit with."""
        os.nice(-10)  # who measures must not be late
        await self.breaker.probe()
        running = [asyncio.create_task(one) for one in (self.watches.run(), *self._clients())]
        try:
            if await self._calm(now()):
                await self._rounds()
        finally:
            for task in running:
                task.cancel()
            for ending in await asyncio.gather(*running, return_exceptions=True):
                if isinstance(ending, Exception):  # nothing can be concluded from an observer that has died
                    raise ending
        self._take(self.judge.leaks())
        self._take(self.judge.jobs())
        if self.follow and not any(job.answered_for for job in self.history.jobs):
            self._take([Violation("once", now(), now(), "no job was carried out at all")])
        return self._report()

    def _clients(self) -> list[Coroutine[Any, Any, None]]:
        asking = [client.ask_on(question, self.history) for question in client.questions(self.follow)]
        asking.append(status.ask_on(self.history))
        if not self.follow:
            return [*asking, client.stay(self.history)]
        person = user.User(self.history)
        operators = jobs.Operators(self.history)
        return [*asking, client.ask_on(user.QUESTION, self.history, person.ask), person.stay(), operators.work()]

    async def _rounds(self) -> None:
        end = now() + self.minutes * 60000
        for steps in self.rounds:
            gc.collect()
            gc.freeze()  # the history only grows: not to be looked through again
            if not await self._round(steps) or now() >= end:
                return
            self.number += 1

    async def _round(self, steps: list[Step]) -> bool:
        """False when the lab is not as before, so that nothing that follows could be concluded from it."""
        self._say(f"round {self.number}: {'; '.join(str(step) for step in steps)}")
        begin, calm_before = now(), self.calm_at
        await asyncio.gather(*(self._step(begin, step) for step in steps))
        try:
            await self._sweep()
        except NotHealed as error:
            self._take([Violation("heals", now(), now(), str(error))])
        healed = now()
        self.history.mark("all is healed")
        calm = await self._calm(healed)
        await self._status_ok(ok_deadline(self.history, healed))
        well = calm and await self._well()
        self.watches.census.weigh()
        await self.journal.read()
        self._take(self.judge.round_over((calm_before - CALM, self.calm_at), healed))
        self._take(self.judge.status_over((calm_before, self.calm_at), healed))
        self._say(f"round {self.number} is over, {(self.calm_at - healed) / 1000:.1f} s after the heal")
        return well

    async def _step(self, begin: float, step: Step) -> None:
        await self._until(begin + step.start)
        fault = await self.breaker.inject(step)
        self._say(f"  {fault}")
        await self._until(fault.done + step.hold)
        try:
            await self.breaker.heal(fault, final=False)
        except NotHealed as error:
            fault.note = f"{fault.note} first try of undoing it: {error}".strip()
            fault.healing = fault.healed = float("inf")

    async def _sweep(self) -> None:
        """Undoes what is left, in an order in which each can work."""
        left = [fault for fault in self.history.faults if fault.active]
        for fault in sorted(left, key=lambda fault: ACTIONS[fault.kind].order):
            await self.breaker.heal(fault)

    async def _until(self, moment: float) -> None:
        """Time passes, everybody watches."""
        await asyncio.sleep(max(0.0, (moment - now()) / 1000))

    # Calm

    async def _calm(self, since: float) -> bool:
        end = now() + HEALS * 1000
        while (why := self._unrest(since)) and now() < end:
            await asyncio.sleep(POLL)
        self.calm_at = now()
        if why:
            self._take([Violation("heals", since, now(), f"no calm within {HEALS:.0f} s: {why}")])
            await self._well(0)
            await self._show_views()
        return not why

    async def _status_ok(self, end: float) -> None:
        """Waits until a status that was asked for after the calm is OK, or until it is too late for that."""
        while not any(one.start > end or (one.start > self.calm_at and one.ok) for one in self.history.reports[-1:]):
            if now() > end + status.LIMIT * 1000:
                return
            await asyncio.sleep(POLL)

    def _unrest(self, since: float) -> str:
        """What is not as it should be for the last second; "" for nothing."""
        if now() - since < SETTLED:
            return "not long enough"
        leader = self.watches.leader()
        if not leader:
            return "there is no leader"
        if [watch.has for watch in self.watches.vips.values()].count(True) != 1:
            return f"the VIP is on: {' '.join(node for node in NODES if self.watches.vips[node].has) or 'no node'}"
        recent = self._recent(now() - CALM)
        for name in client.names(self.follow):
            if trouble := _trouble(name, recent.get(name, []), leader):
                return trouble
        return ""

    def _recent(self, since: float) -> dict[str, list[Reply]]:
        found: dict[str, list[Reply]] = {}
        for one in reversed(self.history.replies):
            if one.end < since:
                break
            if one.start >= since:
                found.setdefault(one.client, []).append(one)
        return found

    async def _well(self, within: float = HEALS) -> bool:
        """By the product's own word, on every node."""
        end = now() + within * 1000
        while True:
            outcomes = await asyncio.gather(*(lab.execute(node, "cmonha-ui", "status", limit=20) for node in NODES))
            bad = [f"{node}: {outcome.output.strip()}" for node, outcome in zip(NODES, outcomes) if outcome.status]
            if not bad:
                return True
            if now() > end:
                words = "\n".join(bad)
                self._take([Violation("heals", now(), now(), f"`cmonha-ui status` is not well: {words}")])
                return False
            await asyncio.sleep(POLL)

    async def _show_views(self) -> None:
        """How each node's HAProxy and keepalived see it, for whoever looks for the cause."""
        for node in NODES:
            outcome = await lab.execute(node, "cat", "/run/cmonha-ui/watch.json", limit=20)
            self._say(f"{node}: {outcome.output.strip()}")

    # Words

    def _say(self, text: str) -> None:
        print(f"[{(now() - self.history.began) / 1000:7.1f}] {text}", flush=True)

    def _take(self, violations: Any) -> None:
        for violation in violations:
            self.violations.append(violation)
            same = sum(one.rule == violation.rule for one in self.violations)
            where = f"(seed {self.seed}, round {self.number})"
            self._say(f'VIOLATION of "{violation.rule}": {violation.text} {where}')
            if same <= PRINTED and violation.rule not in ("leaks", "floods"):
                self._print_around(violation)

    def _print_around(self, violation: Violation) -> None:
        rows = list(self.history.around(violation.start - MARGIN, violation.end + MARGIN))
        for row in rows[:ROWS] + [f"... {len(rows) - 2 * ROWS} rows ..."] * (len(rows) > 2 * ROWS):
            print(f"    {row}")
        for row in rows[max(ROWS, len(rows) - ROWS) :]:
            print(f"    {row}")

    def _report(self) -> int:
        self._report_counts()
        broken = Counter(violation.rule for violation in self.violations)
        for rule, promise in RULES.items():
            verdict = f"not ok - {rule} ({broken[rule]} violations)" if broken[rule] else f"ok - {rule}"
            print(f"{verdict}: {promise}")
            # The summary of `make check-all` shows only the lines next to a failed point.
            for violation in [one for one in self.violations if one.rule == rule][:PRINTED]:
                print(f"    {violation.text}")
        print(f"seed {self.seed}, rounds up to {self.number}, {self._minutes():.1f} minutes")
        return 1 if self.violations else 0

    def _report_counts(self) -> None:
        faults = Counter(fault.kind for fault in self.history.faults if fault.had_effect)
        print(f"\nfaults: {_counted(faults)} ({sum(faults.values())}; {self._without_effect()} more had no effect)")
        for name in client.names(self.follow) + ["login"] * self.follow:
            outcomes = Counter(_outcome(one) for one in self.history.replies if one.client == name)
            print(f"{name}: {_counted(outcomes)}")
        ends = Counter(job.outcome + " after a repetition" * (job.tries > 1) for job in self.history.jobs)
        print(f"jobs: {_counted(ends)}")
        recoveries = self.judge.recoveries or [0.0]
        print(f"served again after the last heal with a leader known: median {median(recoveries):.0f} ms, "
              f"worst {max(recoveries):.0f} ms, n = {len(self.judge.recoveries)}")
        lengths, silences = zip(*self.judge.outages or [(0.0, 0.0)])
        print(f"outages: {len(self.judge.outages)}, the longest {max(lengths):.0f} ms; "
              f"most of one with no cause named: {max(silences):.0f} ms")
        print(f"most in calm moments: {'; '.join(self.judge.sizes())}")
        print("most lines in a minute: {} of {}".format(*self.judge.most_lines))
        print(f"the program itself was late by {self.watches.lag:.0f} ms at worst")
        print(f"faults that lasted alone for longer than the limit of a promise: {_counted(self.judge.judged)}")

    def _minutes(self) -> float:
        return (now() - self.history.began) / 60000

    def _without_effect(self) -> int:
        return sum(not fault.had_effect for fault in self.history.faults)


def _trouble(name: str, replies: list[Reply], leader: str) -> str:
    """What this client saw of late that is not right."""
    if len(replies) < 5:
        return f"{name} hears nothing"
    for one in replies:
        expected = leader
        if name.endswith(":9201") and not name.startswith(leader):
            if (one.outcome, one.word) == ("503", "follower/follower"):
                continue
            return f"{name}: {one}"
        if shown(one) != expected:
            return f"{name}: {one}, but {leader} leads"
    return ""


def _outcome(one: Reply) -> str:
    if one.client.endswith(":9201"):
        return " ".join(filter(None, (one.outcome, one.word.partition("/")[2])))
    return f"{one.outcome} {one.word}".strip()


def _counted(counter: Counter[str]) -> str:
    return ", ".join(f"{name} {count}" for name, count in counter.most_common()) or "none"


def main_loop(work: Coroutine[Any, Any, int]) -> int:
    """The event loop with what a person may do to it."""
    try:
        return asyncio.run(work)
    except KeyboardInterrupt:
        print("interrupted", file=sys.stderr)
        return 130
