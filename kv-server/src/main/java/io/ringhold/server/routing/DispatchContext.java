package io.ringhold.server.routing;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Per-request state for routing: its deadline, cancellation, and whether it may be forwarded.
///
/// @param deadline the end of all attempts together
/// @param endsHere whether the request is neither forwarded nor retried. That holds if another node
///   has forwarded it, or if its sender knows the ring and wants to hear of a better node at once
/// @param readBatch the reads that began together with this one
/// @param span is null unless the request is traced
public record DispatchContext(
    Deadline deadline,
    boolean endsHere,
    Call call,
    ReadBatch readBatch,
    @Nullable RequestSpan span) {
  /// The client's call to which a request belongs.
  public interface Call {
    /// Whether the client has cancelled the call or closed its connection.
    boolean hasGone();

    /// Runs work in the call's context, so that cancelling the call cancels the work's RPCs.
    default <T> T within(BlockingTask<T> work) throws InterruptedException {
      return work.call();
    }
  }

  public DispatchContext(Deadline deadline, boolean endsHere) {
    this(deadline, endsHere, null);
  }

  public DispatchContext(Deadline deadline, boolean endsHere, @Nullable RequestSpan span) {
    this(deadline, endsHere, () -> false, new ReadBatch(), span);
  }

  /// Returns a copy with a new [ReadBatch], so that a retried read makes a new ReadIndex check.
  DispatchContext forRetry() {
    return new DispatchContext(deadline, endsHere, call, new ReadBatch(), span);
  }

  /// Continues the request on a new thread, which may block.
  <T> CompletableFuture<T> continueOnThread(BlockingTask<CompletableFuture<T>> step) {
    return BlockingTask.begin(() -> call.within(step), Thread::startVirtualThread);
  }
}
