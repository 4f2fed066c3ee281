package io.ringhold.verify.history;

import org.jspecify.annotations.Nullable;

/// One entry of a `kv verify` history: a client's request, its start and end time, and its outcome.
///
/// @param process the client; it has one operation under way at a time
/// @param request the identity under which a write was sent, if it may be sent again on purpose.
///   Any text before a colon names its session. Null for all others
/// @param startNanos the start time on the run's monotonic clock
/// @param node the address of the node, if the operation was sent once to a random node and has
///   failed there. Null for successes, and for all that the client library has sent
public record Operation(
    int process,
    @Nullable String request,
    Action action,
    long startNanos,
    long endNanos,
    Outcome outcome,
    @Nullable String node) {
  /// The end time of an operation that may still take effect at any later time.
  public static final long NEVER = Long.MAX_VALUE;

  /// The client number under which writes of unknown outcome are resent after all clients have
  /// stopped. Unlike a real client, it has many operations in flight at a time.
  public static final int RESOLVER = Integer.MAX_VALUE;

  public Operation {
    if (endNanos < startNanos) {
      throw new IllegalArgumentException("ends at " + endNanos + ", before it starts");
    }
  }

  public Operation(
      int process,
      @Nullable String request,
      Action action,
      long startNanos,
      long endNanos,
      Outcome outcome) {
    this(process, request, action, startNanos, endNanos, outcome, null);
  }

  public Operation(int process, Action action, long startNanos, long endNanos, Outcome outcome) {
    this(process, null, action, startNanos, endNanos, outcome);
  }

  public boolean isResolution() {
    return process == RESOLVER;
  }

  public boolean isOk() {
    return outcome instanceof Outcome.Ok;
  }

  public boolean isAcknowledgedWrite() {
    return action.isWrite() && isOk();
  }

  /// Whether the shard itself has responded, with a success or with a failed condition.
  public boolean isAnswered() {
    return switch (outcome) {
      case Outcome.Ok _ -> true;
      case Outcome.Failed(var _, int _, long current) -> current != Outcome.Failed.SAYS_NOTHING;
      case Outcome.Unknown _ -> false;
    };
  }

  /// Whether the operation is a write that succeeded or whose outcome is unknown.
  public boolean mayHaveWritten() {
    return action.isWrite() && !(outcome instanceof Outcome.Failed);
  }

  @Override
  public String toString() {
    return OperationJson.json(this).toString();
  }
}
