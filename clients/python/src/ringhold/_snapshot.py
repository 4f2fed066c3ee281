"""A scan of one state of the cluster, which goes on in that state when its stream breaks."""

from ._calls import Calls
from ._errors import Error, Refused
from ._holdings import RELEASE_SECONDS, Holding
from ._nodes import Answers
from .v1 import kv_pb2 as wire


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
        self._holding = self._holding or Holding(self._calls, self._end)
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

    async def _end(self, calls: Calls) -> bool:
        """A node ends a snapshot when any range of it was read to the end, so we count a range of one key."""
        request = wire.CountRequest(keyspace=self._request.keyspace, snapshot=self._request.snapshot)
        request.start, request.end = self._first_key, self._first_key + b"\0"
        try:
            await calls.read("Count", request, wire.RangeStep)
        except Error:
            return False
        return True
