"""The hash that decides the shard of a key. It must equal `KeyHash` of the nodes."""

import struct

RING = 1 << 64
MASK = RING - 1
C1 = 0x87C37B91114253D5
C2 = 0x4CF5AD432745937F


def key_hash(key: bytes) -> int:
    """If the key has a `{tag}` that is not empty, only the tag counts."""
    tag, brace, _ = key.partition(b"{")[2].partition(b"}")
    return murmur3(tag if tag and brace else key)


def share_tag(start: bytes, end: bytes) -> bool:
    """Whether all keys of a range have the same `{tag}`. That is false for a range without an end."""
    before, _, rest = start.partition(b"{")
    tag, brace, _ = rest.partition(b"}")
    # The byte after "}" is "~", so the bound is the first key behind all that begin with the tag.
    return bool(tag and brace and end) and end <= before + b"{" + tag + b"~"


def murmur3(data: bytes) -> int:
    """The first 64 bits of MurmurHash3 x64 128, with the seed 0."""
    h1 = h2 = 0
    tail = len(data) & ~15
    for first, second in struct.iter_unpack("<QQ", data[:tail]):
        h1 = ((rotate(h1 ^ mix_first(first), 27) + h2) * 5 + 0x52DCE729) & MASK
        h2 = ((rotate(h2 ^ mix_second(second), 31) + h1) * 5 + 0x38495AB5) & MASK
    rest = int.from_bytes(data[tail:], "little")
    h1 ^= mix_first(rest & MASK) ^ len(data)
    h2 ^= mix_second(rest >> 64) ^ len(data)
    h1 = (h1 + h2) & MASK
    h2 = (h1 + h2) & MASK
    return (mix_final(h1) + mix_final(h2)) & MASK


def rotate(bits: int, by: int) -> int:
    return (bits << by | bits >> (64 - by)) & MASK


def mix_first(bits: int) -> int:
    return rotate(bits * C1 & MASK, 31) * C2 & MASK


def mix_second(bits: int) -> int:
    return rotate(bits * C2 & MASK, 33) * C1 & MASK


def mix_final(bits: int) -> int:
    bits = (bits ^ bits >> 33) * 0xFF51AFD7ED558CCD & MASK
    bits = (bits ^ bits >> 33) * 0xC4CEB9FE1A85EC53 & MASK
    return bits ^ bits >> 33
