package io.ringhold.server.raft.log;

import static java.util.stream.Collectors.toMap;

import java.util.Collection;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;

/// Tells replicas that are catching up from those that are away, by whether their commit index has
/// risen between two truncations of the log. Only one thread at a time may use it.
final class CatchUpTracker {
  private Map<String, Long> previous = Map.of();

  /// Returns the lowest commit index that is new or has risen since the previous call, or
  /// [Long#MAX_VALUE] if there is none.
  long slowestAdvancing(Collection<CommitInfoProto> replicas) {
    Map<String, Long> commitIndexByPeer =
        replicas.stream()
            .collect(
                toMap(
                    replica -> replica.getServer().getId().toStringUtf8(),
                    CommitInfoProto::getCommitIndex,
                    Math::max));
    long slowest =
        commitIndexByPeer.entrySet().stream()
            .filter(peer -> peer.getValue() > previous.getOrDefault(peer.getKey(), 0L))
            .mapToLong(Map.Entry::getValue)
            .min()
            .orElse(Long.MAX_VALUE);
    previous = commitIndexByPeer;
    return slowest;
  }
}
