"""Keys belong to the same shards as on the nodes."""

import pytest

from ringhold._hash import key_hash
from ringhold._shard_map import ShardMap
from ringhold.v1 import kv_pb2 as wire

# From kv-ring: KeyHash.of, and the shard in Sharding.equal(3) and in Sharding.equal(2).split(0, 1L << 62).
VECTORS = [
    ("", 0x0000000000000000, 0, 0),
    ("a", 0x85555565F6597889, 1, 1),
    ("b", 0x7A98A957B1D3D1EE, 1, 2),
    ("c", 0x8E38DF6C4A1F74D7, 1, 1),
    ("12345678", 0x3B4A640638B1419C, 0, 0),
    ("123456789", 0x3C84645EDB66CCA4, 0, 0),
    ("fifteen bytes..", 0xCE2DAFEDB0C29697, 2, 1),
    ("sixteen bytes...", 0x68CB0AD8AA3A1E62, 1, 2),
    ("seventeen bytes..", 0x5B03893EFDA7768B, 1, 2),
    ("ключ/é/ключ/é/ключ/é/ключ", 0xD664BD20A637AA94, 2, 1),
    ("x{a}y", 0x85555565F6597889, 1, 1),
    ("{a}{b}", 0x85555565F6597889, 1, 1),
    ("{{a}}", 0x1A5CE5CD5B60CB1C, 0, 0),
    ("x}{a}", 0x85555565F6597889, 1, 1),
    ("{}{a}", 0x8E89D102B0E0658A, 1, 1),
    ("{a", 0x1A5CE5CD5B60CB1C, 0, 0),
]


def told(leaders: str, *, term: int = 1, epoch: int = 1, starts: tuple[int, ...] = ()) -> wire.ClusterMapResponse:
    answer = wire.ClusterMapResponse(epoch=epoch, arc_starts=starts)
    for name in "012":
        answer.nodes.add(name=name, address=f"n{name}:1")
    for leader in leaders:
        answer.shards.add(replicas=list("012"), leader=leader.strip(), term=term)
    return answer


def candidates(key: str, *answers: wire.ClusterMapResponse) -> list[str]:
    known = ShardMap()
    for answer in answers:
        known.learn(answer)
    return known.candidates(key.encode())


def led_by(leader: int) -> list[str]:
    return [f"n{leader}:1"] + [f"n{other}:1" for other in range(3) if other != leader]


@pytest.mark.parametrize(("key", "hashed", "equal", "split"), VECTORS)
def test_hashes_and_shards_are_those_of_java(key: str, hashed: int, equal: int, split: int) -> None:
    assert key_hash(key.encode()) == hashed
    assert candidates(key, told("012")) == led_by(equal)
    assert candidates(key, told("012", starts=(0, 1 << 63, 1 << 62))) == led_by(split)


def test_one_shard_needs_no_hash(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr("ringhold._shard_map.key_hash")
    assert candidates("a", told("2")) == led_by(2)


@pytest.mark.parametrize("later", [told("00", term=0), told("0", epoch=0), told("   ", epoch=2)])
def test_a_node_that_knows_less_takes_no_leader_back(later: wire.ClusterMapResponse) -> None:
    assert candidates("a", told("01"), later) == led_by(1)


def test_a_guess_counts_only_while_no_leader_is_known() -> None:
    guess = told(" ", term=0)
    guess.shards[0].guessed_leader = "2"
    assert candidates("a", guess) == led_by(2)
    assert candidates("a", told("1"), guess) == led_by(1)
