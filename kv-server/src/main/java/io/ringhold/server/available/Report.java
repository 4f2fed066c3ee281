package io.ringhold.server.available;

import io.ringhold.available.Gossip;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// How this node's AVAILABLE replicas stood a moment ago.
///
/// @param gossip by store id; empty while the cluster has no AVAILABLE keyspace
/// @param readRepairs since the node's start, like the counts that follow
/// @param keysPulled that anti-entropy has fetched
public record Report(
    Map<String, Gossip.State> gossip,
    List<Held> replicas,
    long hintBytes,
    long hintsDropped,
    long readRepairs,
    long keysPulled) {
  static final Report NONE = new Report(Map.of(), List.of(), 0, 0, 0, 0);

  /// @param digest equal on replicas that hold the same writes
  public record Held(
      String keyspace, int shard, long digest, boolean catchingUp, long comparedAtNanos) {
    /// Since it last completed a comparison with all other replicas, or was opened.
    public Duration staleness() {
      return Duration.ofNanos(System.nanoTime() - comparedAtNanos);
    }
  }
}
