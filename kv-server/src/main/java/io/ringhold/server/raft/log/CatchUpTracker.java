package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;

/// Tells replicas that are catching up from those that are away, by whether their commit index has
/// risen lately. Only one thread at a time may use it.
final class CatchUpTracker {
  /// Two truncations of the log can follow each other faster than a replica answers.
  private static final Duration AWAY_AFTER = Duration.ofMinutes(1);

  private record Progress(long commitIndex, long firstSeenNanos) {}

  private Map<String, Progress> progressByPeer = Map.of();

  /// Returns the lowest commit index among the replicas that have appeared or advanced in the last
  /// minute, or [Long#MAX_VALUE] if there is none.
  long slowestAdvancing(Collection<CommitInfoProto> replicas, long nowNanos) {
    var current = new HashMap<String, Progress>();
    for (CommitInfoProto replica : replicas) {
      String peer = replica.getServer().getId().toStringUtf8();
      var now = new Progress(replica.getCommitIndex(), nowNanos);
      Progress known = progressByPeer.getOrDefault(peer, now);
      current.put(peer, now.commitIndex > known.commitIndex ? now : known);
    }
    progressByPeer = current;
    return current.values().stream()
        .filter(progress -> nowNanos - progress.firstSeenNanos < AWAY_AFTER.toNanos())
        .mapToLong(Progress::commitIndex)
        .filter(commitIndex -> commitIndex > 0)
        .min()
        .orElse(Long.MAX_VALUE);
  }
}
