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
import io.ringhold.api.admin.v1.ReadAvailableChangesRequest;
import io.ringhold.api.admin.v1.ReadAvailableChangesResponse;
import io.ringhold.api.admin.v1.ReadDigestRequest;
import io.ringhold.api.admin.v1.ReadDigestResponse;
import io.ringhold.api.admin.v1.ReadHistoryRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.StatusResponse;
import io.ringhold.server.access.Permission;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.edge.calls.CallRunner;
import io.ringhold.server.edge.calls.MethodTable;
import io.ringhold.server.edge.calls.OperationMetrics;
import io.ringhold.server.edge.calls.ResponseStream;
import io.ringhold.server.edge.connections.LargeFrames;
import io.ringhold.server.edge.peer.ShardReads;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.log.StateDigests;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.request.RequestLimits;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.wire.Responses;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The `Admin` gRPC service: status, cluster changes, users, backup and restore.
@GrpcService
public class AdminService implements BindableService {
  private final NodeHolder nodes;
  private final OperationMetrics metrics;
  private final RecentLogEvents events;
  private final NodeKeyCounts counts;
  private final BackupCalls backups = new BackupCalls();
  private final Map<Integer, Long> backupBeganAtMs = new ConcurrentHashMap<>();

  AdminService(NodeHolder nodes, OperationMetrics metrics, RecentLogEvents events) {
    this.events = events;
    this.counts =
        new NodeKeyCounts(() ->
            nodes.servingOrNull() instanceof ServingNode node
                ? node.requests().nowMs().getAsLong()
                : 0);
    this.metrics = metrics;
    this.nodes = nodes;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerInterceptors.intercept(
        methods(), LargeFrames.after(AdminGrpc.getUploadShardMethod()));
  }

  private ServerServiceDefinition methods() {
    return new MethodTable(AdminGrpc.getServiceDescriptor(), nodes)
            .raw(
                AdminGrpc.getStatusMethod(),
                (request, answer) -> CallRunner.unary(answer, () -> status(request)))
            .raw(AdminGrpc.getReadHistoryMethod(), this::readHistory)
            .raw(AdminGrpc.getReadAvailableChangesMethod(), this::readAvailableChanges)
            .raw(
                AdminGrpc.getRecoverMethod(),
                (request, answer) ->
                    CallRunner.unary(answer, () -> RecoverCalls.recover(nodes.serving(), request)))
            .raw(
                AdminGrpc.getCancelRecoveryMethod(),
                (request, answer) ->
                    CallRunner.unary(answer, () -> RecoverCalls.cancel(nodes.serving(), request)))
            .unary(AdminGrpc.getHealthMethod(), (node, _) -> HealthReports.of(node))
            .unary(AdminGrpc.getContentsMethod(), (node, _) -> KeyspaceTotals.of(node))
            .unary(AdminGrpc.getLocksMethod(), (node, _) -> LeaseListing.ofNode(node))
            .unary(AdminGrpc.getMarkDigestMethod(), AdminService::markDigest)
            .unary(AdminGrpc.getReadDigestMethod(), AdminService::readDigest)
            .unary(AdminGrpc.getDigestBackupMethod(), backups::digest)
            .unary(AdminGrpc.getFlushMethod(), (node, _) -> flush(node))
            .unary(AdminGrpc.getReserveShardMethod(), RestoreCalls::reserve)
            .unary(AdminGrpc.getUploadShardMethod(), RestoreCalls::upload)
            .unary(AdminGrpc.getInstallShardMethod(), RestoreCalls::install)
            .unary(AdminGrpc.getRestoreValueMethod(), RestoreCalls::restoreValue)
            .unary(AdminGrpc.getTransferLeaderMethod(), ClusterChangeCalls::transferLeader)
            .atMetaLeader(AdminGrpc.getClusterMethod(), (node, _) -> ClusterStateMapper.of(node))
            .atMetaLeader(AdminGrpc.getDrainNodeMethod(), ClusterChangeCalls::drain)
            .atMetaLeader(AdminGrpc.getUndrainNodeMethod(), ClusterChangeCalls::undrain)
            .atMetaLeader(AdminGrpc.getCreateKeyspaceMethod(), KeyspaceCalls::create)
            .atMetaLeader(AdminGrpc.getDropKeyspaceMethod(), KeyspaceCalls::drop)
            .atMetaLeader(
                AdminGrpc.getBeginMaintenanceMethod(), ClusterChangeCalls::beginMaintenance)
            .atMetaLeader(AdminGrpc.getEndMaintenanceMethod(), ClusterChangeCalls::endMaintenance)
            .atMetaLeader(AdminGrpc.getRemoveNodeMethod(), ClusterChangeCalls::remove)
            .atMetaLeader(AdminGrpc.getReplaceNodeMethod(), ClusterChangeCalls::replace)
            .atMetaLeader(AdminGrpc.getRebalanceMethod(), ClusterChangeCalls::rebalance)
            .atMetaLeader(AdminGrpc.getSetReplicationMethod(), ClusterChangeCalls::setReplication)
            .atMetaLeader(AdminGrpc.getPauseMovesMethod(), ClusterChangeCalls::pause)
            .atMetaLeader(AdminGrpc.getResumeMovesMethod(), ClusterChangeCalls::resume)
            .atMetaLeader(AdminGrpc.getCancelMoveMethod(), ClusterChangeCalls::cancel)
            .atMetaLeader(AdminGrpc.getLimitMovesMethod(), ClusterChangeCalls::limit)
            .atMetaLeader(AdminGrpc.getMoveShardMethod(), ClusterChangeCalls::moveShard)
            .atMetaLeader(AdminGrpc.getSplitShardMethod(), ClusterChangeCalls::split)
            .atMetaLeader(AdminGrpc.getLimitKeyspaceMethod(), KeyspaceCalls::limit)
            .atMetaLeader(AdminGrpc.getSetKeyspaceQuotaMethod(), KeyspaceCalls::setQuota)
            .atMetaLeader(AdminGrpc.getSetQuorumsMethod(), KeyspaceCalls::setQuorums)
            .atMetaLeader(AdminGrpc.getAccessMethod(), AccessCalls::list)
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
        NodeStatusReports.of(nodes, request)
            .setTraffic(metrics.traffic(request.getSubjects() && isCalledByAdministrator()))
            .putAllBackupBeganAtMs(backupBeganAtMs);
    if (request.getTimeline()) {
      status.setTimeline(metrics.timeline());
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
        && node.view().state().access().permits(CallRunner.caller().who(), Permission.ADMIN);
  }

  private static MarkDigestResponse markDigest(ServingNode node, MarkDigestRequest request)
      throws InterruptedException {
    Replica replica = replica(node, request.getShard());
    return switch (replica.write(new Command.DigestMark(), CallRunner.deadline())) {
      case Outcome.Marked(var receipt) ->
          MarkDigestResponse.newBuilder().setIndex(receipt.index()).build();
      case Outcome.Refused(var refusal) -> throw Errors.refused(refusal);
      case Outcome.Indeterminate(var message) -> throw Errors.indeterminate(message);
      default -> throw new IllegalStateException("the shard's answer does not fit the request");
    };
  }

  private static ReadDigestResponse readDigest(ServingNode node, ReadDigestRequest request)
      throws InterruptedException {
    StateDigests.Digest digest =
        replica(node, request.getShard()).digest(request.getIndex(), CallRunner.deadline());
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
    CallRunner.reading(
        answer,
        request.getWait() ? 0 : RequestLimits.PAGE_BYTES_MAX,
        () -> ShardReads.history(nodes.serving(), request, CallRunner.caller().endsHere()));
  }

  private void readAvailableChanges(
      ReadAvailableChangesRequest request, StreamObserver<ReadAvailableChangesResponse> answer) {
    CallRunner.reading(answer, 0, () -> AvailableChangeCalls.read(nodes.serving(), request));
  }

  private void openBackup(
      ServingNode node, OpenBackupRequest request, ResponseStream<OpenBackupResponse> answer)
      throws InterruptedException {
    Replica replica = replica(node, request.getArc().getShard());
    backupBeganAtMs.put(replica.shard(), node.requests().nowMs().getAsLong());
    backups.open(node, replica, request, answer);
  }

  static Replica replica(ServingNode node, int shard) {
    Replica replica = node.raft().replica(shard);
    if (replica == null) {
      throw Errors.shardUnavailable(
          "node %s serves no replica of shard %d".formatted(node.name(), shard));
    }
    return replica;
  }
}
