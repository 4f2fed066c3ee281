package io.ringhold.server.request;

import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import org.jspecify.annotations.Nullable;

/// Per-call state that a protocol adapter gives the request layer: the deadline, cancellation, and
/// the memory that the response may take.
public interface CallContext extends DispatchContext.Call {
  /// Returns the client's deadline for the call. If it set none, each response gets a default one.
  Deadline deadline();

  ResponseMemory memory();

  default @Nullable RequestSpan span() {
    return null;
  }
}
