package io.ringhold.server.raft;

import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.RebuildPlanner;
import io.ringhold.server.membership.ControlPlaneClient;
import io.ringhold.server.membership.LeaderReport;
import io.ringhold.server.raft.group.ElectionCandidate;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import io.ringhold.server.shard.Command;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.transfer.CheckpointDescriptor;
import io.ringhold.server.transfer.CheckpointFile;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.CheckpointSource;
import io.ringhold.storage.Checkpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// How the nodes of an [ElasticCluster] ask each other.
final class InProcess {
  private static final Duration SHORT = Duration.ofSeconds(2);
  private static final Duration CATCHING_UP = Duration.ofSeconds(20);

  private InProcess() {}

  private static IllegalStateException interrupted(InterruptedException e) {
    Thread.currentThread().interrupt();
    return new IllegalStateException(e);
  }

  record Calls(ElasticCluster cluster) implements ControlPlaneClient {
    @Override
    public Welcome introduce(String address, Member self, String clusterId) {
      return new Welcome.Silent("builds do not differ here");
    }

    @Override
    public void reportDamage(Member self, int shard) {
      try {
        var _ =
            cluster.tryToChange(state -> RebuildPlanner.rebuild(state, self.storeId(), shard, 0));
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public Optional<ClusterState> newerState(Member from, long knownEpoch) {
      return Optional.ofNullable(cluster.withDisk(from.storeId()))
          .map(node -> node.view().state())
          .filter(state -> state.epoch() > knownEpoch);
    }

    @Override
    public NextMoveStep.Replica replica(Member at, int shard, long epoch) {
      ElasticCluster.Node node = cluster.withDisk(at.storeId());
      return node == null
          ? new NextMoveStep.Replica.Unknown("down")
          : node.reconciler().replica(shard, epoch);
    }

    @Override
    public GroupReport group(Member at, int shard) {
      ElasticCluster.Node node = cluster.withDisk(at.storeId());
      try {
        return node == null
            ? new GroupReport.Unconfirmed("down")
            : node.raft().admin().group(shard, Deadline.in(SHORT));
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public Optional<KeyspaceSize> count(Member at, int shard, Arc arc, int keyspaceId) {
      return Optional.empty();
    }

    @Override
    public LeaderReport groups(Member at) {
      ElasticCluster.Node node = cluster.withDisk(at.storeId());
      try {
        return node == null
            ? new LeaderReport.Silent()
            : LeaderReport.of(node.raft(), Deadline.in(SHORT));
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public List<ControlPlaneClient.Count> counts(Member at, List<Integer> keyspaceIds) {
      return List.of();
    }

    @Override
    public long freeBytes(Member at) {
      return cluster.diskFreeBytes.getAsLong();
    }

    @Override
    public long totalBytes(Member at) {
      return cluster.diskTotalBytes;
    }

    @Override
    public @Nullable String changeVoters(
        Member leader,
        int shard,
        long fence,
        List<String> beforePeerIds,
        List<ShardGroup.Member> after) {
      ElasticCluster.Node node = cluster.withDisk(leader.storeId());
      try {
        return node == null
            ? "down"
            : node.raft()
                .admin()
                .changeVoters(shard, fence, beforePeerIds, after, Deadline.in(CATCHING_UP));
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    @Override
    public @Nullable String split(Member leader, int shard, Command.Split order) {
      reached(cluster.withDisk(leader.storeId()), true);
      ElasticCluster.Node node = cluster.withDisk(leader.storeId());
      try {
        String problem =
            node == null
                ? "down"
                : node.raft().admin().split(shard, order, Deadline.in(CATCHING_UP));
        if (problem == null) {
          reached(cluster.leaderOf(ClusterState.META), false);
        }
        return problem;
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }

    /// Before the order the shard's leader dies, after it the mover's node.
    private void reached(ElasticCluster.@Nullable Node dying, boolean before) {
      if (dying != null) {
        var _ =
            cluster.reached(
                dying.self().name(),
                dying.end(),
                new ElasticCluster.Moment(before, "order the split"));
      }
    }

    @Override
    public @Nullable String passLeadership(
        Member leader, int shard, String toPeerId, boolean toFit) {
      ElasticCluster.Node node = cluster.withDisk(leader.storeId());
      if (node == null) {
        return "down";
      }
      try {
        node.raft().admin().passLeadership(shard, toPeerId, toFit);
        return null;
      } catch (IOException e) {
        return e.toString();
      }
    }
  }

  /// @param addressed a node answers only for its own disk
  record Asking(ElasticCluster cluster, String self, boolean addressed) implements RaftPeerClient {
    private ElasticCluster.@Nullable Node node(String peerId) {
      return addressed
          ? cluster.withDisk(ShardGroup.storeIdOf(peerId))
          : cluster.node(ShardGroup.nodeOf(peerId));
    }

    @Override
    public CompletableFuture<long[]> terms(String peerId, int[] shards) {
      ElasticCluster.Node node = node(peerId);
      return node == null || node.self().name().equals(cluster.hidesTerms)
          ? CompletableFuture.failedFuture(new IOException("down"))
          : CompletableFuture.completedFuture(
              Arrays.stream(shards)
                  .mapToLong(shard -> {
                    Replica replica = node.raft().replica(shard);
                    long term = replica == null ? -1 : replica.term();
                    // A disk that is asked in another's name may have voted once, long ago.
                    return addressed ? term : Math.max(1, term);
                  })
                  .toArray());
    }

    @Override
    public CompletableFuture<ElectionCandidate> candidate(String peerId, int shard) {
      ElasticCluster.Node node = node(peerId);
      return TestCluster.candidateAt(node == null ? null : node.raft(), shard);
    }

    @Override
    public CompletableFuture<OptionalLong> clock(String peerId) {
      return node(peerId) == null
          ? CompletableFuture.failedFuture(new IOException("down"))
          : CompletableFuture.completedFuture(OptionalLong.of(System.currentTimeMillis()));
    }

    @Override
    public CompletableFuture<Long> readIndex(String leaderId, int shard) {
      ElasticCluster.Node node = node(leaderId);
      Replica leader = node == null ? null : node.raft().replica(shard);
      return leader == null
          ? CompletableFuture.failedFuture(new IOException("down"))
          : TestCluster.indexOf(leader);
    }
  }

  /// Checkpoints of the other nodes, handed over in memory.
  record Copying(ElasticCluster cluster, String self) implements CheckpointSource {
    private ReplicaTransfers transfers(String name) throws IOException {
      ElasticCluster.Node node = cluster.node(name);
      if (node == null) {
        throw new IOException("node " + name + " is down");
      }
      return node.raft().transfers();
    }

    @Override
    public CheckpointDescriptor open(String node, int shard, UUID group, long indexMin)
        throws IOException {
      ReplicaTransfers transfers = transfers(node);
      CheckpointProvider checkpoints = transfers.checkpoints();
      String id = transfers.open(shard, group, indexMin, self);
      List<CheckpointFile> files = new ArrayList<>();
      for (Checkpoint.File file : checkpoints.use(id).files()) {
        files.add(checkpoints.describe(id, file));
      }
      return new CheckpointDescriptor(
          id, checkpoints.use(id).position(), transfers.voters(shard), files);
    }

    @Override
    public void read(String node, String checkpoint, String file, Pieces pieces)
        throws IOException, InterruptedException {
      transfers(node).checkpoints().read(checkpoint, file, pieces);
    }

    @Override
    public void close(String node, String checkpoint) {
      try {
        transfers(node).checkpoints().close(checkpoint, self);
      } catch (IOException _) {
        // It gives it up by itself.
      }
    }
  }
}
