"""A scan of one state of the cluster, which goes on in that state when its stream breaks."""

from collections.abc import AsyncGenerator
from contextlib import AsyncExitStack

from ._calls import Calls
from ._errors import Refused
from ._nodes import Answers
from .v1 import kv_pb2 as wire


async def snapshot_pages(calls: Calls, request: wire.ScanRequest) -> AsyncGenerator[wire.ScanPage, None]:
    """Unlike other scans it keeps its stream: the node ends the snapshot with the last page, even if we drop that."""
    stream = AsyncExitStack()
    answers: Answers | None = None

    async def attempt(until: float) -> bytes:
        nonlocal answers
        try:
            answers = answers or await stream.enter_async_context(calls.nodes.stream("Scan", request, until))
            return await answers.next(until - calls.runtime.now())
        except BaseException:
            answers = None
            await stream.aclose()
            raise

    request.snapshot = ""
    async with stream:
        while True:
            page = await calls.page_from(attempt)
            if not page.snapshot:
                raise Refused("SNAPSHOT_UNSUPPORTED", "the node is too old for snapshots; upgrade all nodes, or scan")
            yield page
            if not page.HasField("resume"):
                return
            request.snapshot = page.snapshot
            if request.reverse:
                request.end = page.resume
            else:
                request.start = page.resume
