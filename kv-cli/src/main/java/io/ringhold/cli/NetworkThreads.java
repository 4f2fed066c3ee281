package io.ringhold.cli;

import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// Ends the threads that gRPC shares between its channels.
///
/// gRPC keeps them for a second after the last channel is closed, and a JVM that exits waits 0.3 s
/// for threads that are in a system call. gRPC has no public way to them.
final class NetworkThreads {
  private NetworkThreads() {}

  /// Shuts down gRPC's shared threads. No client of this process works afterwards.
  static void end() {
    find().ifPresent(ExecutorService::shutdown);
  }

  static Optional<ExecutorService> find() {
    // Asking gRPC would start them.
    if (Thread.getAllStackTraces().keySet().stream()
        .noneMatch(thread -> thread.getName().contains("-worker-ELG-"))) {
      return Optional.empty();
    }
    try {
      var shared =
          Class.forName("io.grpc.netty.shaded.io.grpc.netty.Utils")
              .getField("DEFAULT_WORKER_EVENT_LOOP_GROUP");
      shared.setAccessible(true);
      var get =
          Class.forName("io.grpc.internal.SharedResourceHolder").getMethod("get", shared.getType());
      return Optional.of((ExecutorService) get.invoke(null, shared.get(null)));
    } catch (ReflectiveOperationException _) {
      return Optional.empty(); // only slower; a test notices when gRPC renames them
    }
  }
}
