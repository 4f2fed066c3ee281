package io.ringhold.client;

import java.time.Duration;
import java.util.Map;

/// How much the cluster holds.
///
/// @param keyspaces by name
public record Contents(Amount total, Map<String, Amount> keyspaces) {
  /// @param bytes of keys and values: one copy, not compressed
  /// @param age of the oldest count in it that is not exact
  public record Amount(long keys, long bytes, Accuracy accuracy, Duration age) {}

  public enum Accuracy {
    /// No shard has changed since it was counted.
    EXACT,
    /// There may have been changes since the count began.
    ESTIMATE,
    /// A shard is missing: its first count has not ended, or its node does not answer.
    PARTIAL
  }
}
