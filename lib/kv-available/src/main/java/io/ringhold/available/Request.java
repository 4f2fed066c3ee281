package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.Map;

/// An RPC request to an AVAILABLE [Replica]. It may be lost, come late, or come twice.
public sealed interface Request {
  /// For a [Reply.Ticket].
  ///
  /// @param removes see [Change#removes]
  record Reserve(boolean removes) implements Request {}

  /// Gives a change its dot. It is the only request that must not be carried out twice, so it
  /// spends a ticket. For a [Reply.State].
  record Issue(long ticket, Bytes key, Change change, long nowMs) implements Request {}

  /// A write that has its dot, a hint, or a read repair. For a [Reply.Merged].
  record Merge(Bytes key, Siblings siblings) implements Request {}

  /// For a [Reply.State].
  record Get(Bytes key) implements Request {}

  /// For a [Reply.Digest].
  record GetDigest(Bytes key) implements Request {}

  /// Begins a round of anti-entropy. For a [Reply.Status].
  record GetStatus() implements Request {}

  /// For the [Reply.Hashes] of the children of a node of the Merkle tree.
  record GetHashes(int node) implements Request {}

  /// For a [Reply.Page] of the keys of a leaf, from one on, whose digests differ from the asker's.
  record GetPage(int leaf, Bytes from, Map<Bytes, Long> digests) implements Request {}

  /// For a [Reply.Page] with the first keys of a range, deleted ones included.
  record GetRange(Range range, int keysMax) implements Request {}

  /// About what it takes in memory and on the wire.
  default long bytes() {
    return 64
        + switch (this) {
          case Issue(_, var key, var change, _) -> key.length() + change.bytes();
          case Merge(var key, var siblings) -> key.length() + siblings.bytes();
          case Get(var key) -> key.length();
          case GetDigest(var key) -> key.length();
          case GetPage page ->
              page.digests().keySet().stream().mapToLong(key -> 16L + key.length()).sum();
          case GetRange(var range, _) -> 2L * range.keys().from().length();
          case Reserve _, GetStatus _, GetHashes _ -> 0;
        };
  }
}
