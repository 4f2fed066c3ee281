"""Scans and counts of one state of the cluster, which go on in that state when a connection breaks."""

from copy import copy
from functools import partial

from ._calls import Calls
from ._errors import Error, Refused
from ._holdings import RELEASE_SECONDS, Holding
from ._nodes import Answers
from .v1 import kv_pb2 as wire

COUNT_RUNS_MAX = 3


class Snapshot:
    """Unlike other scans it keeps its stream: the node ends the snapshot with the last page, even if we drop that."""

    def __init__(self, calls: Calls, request: wire.ScanRequest) -> None:
        self.has_more = True
        self._calls = calls.together()
        self._request = request
        self._request.snapshot = ""
        self._first_key = request.start
        self._answers: Answers | None = None
        self._holding: Holding | None = None

    async def page(self) -> wire.ScanPage:
        page = await self._calls.page_from(self._attempt)
        if not page.snapshot:
            raise Refused("SNAPSHOT_UNSUPPORTED", "the node is too old for snapshots; upgrade all nodes, or scan")
        self._request.snapshot = page.snapshot
        self._holding = self._holding or Holding(self._calls, partial(end, self._request, self._first_key))
        self.has_more = page.HasField("resume")
        if not self.has_more:
            self._holding.forget()
        elif self._request.reverse:
            self._request.end = page.resume
        else:
            self._request.start = page.resume
        return page

    async def aclose(self) -> None:
        self._drop()
        if self._holding:
            await self._holding.release(min(RELEASE_SECONDS, self._calls.timeout))

    async def _attempt(self, until: float) -> bytes:
        try:
            self._answers = self._answers or await self._calls.stream("Scan", self._request, until)
            return await self._answers.next(until - self._calls.runtime.now())
        except BaseException:
            self._drop()
            raise

    def _drop(self) -> None:
        if self._answers:
            self._answers.close()
            self._answers = None


async def count(calls: Calls, first: wire.CountRequest) -> int:
    """If the snapshot of the count ends, it begins again with a new one."""
    for _ in range(COUNT_RUNS_MAX - 1):
        try:
            return await count_once(calls, copy(first))
        except Error as error:
            if error.reason != "SNAPSHOT_ENDED":
                raise
    return await count_once(calls, first)


async def count_once(calls: Calls, request: wire.CountRequest) -> int:
    keys = 0
    holding: Holding | None = None
    try:
        while True:
            step = await calls.read("Count", request, wire.RangeStep)
            keys += step.keys
            if not step.HasField("resume"):
                if holding:
                    holding.forget()
                return keys
            if step.snapshot:
                request.snapshot = step.snapshot
                holding = holding or Holding(calls, partial(end, request, request.start))
            request.start = step.resume
    finally:
        if holding:
            await holding.release(min(RELEASE_SECONDS, calls.timeout))


async def end(reader: wire.ScanRequest | wire.CountRequest, key: bytes, calls: Calls) -> bool:
    """A node ends a snapshot when any range of it was read to the end, so we count a range of one key."""
    request = wire.CountRequest(keyspace=reader.keyspace, snapshot=reader.snapshot, start=key, end=key + b"\0")
    try:
        await calls.read("Count", request, wire.RangeStep)
    except Error:
        return False
    return True
