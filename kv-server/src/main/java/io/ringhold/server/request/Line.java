package io.ringhold.server.request;

import io.ringhold.server.failure.Attempt;
import io.ringhold.server.time.Deadline;

/// The way back to a caller, as its protocol keeps it: how long it waits, and the memory that its
/// answers may take.
public interface Line {
  /// Of the whole call if the caller has named one; otherwise of the next answer.
  Deadline deadline();

  boolean hasGone();

  /// For work on another thread: what that passes on to other nodes ends when the caller has gone.
  <T> T within(Attempt<T> work) throws InterruptedException;

  Memory memory();
}
