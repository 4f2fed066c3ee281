"""All that differs between the blocking client and that for asyncio: how they wait.

The logic is written once, as coroutines. On `Threads` these block and never suspend, so `finish` runs them in the
caller's thread, without an event loop.
"""

import asyncio
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Coroutine
from contextlib import suppress
from typing import Any, TypeAlias, TypeVar, cast

import grpc
import grpc.aio

R = TypeVar("R")
# Both kinds of channel, and their calls, have the same methods but no common type.
Channel: TypeAlias = Any
Stream: TypeAlias = Any

OPTIONS = (
    ("grpc.max_receive_message_length", -1),
    ("grpc.max_metadata_size", 1 << 20),  # errors quote keys
    ("grpc.enable_http_proxy", 0),
    # A new channel connects at once, and perhaps to another address of its host name.
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.service_config", '{"loadBalancingConfig": [{"pick_first": {"shuffleAddressList": true}}]}'),
)


def finish(work: Coroutine[Any, Any, R]) -> R:
    try:
        work.send(None)
    except StopIteration as end:
        return cast(R, end.value)
    raise AssertionError("a blocking call has waited for an event loop")


class ThreadSignal(threading.Event):
    async def within(self, seconds: float) -> None:
        self.wait(seconds)


class TaskSignal(asyncio.Event):
    async def within(self, seconds: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(seconds):
                await self.wait()


class Runtime(ABC):
    def now(self) -> float:
        return time.monotonic()

    async def sleep(self, seconds: float) -> None:
        await self.signal().within(seconds)

    @abstractmethod
    def signal(self) -> ThreadSignal | TaskSignal: ...

    @abstractmethod
    def spawn(self, work: Coroutine[Any, Any, None]) -> None: ...

    @abstractmethod
    def channel(self, target: str, tls: grpc.ChannelCredentials | None) -> Channel: ...

    @abstractmethod
    async def result(self, returned: Any) -> Any:
        """The result of a method of a channel."""

    @abstractmethod
    async def read(self, stream: Stream, seconds: float) -> bytes | None:
        """The next message. None if the stream has ended, was cancelled, or was silent for that long."""


class Threads(Runtime):
    def signal(self) -> ThreadSignal:
        return ThreadSignal()

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        threading.Thread(target=finish, args=[work], name="ringhold", daemon=True).start()

    def channel(self, target: str, tls: grpc.ChannelCredentials | None) -> Channel:
        return grpc.secure_channel(target, tls, OPTIONS) if tls else grpc.insecure_channel(target, OPTIONS)

    async def result(self, returned: Any) -> Any:
        return returned

    async def read(self, stream: Stream, seconds: float) -> bytes | None:
        timer = threading.Timer(seconds, stream.cancel)
        timer.daemon = True
        timer.start()
        try:
            return next(stream, None)
        except grpc.RpcError:
            if stream.cancelled():
                return None
            raise
        finally:
            timer.cancel()


class Tasks(Runtime):
    def __init__(self) -> None:
        self._running: set[asyncio.Task[None]] = set()  # the loop has only weak references

    def signal(self) -> TaskSignal:
        return TaskSignal()

    def spawn(self, work: Coroutine[Any, Any, None]) -> None:
        task = asyncio.create_task(work)
        self._running.add(task)
        task.add_done_callback(self._running.discard)

    def channel(self, target: str, tls: grpc.ChannelCredentials | None) -> Channel:
        return grpc.aio.secure_channel(target, tls, OPTIONS) if tls else grpc.aio.insecure_channel(target, OPTIONS)

    async def result(self, returned: Any) -> Any:
        return await returned

    async def read(self, stream: Stream, seconds: float) -> bytes | None:
        # In a task of its own, or a cancelled stream would look like a cancelled caller.
        reading = asyncio.create_task(stream.read())
        try:
            await asyncio.wait([reading], timeout=seconds)
            message = reading.result() if reading.done() and not reading.cancelled() else None
            return message if isinstance(message, bytes) else None
        finally:
            reading.cancel()
