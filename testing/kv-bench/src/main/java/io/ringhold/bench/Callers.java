package io.ringhold.bench;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/// Closed-loop load generators for one or more clusters at the same time. Their connections stay
/// open from round to round.
sealed interface Callers extends AutoCloseable permits JavaCallers, GoCallers {
  enum Client {
    /// The load of each cluster goes through one Java client.
    JAVA,
    /// The load goes through clients of the Go library, two for each node.
    GO,
    /// A unary gRPC call to a random node for each request.
    GRPC;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  void start(Workload workload);

  /// Begins the measured interval: only the responses from this call on are counted.
  void measure();

  /// Stops sending requests, and returns each cluster's latencies and error counts.
  List<Tally> stop() throws InterruptedException, ExecutionException;

  @Override
  void close();
}
