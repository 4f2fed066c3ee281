package io.ringhold.client;

import org.jspecify.annotations.Nullable;

/// A listener for the start and end of each call, retries included, for metrics and traces.
///
/// Both methods run on the thread that makes the call. What they throw is logged, and does not
/// change the outcome of the call.
@FunctionalInterface
public interface CallObserver {
  /// @param verb the name of the method, such as `put` or `deletePrefix`
  /// @param keyspace empty for SQL and for `transact`
  Ending begin(String verb, String keyspace);

  /// A callback for the end of one call.
  @FunctionalInterface
  interface Ending {
    /// @param failure what the call throws; null if it has succeeded
    void end(@Nullable Throwable failure);
  }
}
