"""Time that passes only when the client sleeps, or when a test says so."""

from collections.abc import Coroutine
from typing import Any

from ringhold._runtime import Threads, ThreadSignal


class Clock(Threads):
    def __init__(self) -> None:
        self.time = 0.0
        self.spawned: list[Coroutine[Any, Any, None]] = []

    def now(self) -> float:
        return self.time

    def time_ms(self) -> int:
        return int(self.time * 1000)

    def pass_time(self, seconds: float) -> None:
        self.time += seconds

    def signal(self) -> ThreadSignal:
        clock = self

        class Signal(ThreadSignal):
            async def within(self, seconds: float) -> None:
                clock.pass_time(0 if self.is_set() else seconds)

        return Signal()

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        self.spawned.append(work)
