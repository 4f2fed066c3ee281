package io.ringhold.server.routing;

import io.ringhold.server.raft.reads.Cohort;
import io.ringhold.server.time.Deadline;
import java.util.function.BooleanSupplier;

/// How far a request may go.
///
/// @param deadline of all attempts together
/// @param endsHere another node has passed the request on, or its sender knows the ring and would
///   rather hear of a better node at once: it is neither passed on nor tried again
/// @param isAbandoned whether its caller has gone, which a caller without a deadline may do any
///   time
/// @param cohort the reads that began together with this one
public record Trip(
    Deadline deadline, boolean endsHere, BooleanSupplier isAbandoned, Cohort cohort) {
  public Trip(Deadline deadline, boolean endsHere) {
    this(deadline, endsHere, () -> false, new Cohort());
  }
}
