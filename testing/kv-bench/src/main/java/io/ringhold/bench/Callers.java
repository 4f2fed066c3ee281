package io.ringhold.bench;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/// Closed-loop load generators for one or more clusters at the same time. Their connections stay
/// open from round to round.
sealed interface Callers extends AutoCloseable permits JavaCallers, GoCallers {
  enum Client {
    /// One Java client for each cluster.
    JAVA,
    /// Two Go clients for each node.
    GO,
    /// A unary gRPC call to a random node for each request.
    GRPC;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  void start(Workload workload);

  /// Counts the responses from this call on.
  void measure();

  /// Stops the callers, and returns a tally for each cluster.
  List<Tally> stop() throws InterruptedException, ExecutionException;

  @Override
  void close();
}
