package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// A precondition on the key of an [Operation]. If it does not hold, the whole write is refused.
public sealed interface Condition {
  record None() implements Condition {}

  record IfAbsent() implements Condition {}

  record IfVersion(long version) implements Condition {}

  /// The key must not exist, and becomes a lease. The put must be the only operation of its write.
  record Acquire(long ttlMs) implements Condition {}

  /// A lease must be held, which the shard checks first.
  ///
  /// @param attach whether the key of a put is deleted when the lease ends
  /// @param also what must hold for the key itself
  record IfHeld(Bytes lease, long token, boolean attach, Condition also) implements Condition {}

  /// Whether the condition holds for a key at this version (0 if absent). A lease is not checked.
  default boolean holds(long currentVersion) {
    return switch (this) {
      case None() -> true;
      case IfAbsent _, Acquire _ -> currentVersion == 0;
      case IfHeld fence -> fence.also().holds(currentVersion);
      case IfVersion(var version) -> currentVersion == version && version != 0;
    };
  }
}
