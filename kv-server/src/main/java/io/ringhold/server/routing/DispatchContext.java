package io.ringhold.server.routing;

import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.tracing.RequestSpan;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Per-request state for routing: its deadline, cancellation, and whether it may be forwarded.
///
/// @param deadline of all attempts together
/// @param endsHere another node has passed the request on, or its sender knows the ring and would
///   rather hear of a better node at once: it is neither passed on nor tried again
/// @param isAbandoned whether its caller has gone, which a caller without a deadline may do any
///   time
/// @param cohort the reads that began together with this one
/// @param span null unless the request is traced
public record DispatchContext(
    Deadline deadline,
    boolean endsHere,
    BooleanSupplier isAbandoned,
    ReadBatch cohort,
    @Nullable RequestSpan span) {
  public DispatchContext(Deadline deadline, boolean endsHere) {
    this(deadline, endsHere, null);
  }

  public DispatchContext(Deadline deadline, boolean endsHere, @Nullable RequestSpan span) {
    this(deadline, endsHere, () -> false, new ReadBatch(), span);
  }
}
