package io.ringhold.server.edge.http;

import org.jspecify.annotations.Nullable;

/// The state of work that takes several bounded steps, such as a count. [StepLoop] runs the steps.
/// A job is immutable, so it still says how far the work had come after its next step has failed.
interface Job<J extends Job<J>> {
  /// Runs the next step, and returns the state after it.
  J step() throws InterruptedException;

  /// Whether the work is done, or has a page for the caller.
  boolean hasAnswer();

  /// Returns the cursor with which a new request runs the next step. It is empty if such a request
  /// would begin the work again.
  String cursor();

  /// Returns the number of keys that the steps so far have read, for an error that has a cursor.
  default long read() {
    return 0;
  }

  /// Returns the number of keys that the steps so far have changed.
  default long changed() {
    return 0;
  }

  /// Whether a step that was applied in part may be run again.
  default boolean isIdempotent() {
    return true;
  }

  /// Returns the job that begins again in a new snapshot. It is null if the job reads none, or if
  /// the caller holds a part of the result. An SQL statement begins again within its step.
  default @Nullable J restart() {
    return null;
  }

  /// Ends the job's snapshot, if it has one, because nobody will run the next step.
  default void release() {}
}
