package io.ringhold.server.edge.peer;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.admin.v1.Amount;
import io.ringhold.api.admin.v1.ShardCount;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.peer.v1.ChangeVotersRequest;
import io.ringhold.api.peer.v1.CountKeyspaceRequest;
import io.ringhold.api.peer.v1.DescribeDiskRequest;
import io.ringhold.api.peer.v1.DescribeGroupRequest;
import io.ringhold.api.peer.v1.DescribeGroupsRequest;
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
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.membership.ControlPlaneClient;
import io.ringhold.server.membership.LeaderReport;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.shard.Command;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.Responses;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The gRPC client for control-plane calls to other nodes: joins, moves, splits and key counts.
///
/// @param cluster name of the cluster that this node is configured for
public record GrpcPeerCalls(String cluster, PeerClients peers) implements ControlPlaneClient {
  private static final Duration SHORT = Duration.ofSeconds(2);

  /// The timeout of calls that may be forwarded, or may wait for a new leader.
  private static final Duration LONGER = Duration.ofSeconds(6);

  /// The timeout of a change of voters, in which a new replica catches up with the log.
  private static final Duration CATCHING_UP = Duration.ofSeconds(60);

  /// The timeout of a split, which has to flush the memtable first.
  private static final Duration SPLITTING = Duration.ofSeconds(30);

  /// The timeout of a key count, which reads a whole shard.
  private static final Duration COUNTING = Duration.ofMinutes(15);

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
      var answer = peers.peerAtAddress(address, Deadline.in(LONGER)).introduce(request);
      return new Welcome.Heard(ClusterStateCodec.decode(answer.getState()));
    } catch (StatusRuntimeException e) {
      return ErrorReader.isFinal(e)
          ? new Welcome.Refused(ErrorReader.reasonAndDescription(e))
          : new Welcome.Silent("%s: %s".formatted(address, ErrorReader.description(e)));
    }
  }

  @Override
  public void reportDamage(Member self, int shard) {
    var request = ReportDamageRequest.newBuilder().setStoreId(self.storeId()).setShard(shard);
    // If the report is lost, it is sent again later.
    var _ = answer(self, LONGER, peer -> peer.reportDamage(request.build()));
  }

  @Override
  public Optional<ClusterState> newerState(Member from, long knownEpoch) {
    var request = ReadStateRequest.newBuilder().setKnownEpoch(knownEpoch).build();
    return answer(from, SHORT, peer -> peer.readState(request))
        .filter(ReadStateResponse::hasState)
        .map(response -> ClusterStateCodec.decode(response.getState()));
  }

  @Override
  public NextMoveStep.Replica replica(Member at, int shard, long epoch) {
    var request = DescribeReplicaRequest.newBuilder().setShard(shard).setEpoch(epoch).build();
    try {
      DescribeReplicaResponse answer = peer(at, SHORT).describeReplica(request);
      return switch (answer.getStanding()) {
        case ABSENT -> new NextMoveStep.Replica.Absent();
        case COPYING ->
            new NextMoveStep.Replica.Copying(answer.getBytesDone(), answer.getBytesTotal());
        case OPEN -> new NextMoveStep.Replica.Open();
        case FAILED ->
            new NextMoveStep.Replica.Failed(
                "node %s: %s".formatted(at.name(), answer.getProblem()));
        case STANDING_UNSPECIFIED, UNRECOGNIZED ->
            new NextMoveStep.Replica.Unknown(
                "node %s answers in a newer format".formatted(at.name()));
      };
    } catch (StatusRuntimeException e) {
      return new NextMoveStep.Replica.Unknown(ErrorReader.description(e));
    }
  }

  @Override
  public GroupReport group(Member at, int shard) {
    var request = DescribeGroupRequest.newBuilder().setShard(shard).build();
    try {
      return GroupMessages.report(peer(at, SHORT).describeGroup(request));
    } catch (StatusRuntimeException e) {
      return new GroupReport.Unconfirmed(problem(at, e));
    }
  }

  @Override
  public LeaderReport groups(Member at) {
    try {
      return GroupMessages.report(
          peer(at, SHORT).describeGroups(DescribeGroupsRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED -> new LeaderReport.Silent();
        // Whatever else kept the node from reporting, it may still answer for single shards.
        default -> new LeaderReport.Unsupported();
      };
    }
  }

  @Override
  public List<ControlPlaneClient.Count> counts(Member at, List<Integer> keyspaceIds) {
    var request = StatusRequest.newBuilder().setCounts(true).addAllQuotaKeyspaceIds(keyspaceIds);
    try {
      return peers
          .admin(at.storeId(), Deadline.in(SHORT))
          .status(request.build())
          .getCountsList()
          .stream()
          .map(GrpcPeerCalls::counted)
          .toList();
    } catch (StatusRuntimeException _) {
      return List.of();
    }
  }

  private static ControlPlaneClient.Count counted(ShardCount count) {
    var arc = count.getArc();
    Amount amount = count.getAmount();
    return new ControlPlaneClient.Count(
        count.getKeyspaceId(),
        arc.getShard(),
        Responses.arc(arc),
        new KeyspaceSize(amount.getBytes(), amount.getKeys()),
        amount.getAccuracy() != Amount.Accuracy.PARTIAL,
        Duration.ofMillis(amount.getAgeMs()));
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
    return answer(at, COUNTING, peer -> peer.countKeyspace(request))
        .map(size -> new KeyspaceSize(size.getBytes(), size.getKeys()));
  }

  @Override
  public long freeBytes(Member at) {
    var request = DescribeDiskRequest.getDefaultInstance();
    return answer(at, SHORT, peer -> peer.describeDisk(request).getFreeBytes()).orElse(0L);
  }

  @Override
  public long totalBytes(Member at) {
    var request = DescribeDiskRequest.getDefaultInstance();
    return answer(at, SHORT, peer -> peer.describeDisk(request).getTotalBytes()).orElse(0L);
  }

  private <T> Optional<T> answer(
      Member at, Duration time, Function<PeerGrpc.PeerBlockingStub, T> call) {
    try {
      return Optional.of(call.apply(peer(at, time)));
    } catch (StatusRuntimeException _) {
      return Optional.empty();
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

  /// Returns null on success, else the RPC's error or the non-empty problem that `call` returns.
  private @Nullable String order(
      Member leader, Duration time, Function<PeerGrpc.PeerBlockingStub, String> call) {
    try {
      String problem = call.apply(peer(leader, time));
      return problem.isEmpty() ? null : problem;
    } catch (StatusRuntimeException e) {
      return problem(leader, e);
    }
  }

  @Override
  public @Nullable String passLeadership(Member leader, int shard, String toPeerId, boolean toFit) {
    var request =
        PassLeadershipRequest.newBuilder()
            .setShard(shard)
            .setToVoter(toPeerId)
            .setToFit(toFit)
            .build();
    return order(
        leader,
        LONGER,
        peer -> {
          var _ = peer.passLeadership(request);
          return "";
        });
  }

  private PeerGrpc.PeerBlockingStub peer(Member at, Duration time) {
    return peers.peerOfStore(at.storeId(), Deadline.in(time));
  }

  private static String problem(Member at, StatusRuntimeException e) {
    return "node %s: %s".formatted(at.name(), ErrorReader.description(e));
  }
}
