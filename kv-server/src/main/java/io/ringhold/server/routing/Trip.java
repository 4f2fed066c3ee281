package io.ringhold.server.routing;

import io.ringhold.server.time.Deadline;

/// How far a request may go.
///
/// @param deadline of all attempts together
/// @param endsHere another node has passed the request on, or its sender knows the ring and would
///   rather hear of a better node at once: it is neither passed on nor tried again
public record Trip(Deadline deadline, boolean endsHere) {}
