package io.ringhold.server.routing;

import io.ringhold.server.access.Identity;
import io.ringhold.server.time.Deadline;

/// Who waits for an answer.
///
/// @param deadline of all attempts together
/// @param endsHere another node has passed the request on, or its sender knows the ring and would
///   rather hear of a better node at once: it is neither passed on nor tried again
/// @param isAdmitted this is a part of a request that has passed [ShardCalls#admit]
public record Caller(Identity who, Deadline deadline, boolean endsHere, boolean isAdmitted) {
  public Caller(Identity who, Deadline deadline, boolean endsHere) {
    this(who, deadline, endsHere, false);
  }

  public Caller admitted() {
    return new Caller(who, deadline, endsHere, true);
  }
}
