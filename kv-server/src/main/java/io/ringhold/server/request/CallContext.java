package io.ringhold.server.request;

import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import org.jspecify.annotations.Nullable;

/// Per-call state that a protocol adapter gives the request layer: the deadline, cancellation, and
/// the memory that the response may take.
public interface CallContext extends DispatchContext.Call {
  /// Returns the caller's deadline for the whole call, or else a default for the next response.
  Deadline deadline();

  ResponseMemory memory();

  /// Returns the span of the call, or null if it is not traced.
  default @Nullable RequestSpan span() {
    return null;
  }
}
