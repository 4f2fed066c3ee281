package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The response of an AVAILABLE [Replica] to a [Request].
public sealed interface Reply {
  /// @param catchingUp see [Replica#isCatchingUp]
  record Ticket(long number, boolean catchingUp) implements Reply {}

  record State(Siblings siblings) implements Reply {}

  record Merged() implements Reply {}

  record Digest(long hash, VersionVector vector) implements Reply {}

  /// @param counter the replica has all its own writes up to this counter
  /// @param seen the writes, to any key, that it has or knows to be superseded
  /// @param root the root hash of its Merkle tree
  record Status(long counter, VersionVector seen, long root) implements Reply {}

  record Hashes(List<Long> children) implements Reply {}

  /// @param next the key with which the next page begins; null on the last
  record Page(Map<Bytes, Siblings> keys, @Nullable Bytes next) implements Reply {
    /// A page ends at about this size.
    public static final long BYTES = 256 << 10;
  }

  /// A page of the keys that were written or removed after a mark.
  ///
  /// @param next the key with which the next page begins; null on the last
  /// @param now the state of the replica that was read
  /// @param hasAllRemovals false if the replica may have forgotten keys that it removed since
  record Changes(
      List<Bytes> keys, @Nullable Bytes next, ChangePosition.Mark now, boolean hasAllRemovals)
      implements Reply {}

  /// The request was refused, and was not carried out.
  record Refused(Refusal refusal) implements Reply {}

  /// The request was not carried out, because one side must first learn the newer [ReplicaSet].
  record WrongEpoch(long epoch) implements Reply {}

  /// The request may have been carried out, or may yet be.
  record Unknown() implements Reply {}

  /// Returns the estimated size of the reply in memory and on the wire.
  default long bytes() {
    return 256
        + switch (this) {
          case State(var siblings) -> siblings.bytes();
          case Page(var keys, _) ->
              keys.entrySet().stream()
                  .mapToLong(one -> 256 + one.getKey().length() + one.getValue().bytes())
                  .sum();
          case Changes page -> page.keys().stream().mapToLong(key -> 16L + key.length()).sum();
          default -> 0;
        };
  }
}
