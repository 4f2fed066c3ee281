package io.ringhold.server.routing;

import io.ringhold.ring.Arc;
import java.util.Set;

/// The steps that pin and release one shard's read view for a snapshot, in order (ADR 37).
public sealed interface PinStep {
  /// For the shard's leader. All further steps go to the node that has answered it.
  record Ready() implements PinStep {}

  /// @param arc of the shard, as whoever asks knows it
  /// @param holds whether the shard's writes wait for [Confirm]
  record Take(Arc arc, boolean holds) implements PinStep {}

  /// @param committed what all shards have answered to [Take]
  record Confirm(Set<Long> committed) implements PinStep {}

  /// Replaces [Take] and [Confirm] in a snapshot of only the keys with one hash (ADR 42).
  record TakeHash(long hash) implements PinStep {}

  record Drop() implements PinStep {}
}
