package ringhold

import (
	"bytes"
	"encoding/binary"
	"math/bits"
)

// keyHash returns the place of a key on the ring. If the key has a {tag}, only the tag counts.
func keyHash(key []byte) uint64 {
	_, rest, _ := bytes.Cut(key, []byte("{"))
	if tag, _, closed := bytes.Cut(rest, []byte("}")); closed && len(tag) > 0 {
		return murmur3(tag)
	}
	return murmur3(key)
}

// shareTag tells whether all keys of a range have the same {tag}. That is false for a range without an end.
func shareTag(start, end []byte) bool {
	_, rest, _ := bytes.Cut(start, []byte("{"))
	tag, suffix, closed := bytes.Cut(rest, []byte("}"))
	if !closed || len(tag) == 0 || len(end) == 0 {
		return false
	}
	// The byte after "}" is "~", so this is the first key behind all that begin with the tag.
	limit := append(bytes.Clone(start[:len(start)-len(suffix)-1]), '~')
	return bytes.Compare(end, limit) <= 0
}

// murmur3 returns the first 64 bits of MurmurHash3 x64 128 with the seed 0, as the nodes compute them.
func murmur3(data []byte) uint64 {
	const c1, c2 = 0x87c37b91114253d5, 0x4cf5ad432745937f
	mix := func(block []byte) (first, second uint64) {
		return bits.RotateLeft64(binary.LittleEndian.Uint64(block)*c1, 31) * c2,
			bits.RotateLeft64(binary.LittleEndian.Uint64(block[8:])*c2, 33) * c1
	}
	finish := func(hash uint64) uint64 {
		hash = (hash ^ hash>>33) * 0xff51afd7ed558ccd
		hash = (hash ^ hash>>33) * 0xc4ceb9fe1a85ec53
		return hash ^ hash>>33
	}
	var h1, h2 uint64
	length := uint64(len(data))
	for ; len(data) >= 16; data = data[16:] {
		first, second := mix(data)
		h1 = (bits.RotateLeft64(h1^first, 27)+h2)*5 + 0x52dce729
		h2 = (bits.RotateLeft64(h2^second, 31)+h1)*5 + 0x38495ab5
	}
	var tail [16]byte
	copy(tail[:], data)
	first, second := mix(tail[:])
	h1, h2 = h1^first^length, h2^second^length
	h1 += h2
	h2 += h1
	return finish(h1) + finish(h2)
}
