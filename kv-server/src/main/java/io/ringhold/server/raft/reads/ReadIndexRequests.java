package io.ringhold.server.raft.reads;

import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.PeerBatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Asks a follower's leader for its read index. One RPC is open at a time, and the next one serves
/// all reads that arrived meanwhile.
final class ReadIndexRequests {
  /// The timeout of the RPC. The leader waits equally long for a majority to confirm its term.
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final PeerBatcher<CompletableFuture<Long>> batcher;

  ReadIndexRequests(Supplier<CompletableFuture<Long>> rpc) {
    // The RPC gets a thread of its own, so that it is not cancelled with the first read's call.
    batcher = new PeerBatcher<>(1, Thread::startVirtualThread, reads -> send(rpc, reads));
  }

  /// Returns the leader's read index, from an RPC that is sent after this method was called.
  CompletableFuture<Long> ask() {
    var index = new CompletableFuture<Long>();
    batcher.add(index);
    return index;
  }

  private static CompletableFuture<Long> send(
      Supplier<CompletableFuture<Long>> rpc, List<CompletableFuture<Long>> reads) {
    var call = CompletableFuture.completedFuture(rpc).thenCompose(Supplier::get);
    return CoarseTimeouts.SYSTEM
        .within(Deadline.in(TIMEOUT), call)
        .whenComplete((index, error) ->
            BatchingScope.of(() ->
                reads.forEach(read -> {
                  var _ = error == null ? read.complete(index) : read.completeExceptionally(error);
                })));
  }
}
