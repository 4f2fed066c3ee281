package io.ringhold.verify.nemesis;

/// Something that a process of the run has said about itself. All times are on the run's monotonic
/// clock.
public sealed interface ProcessEvent {
  String process();

  long nanos();

  /// A node has started, and has opened no replica yet.
  record Started(String process, long nanos) implements ProcessEvent {}

  /// A node's replica is in this term and condition from now on.
  record Changed(String process, long nanos, int shard, long term, Condition condition)
      implements ProcessEvent {}

  /// The whole process stood still, as it does in a garbage collection or without processor time.
  record Stalled(String process, long nanos, long endNanos) implements ProcessEvent {}

  /// The words of the server's `ReplicaCondition`, which explains them.
  enum Condition {
    CLOSED,
    FOLLOWING,
    ISOLATED,
    ELECTING,
    CONNECTING,
    FIRST_COMMIT,
    COMMITTING,
    REPLAYING,
    HANDING_OVER,
    OVERLOADED,
    QUEUEING,
    IDLE,
    SERVING;

    public boolean leads() {
      return this != CLOSED && this != FOLLOWING && this != ISOLATED && this != ELECTING;
    }
  }
}
