package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.ratis.RaftConnections;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Timing;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer;

/// Reconnects to a follower that has stopped responding in Raft while its node answers other RPCs.
///
/// Ratis 3.3.0 never gives up a connection whose other end has vanished without closing it, and
/// waits for it as long as the kernel does. When two new connections did not help, the leadership
/// goes to a follower that answers, because that node has other connections.
public final class StuckFollowerWatchdog {
  private static final Logger LOG = System.getLogger(StuckFollowerWatchdog.class.getName());
  private static final int REBUILDS_MAX = 2;

  private record Follower(int shard, String peerId) {}

  private record Tried(int rebuilds, long atNanos) {}

  private final RaftServer server;
  private final LeadershipTransfer leaderTransfer;
  private final RaftPeerClient peers;
  private final Duration silenceMax;

  private final Map<Follower, Tried> tried = new ConcurrentHashMap<>();

  public StuckFollowerWatchdog(
      RaftServer server, LeadershipTransfer leaderTransfer, RaftPeerClient peers, Timing timing) {
    this.server = server;
    this.leaderTransfer = leaderTransfer;
    this.peers = peers;
    this.silenceMax = timing.followerSilence();
  }

  void poll(Collection<Replica> replicas) {
    for (Replica replica : replicas) {
      for (ServerRpcProto follower : replica.view().followers()) {
        String peerId = follower.getId().getId().toStringUtf8();
        Follower key = new Follower(replica.shard(), peerId);
        if (follower.getLastRpcElapsedTimeMs() <= silenceMax.toMillis()) {
          tried.remove(key);
        } else if (isDue(key)) {
          int rebuilds = Optional.ofNullable(tried.get(key)).map(Tried::rebuilds).orElse(0);
          tried.put(key, new Tried(rebuilds, System.nanoTime()));
          // The peer is asked first, and may take a second to answer.
          Thread.ofVirtual()
              .name("stuck-follower-" + replica.shard())
              .start(() -> treat(replica, key, rebuilds));
        }
      }
    }
  }

  private boolean isDue(Follower follower) {
    Tried before = tried.get(follower);
    return before == null || System.nanoTime() - before.atNanos() > silenceMax.toNanos();
  }

  private void treat(Replica replica, Follower follower, int rebuilds) {
    String peerId = follower.peerId();
    try {
      if (!peers.serves(peerId, replica.shard())) {
        return; // its node is away: no fault of the connection
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return;
    }
    if (rebuilds < REBUILDS_MAX) {
      tried.computeIfPresent(follower, (_, last) -> new Tried(rebuilds + 1, last.atNanos()));
      LOG.log(
          Level.WARNING,
          "shard={0} peer={1} answers but does not follow: rebuilding the connection",
          replica.shard(),
          peerId);
      RaftConnections.renew(server, peerId);
    } else {
      LOG.log(
          Level.WARNING,
          "shard={0} peer={1} answers but does not follow, new connections did not help: giving the leadership away",
          replica.shard(),
          peerId);
      leaderTransfer.handOver(replica);
    }
  }
}
