package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;

/// Logs once that a follower's node has stopped responding, and once that it is back; Ratis would
/// log that repeatedly for each shard. It also reports Raft responses to [PeerReconnector].
final class PeerOutageLogger {
  private static final Logger LOG = System.getLogger(PeerOutageLogger.class.getName());

  /// A peer that is unreachable for longer gets a warning. A rolling restart takes less.
  private static final long RESTART_MS_MAX = 60_000;

  private final long silenceMsMax;
  private final long electionMsMax;
  private final PeerReconnector reconnector;
  private final Set<String> silent = new HashSet<>();
  private final Set<String> overdue = new HashSet<>();

  PeerOutageLogger(Timing timing, PeerReconnector reconnector) {
    this.reconnector = reconnector;
    // Ratis counts one election timeout of silence from before this node led.
    this.silenceMsMax = timing.majoritySilence().plus(timing.electionMax()).toMillis();
    this.electionMsMax = timing.electionMax().toMillis();
  }

  void poll(Collection<Replica> replicas) {
    silences(replicas).forEach(this::note);
  }

  /// Returns the milliseconds since each follower's node last answered in any shard.
  private Map<String, Long> silences(Collection<Replica> replicas) {
    Map<String, Long> silences = new TreeMap<>();
    for (Replica replica : replicas) {
      for (ServerRpcProto follower : replica.view().followers()) {
        String peerId = follower.getId().getId().toStringUtf8();
        long silentMs = follower.getLastRpcElapsedTimeMs();
        silences.merge(ShardGroup.nodeOf(peerId), silentMs, Math::min);
        // A new leader initializes each follower's last response to one election timeout ago.
        if (silentMs < electionMsMax) {
          reconnector.followed(peerId, silentMs);
        }
      }
    }
    return silences;
  }

  void note(String peer, long silentMs) {
    if (silentMs <= silenceMsMax) {
      overdue.remove(peer);
      if (silent.remove(peer)) {
        LOG.log(Level.INFO, "peer={0} answers again", peer);
      }
    } else if (silent.add(peer)) {
      LOG.log(Level.INFO, "peer={0} does not answer", peer);
    } else if (silentMs > RESTART_MS_MAX && overdue.add(peer)) {
      LOG.log(
          Level.WARNING,
          "peer={0} has not answered for a minute, so its shards lack a replica. Start it or replace it: see kv health",
          peer);
    }
  }
}
