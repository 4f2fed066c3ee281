package io.ringhold.server.edge.load;

import io.quarkus.grpc.runtime.config.GrpcConfiguration;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

/// Spreads the gRPC connections over several event loops. Quarkus reads all of them on one.
///
/// Its setting `quarkus.grpc.server.instances` cannot be used: in 3.33.2 the instances race to
/// register their port, and the loser holds up the start for a minute.
@Singleton
public class GrpcEventLoops {
  /// Adds gRPC event loops, up to one per two processors, once Quarkus has started its server.
  void start(
      @Observes StartupEvent event, Vertx vertx, GrpcConfiguration grpc, OverloadMonitor overload) {
    if (LaunchMode.current().isDevOrTest()) {
      return; // Tests listen on a random port, which cannot be shared.
    }
    // These loops do about half of a leader's work. The rest runs on the threads of Raft and of
    // reads.
    int loops = Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2);
    for (int i = 1; i < loops; i++) {
      var _ =
          addLoop(vertx, grpc.server().host(), grpc.server().port(), overload::probeThisEventLoop)
              .toCompletionStage()
              .toCompletableFuture()
              .join();
    }
  }

  /// Starts another gRPC server on the same address, on a new event loop that first runs `onLoop`.
  /// The first server's services, interceptors and TLS still apply. Returns the verticle's id.
  static Future<String> addLoop(Vertx owner, String host, int port, Runnable onLoop) {
    return owner.deployVerticle(
        new AbstractVerticle() {
          @Override
          public void start(Promise<Void> started) {
            onLoop.run();
            VertxServerBuilder.forAddress(owner, host, port).build().start(started);
          }
        });
  }
}
