package io.ringhold.server.edge.peer;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.peer.v1.AskReplicasRequest;
import io.ringhold.api.peer.v1.AskReplicasResponse;
import io.ringhold.api.peer.v1.ChangeVotersRequest;
import io.ringhold.api.peer.v1.ChangeVotersResponse;
import io.ringhold.api.peer.v1.CloseCheckpointRequest;
import io.ringhold.api.peer.v1.CloseCheckpointResponse;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.CountKeyspaceRequest;
import io.ringhold.api.peer.v1.CountKeyspaceResponse;
import io.ringhold.api.peer.v1.DescribeDiskRequest;
import io.ringhold.api.peer.v1.DescribeDiskResponse;
import io.ringhold.api.peer.v1.DescribeGroupRequest;
import io.ringhold.api.peer.v1.DescribeGroupResponse;
import io.ringhold.api.peer.v1.DescribeReplicaRequest;
import io.ringhold.api.peer.v1.DescribeReplicaResponse;
import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.HelloResponse;
import io.ringhold.api.peer.v1.IntroduceRequest;
import io.ringhold.api.peer.v1.IntroduceResponse;
import io.ringhold.api.peer.v1.OpenCheckpointRequest;
import io.ringhold.api.peer.v1.OpenCheckpointResponse;
import io.ringhold.api.peer.v1.PassLeadershipRequest;
import io.ringhold.api.peer.v1.PassLeadershipResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadCheckpointRequest;
import io.ringhold.api.peer.v1.ReadCheckpointResponse;
import io.ringhold.api.peer.v1.ReadIndexRequest;
import io.ringhold.api.peer.v1.ReadIndexResponse;
import io.ringhold.api.peer.v1.ReadStateRequest;
import io.ringhold.api.peer.v1.ReadStateResponse;
import io.ringhold.api.peer.v1.ReportDamageRequest;
import io.ringhold.api.peer.v1.ReportDamageResponse;
import io.ringhold.api.peer.v1.ReportReplicasRequest;
import io.ringhold.api.peer.v1.ReportReplicasResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.peer.v1.SplitShardRequest;
import io.ringhold.api.peer.v1.SplitShardResponse;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.raft.replica.ReplicaTransfers;

/// The service for the other nodes of the cluster: which call goes where, and on which thread.
@GrpcService
public class PeerService extends PeerGrpc.PeerImplBase {
  private final NodeHolder nodes;

  PeerService(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public void hello(HelloRequest request, StreamObserver<HelloResponse> answer) {
    Calls.unary(answer, () -> Introductions.answer(nodes.introduction()));
  }

  /// For nodes of older builds. Stays on the event loop, like the next one: every linearizable read
  /// waits for them.
  @Override
  public void confirmTerms(
      ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
    answer.onNext(new PeerQuestions(nodes).terms(request));
    answer.onCompleted();
  }

  @Override
  public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> answer) {
    var _ =
        new PeerQuestions(nodes)
            .readIndex(request)
            .whenComplete((index, failure) -> {
              if (failure == null) {
                answer.onNext(index);
                answer.onCompleted();
              } else {
                answer.onError(failure);
              }
            });
  }

  @Override
  public void introduce(IntroduceRequest request, StreamObserver<IntroduceResponse> answer) {
    Calls.unary(answer, () -> DocumentCalls.introduce(nodes.serving(), request));
  }

  @Override
  public void reportDamage(
      ReportDamageRequest request, StreamObserver<ReportDamageResponse> answer) {
    Calls.unary(answer, () -> DocumentCalls.reportDamage(nodes.serving(), request));
  }

  @Override
  public void readState(ReadStateRequest request, StreamObserver<ReadStateResponse> answer) {
    Calls.unary(answer, () -> DocumentCalls.readState(nodes.serving(), request));
  }

  @Override
  public void describeReplica(
      DescribeReplicaRequest request, StreamObserver<DescribeReplicaResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.describeReplica(nodes.serving(), request));
  }

  @Override
  public void describeGroup(
      DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.describeGroup(nodes.serving(), request));
  }

  @Override
  public void describeDisk(
      DescribeDiskRequest request, StreamObserver<DescribeDiskResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.describeDisk(nodes.serving()));
  }

  @Override
  public void countKeyspace(
      CountKeyspaceRequest request, StreamObserver<CountKeyspaceResponse> answer) {
    Calls.unary(answer, () -> ShardReads.countKeyspace(nodes.serving(), request));
  }

  @Override
  public void changeVoters(
      ChangeVotersRequest request, StreamObserver<ChangeVotersResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.changeVoters(nodes.serving(), request));
  }

  @Override
  public void splitShard(SplitShardRequest request, StreamObserver<SplitShardResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.splitShard(nodes.serving(), request));
  }

  @Override
  public void passLeadership(
      PassLeadershipRequest request, StreamObserver<PassLeadershipResponse> answer) {
    Calls.unary(answer, () -> MoveCalls.passLeadership(nodes.serving(), request));
  }

  @Override
  public void askReplicas(AskReplicasRequest request, StreamObserver<AskReplicasResponse> answer) {
    Calls.unary(answer, () -> ReplicaCalls.answer(nodes.serving(), request));
  }

  @Override
  public void reportReplicas(
      ReportReplicasRequest request, StreamObserver<ReportReplicasResponse> answer) {
    Calls.unary(answer, () -> ReplicaCalls.reported(nodes.serving(), request));
  }

  @Override
  public void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> answer) {
    Calls.reading(answer, request.getBytes(), () -> ShardReads.scanShard(nodes.serving(), request));
  }

  @Override
  public void openCheckpoint(
      OpenCheckpointRequest request, StreamObserver<OpenCheckpointResponse> answer) {
    Calls.streaming(answer, stream -> CheckpointCalls.open(transfers(), request, stream));
  }

  @Override
  public void readCheckpoint(
      ReadCheckpointRequest request, StreamObserver<ReadCheckpointResponse> answer) {
    Calls.streaming(answer, stream -> CheckpointCalls.read(transfers(), request, stream));
  }

  @Override
  public void closeCheckpoint(
      CloseCheckpointRequest request, StreamObserver<CloseCheckpointResponse> answer) {
    Calls.unary(answer, () -> CheckpointCalls.close(transfers(), request));
  }

  private ReplicaTransfers transfers() {
    return nodes.serving().raft().transfers();
  }
}
