package io.ringhold.server.raft;

import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Gives leaderships away: to a follower, or to nobody.
final class Leaderships {
  private static final Logger LOG = System.getLogger(Leaderships.class.getName());

  private static final ClientId CLIENT = ClientId.randomId();
  private static final AtomicLong CALL_IDS = new AtomicLong();

  private final RaftServer server;
  private final Timing timing;

  Leaderships(RaftServer server, Timing timing) {
    this.server = server;
    this.timing = timing;
  }

  /// All that this node leads, each to the follower that answered last; in parallel, and over when
  /// all are done.
  void handOverAll(Collection<Replica> replicas) {
    List<Thread> transfers =
        replicas.stream()
            .map(replica -> Thread.startVirtualThread(() -> handOver(replica)))
            .toList();
    for (Thread transfer : transfers) {
      try {
        transfer.join();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /// To the follower that answered last, if this node leads the shard and any is alive.
  void handOver(Replica replica) {
    try {
      RaftServer.Division division = replica.division();
      if (!division.getInfo().isLeader()) {
        return;
      }
      Optional<RaftPeerId> successor =
          division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
              .filter(follower -> follower.getLastRpcElapsedTimeMs() < timing.prompt().toMillis())
              .min(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
              .map(follower -> RaftPeerId.valueOf(follower.getId().getId()));
      if (successor.isPresent()) {
        transfer(replica, successor.get());
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "shard={0} its leadership was not handed over, the others will elect: {1}",
          replica.shard(),
          e.getMessage());
    }
  }

  /// Makes this node stop leading a shard whose majority it cannot reach.
  void stepDown(Replica replica) throws IOException {
    transfer(replica, null);
  }

  void transfer(Replica replica, @Nullable RaftPeerId successor) throws IOException {
    server.transferLeadership(
        new TransferLeadershipRequest(
            CLIENT,
            server.getId(),
            replica.groupId(),
            CALL_IDS.incrementAndGet(),
            successor,
            timing.handover().toMillis()));
  }
}
