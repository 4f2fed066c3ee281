package io.ringhold.server.routing;

import io.grpc.Context;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.server.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A forwarded put, delete or get that waits for the response of another node.
///
/// @param caller is cancelled when the client has gone
record PointRequest(
    PipelineRequest.One message,
    Deadline deadline,
    Context caller,
    CompletableFuture<PipelineResponse.One> response) {
  static final int CALL_REQUESTS_MAX = 256;

  /// The size limit of a shared call. A node that is short of memory still accepts calls this
  /// small, so sharing never gets a request refused that would have been accepted alone.
  static final int CALL_BYTES_MAX = 16 * 1024;

  /// The largest difference between deadlines in a shared call, which ends at the earliest one.
  private static final long DEADLINE_SPREAD_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  PointRequest(PipelineRequest.One message, Deadline deadline) {
    this(message, deadline, Context.current(), new CompletableFuture<>());
  }

  boolean mayShare(long nowNanos) {
    return message.getSerializedSize() <= CALL_BYTES_MAX / 2
        && deadline.atNanos() - nowNanos >= 10 * DEADLINE_SPREAD_NANOS;
  }

  /// Groups requests into shared calls. Each group is sorted by deadline, the earliest first.
  static List<List<PointRequest>> inCalls(List<PointRequest> requests) {
    var sorted = new ArrayList<>(requests);
    sorted.sort((one, other) -> Long.signum(one.nanosAfter(other)));
    List<List<PointRequest>> calls = new ArrayList<>();
    int bytes = 0;
    for (PointRequest request : sorted) {
      int size = request.message.getSerializedSize();
      if (calls.isEmpty()
          || calls.getLast().size() == CALL_REQUESTS_MAX
          || bytes + size > CALL_BYTES_MAX
          || request.nanosAfter(calls.getLast().getFirst()) > DEADLINE_SPREAD_NANOS) {
        calls.add(new ArrayList<>());
        bytes = 0;
      }
      calls.getLast().add(request);
      bytes += size;
    }
    return calls;
  }

  private long nanosAfter(PointRequest other) {
    return deadline.atNanos() - other.deadline.atNanos();
  }
}
