package io.ringhold.server.edge.peer;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.peer.v1.AskReplicasRequest;
import io.ringhold.api.peer.v1.AskReplicasResponse;
import io.ringhold.api.peer.v1.CandidacyRequest;
import io.ringhold.api.peer.v1.CandidacyResponse;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.HelloResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.PinShardRequest;
import io.ringhold.api.peer.v1.PinShardResponse;
import io.ringhold.api.peer.v1.ReadIndexRequest;
import io.ringhold.api.peer.v1.ReadIndexResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.peer.v1.TransactResponse;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.MethodTable;
import io.ringhold.server.node.NodeHolder;

/// The node-to-node `Peer` gRPC service. It assigns each method its handler and its thread.
@GrpcService
public class PeerService implements BindableService {
  private final NodeHolder nodes;

  PeerService(NodeHolder nodes) {
    this.nodes = nodes;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new MethodTable(PeerGrpc.getServiceDescriptor(), nodes)
            .raw(PeerGrpc.getHelloMethod(), this::hello)
            .raw(
                PeerGrpc.getPrepareRecoveryMethod(),
                (request, answer) ->
                    CallRunner.unary(answer, () -> RecoveryPeerCalls.answer(nodes, request)))
            .raw(PeerGrpc.getConfirmTermsMethod(), this::confirmTerms)
            .raw(PeerGrpc.getReadIndexMethod(), this::readIndex)
            .raw(PeerGrpc.getCandidacyMethod(), PeerService::candidacy)
            .raw(PeerGrpc.getScanShardMethod(), this::scanShard)
            .raw(PeerGrpc.getTransactMethod(), this::transact)
            .unary(PeerGrpc.getShardTimeMethod(), TxnPeerCalls::shardTime)
            .raw(PeerGrpc.getPinShardMethod(), this::pinShard)
            .rawStream(
                PeerGrpc.getAskShardsMethod(),
                new AskShardsHandler(
                        this::scanShard, this::pinShard, this::readHistory, this::transact)
                    ::serve)
            .unary(PeerGrpc.getIntroduceMethod(), ClusterStateCalls::introduce)
            .unary(PeerGrpc.getReportDamageMethod(), ClusterStateCalls::reportDamage)
            .unary(PeerGrpc.getReadStateMethod(), ClusterStateCalls::readState)
            .unary(PeerGrpc.getDescribeReplicaMethod(), MoveCalls::describeReplica)
            .unary(PeerGrpc.getDescribeGroupMethod(), MoveCalls::describeGroup)
            .unary(PeerGrpc.getDescribeGroupsMethod(), (node, _) -> MoveCalls.describeGroups(node))
            .unary(PeerGrpc.getDescribeDiskMethod(), (node, _) -> MoveCalls.describeDisk(node))
            .unary(PeerGrpc.getChangeVotersMethod(), MoveCalls::changeVoters)
            .unary(PeerGrpc.getSplitShardMethod(), MoveCalls::splitShard)
            .unary(PeerGrpc.getPassLeadershipMethod(), MoveCalls::passLeadership)
            .unary(PeerGrpc.getCountKeyspaceMethod(), ShardReads::countKeyspace)
            .raw(PeerGrpc.getAskReplicasMethod(), this::askReplicas)
            .unary(PeerGrpc.getReportReplicasMethod(), AvailableReplicaCalls::reported)
            .unary(
                PeerGrpc.getCloseCheckpointMethod(),
                (node, request) -> CheckpointCalls.close(node.raft().transfers(), request))
            .stream(
                PeerGrpc.getOpenCheckpointMethod(),
                (node, request, answer) ->
                    CheckpointCalls.open(node.raft().transfers(), request, answer))
            .stream(
                PeerGrpc.getReadCheckpointMethod(),
                (node, request, answer) ->
                    CheckpointCalls.read(node.raft().transfers(), request, answer))
            .all();
  }

  private void hello(HelloRequest request, StreamObserver<HelloResponse> answer) {
    CallRunner.unary(answer, () -> DiskMarkCalls.answer(nodes, request));
  }

  /// Serves term checks for nodes of older builds, which do not use the Raft port. Like
  /// [#readIndex], it runs on the event loop, because linearizable reads wait for it.
  private void confirmTerms(
      ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
    answer.onNext(new RaftPortCalls(nodes).terms(request));
    answer.onCompleted();
  }

  private void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> answer) {
    var _ =
        new RaftPortCalls(nodes)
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

  /// Answers UNIMPLEMENTED, because only the Raft port serves this RPC; see [RaftPortCalls].
  private static void candidacy(
      CandidacyRequest request, StreamObserver<CandidacyResponse> answer) {
    ServerCalls.asyncUnimplementedUnaryCall(PeerGrpc.getCandidacyMethod(), answer);
  }

  private void transact(TransactRequest request, StreamObserver<TransactResponse> answer) {
    CallRunner.later(answer, () -> TxnPeerCalls.transact(nodes.serving(), request));
  }

  private void askReplicas(AskReplicasRequest request, StreamObserver<AskReplicasResponse> answer) {
    CallRunner.later(answer, () -> AvailableReplicaCalls.answer(nodes.serving(), request));
  }

  private void pinShard(PinShardRequest request, StreamObserver<PinShardResponse> answer) {
    CallRunner.unary(answer, () -> TxnPeerCalls.pin(nodes.serving(), request));
  }

  private void readHistory(ReadHistoryRequest request, StreamObserver<HistoryPage> answer) {
    CallRunner.reading(answer, 0, () -> ShardReads.history(nodes.serving(), request, true));
  }

  private void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> answer) {
    CallRunner.reading(
        answer, request.getBytes(), () -> ShardReads.scanShard(nodes.serving(), request));
  }
}
