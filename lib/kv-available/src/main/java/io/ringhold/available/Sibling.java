package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// One of the concurrent versions of a key: a value or tombstone that no write has superseded.
public sealed interface Sibling {
  Dot dot();

  /// Returns the write's time: the coordinator's clock, raised above the times of the key's earlier
  /// versions. Only the last-write-wins policy uses it to resolve conflicts.
  long timeMs();

  /// A value, an element of a set, or the sum of one actor's increments.
  record Value(Dot dot, long timeMs, Bytes bytes) implements Sibling {}

  /// A delete. It has a dot like any write, so that replicas can confirm that they have it.
  ///
  /// @param element of a set; null for the whole key
  /// @param observed in a set, the adds that it removes. They may reach a replica after it
  record Tombstone(Dot dot, long timeMs, @Nullable Bytes element, VersionVector observed)
      implements Sibling {
    boolean removes(Value value) {
      return (element == null || element.equals(value.bytes())) && observed.covers(value.dot());
    }
  }
}
