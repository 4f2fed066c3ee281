package io.ringhold.server.raft.leadership;

import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ReplicaReport.PeerProgress;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.RatisFailures;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Timing;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Transfers the Raft leadership of a shard to a follower, or steps down without a successor.
public record LeadershipTransfer(RaftServer server, RaftPeerClient peers, Timing timing) {
  private static final Logger LOG = System.getLogger(LeadershipTransfer.class.getName());

  private static final ClientId CLIENT = ClientId.randomId();
  private static final AtomicLong CALL_IDS = new AtomicLong();
  private static final Duration POLL = Duration.ofMillis(2);

  /// Hands over all shards that this node leads, in parallel, and waits for the transfers to end.
  public void handOverAll(Collection<Replica> replicas) {
    List<Thread> transfers =
        replicas.stream()
            .map(replica -> Thread.ofPlatform().name("hand-over").start(() -> handOver(replica)))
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

  /// Hands a shard to a follower that can serve clients at once, or else to any that answers.
  void handOver(Replica replica) {
    fit(replica)
        .findFirst()
        .or(() -> alive(replica, Long.MAX_VALUE).stream().findFirst())
        .ifPresent(to -> give(replica, to));
  }

  /// Hands a shard to a follower that can serve at once. Returns its node, or empty if that fails.
  Optional<String> handOverToFit(Replica replica) {
    return fit(replica).findFirst().filter(to -> give(replica, to)).map(ShardGroup::nodeOf);
  }

  /// Hands a shard to `wanted` if it can serve clients at once, or else to a follower that can.
  ///
  /// @throws IOException if no follower is fit or the transfer fails
  public void passToFit(Replica replica, String wanted) throws IOException {
    List<String> fit = fit(replica).toList();
    if (fit.isEmpty()) {
      throw new IOException("no other replica is fit to lead the shard");
    }
    transfer(replica, RaftPeerId.valueOf(fit.contains(wanted) ? wanted : fit.getFirst()));
  }

  /// Returns the followers that have nearly caught up and report that they can serve clients. A
  /// successor that lags would stop all writes until it has the whole log.
  private Stream<String> fit(Replica replica) {
    return peers.candidates(alive(replica, RaftMemberView.NEAR), replica.shard()).stream()
        .filter(ElectionCandidate::isFit)
        .map(ElectionCandidate::peerId);
  }

  /// Returns the voting followers that answer promptly and lack at most this many committed
  /// entries, the most up to date first.
  private List<String> alive(Replica replica, long entriesBehindMax) {
    try {
      List<String> voters = replica.view().voters();
      long committed = replica.view().division().getRaftLog().getLastCommittedIndex();
      List<PeerProgress> followers = PeerProgress.of(replica.view().division().getInfo());
      return successors(followers, committed, entriesBehindMax, timing.prompt())
          .filter(voters::contains)
          .toList();
    } catch (IOException | RuntimeException _) {
      return List.of(); // closed or deposed, now or while we looked
    }
  }

  static Stream<String> successors(
      List<PeerProgress> followers, long committed, long entriesBehindMax, Duration prompt) {
    return followers.stream()
        .filter(follower -> committed - follower.matchIndex() <= entriesBehindMax)
        .filter(follower -> follower.lastResponseMs() < prompt.toMillis())
        .sorted(
            Comparator.comparingLong(PeerProgress::matchIndex)
                .reversed()
                .thenComparingLong(PeerProgress::lastResponseMs))
        .map(PeerProgress::peerId);
  }

  /// Hands the leadership to a peer. Ratis refuses a transfer while the leader is not ready or is
  /// adding a replica, so this checks first. In those cases it orders the peer to start an election
  /// instead, and steps down beforehand if it is adding a replica.
  ///
  /// @return whether the transfer has succeeded, or the ordered election has begun
  private boolean give(Replica replica, String peerId) {
    try {
      RaftServer.Division division = replica.view().division();
      RaftPeerId successor = RaftPeerId.valueOf(peerId);
      if (waitsForNewReplica(replica)) {
        stepDownFor(replica, peerId);
      } else if (division.getInfo().isLeaderReady()) {
        transfer(replica, successor);
        return true;
      }
      return division.getRaftLog().getLastEntryTermIndex() instanceof TermIndex last
          && Transport.orderElection(division, successor, replica.view().peerId(), last);
    } catch (IOException | RuntimeException e) {
      // This is normal when all nodes stop together.
      LOG.log(
          Level.INFO,
          "shard={0} its leadership was not handed over: {1}",
          replica.shard(),
          RatisFailures.message(e));
      return false;
    }
  }

  /// Pauses writes until the successor has the whole log, which it needs to be elected, and steps
  /// down. After the shortest election timeout it steps down even if the successor lacks entries.
  private void stepDownFor(Replica replica, String successor) throws IOException {
    try {
      replica.commitQueue().awaitRest();
      Deadline end = Deadline.in(timing.electionMin());
      replica.commitQueue().hold(this, timing.electionMin());
      replica.stateMachine().appenders().hurry();
      while (lacksEntries(replica.view().division(), successor) && !end.isOver()) {
        Thread.sleep(POLL);
      }
      stepDown(replica);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } finally {
      replica.commitQueue().release(this);
    }
  }

  private static boolean lacksEntries(RaftServer.Division leader, String peerId) {
    long last = leader.getRaftLog().getNextIndex() - 1;
    return PeerProgress.of(leader.getInfo()).stream()
        .anyMatch(follower -> follower.peerId().equals(peerId) && follower.matchIndex() < last);
  }

  private static boolean waitsForNewReplica(Replica replica) {
    List<String> voters = replica.view().voters();
    return replica.view().followers().stream()
        .anyMatch(follower -> !voters.contains(follower.getId().getId().toStringUtf8()));
  }

  void stepDown(Replica replica) throws IOException {
    transfer(replica, null);
  }

  /// Asks Ratis to transfer the leadership, or to step down if `successor` is null. Throws also for
  /// a refusal or a timeout, which Ratis only reports in its reply.
  public void transfer(Replica replica, @Nullable RaftPeerId successor) throws IOException {
    var request =
        new TransferLeadershipRequest(
            CLIENT,
            server.getId(),
            replica.view().groupId(),
            CALL_IDS.incrementAndGet(),
            successor,
            timing.handover().toMillis());
    replica.stateMachine().appenders().hurry();
    RaftClientReply reply;
    try {
      reply = server.transferLeadership(request);
    } catch (IOException e) {
      throw new IOException(RatisFailures.message(e), e);
    }
    if (!reply.isSuccess()) {
      throw new IOException(RatisFailures.message(reply.getException()), reply.getException());
    }
  }
}
