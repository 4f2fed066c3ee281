package io.ringhold.server.edge.admin;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.ChangeResponse;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.FlushResponse;
import io.ringhold.api.admin.v1.HealthRequest;
import io.ringhold.api.admin.v1.HealthResponse;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.KeyspaceResponse;
import io.ringhold.api.admin.v1.MarkDigestRequest;
import io.ringhold.api.admin.v1.MarkDigestResponse;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ReadBackupFileRequest;
import io.ringhold.api.admin.v1.ReadBackupFileResponse;
import io.ringhold.api.admin.v1.ReadDigestRequest;
import io.ringhold.api.admin.v1.ReadDigestResponse;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.calls.MetaLeader;
import io.ringhold.server.edge.calls.OperationTimes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.log.Digests;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.request.Limits;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.HistoryPages;
import io.ringhold.server.wire.Responses;
import java.util.List;

/// The service for people and tools that run the cluster.
@GrpcService
public class AdminService implements BindableService {
  private final NodeHolder nodes;
  private final OperationTimes times;

  AdminService(NodeHolder nodes, OperationTimes times) {
    this.times = times;
    this.nodes = nodes;
  }

  /// Fails when a method of the service is missing here.
  @Override
  public ServerServiceDefinition bindService() {
    var service = ServerServiceDefinition.builder(AdminGrpc.getServiceDescriptor());
    methods().forEach(service::addMethod);
    return service
        .addMethod(
            AdminGrpc.getOpenBackupMethod(), ServerCalls.asyncServerStreamingCall(this::openBackup))
        .addMethod(
            AdminGrpc.getReadBackupFileMethod(),
            ServerCalls.asyncServerStreamingCall(this::readBackupFile))
        .build();
  }

  private List<ServerMethodDefinition<?, ?>> methods() {
    return List.of(
        unary(AdminGrpc.getHealthMethod(), this::health),
        unary(AdminGrpc.getClusterMethod(), this::cluster),
        unary(AdminGrpc.getDrainNodeMethod(), this::drainNode),
        unary(AdminGrpc.getUndrainNodeMethod(), this::undrainNode),
        unary(AdminGrpc.getCreateKeyspaceMethod(), this::createKeyspace),
        unary(AdminGrpc.getDropKeyspaceMethod(), this::dropKeyspace),
        unary(AdminGrpc.getReadHistoryMethod(), this::readHistory),
        here(AdminGrpc.getStatusMethod(), _ -> status()),
        here(AdminGrpc.getMarkDigestMethod(), this::markDigest),
        here(AdminGrpc.getReadDigestMethod(), this::readDigest),
        here(AdminGrpc.getFlushMethod(), _ -> flush()),
        here(
            AdminGrpc.getTransferLeaderMethod(),
            request -> ClusterVerbs.transferLeader(nodes.serving(), request)),
        verb(AdminGrpc.getBeginMaintenanceMethod(), ClusterVerbs::beginMaintenance),
        verb(AdminGrpc.getEndMaintenanceMethod(), ClusterVerbs::endMaintenance),
        verb(AdminGrpc.getRemoveNodeMethod(), ClusterVerbs::remove),
        verb(AdminGrpc.getReplaceNodeMethod(), ClusterVerbs::replace),
        verb(AdminGrpc.getRebalanceMethod(), ClusterVerbs::rebalance),
        verb(AdminGrpc.getPauseMovesMethod(), ClusterVerbs::pause),
        verb(AdminGrpc.getResumeMovesMethod(), ClusterVerbs::resume),
        verb(AdminGrpc.getCancelMoveMethod(), ClusterVerbs::cancel),
        verb(AdminGrpc.getLimitMovesMethod(), ClusterVerbs::limit),
        verb(AdminGrpc.getMoveShardMethod(), ClusterVerbs::moveShard),
        verb(AdminGrpc.getSplitShardMethod(), ClusterVerbs::split),
        verb(AdminGrpc.getLimitKeyspaceMethod(), KeyspaceCalls::limit),
        verb(AdminGrpc.getSetKeyspaceQuotaMethod(), KeyspaceCalls::setQuota),
        verb(AdminGrpc.getSetQuorumsMethod(), KeyspaceCalls::setQuorums),
        verb(AdminGrpc.getAccessMethod(), (node, _) -> AccessCalls.list(node)),
        verb(AdminGrpc.getSetRoleMethod(), AccessCalls::setRole),
        verb(AdminGrpc.getDropRoleMethod(), AccessCalls::dropRole),
        verb(AdminGrpc.getSetUserMethod(), AccessCalls::setUser),
        verb(AdminGrpc.getAddPasswordMethod(), AccessCalls::addPassword),
        verb(AdminGrpc.getLimitUserMethod(), AccessCalls::limitUser),
        verb(AdminGrpc.getDropUserMethod(), AccessCalls::dropUser));
  }

  // The public ones also serve the HTTP API.

  /// Any node can say how the others are; only what it compares them with may be old.
  public void health(HealthRequest request, StreamObserver<HealthResponse> answer) {
    Calls.unary(answer, () -> HealthReports.of(nodes.serving()));
  }

  public void cluster(ClusterRequest request, StreamObserver<ClusterResponse> answer) {
    atLeader(AdminGrpc.getClusterMethod(), (node, _) -> ClusterAnswers.of(node), request, answer);
  }

  public void drainNode(NodeRequest request, StreamObserver<ChangeResponse> answer) {
    atLeader(AdminGrpc.getDrainNodeMethod(), ClusterVerbs::drain, request, answer);
  }

  public void undrainNode(NodeRequest request, StreamObserver<ChangeResponse> answer) {
    atLeader(AdminGrpc.getUndrainNodeMethod(), ClusterVerbs::undrain, request, answer);
  }

  public void createKeyspace(
      CreateKeyspaceRequest request, StreamObserver<KeyspaceResponse> answer) {
    atLeader(AdminGrpc.getCreateKeyspaceMethod(), KeyspaceCalls::create, request, answer);
  }

  public void dropKeyspace(DropKeyspaceRequest request, StreamObserver<ChangeResponse> answer) {
    atLeader(AdminGrpc.getDropKeyspaceMethod(), KeyspaceCalls::drop, request, answer);
  }

  private interface Call<Q, A> {
    A run(Q request) throws InterruptedException;
  }

  private interface Verb<Q, A> {
    A run(ServingNode node, Q request) throws InterruptedException;
  }

  private static <Q, A> ServerMethodDefinition<Q, A> unary(
      MethodDescriptor<Q, A> method, ServerCalls.UnaryMethod<Q, A> call) {
    return ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(call));
  }

  /// Carried out on the node that was asked.
  private static <Q, A> ServerMethodDefinition<Q, A> here(
      MethodDescriptor<Q, A> method, Call<Q, A> call) {
    return unary(method, (request, answer) -> Calls.unary(answer, () -> call.run(request)));
  }

  private <Q, A> ServerMethodDefinition<Q, A> verb(MethodDescriptor<Q, A> method, Verb<Q, A> verb) {
    return unary(method, (request, answer) -> atLeader(method, verb, request, answer));
  }

  /// Carried out on the node that leads the meta group, wherever it was asked.
  private <Q, A> void atLeader(
      MethodDescriptor<Q, A> method, Verb<Q, A> verb, Q request, StreamObserver<A> answer) {
    Calls.unary(
        answer,
        () -> {
          ServingNode node = nodes.serving();
          return MetaLeader.call(
              node,
              () -> verb.run(node, request),
              (store, deadline) -> {
                var leader = node.peers().admin(store, deadline);
                return ClientCalls.blockingUnaryCall(
                    leader.getChannel(), method, leader.getCallOptions(), request);
              });
        });
  }

  private StatusResponse status() {
    return Statuses.of(nodes).setTraffic(times.traffic()).build();
  }

  private MarkDigestResponse markDigest(MarkDigestRequest request) throws InterruptedException {
    Replica replica = replica(nodes.serving(), request.getShard());
    return switch (replica.write(new Command.DigestMark(), Calls.deadline())) {
      case Outcome.Marked(var receipt) ->
          MarkDigestResponse.newBuilder().setIndex(receipt.index()).build();
      case Outcome.Refused(var refusal) -> throw Errors.refused(refusal);
      case Outcome.Indeterminate(var message) -> throw Errors.indeterminate(message);
      case Outcome other -> throw new IllegalStateException("not a mark: " + other);
    };
  }

  private ReadDigestResponse readDigest(ReadDigestRequest request) throws InterruptedException {
    ServingNode node = nodes.serving();
    Digests.Digest digest =
        replica(node, request.getShard()).digest(request.getIndex(), Calls.deadline());
    if (digest == null) {
      throw Errors.notReady(
          "node %s has no digest of shard %d at index %d; put a new mark"
              .formatted(node.name(), request.getShard(), request.getIndex()));
    }
    return ReadDigestResponse.newBuilder()
        .setSha256(Responses.wrap(digest.sha256()))
        .setEntries(digest.entries())
        .build();
  }

  private FlushResponse flush() {
    nodes.serving().raft().flush();
    return FlushResponse.getDefaultInstance();
  }

  private void readHistory(ReadHistoryRequest request, StreamObserver<HistoryPage> answer) {
    Calls.reading(
        answer,
        request.getWait() ? 0 : Limits.PAGE_BYTES_MAX,
        () ->
            HistoryPages.response(
                request.getArc(),
                nodes
                    .serving()
                    .requests()
                    .histories()
                    .read(HistoryPages.query(request), Calls.caller().endsHere())));
  }

  private void openBackup(OpenBackupRequest request, StreamObserver<OpenBackupResponse> answer) {
    Calls.streaming(
        answer,
        stream ->
            BackupCalls.open(
                nodes.serving(),
                replica(nodes.serving(), request.getArc().getShard()),
                request,
                stream));
  }

  private void readBackupFile(
      ReadBackupFileRequest request, StreamObserver<ReadBackupFileResponse> answer) {
    Calls.streaming(answer, stream -> BackupCalls.read(nodes.serving(), request, stream));
  }

  private static Replica replica(ServingNode node, int shard) {
    Replica replica = node.raft().replica(shard);
    if (replica == null) {
      throw Errors.refused(
          Refusal.of(
              Refusal.Reason.SHARD_UNAVAILABLE,
              "node %s serves no replica of shard %d".formatted(node.name(), shard)));
    }
    return replica;
  }
}
