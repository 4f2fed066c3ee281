package io.ringhold.server.edge.peer;

import com.google.protobuf.MessageLite;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.peer.v1.CandidacyRequest;
import io.ringhold.api.peer.v1.CandidacyResponse;
import io.ringhold.api.peer.v1.ConfirmTermsRequest;
import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.api.peer.v1.HelloRequest;
import io.ringhold.api.peer.v1.HelloResponse;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.peer.v1.ReadIndexRequest;
import io.ringhold.api.peer.v1.ReadIndexResponse;
import io.ringhold.api.peer.v1.ScanShardRequest;
import io.ringhold.api.peer.v1.ScanShardResponse;
import io.ringhold.server.edge.calls.AnswerStream;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.ReplicaTransfers;
import java.util.List;

/// The service for the other nodes of the cluster: which call goes where, and on which thread.
@GrpcService
public class PeerService implements BindableService {
  private final NodeHolder nodes;

  PeerService(NodeHolder nodes) {
    this.nodes = nodes;
  }

  /// Fails when a method of the service is missing here.
  @Override
  public ServerServiceDefinition bindService() {
    var service = ServerServiceDefinition.builder(PeerGrpc.getServiceDescriptor());
    methods().forEach(service::addMethod);
    return service.build();
  }

  private List<ServerMethodDefinition<?, ?>> methods() {
    return List.of(
        unary(PeerGrpc.getHelloMethod(), this::hello),
        unary(PeerGrpc.getConfirmTermsMethod(), this::confirmTerms),
        unary(PeerGrpc.getReadIndexMethod(), this::readIndex),
        unary(PeerGrpc.getCandidacyMethod(), PeerService::candidacy),
        unary(PeerGrpc.getScanShardMethod(), this::scanShard),
        serving(PeerGrpc.getIntroduceMethod(), DocumentCalls::introduce),
        serving(PeerGrpc.getReportDamageMethod(), DocumentCalls::reportDamage),
        serving(PeerGrpc.getReadStateMethod(), DocumentCalls::readState),
        serving(PeerGrpc.getDescribeReplicaMethod(), MoveCalls::describeReplica),
        serving(PeerGrpc.getDescribeGroupMethod(), MoveCalls::describeGroup),
        serving(PeerGrpc.getDescribeDiskMethod(), (node, _) -> MoveCalls.describeDisk(node)),
        serving(PeerGrpc.getChangeVotersMethod(), MoveCalls::changeVoters),
        serving(PeerGrpc.getSplitShardMethod(), MoveCalls::splitShard),
        serving(PeerGrpc.getPassLeadershipMethod(), MoveCalls::passLeadership),
        serving(PeerGrpc.getCountKeyspaceMethod(), ShardReads::countKeyspace),
        serving(PeerGrpc.getAskReplicasMethod(), ReplicaCalls::answer),
        serving(PeerGrpc.getReportReplicasMethod(), ReplicaCalls::reported),
        serving(
            PeerGrpc.getCloseCheckpointMethod(),
            (node, request) -> CheckpointCalls.close(node.raft().transfers(), request)),
        streaming(PeerGrpc.getOpenCheckpointMethod(), CheckpointCalls::open),
        streaming(PeerGrpc.getReadCheckpointMethod(), CheckpointCalls::read));
  }

  private interface Call<Q, A> {
    A run(ServingNode node, Q request) throws InterruptedException;
  }

  private interface Transfer<Q, A extends MessageLite> {
    void run(ReplicaTransfers transfers, Q request, AnswerStream<A> answer)
        throws InterruptedException;
  }

  /// Begins on the event loop.
  private static <Q, A> ServerMethodDefinition<Q, A> unary(
      MethodDescriptor<Q, A> method, ServerCalls.UnaryMethod<Q, A> call) {
    return ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(call));
  }

  /// On a virtual thread, and only while the node serves.
  private <Q, A> ServerMethodDefinition<Q, A> serving(
      MethodDescriptor<Q, A> method, Call<Q, A> call) {
    return unary(
        method, (request, answer) -> Calls.unary(answer, () -> call.run(nodes.serving(), request)));
  }

  private <Q, A extends MessageLite> ServerMethodDefinition<Q, A> streaming(
      MethodDescriptor<Q, A> method, Transfer<Q, A> call) {
    return ServerMethodDefinition.create(
        method,
        ServerCalls.asyncServerStreamingCall((request, answer) ->
            Calls.streaming(
                answer, stream -> call.run(nodes.serving().raft().transfers(), request, stream))));
  }

  private void hello(HelloRequest request, StreamObserver<HelloResponse> answer) {
    Calls.unary(answer, () -> Introductions.answer(nodes.introduction()));
  }

  /// For nodes of older builds. Stays on the event loop, like the next one: every linearizable read
  /// waits for them.
  private void confirmTerms(
      ConfirmTermsRequest request, StreamObserver<ConfirmTermsResponse> answer) {
    answer.onNext(new PeerQuestions(nodes).terms(request));
    answer.onCompleted();
  }

  private void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> answer) {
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

  /// Only the Raft port answers it: see [PeerQuestions].
  private static void candidacy(
      CandidacyRequest request, StreamObserver<CandidacyResponse> answer) {
    ServerCalls.asyncUnimplementedUnaryCall(PeerGrpc.getCandidacyMethod(), answer);
  }

  private void scanShard(ScanShardRequest request, StreamObserver<ScanShardResponse> answer) {
    Calls.reading(answer, request.getBytes(), () -> ShardReads.scanShard(nodes.serving(), request));
  }
}
