package io.ringhold.bench;

import java.util.concurrent.ExecutionException;

/// Controls callers that are sending requests to one store, in this JVM or in the Go load.
interface RunningLoad {
  /// Counts the responses from this call on.
  void measure();

  /// Tells the callers to stop, without waiting for them. A second call does nothing.
  void stop();

  /// Waits for the requests that were outstanding at [#stop].
  Tally tally() throws InterruptedException, ExecutionException;
}
