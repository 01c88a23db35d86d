"""Fakes for the time and threading modules. One thread runs at a time, and the clock jumps to the next one that is due."""

from __future__ import annotations

import math
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from types import SimpleNamespace


@dataclass(eq=False)
class Sleeper:
    due: float
    event: Event | None = None
    turn: threading.Semaphore = field(default_factory=lambda: threading.Semaphore(0))


class Clock:
    def __init__(self) -> None:
        self.now = 0.0  # seconds since the start
        self.suspended = 0.0  # seconds spent suspended, which the client's clock counts but timers don't
        self.paused_at = math.inf  # when the VM pauses for a minute, which only the wall clock counts
        self.interrupt_at = math.inf  # time of a Ctrl-C
        self.sleepers: list[Sleeper] = []

        self.time = SimpleNamespace(
            CLOCK_MONOTONIC=0, clock_gettime=lambda _: self.now + self.suspended, time=self.wall_time, sleep=self.sleep
        )
        self.threading = SimpleNamespace(
            Event=lambda: Event(self),
            Thread=lambda target, daemon: SimpleNamespace(start=lambda: self.after(0, target)),
        )

    def wall_time(self) -> float:
        return self.now + self.suspended + (60 if self.now >= self.paused_at else 0)

    def sleep(self, seconds: float, event: Event | None = None) -> None:
        is_main = threading.current_thread() is threading.main_thread()
        due = self.now + max(seconds, 1e-6)  # always advance, or a loop waiting out a rounding error would never end
        sleeper = Sleeper(min(due, self.interrupt_at) if is_main else due, event)
        self.sleepers.append(sleeper)
        self.wake_next()
        sleeper.turn.acquire()

        if is_main and self.now >= self.interrupt_at:
            self.interrupt_at = math.inf
            raise KeyboardInterrupt

    def after(self, seconds: float, target: Callable[[], object]) -> None:
        """Runs target in a new thread after a delay."""
        sleeper = Sleeper(self.now + seconds)
        self.sleepers.append(sleeper)

        def run() -> None:
            sleeper.turn.acquire()
            try:
                target()
            finally:
                self.wake_next()

        threading.Thread(target=run, daemon=True).start()

    def wake_next(self) -> None:
        first = min(self.sleepers, key=lambda sleeper: sleeper.due)
        self.sleepers.remove(first)
        self.now = max(self.now, first.due)
        first.turn.release()


class Event:
    def __init__(self, clock: Clock) -> None:
        self.clock = clock
        self.flag = False

    def is_set(self) -> bool:
        return self.flag

    def set(self) -> None:
        self.flag = True
        for sleeper in self.clock.sleepers:
            if sleeper.event is self:
                sleeper.due = self.clock.now

    def wait(self, seconds: float) -> bool:
        if not self.flag:
            self.clock.sleep(seconds, self)
        return self.flag
