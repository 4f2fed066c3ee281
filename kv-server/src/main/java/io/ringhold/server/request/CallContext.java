package io.ringhold.server.request;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import org.jspecify.annotations.Nullable;

/// Per-call state that a protocol adapter gives the request layer: the deadline, cancellation, and
/// the memory that the response may take.
public interface CallContext {
  /// Of the whole call if the caller has named one; otherwise of the next answer.
  Deadline deadline();

  boolean hasGone();

  /// For work on another thread: what that passes on to other nodes ends when the caller has gone.
  <T> T within(BlockingTask<T> work) throws InterruptedException;

  ResponseMemory memory();

  /// Null unless the call is traced.
  default @Nullable RequestSpan span() {
    return null;
  }
}
