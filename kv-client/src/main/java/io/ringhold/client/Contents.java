package io.ringhold.client;

import java.time.Duration;
import java.util.Map;

/// The number and size of the keys and values in a cluster, in total and for each keyspace.
///
/// @param keyspaces the amount in each keyspace, by its name
public record Contents(Amount total, Map<String, Amount> keyspaces) {
  /// @param bytes the size of the keys and values, for one uncompressed copy
  /// @param age the age of the oldest inexact count that the amount includes
  public record Amount(long keys, long bytes, Accuracy accuracy, Duration age) {}

  public enum Accuracy {
    /// No shard has changed since it was counted.
    EXACT,
    /// The figures may be out of date, because a shard may have been written since its count began.
    ESTIMATE,
    /// A shard is missing: its first count has not ended, or its node does not answer.
    PARTIAL
  }
}
