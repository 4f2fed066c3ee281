package io.ringhold.server.edge.peer;

import com.google.common.base.Strings;
import io.ringhold.api.peer.v1.ChangeVotersRequest;
import io.ringhold.api.peer.v1.ChangeVotersResponse;
import io.ringhold.api.peer.v1.DescribeDiskResponse;
import io.ringhold.api.peer.v1.DescribeGroupRequest;
import io.ringhold.api.peer.v1.DescribeGroupResponse;
import io.ringhold.api.peer.v1.DescribeGroupsResponse;
import io.ringhold.api.peer.v1.DescribeReplicaRequest;
import io.ringhold.api.peer.v1.DescribeReplicaResponse;
import io.ringhold.api.peer.v1.DescribeReplicaResponse.Standing;
import io.ringhold.api.peer.v1.PassLeadershipRequest;
import io.ringhold.api.peer.v1.PassLeadershipResponse;
import io.ringhold.api.peer.v1.SplitShardRequest;
import io.ringhold.api.peer.v1.SplitShardResponse;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.membership.LeaderReport;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

/// Handles the peer RPCs by which the meta group's leader inspects, moves and splits shards.
final class MoveCalls {
  private MoveCalls() {}

  static DescribeReplicaResponse describeReplica(ServingNode node, DescribeReplicaRequest request) {
    DescribeReplicaResponse.Builder answer = DescribeReplicaResponse.newBuilder();
    switch (node.reconciler().replica(request.getShard(), request.getEpoch())) {
      case NextMoveStep.Replica.Absent() -> answer.setStanding(Standing.ABSENT);
      case NextMoveStep.Replica.Copying(var done, var total) ->
          answer.setStanding(Standing.COPYING).setBytesDone(done).setBytesTotal(total);
      case NextMoveStep.Replica.Open() -> answer.setStanding(Standing.OPEN);
      case NextMoveStep.Replica.Failed(var problem) ->
          answer.setStanding(Standing.FAILED).setProblem(problem);
      case NextMoveStep.Replica.Unknown(var why) ->
          throw new IllegalStateException("a node knows how it stands: " + why);
    }
    return answer.build();
  }

  static DescribeGroupResponse describeGroup(ServingNode node, DescribeGroupRequest request)
      throws InterruptedException {
    return GroupMessages.response(
        node.raft().admin().group(request.getShard(), CallRunner.deadline()));
  }

  /// Reports on the groups that this node leads. It waits for only half of the caller's time, so
  /// that a shard without a majority does not keep the others from being reported.
  static DescribeGroupsResponse describeGroups(ServingNode node) throws InterruptedException {
    Duration half = Duration.ofNanos(CallRunner.deadline().remainingNanos() / 2);
    return GroupMessages.response(LeaderReport.of(node.raft(), Deadline.in(half)));
  }

  static DescribeDiskResponse describeDisk(ServingNode node) {
    return DescribeDiskResponse.newBuilder()
        .setFreeBytes(node.disk().freeBytes())
        .setTotalBytes(node.disk().totalBytes())
        .build();
  }

  static ChangeVotersResponse changeVoters(ServingNode node, ChangeVotersRequest request)
      throws InterruptedException {
    String problem =
        node.raft()
            .admin()
            .changeVoters(
                request.getShard(),
                request.getFence(),
                request.getBeforeList(),
                request.getAfterList().stream().map(MoveCalls::member).toList(),
                CallRunner.deadline());
    return ChangeVotersResponse.newBuilder().setProblem(Strings.nullToEmpty(problem)).build();
  }

  static SplitShardResponse splitShard(ServingNode node, SplitShardRequest request)
      throws InterruptedException {
    Command.Split order =
        new Command.Split(
            request.getFence(),
            request.getChild(),
            UUID.fromString(request.getGroup()),
            request.getBorder(),
            request.getVotersList().stream()
                .map(MoveCalls::member)
                .map(voter -> new Command.Voter(voter.peerId(), voter.raftAddress()))
                .toList());
    String problem = node.raft().admin().split(request.getShard(), order, CallRunner.deadline());
    return SplitShardResponse.newBuilder().setProblem(Strings.nullToEmpty(problem)).build();
  }

  static PassLeadershipResponse passLeadership(ServingNode node, PassLeadershipRequest request) {
    try {
      node.raft()
          .admin()
          .passLeadership(request.getShard(), request.getToVoter(), request.getToFit());
    } catch (IOException e) {
      throw Errors.verbRefused("NOT_HANDED_OVER", String.valueOf(e.getMessage()));
    }
    return PassLeadershipResponse.getDefaultInstance();
  }

  private static ShardGroup.Member member(ChangeVotersRequest.Voter voter) {
    return new ShardGroup.Member(voter.getNode(), voter.getStoreId(), voter.getRaftAddress());
  }
}
