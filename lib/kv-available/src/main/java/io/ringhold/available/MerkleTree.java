package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Murmur3;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// A hash tree over a replica's keys, which anti-entropy compares to find differences. Node 0 is
/// the root; the children of node n begin at 16n + 1.
///
/// A node is the XOR of the digests below it, so a write changes one path and reads no other key.
final class MerkleTree {
  private static final int FAN_OUT = 16;

  private final int leaves;
  private final int firstLeaf;
  private final long[] hashes;

  MerkleTree(int depth) {
    leaves = Math.powExact(FAN_OUT, depth);
    firstLeaf = (leaves - 1) / (FAN_OUT - 1);
    hashes = new long[firstLeaf + leaves];
  }

  /// Returns a key's leaf, from the low bits of its hash, because the high bits choose the shard.
  int leafOf(Bytes key) {
    return (int) Murmur3.hash64(key.array(), 0, key.length()) & (leaves - 1);
  }

  /// Returns the leaf number of a node, or a negative number for an inner node.
  int leafAt(int node) {
    return node - firstLeaf;
  }

  /// XORs a digest into a leaf and its ancestors, which adds the digest or removes it again.
  void toggle(int leaf, long digest) {
    for (int node = firstLeaf + leaf; node > 0; node = (node - 1) / FAN_OUT) {
      hashes[node] ^= digest;
    }
    hashes[0] ^= digest;
  }

  long root() {
    return hashes[0];
  }

  long hash(int node) {
    return hashes[node];
  }

  List<Long> children(int node) {
    int first = FAN_OUT * node + 1;
    return Arrays.stream(hashes, first, first + FAN_OUT).boxed().toList();
  }

  /// Calls `visitor` with the number and the peer's hash of each child of `node` whose hash
  /// differs. `theirs` has the peer's hashes of all these children.
  void forEachDiffering(int node, List<Long> theirs, BiConsumer<Integer, Long> visitor) {
    int first = FAN_OUT * node + 1;
    IntStream.range(first, first + FAN_OUT)
        .filter(child -> hashes[child] != theirs.get(child - first))
        .forEach(child -> visitor.accept(child, theirs.get(child - first)));
  }
}
