package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The recent status of this node's AVAILABLE replicas, gossip, hinted handoff and repairs.
///
/// @param gossip by store id; empty while the cluster has no AVAILABLE keyspace
/// @param readRepairs since the node's start, like the counts that follow
/// @param keysPulled that anti-entropy has fetched
public record AvailableNodeReport(
    Map<String, Gossip.State> gossip,
    List<Held> replicas,
    long hintBytes,
    long hintsDropped,
    long readRepairs,
    long keysPulled) {
  static final AvailableNodeReport NONE = new AvailableNodeReport(Map.of(), List.of(), 0, 0, 0, 0);

  /// @param digest equal on replicas that hold the same writes
  public record Held(
      String keyspace, int shard, long digest, boolean catchingUp, long comparedAtNanos) {
    /// Since it last completed a comparison with all other replicas, or was opened.
    public Duration staleness() {
      return Duration.ofNanos(System.nanoTime() - comparedAtNanos);
    }
  }
}
