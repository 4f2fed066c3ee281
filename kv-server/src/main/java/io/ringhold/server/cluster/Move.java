package io.ringhold.server.cluster;

import org.jspecify.annotations.Nullable;

/// A planned, running or finished move of one replica of a shard from one disk to another.
///
/// @param from the disk that gives it up; null when a replica is only added
/// @param to the disk that takes it; null when a replica is only taken away
/// @param fence the epoch in which its swap began: no order of an older one may change the shard's
///   group any more; 0 before that
public record Move(
    long id,
    int shard,
    @Nullable String from,
    @Nullable String to,
    Phase phase,
    long fence,
    String reason,
    long plannedAtMs,
    long endedAtMs) {
  /// What each phase waits for is in [NextMoveStep].
  public enum Phase {
    PLANNED,
    COPYING,
    SWAPPING,
    CLEANING,
    DONE,
    CANCELLED
  }

  static Move planned(
      long id, int shard, @Nullable String from, @Nullable String to, String reason, long nowMs) {
    return new Move(id, shard, from, to, Phase.PLANNED, 0, reason, nowMs, 0);
  }

  public boolean isOpen() {
    return phase != Phase.DONE && phase != Phase.CANCELLED;
  }

  public boolean isRunning() {
    return isOpen() && phase != Phase.PLANNED;
  }

  /// The disk that takes it should have the replica, or get it. One that will take it back later
  /// first deletes the old one, since the move that took it away waits for that.
  public boolean brings() {
    return phase == Phase.COPYING || phase == Phase.SWAPPING;
  }

  boolean touches(String storeId) {
    return storeId.equals(from) || storeId.equals(to);
  }

  /// Its group's configuration has not been touched.
  public boolean canBeCancelled() {
    return phase == Phase.PLANNED || phase == Phase.COPYING;
  }

  Move in(Phase next) {
    return new Move(id, shard, from, to, next, fence, reason, plannedAtMs, endedAtMs);
  }

  Move because(String next) {
    return new Move(id, shard, from, to, phase, fence, next, plannedAtMs, endedAtMs);
  }

  Move fencedBy(long epoch) {
    return new Move(id, shard, from, to, Phase.SWAPPING, epoch, reason, plannedAtMs, endedAtMs);
  }

  Move ended(Phase how, long atMs) {
    return new Move(id, shard, from, to, how, fence, reason, plannedAtMs, atMs);
  }
}
