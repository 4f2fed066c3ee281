package io.ringhold.server.routing;

import io.ringhold.ring.Arc;
import java.util.List;
import java.util.Set;

/// The steps that pin and release one shard's read view for a snapshot, in order (ADR 37).
public sealed interface PinStep {
  /// The first step, which goes to the shard's leader. All others go to the node that answers it.
  record Ready() implements PinStep {}

  /// @param arc the shard's arc of the hash ring, as the sender knows it
  /// @param holds whether the shard's writes wait for [Confirm]
  /// @param readers the ids of those who share the pin; empty if it is not shared
  record Take(Arc arc, boolean holds, List<String> readers) implements PinStep {}

  /// @param committed the union of all shards' answers to [Take]
  record Confirm(Set<Long> committed) implements PinStep {}

  /// Replaces [Take] and [Confirm] in a snapshot of only the keys with one hash (ADR 42).
  record TakeHash(long hash) implements PinStep {}

  /// Ends the pin, unless it has other readers than these.
  record Drop(List<String> readers) implements PinStep {}
}
