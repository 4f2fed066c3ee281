package io.ringhold.server.raft.log;

/// An amount of Raft log. Its bytes take disk space, and its entries take heap.
public record LogBudget(long bytes, long entries) {
  /// Returns how much one replica's log may hold if this is the budget of its node: all that the
  /// other logs leave, but at least an equal share and [LogLimits#BYTES_MIN]. So a log that has
  /// more than its share is truncated when the others grow.
  ///
  /// @param others what the logs of the node's other replicas hold now
  public LogBudget shareOfOne(LogBudget others, int replicas) {
    return new LogBudget(
        Math.max(LogLimits.BYTES_MIN, Math.max(bytes / replicas, bytes - others.bytes)),
        Math.max(entries / replicas, entries - others.entries));
  }

  public LogBudget plus(LogBudget other) {
    return new LogBudget(bytes + other.bytes, entries + other.entries);
  }

  public LogBudget minus(LogBudget other) {
    return new LogBudget(bytes - other.bytes, entries - other.entries);
  }
}
