package io.ringhold.bench;

import java.util.concurrent.ExecutionException;

/// Controls callers that are sending requests to one store, in this JVM or in the Go load.
interface RunningLoad {
  /// Begins the measured interval: only the responses from this call on are counted.
  void measure();

  /// Tells the callers to stop, without waiting for them. A second call does nothing.
  void stop();

  /// Waits for the requests that were outstanding at [#stop], and returns latencies and errors.
  Tally tally() throws InterruptedException, ExecutionException;
}
