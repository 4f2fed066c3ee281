package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;

/// An RPC request to an AVAILABLE [Replica]. It may be lost, come late, or come twice.
public sealed interface Request {
  /// Asks for a [Reply.Ticket], which allows one [Issue]. `removes` is [Change#removes].
  record Reserve(boolean removes) implements Request {}

  /// Applies a change under a new dot, and is answered by a [Reply.State]. It is the only request
  /// that must not be carried out twice, so it spends a ticket.
  record Issue(long ticket, Bytes key, Change change, long nowMs) implements Request {}

  /// Merges the siblings of a write, hint or read repair into a key. The reply is [Reply.Merged].
  record Merge(Bytes key, Siblings siblings) implements Request {}

  /// Asks for the siblings of a key, as a [Reply.State].
  record Get(Bytes key) implements Request {}

  /// Asks for the hash and version vector of a key's siblings, as a [Reply.Digest].
  record GetDigest(Bytes key) implements Request {}

  /// Asks for the replica's [Reply.Status], to begin a round of anti-entropy.
  record GetStatus() implements Request {}

  /// Asks for the [Reply.Hashes] of the children of a node of the Merkle tree.
  record GetHashes(int node) implements Request {}

  /// Asks for a [Reply.Page] of a leaf's keys, starting at `from`, whose digests differ from these.
  record GetPage(int leaf, Bytes from, Map<Bytes, Long> digests) implements Request {}

  /// Asks for a [Reply.Page] with the first keys of a range, deleted ones included.
  record GetRange(Range range, int keysMax) implements Request {}

  /// Asks for the [Reply.Changes] after a mark of the replica, starting at the key `from`.
  record GetChanges(ChangePosition.Mark after, Bytes from) implements Request {}

  /// Asks for a [Reply.Page] with the first of these ascending keys, absent ones included.
  record GetKeys(List<Bytes> keys) implements Request {}

  /// Returns the estimated size of the request in memory and on the wire.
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
          case GetChanges(_, var from) -> from.length();
          case GetKeys(var keys) -> keys.stream().mapToLong(key -> 16L + key.length()).sum();
          case Reserve _, GetStatus _, GetHashes _ -> 0;
        };
  }
}
