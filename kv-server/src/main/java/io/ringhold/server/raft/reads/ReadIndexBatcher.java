package io.ringhold.server.raft.reads;

import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Batches a follower's ReadIndex requests to its leader. One RPC is in flight at a time, and the
/// next one serves all reads that arrived meanwhile.
///
/// A read never joins the RPC that is under way: its answer may be older than the read.
final class ReadIndexBatcher<T> {
  /// As long as the leader waits for a majority to confirm it.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(1);

  private final Supplier<CompletableFuture<T>> rpc;
  private @Nullable CompletableFuture<T> next;
  private boolean underWay;

  ReadIndexBatcher(Supplier<CompletableFuture<T>> rpc) {
    this.rpc = rpc;
  }

  /// The answer to an RPC that is asked after this call began.
  synchronized CompletableFuture<T> ask() {
    CompletableFuture<T> answer = next == null ? new CompletableFuture<>() : next;
    next = answer;
    if (!underWay) {
      underWay = true;
      // Not on the thread of the first read: when its caller goes, the others still wait.
      Thread.startVirtualThread(this::askWhileAnybodyWaits);
    }
    return answer;
  }

  private void askWhileAnybodyWaits() {
    for (CompletableFuture<T> answer = begin(); answer != null; answer = begin()) {
      try {
        answer.complete(CoarseTimeouts.SYSTEM.within(Deadline.in(ANSWER_MAX), rpc.get()).join());
      } catch (Throwable e) { // an Error, too, must not end the RPCs that follow
        answer.completeExceptionally(e);
      }
    }
  }

  private synchronized @Nullable CompletableFuture<T> begin() {
    CompletableFuture<T> answer = next;
    next = null;
    underWay = answer != null;
    return answer;
  }
}
