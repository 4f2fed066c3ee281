"""Decides which cluster is meant, and which of its addresses the client tries next. It makes no calls itself."""

from collections import deque
from collections.abc import Sequence

from ._settings import ENDPOINT
from .v1 import kv_pb2 as wire

# Even a failure that takes no time counts, or an endpoint that refuses connections would never be left.
FAILURE_SECONDS_MIN = 0.25
FAILURE_SECONDS_MAX = 3.0


class Directory:
    """The user has named the endpoints. The members are the other addresses in the map of their cluster."""

    def __init__(self, endpoints: Sequence[str], first: int) -> None:
        """`first` chooses the address to turn to once the cluster is known, so that clients spread over the nodes."""
        self.cluster = ""
        self._first = first
        self._endpoints = deque(dict.fromkeys(endpoints))
        self._members: deque[str] = deque()
        # These endpoints have answered for our cluster at some time.
        self._confirmed: set[str] = set()
        # Since an endpoint last answered for our cluster, these have answered for another one, or not at all.
        self._foreign: set[str] = set()
        self._silent: set[str] = set()
        # These of the foreign ones have answered for a recovery of our cluster.
        self._recovered: set[str] = set()
        # These count the failures since the last call that succeeded.
        self._endpoint_failures = 0
        self._seconds_for_members = 0.0

    def is_endpoint(self, address: str) -> bool:
        return address in self._endpoints

    def next(self) -> str:
        """Members get only as much time as the endpoints have lost, because a firewall may hide all of them."""
        endpoints_fail = self._endpoint_failures >= len(self._endpoints)
        has_time = self._seconds_for_members > FAILURE_SECONDS_MIN
        may_change = self._foreign & self._confirmed
        addresses = (
            self._members if self._members and endpoints_fail and has_time and not may_change else self._endpoints
        )
        addresses.rotate(-1)
        return addresses[-1]

    def preferred(self, address: str, answer: wire.ClusterMapResponse) -> str:
        """The endpoint to stay with, given a map that is about to be admitted. Only the first map can change it."""
        if self._confirmed:
            return address
        # Without an id, only the map can show that another endpoint belongs to the same cluster.
        eligible = set(self._endpoints if answer.cluster_id else (node.address for node in answer.nodes))
        eligible -= self._silent | {address}
        choices = [address, *(endpoint for endpoint in self._endpoints if endpoint in eligible)]
        return choices[self._first % len(choices)]

    def turned_to(self, endpoint: str) -> None:
        """If that endpoint fails, all the others are tried before it."""
        self._endpoints.rotate(-1 - self._endpoints.index(endpoint))

    def succeeded(self) -> None:
        self._endpoint_failures, self._seconds_for_members = 0, 0

    def failed(self, address: str, seconds: float, *, has_answered: bool) -> None:
        seconds = min(max(seconds, FAILURE_SECONDS_MIN), FAILURE_SECONDS_MAX)
        if not self.is_endpoint(address):
            self._seconds_for_members -= seconds
            return
        self._endpoint_failures += 1
        self._seconds_for_members = min(self._seconds_for_members + seconds, FAILURE_SECONDS_MAX)
        if not has_answered:
            self._silent.add(address)

    def admit(self, address: str, answer: wire.ClusterMapResponse, recovered_from: str = "") -> bool:
        """Takes note of the map that came from the address, and tells whether requests may go there.

        `recovered_from` is an id that the map's cluster says it had before a recovery.
        """
        if self.is_endpoint(address):
            if self.cluster and answer.cluster_id not in ("", self.cluster):
                self._foreign.add(address)
                if recovered_from != self.cluster:
                    self._recovered.discard(address)
                    return False
                self._recovered.add(address)
                if not self._endpoints_have_moved():
                    return False
                self._confirmed.clear()
            self.cluster = answer.cluster_id or self.cluster
            self._confirmed.add(address)
            self._foreign.clear()
            self._silent.clear()
            self._recovered.clear()
        elif answer.cluster_id != self.cluster:
            return False
        self._learn_members(answer)
        return True

    def is_displaced(self) -> bool:
        """Whether the endpoints have left for a cluster that is no recovery of ours."""
        return not self._recovered and self._endpoints_have_moved()

    def _endpoints_have_moved(self) -> bool:
        """An endpoint that never led to our cluster may be a mistake, so it does not decide while others are down."""
        endpoints = set(self._endpoints)
        all_were_asked = self._foreign | self._silent == endpoints
        return self._foreign == endpoints or (all_were_asked and bool(self._foreign & self._confirmed))

    def _learn_members(self, answer: wire.ClusterMapResponse) -> None:
        # An older node gives no id. Then nothing would show that a member's address leads to another cluster.
        listed = answer.nodes if answer.cluster_id else ()
        members = {node.address for node in listed if ENDPOINT.fullmatch(node.address)} - set(self._endpoints)
        if members != set(self._members):
            self._members = deque(sorted(members))
            self._members.rotate(-self._first)
