package io.ringhold.server.cluster;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A planned, running or finished move of one replica of a shard from one disk to another.
///
/// @param from the source disk; null if a replica is only added
/// @param to the target disk; null if a replica is only removed
/// @param fence the epoch in which the swap of voters began or was last changed, or 0 before that.
///   Requests from older epochs may no longer change the shard's group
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
  /// The phases of a move. [NextMoveStep] defines what each phase waits for.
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

  /// Whether the target disk should now copy or hold the replica: in COPYING and SWAPPING. Not in
  /// PLANNED, because an earlier move may still wait for that disk to delete its old replica.
  public boolean brings() {
    return phase == Phase.COPYING || phase == Phase.SWAPPING;
  }

  boolean touches(String storeId) {
    return storeId.equals(from) || storeId.equals(to);
  }

  boolean goesToOneOf(Set<String> storeIds) {
    return to != null && storeIds.contains(to);
  }

  /// Returns the name of the source's node, or an empty string if the move has no source.
  String sourceName(ClusterState state) {
    return from == null ? "" : state.nameOf(from);
  }

  /// Returns the name of the target's node, or an empty string if the move has no target.
  String targetName(ClusterState state) {
    return to == null ? "" : state.nameOf(to);
  }

  /// Whether the move can be cancelled, because it has not begun to change the group's voters.
  public boolean canBeCancelled() {
    return phase == Phase.PLANNED || phase == Phase.COPYING;
  }

  Move in(Phase next) {
    return new Move(id, shard, from, to, next, fence, reason, plannedAtMs, endedAtMs);
  }

  Move because(String next) {
    return new Move(id, shard, from, to, phase, fence, next, plannedAtMs, endedAtMs);
  }

  /// Returns a copy with the other move's source and reason. The reason describes the source.
  Move withSourceOf(Move other) {
    return new Move(id, shard, other.from, to, phase, fence, other.reason, plannedAtMs, endedAtMs);
  }

  /// Returns this move in SWAPPING. Its fence is the epoch of the document that follows `state`.
  Move fencedAfter(ClusterState state) {
    long epoch = state.epoch() + 1;
    return new Move(id, shard, from, to, Phase.SWAPPING, epoch, reason, plannedAtMs, endedAtMs);
  }

  Move ended(Phase how, long atMs) {
    return new Move(id, shard, from, to, how, fence, reason, plannedAtMs, atMs);
  }
}
