package io.ringhold.server.edge.admin;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.FlushResponse;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.MarkDigestRequest;
import io.ringhold.api.admin.v1.MarkDigestResponse;
import io.ringhold.api.admin.v1.OpenBackupRequest;
import io.ringhold.api.admin.v1.OpenBackupResponse;
import io.ringhold.api.admin.v1.ReadDigestRequest;
import io.ringhold.api.admin.v1.ReadDigestResponse;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.access.Permission;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.calls.AnswerStream;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.edge.calls.Methods;
import io.ringhold.server.edge.calls.OperationTimes;
import io.ringhold.server.edge.connections.LargeFrames;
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
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The service for people and tools that run the cluster.
@GrpcService
public class AdminService implements BindableService {
  private final NodeHolder nodes;
  private final OperationTimes times;
  private final Events events;
  private final NodeCounts counts;
  private final BackupCalls backups = new BackupCalls();
  private final Map<Integer, Long> backupBeganAtMs = new ConcurrentHashMap<>();

  AdminService(NodeHolder nodes, OperationTimes times, Events events) {
    this.events = events;
    this.counts =
        new NodeCounts(() ->
            nodes.servingOrNull() instanceof ServingNode node
                ? node.requests().nowMs().getAsLong()
                : 0);
    this.times = times;
    this.nodes = nodes;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerInterceptors.intercept(
        methods(), LargeFrames.after(AdminGrpc.getUploadShardMethod()));
  }

  private ServerServiceDefinition methods() {
    return new Methods(AdminGrpc.getServiceDescriptor(), nodes)
            .raw(
                AdminGrpc.getStatusMethod(),
                (request, answer) -> Calls.unary(answer, () -> status(request)))
            .raw(AdminGrpc.getReadHistoryMethod(), this::readHistory)
            .unary(AdminGrpc.getHealthMethod(), (node, _) -> HealthReports.of(node))
            .unary(AdminGrpc.getContentsMethod(), (node, _) -> Contents.of(node))
            .unary(AdminGrpc.getLocksMethod(), (node, _) -> Locks.ofNode(node))
            .unary(AdminGrpc.getMarkDigestMethod(), AdminService::markDigest)
            .unary(AdminGrpc.getReadDigestMethod(), AdminService::readDigest)
            .unary(AdminGrpc.getDigestBackupMethod(), backups::digest)
            .unary(AdminGrpc.getFlushMethod(), (node, _) -> flush(node))
            .unary(AdminGrpc.getReserveShardMethod(), RestoreCalls::reserve)
            .unary(AdminGrpc.getUploadShardMethod(), RestoreCalls::upload)
            .unary(AdminGrpc.getInstallShardMethod(), RestoreCalls::install)
            .unary(AdminGrpc.getTransferLeaderMethod(), ClusterVerbs::transferLeader)
            .atMetaLeader(AdminGrpc.getClusterMethod(), (node, _) -> ClusterAnswers.of(node))
            .atMetaLeader(AdminGrpc.getDrainNodeMethod(), ClusterVerbs::drain)
            .atMetaLeader(AdminGrpc.getUndrainNodeMethod(), ClusterVerbs::undrain)
            .atMetaLeader(AdminGrpc.getCreateKeyspaceMethod(), KeyspaceCalls::create)
            .atMetaLeader(AdminGrpc.getDropKeyspaceMethod(), KeyspaceCalls::drop)
            .atMetaLeader(AdminGrpc.getBeginMaintenanceMethod(), ClusterVerbs::beginMaintenance)
            .atMetaLeader(AdminGrpc.getEndMaintenanceMethod(), ClusterVerbs::endMaintenance)
            .atMetaLeader(AdminGrpc.getRemoveNodeMethod(), ClusterVerbs::remove)
            .atMetaLeader(AdminGrpc.getReplaceNodeMethod(), ClusterVerbs::replace)
            .atMetaLeader(AdminGrpc.getRebalanceMethod(), ClusterVerbs::rebalance)
            .atMetaLeader(AdminGrpc.getPauseMovesMethod(), ClusterVerbs::pause)
            .atMetaLeader(AdminGrpc.getResumeMovesMethod(), ClusterVerbs::resume)
            .atMetaLeader(AdminGrpc.getCancelMoveMethod(), ClusterVerbs::cancel)
            .atMetaLeader(AdminGrpc.getLimitMovesMethod(), ClusterVerbs::limit)
            .atMetaLeader(AdminGrpc.getMoveShardMethod(), ClusterVerbs::moveShard)
            .atMetaLeader(AdminGrpc.getSplitShardMethod(), ClusterVerbs::split)
            .atMetaLeader(AdminGrpc.getLimitKeyspaceMethod(), KeyspaceCalls::limit)
            .atMetaLeader(AdminGrpc.getSetKeyspaceQuotaMethod(), KeyspaceCalls::setQuota)
            .atMetaLeader(AdminGrpc.getSetQuorumsMethod(), KeyspaceCalls::setQuorums)
            .atMetaLeader(AdminGrpc.getAccessMethod(), (node, _) -> AccessCalls.list(node))
            .atMetaLeader(AdminGrpc.getSetRoleMethod(), AccessCalls::setRole)
            .atMetaLeader(AdminGrpc.getDropRoleMethod(), AccessCalls::dropRole)
            .atMetaLeader(AdminGrpc.getSetUserMethod(), AccessCalls::setUser)
            .atMetaLeader(AdminGrpc.getAddPasswordMethod(), AccessCalls::addPassword)
            .atMetaLeader(AdminGrpc.getLimitUserMethod(), AccessCalls::limitUser)
            .atMetaLeader(AdminGrpc.getDropUserMethod(), AccessCalls::dropUser)
            .stream(AdminGrpc.getOpenBackupMethod(), this::openBackup)
            .stream(AdminGrpc.getReadBackupFileMethod(), BackupCalls::read)
            .all();
  }

  private StatusResponse status(StatusRequest request) throws InterruptedException {
    if (request.getQuotaKeyspaceIdsCount() > 0) {
      return StatusResponse.newBuilder()
          .addAllCounts(counts.ofQuotas(nodes.serving(), request.getQuotaKeyspaceIdsList()))
          .build();
    }
    var status =
        Statuses.of(nodes, request)
            .setTraffic(times.traffic(request.getSubjects() && isCalledByAdministrator()))
            .putAllBackupBeganAtMs(backupBeganAtMs);
    if (request.getTimeline()) {
      status.setTimeline(times.timeline());
    }
    if (request.getEvents()) {
      status.addAllEvents(events.all());
    }
    if (request.getCounts() && nodes.servingOrNull() instanceof ServingNode node) {
      status.addAllCounts(counts.all(node));
    }
    return status.build();
  }

  private boolean isCalledByAdministrator() {
    return nodes.servingOrNull() instanceof ServingNode node
        && node.view().state().access().permits(Calls.caller().who(), Permission.ADMIN);
  }

  private static MarkDigestResponse markDigest(ServingNode node, MarkDigestRequest request)
      throws InterruptedException {
    Replica replica = replica(node, request.getShard());
    return switch (replica.write(new Command.DigestMark(), Calls.deadline())) {
      case Outcome.Marked(var receipt) ->
          MarkDigestResponse.newBuilder().setIndex(receipt.index()).build();
      case Outcome.Refused(var refusal) -> throw Errors.refused(refusal);
      case Outcome.Indeterminate(var message) -> throw Errors.indeterminate(message);
      default -> throw new IllegalStateException("the shard's answer does not fit the request");
    };
  }

  private static ReadDigestResponse readDigest(ServingNode node, ReadDigestRequest request)
      throws InterruptedException {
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

  private static FlushResponse flush(ServingNode node) {
    List<Integer> unflushed = node.raft().flusher().flush();
    if (!unflushed.isEmpty()) {
      throw Errors.notFlushed(node.name(), unflushed, !node.disk().admits(DiskUse.GROWS));
    }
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

  private void openBackup(
      ServingNode node, OpenBackupRequest request, AnswerStream<OpenBackupResponse> answer)
      throws InterruptedException {
    Replica replica = replica(node, request.getArc().getShard());
    backupBeganAtMs.put(replica.shard(), node.requests().nowMs().getAsLong());
    backups.open(node, replica, request, answer);
  }

  static Replica replica(ServingNode node, int shard) {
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
