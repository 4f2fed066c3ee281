package io.ringhold.client;

import org.jspecify.annotations.Nullable;

/// Hears of each call, for metrics and traces. A call includes its retries.
///
/// Both methods run on the thread that makes the call. What they throw is logged, and does not
/// change the outcome of the call.
@FunctionalInterface
public interface CallObserver {
  /// @param verb the name of the method, such as `put` or `deletePrefix`
  /// @param keyspace empty for SQL and for `transact`
  Ending begin(String verb, String keyspace);

  /// Hears of the end of one call.
  @FunctionalInterface
  interface Ending {
    /// @param failure what the call throws; null if it has succeeded
    void end(@Nullable Throwable failure);
  }
}
