package io.ringhold.server.edge.peer;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.peer.v1.ChangeVotersRequest;
import io.ringhold.api.peer.v1.CountKeyspaceRequest;
import io.ringhold.api.peer.v1.DescribeDiskRequest;
import io.ringhold.api.peer.v1.DescribeGroupRequest;
import io.ringhold.api.peer.v1.DescribeGroupResponse;
import io.ringhold.api.peer.v1.DescribeReplicaRequest;
import io.ringhold.api.peer.v1.DescribeReplicaResponse;
import io.ringhold.api.peer.v1.IntroduceRequest;
import io.ringhold.api.peer.v1.PassLeadershipRequest;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadStateRequest;
import io.ringhold.api.peer.v1.ReadStateResponse;
import io.ringhold.api.peer.v1.ReportDamageRequest;
import io.ringhold.api.peer.v1.SplitShardRequest;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextStep;
import io.ringhold.server.membership.PeerCalls;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.shard.Command;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What nodes ask of each other to run the cluster, as calls.
public final class GrpcPeerCalls implements PeerCalls {
  private static final Duration SHORT = Duration.ofSeconds(2);

  /// Long enough for a new replica to catch up with what was written while it was copied.
  private static final Duration CATCHING_UP = Duration.ofSeconds(60);

  /// The memtable is flushed first.
  private static final Duration SPLITTING = Duration.ofSeconds(30);

  /// Long enough to read a whole shard.
  private static final Duration COUNTING = Duration.ofMinutes(15);

  private final String cluster;
  private final PeerClients peers;

  /// @param cluster name of the cluster that this node is configured for
  public GrpcPeerCalls(String cluster, PeerClients peers) {
    this.cluster = cluster;
    this.peers = peers;
  }

  @Override
  public Welcome introduce(String address, Member self, String clusterId) {
    IntroduceRequest request =
        IntroduceRequest.newBuilder()
            .setCluster(cluster)
            .setClusterId(clusterId)
            .setNode(self.name())
            .setStoreId(self.storeId())
            .setGrpcAddress(self.grpcAddress())
            .setRaftAddress(self.raftAddress())
            .setZone(self.zone())
            .setVersion(self.version())
            .setFeatureLevel(self.featureLevel())
            .build();
    try {
      return new Welcome.Heard(
          ClusterStateCodec.decode(
              peers
                  .peerAtAddress(address, Deadline.in(SHORT.multipliedBy(3)))
                  .introduce(request)
                  .getState()));
    } catch (StatusRuntimeException e) {
      return ErrorReader.isFinal(e)
          ? new Welcome.Refused(ErrorReader.reasonAndDescription(e))
          : new Welcome.Silent("%s: %s".formatted(address, ErrorReader.description(e)));
    }
  }

  @Override
  public void reportDamage(Member self, int shard) {
    try {
      var _ =
          peers
              .peerOfStore(self.storeId(), Deadline.in(SHORT.multipliedBy(3)))
              .reportDamage(
                  ReportDamageRequest.newBuilder()
                      .setStoreId(self.storeId())
                      .setShard(shard)
                      .build());
    } catch (StatusRuntimeException _) {
      // Said again in a while.
    }
  }

  @Override
  public Optional<ClusterState> newerState(Member from, long knownEpoch) {
    try {
      ReadStateResponse response =
          peers
              .peerOfStore(from.storeId(), Deadline.in(SHORT))
              .readState(ReadStateRequest.newBuilder().setKnownEpoch(knownEpoch).build());
      return response.hasState()
          ? Optional.of(ClusterStateCodec.decode(response.getState()))
          : Optional.empty();
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }

  @Override
  public NextStep.Replica replica(Member at, int shard, long epoch) {
    try {
      DescribeReplicaResponse answer =
          peers
              .peerOfStore(at.storeId(), Deadline.in(SHORT))
              .describeReplica(
                  DescribeReplicaRequest.newBuilder().setShard(shard).setEpoch(epoch).build());
      return switch (answer.getStanding()) {
        case ABSENT -> new NextStep.Replica.Absent();
        case COPYING -> new NextStep.Replica.Copying(answer.getBytesDone(), answer.getBytesTotal());
        case OPEN -> new NextStep.Replica.Open();
        case FAILED ->
            new NextStep.Replica.Failed("node %s: %s".formatted(at.name(), answer.getProblem()));
        case STANDING_UNSPECIFIED, UNRECOGNIZED ->
            new NextStep.Replica.Unknown("node %s answers in a newer tongue".formatted(at.name()));
      };
    } catch (StatusRuntimeException e) {
      return new NextStep.Replica.Unknown(ErrorReader.description(e));
    }
  }

  @Override
  public GroupReport group(Member at, int shard) {
    try {
      DescribeGroupResponse answer =
          peers
              .peerOfStore(at.storeId(), Deadline.in(SHORT))
              .describeGroup(DescribeGroupRequest.newBuilder().setShard(shard).build());
      return answer.getUnconfirmed().isEmpty()
          ? new GroupReport.Confirmed(
              List.copyOf(answer.getVotersList()),
              answer.getChanging(),
              List.copyOf(answer.getInReachList()),
              answer.hasBytes() ? OptionalLong.of(answer.getBytes()) : OptionalLong.empty())
          : new GroupReport.Unconfirmed(answer.getUnconfirmed());
    } catch (StatusRuntimeException e) {
      return new GroupReport.Unconfirmed(
          "node %s: %s".formatted(at.name(), ErrorReader.description(e)));
    }
  }

  @Override
  public Optional<KeyspaceSize> count(Member at, int shard, Arc arc, int keyspaceId) {
    CountKeyspaceRequest request =
        CountKeyspaceRequest.newBuilder()
            .setShard(shard)
            .setArcStart(arc.start())
            .setArcEnd(arc.end())
            .setKeyspaceId(keyspaceId)
            .build();
    try {
      var size = peers.peerOfStore(at.storeId(), Deadline.in(COUNTING)).countKeyspace(request);
      return Optional.of(new KeyspaceSize(size.getBytes(), size.getKeys()));
    } catch (StatusRuntimeException _) {
      return Optional.empty();
    }
  }

  @Override
  public long freeBytes(Member at) {
    try {
      return peers
          .peerOfStore(at.storeId(), Deadline.in(SHORT))
          .describeDisk(DescribeDiskRequest.getDefaultInstance())
          .getFreeBytes();
    } catch (StatusRuntimeException _) {
      return 0;
    }
  }

  @Override
  public @Nullable String changeVoters(
      Member leader,
      int shard,
      long fence,
      List<String> beforePeerIds,
      List<ShardGroup.Member> after) {
    ChangeVotersRequest request =
        ChangeVotersRequest.newBuilder()
            .setShard(shard)
            .setFence(fence)
            .addAllBefore(beforePeerIds)
            .addAllAfter(
                after.stream().map(voter -> voter(voter.peerId(), voter.raftAddress())).toList())
            .build();
    return order(leader, CATCHING_UP, peer -> peer.changeVoters(request).getProblem());
  }

  @Override
  public @Nullable String split(Member leader, int shard, Command.Split order) {
    SplitShardRequest request =
        SplitShardRequest.newBuilder()
            .setShard(shard)
            .setFence(order.fence())
            .setChild(order.child())
            .setGroup(order.group().toString())
            .setBorder(order.border())
            .addAllVoters(
                order.voters().stream()
                    .map(voter -> voter(voter.peerId(), voter.raftAddress()))
                    .toList())
            .build();
    return order(leader, SPLITTING, peer -> peer.splitShard(request).getProblem());
  }

  private static ChangeVotersRequest.Voter voter(String peerId, String raftAddress) {
    return ChangeVotersRequest.Voter.newBuilder()
        .setNode(ShardGroup.nodeOf(peerId))
        .setStoreId(ShardGroup.storeIdOf(peerId))
        .setRaftAddress(raftAddress)
        .build();
  }

  /// @param call answers what is in the way; nothing when it is done
  private @Nullable String order(
      Member leader, Duration time, Function<PeerGrpc.PeerBlockingStub, String> call) {
    try {
      String problem = call.apply(peers.peerOfStore(leader.storeId(), Deadline.in(time)));
      return problem.isEmpty() ? null : problem;
    } catch (StatusRuntimeException e) {
      return "node %s: %s".formatted(leader.name(), ErrorReader.description(e));
    }
  }

  @Override
  public @Nullable String passLeadership(Member leader, int shard, String toPeerId) {
    var request = PassLeadershipRequest.newBuilder().setShard(shard).setToVoter(toPeerId).build();
    return order(
        leader,
        SHORT.multipliedBy(3),
        peer -> {
          var _ = peer.passLeadership(request);
          return "";
        });
  }
}
