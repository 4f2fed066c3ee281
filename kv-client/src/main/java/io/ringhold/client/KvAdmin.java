package io.ringhold.client;

import io.grpc.MethodDescriptor;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.CancelMoveRequest;
import io.ringhold.api.admin.v1.CancelRecoveryRequest;
import io.ringhold.api.admin.v1.ClusterRequest;
import io.ringhold.api.admin.v1.ContentsRequest;
import io.ringhold.api.admin.v1.CreateKeyspaceRequest;
import io.ringhold.api.admin.v1.DropKeyspaceRequest;
import io.ringhold.api.admin.v1.FlushRequest;
import io.ringhold.api.admin.v1.HealthRequest;
import io.ringhold.api.admin.v1.KeyspaceSize;
import io.ringhold.api.admin.v1.LimitKeyspaceRequest;
import io.ringhold.api.admin.v1.LimitMovesRequest;
import io.ringhold.api.admin.v1.MarkDigestRequest;
import io.ringhold.api.admin.v1.MoveShardRequest;
import io.ringhold.api.admin.v1.MovesRequest;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.ReadDigestRequest;
import io.ringhold.api.admin.v1.RebalanceRequest;
import io.ringhold.api.admin.v1.RecoverRequest;
import io.ringhold.api.admin.v1.ReplaceNodeRequest;
import io.ringhold.api.admin.v1.SetKeyspaceQuotaRequest;
import io.ringhold.api.admin.v1.SetQuorumsRequest;
import io.ringhold.api.admin.v1.SetReplicationRequest;
import io.ringhold.api.admin.v1.SplitShardRequest;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.admin.v1.TransferLeaderRequest;
import io.ringhold.client.AttemptFailure.Verdict;
import io.ringhold.client.KvException.Kind;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The admin API, which inspects and manages a cluster's nodes, shards and keyspaces.
///
/// A single node is given by its name or by its host:port, and asked once, without retries, so that
/// a node that is down is soon seen to be.
///
/// The cluster is asked through any node that answers, within the client's deadline. A change names
/// the epoch that it was decided on and answers the one that it has made. It throws [KvException]:
/// [Kind#REFUSED] (nothing was changed; `EPOCH_OLD` when the cluster has changed since),
/// [Kind#UNAVAILABLE] (nothing was changed), or [Kind#INDETERMINATE] (read [#cluster()] before
/// deciding).
public final class KvAdmin {
  /// The attempt timeout, which covers the 6 s that a node may wait for a meta group election.
  private static final Duration META_ATTEMPT = Duration.ofSeconds(7);

  private final ClusterBinding binding;
  private final ShardCaller calls;
  private final KvClientOptions options;
  private final AnyNodeCaller caller;

  KvAdmin(ClusterBinding binding, ShardCaller calls, KvClientOptions options) {
    this.binding = binding;
    this.calls = calls;
    this.options = options;
    caller = new AnyNodeCaller(binding, options.deadline(), META_ATTEMPT);
  }

  public KvAccess access() {
    return new KvAccess(caller);
  }

  /// Returns the members, shards, keyspaces and moves, as the metadata Raft group confirms them.
  public Answer<ClusterState> cluster() {
    return answer(() ->
        AdminProtoMapper.cluster(
            caller.read(AdminGrpc.getClusterMethod(), ClusterRequest.getDefaultInstance())));
  }

  /// Whether no move is open and no shard is being split. A rebalance that splits shards plans its
  /// moves only afterwards, so [ClusterState#unfinishedMoves] alone does not tell that it is over.
  public Answer<Boolean> isSettled() {
    return answer(() -> {
      var wire = caller.read(AdminGrpc.getClusterMethod(), ClusterRequest.getDefaultInstance());
      return wire.getSplits() == 0 && AdminProtoMapper.cluster(wire).unfinishedMoves().isEmpty();
    });
  }

  /// Returns the cluster's health, naming the nodes that do not respond. It needs no meta group.
  public Answer<ClusterHealth> health() {
    return answer(() ->
        AdminProtoMapper.health(
            caller.read(AdminGrpc.getHealthMethod(), HealthRequest.getDefaultInstance())));
  }

  /// Returns the load of each shard, except for shards whose load has not been measured yet.
  public Answer<List<ShardLoad>> loads() {
    return answer(() ->
        caller
            .read(AdminGrpc.getHealthMethod(), HealthRequest.getDefaultInstance())
            .getShardsList()
            .stream()
            .filter(shard -> shard.hasLoad())
            .map(AdminProtoMapper::load)
            .toList());
  }

  private static <T> Answer<T> answer(Supplier<T> query) {
    try {
      return new Answer.Known<>(query.get());
    } catch (KvException e) {
      if (e.kind() == Kind.REFUSED) {
        throw e;
      }
      return new Answer.Unknown<>(e.reason(), String.valueOf(e.getMessage()));
    }
  }

  /// Begins to move all replicas and leaderships off a node, and returns the new cluster epoch
  /// without waiting. [ClusterState#isDrained] tells when it is done.
  public long drainNode(String node, long epoch) {
    return caller.change(AdminGrpc.getDrainNodeMethod(), node(node, epoch)).getEpoch();
  }

  /// Cancels the drain of a node, so that it takes replicas again. Returns the new cluster epoch.
  public long undrainNode(String node, long epoch) {
    return caller.change(AdminGrpc.getUndrainNodeMethod(), node(node, epoch)).getEpoch();
  }

  /// Begins maintenance, and returns the new cluster epoch. The node keeps its replicas and votes,
  /// but leads no shard and reports that it is not ready.
  public long beginMaintenance(String node, long epoch) {
    return caller.change(AdminGrpc.getBeginMaintenanceMethod(), node(node, epoch)).getEpoch();
  }

  public long endMaintenance(String node, long epoch) {
    return caller.change(AdminGrpc.getEndMaintenanceMethod(), node(node, epoch)).getEpoch();
  }

  /// Removes a drained node, whose disk can never join again. Returns the new cluster epoch.
  public long removeNode(String node, long epoch) {
    return caller.change(AdminGrpc.getRemoveNodeMethod(), node(node, epoch)).getEpoch();
  }

  private static NodeRequest node(String node, long epoch) {
    return NodeRequest.newBuilder().setNode(node).setEpoch(epoch).build();
  }

  /// Begins to rebuild the replicas of a node's lost disk elsewhere. Returns the new cluster epoch.
  ///
  /// @param with the node that gets them; empty for the new disk that waits under the same name
  public long replaceNode(String node, String with, long epoch) {
    return replace(ReplaceNodeRequest.newBuilder(), node, with, epoch);
  }

  /// Like [#replaceNode], but proceeds even if the disk held the last complete replica of an
  /// AVAILABLE shard. The data of that shard is lost.
  public long replaceNodeByForce(String node, String with, long epoch) {
    return replace(ReplaceNodeRequest.newBuilder().setForce(true), node, with, epoch);
  }

  private long replace(ReplaceNodeRequest.Builder request, String node, String with, long epoch) {
    request.setNode(node).setReplacement(with).setEpoch(epoch);
    return caller.change(AdminGrpc.getReplaceNodeMethod(), request.build()).getEpoch();
  }

  /// Returns the replica moves and shard splits that [#rebalance] would begin, but changes nothing.
  public Move.Plan planRebalance(long epoch) {
    return rebalanceWithReport(epoch, true).plan();
  }

  /// Plans and begins the replica moves or shard splits that even out replicas, data and load.
  public Move.Plan rebalance(long epoch) {
    return rebalanceWithReport(epoch, false).plan();
  }

  /// Plans a rebalance, begins it unless `dryRun`, and reports its moves and leader changes.
  public RebalanceReport rebalanceWithReport(long epoch, boolean dryRun) {
    var request = RebalanceRequest.newBuilder().setEpoch(epoch).setDryRun(dryRun).build();
    var method = AdminGrpc.getRebalanceMethod();
    var answer = dryRun ? caller.read(method, request) : caller.change(method, request);
    return new RebalanceReport(
        AdminProtoMapper.plan(answer), answer.getLeaders(), answer.getNote());
  }

  /// Sets the number of replicas of every STRONG shard to 1, 3, 5 or 7, and begins the moves.
  /// [ClusterState#hasReplication] tells when it is done. Repeating the call plans what is still
  /// missing, if anything.
  public Move.Plan setReplication(int replicas, long epoch) {
    var request = SetReplicationRequest.newBuilder().setReplication(replicas).setEpoch(epoch);
    return AdminProtoMapper.plan(
        caller.change(AdminGrpc.getSetReplicationMethod(), request.build()));
  }

  /// Makes the checks of [#setReplication] and returns its moves, but changes nothing.
  public Move.Plan planReplication(int replicas, long epoch) {
    var request =
        SetReplicationRequest.newBuilder().setReplication(replicas).setEpoch(epoch).setDryRun(true);
    return AdminProtoMapper.plan(caller.read(AdminGrpc.getSetReplicationMethod(), request.build()));
  }

  /// Keeps moves from beginning, or from going beyond their copy phase. Returns the new epoch.
  public long pauseMoves(long epoch) {
    var request = MovesRequest.newBuilder().setEpoch(epoch).build();
    return caller.change(AdminGrpc.getPauseMovesMethod(), request).getEpoch();
  }

  public long resumeMoves(long epoch) {
    var request = MovesRequest.newBuilder().setEpoch(epoch).build();
    return caller.change(AdminGrpc.getResumeMovesMethod(), request).getEpoch();
  }

  /// Cancels a replica move that has not begun to swap the voters. Returns the new cluster epoch.
  public long cancelMove(long id, long epoch) {
    var request = CancelMoveRequest.newBuilder().setId(id).setEpoch(epoch).build();
    return caller.change(AdminGrpc.getCancelMoveMethod(), request).getEpoch();
  }

  public long limitMoves(Move.Limits limits, long epoch) {
    var request = LimitMovesRequest.newBuilder().setEpoch(epoch);
    if (limits.atOnce() != null) {
      request.setAtOnce(limits.atOnce());
    }
    if (limits.bytesPerSecond() != null) {
      request.setBytesPerSecond(limits.bytesPerSecond());
    }
    return caller.change(AdminGrpc.getLimitMovesMethod(), request.build()).getEpoch();
  }

  /// Begins to move a shard's replica from the node `from` to the node `to`.
  public Move.Plan moveShard(int shard, String from, String to, long epoch) {
    var request =
        MoveShardRequest.newBuilder()
            .setShard(shard)
            .setFromNode(from)
            .setToNode(to)
            .setEpoch(epoch);
    return AdminProtoMapper.plan(caller.change(AdminGrpc.getMoveShardMethod(), request.build()));
  }

  /// Begins to split a shard in two, and returns the new cluster epoch. The new shard gets the next
  /// free number, and starts on the same nodes.
  public long splitShard(int shard, long epoch) {
    var request = SplitShardRequest.newBuilder().setShard(shard).setEpoch(epoch).build();
    return caller.change(AdminGrpc.getSplitShardMethod(), request).getEpoch();
  }

  /// Gives the leadership of a shard to the replica on a node. Returns the node that leads then.
  public String transferLeader(int shard, String to) {
    var request = TransferLeaderRequest.newBuilder().setShard(shard).setToNode(to).build();
    return caller.change(AdminGrpc.getTransferLeaderMethod(), request).getLeader();
  }

  public Keyspace createKeyspace(String name, Keyspace.Limits limits, long epoch) {
    return create(CreateKeyspaceRequest.newBuilder(), name, limits, epoch);
  }

  /// Creates an AVAILABLE keyspace for [KvClient#available]. Its mode and policy are permanent.
  public Keyspace createAvailableKeyspace(
      String name,
      Keyspace.Limits limits,
      Keyspace.Policy policy,
      Keyspace.Quorums quorums,
      long epoch) {
    var available =
        Available.newBuilder()
            .setPolicy(Available.Policy.valueOf(policy.name()))
            .setQuorums(AdminProtoMapper.quorums(quorums));
    Keyspace created =
        create(CreateKeyspaceRequest.newBuilder().setAvailable(available), name, limits, epoch);
    if (created.available() == null) {
      throw KvException.of(
          KvException.Kind.INDETERMINATE,
          "BUILD_TOO_OLD",
          "the cluster does not know AVAILABLE keyspaces, and has created %s as a STRONG one. Drop it, and upgrade the cluster"
              .formatted(name),
          Map.of(),
          null);
    }
    return created;
  }

  /// Sets N, R and W of an AVAILABLE keyspace. Replicas are added or removed in the background.
  public Keyspace setQuorums(String name, Keyspace.Quorums quorums, long epoch) {
    var request =
        SetQuorumsRequest.newBuilder()
            .setName(name)
            .setQuorums(AdminProtoMapper.quorums(quorums))
            .setEpoch(epoch);
    return AdminProtoMapper.keyspace(
        caller.change(AdminGrpc.getSetQuorumsMethod(), request.build()).getKeyspace());
  }

  private Keyspace create(
      CreateKeyspaceRequest.Builder mode, String name, Keyspace.Limits limits, long epoch) {
    var request =
        mode.setName(name)
            .setKeyBytesMax(limits.keyBytesMax())
            .setValueBytesMax(limits.valueBytesMax())
            .setEpoch(epoch)
            .build();
    return AdminProtoMapper.keyspace(
        caller.change(AdminGrpc.getCreateKeyspaceMethod(), request).getKeyspace());
  }

  /// Drops a keyspace, and returns the new cluster epoch. Its name is free at once, and its keys
  /// are deleted in the background.
  public long dropKeyspace(String name, long epoch) {
    var request = DropKeyspaceRequest.newBuilder().setName(name).setEpoch(epoch).build();
    return caller.change(AdminGrpc.getDropKeyspaceMethod(), request).getEpoch();
  }

  /// Replaces the quota of a keyspace. The cluster counts the keyspace from time to time, so puts
  /// can exceed the quota until the next count.
  public Keyspace setKeyspaceQuota(String name, Keyspace.Size quota, long epoch) {
    var request =
        SetKeyspaceQuotaRequest.newBuilder()
            .setName(name)
            .setQuota(KeyspaceSize.newBuilder().setBytes(quota.bytes()).setKeys(quota.keys()))
            .setEpoch(epoch)
            .build();
    return AdminProtoMapper.keyspace(
        caller.change(AdminGrpc.getSetKeyspaceQuotaMethod(), request).getKeyspace());
  }

  public Keyspace limitKeyspace(String name, Keyspace.Limits limits, long epoch) {
    var request =
        LimitKeyspaceRequest.newBuilder()
            .setName(name)
            .setKeyBytesMax(limits.keyBytesMax())
            .setValueBytesMax(limits.valueBytesMax())
            .setEpoch(epoch)
            .build();
    return AdminProtoMapper.keyspace(
        caller.change(AdminGrpc.getLimitKeyspaceMethod(), request).getKeyspace());
  }

  /// Says how a cluster that has lost a majority would be recovered. Changes nothing.
  public Recovery planRecovery() {
    return Recovery.of(
        recoveryCaller().read(AdminGrpc.getRecoverMethod(), RecoverRequest.getDefaultInstance()));
  }

  /// Starts the recovery from a lost majority that [#planRecovery] has planned. It can lose
  /// acknowledged writes. It does not wait; call it again for the progress. The cluster gets a new
  /// id, so one call may fail with `WRONG_CLUSTER`. It fails with `PLAN_ENDED` if the recovery has
  /// timed out, was cancelled, or has ended because a lost node came back.
  public Recovery recover(String planId) {
    var request = RecoverRequest.newBuilder().setConfirmPlanId(planId).build();
    return Recovery.of(recoveryCaller().change(AdminGrpc.getRecoverMethod(), request));
  }

  /// Cancels for good a recovery that [#recover] has started, so that the surviving nodes serve in
  /// the old cluster again. It fails with `ALREADY_DECIDED` if they have committed to the recovery.
  ///
  /// @return empty if the cancellation is final. Otherwise the nodes that have not said whether
  ///   they have committed to the recovery: start them, and call this again
  public List<String> cancelRecovery(String planId) {
    var request = CancelRecoveryRequest.newBuilder().setPlanId(planId).build();
    return List.copyOf(
        recoveryCaller()
            .change(AdminGrpc.getCancelRecoveryMethod(), request)
            .getNodesInDoubtList());
  }

  /// Returns a caller that allows 3/4 of the deadline per attempt, as a recovery replays Raft logs.
  private AnyNodeCaller recoveryCaller() {
    return new AnyNodeCaller(
        binding, options.deadline(), options.deadline().multipliedBy(3).dividedBy(4));
  }

  /// Returns the status that a node reports of itself.
  public NodeStatus status(String node) {
    var request = StatusRequest.getDefaultInstance();
    return ProtoMapper.status(
        once(node, AdminGrpc.getStatusMethod(), request, options.attemptTimeout()));
  }

  /// Returns the cluster's number of keys and data size, which `node` collects from all nodes.
  public Contents contents(String node) {
    var request = ContentsRequest.getDefaultInstance();
    return AdminProtoMapper.contents(
        once(node, AdminGrpc.getContentsMethod(), request, options.deadline()));
  }

  /// Appends an entry to a shard's Raft log at which every replica hashes its state.
  ///
  /// @return the log index of the mark
  public long markDigest(int shard) {
    var request = MarkDigestRequest.newBuilder().setShard(shard).build();
    ShardCaller.Routing toShard = map -> existing(shard, map);
    return calls.read(AdminGrpc.getMarkDigestMethod(), toShard, request).getIndex();
  }

  /// Returns the hash of a replica's state at the log index that [#markDigest] has returned. It
  /// waits, within the client's deadline, until the replica has applied that entry.
  public Digest readDigest(String node, int shard, long index) {
    var request = ReadDigestRequest.newBuilder().setShard(shard).setIndex(index).build();
    var answer = once(node, AdminGrpc.getReadDigestMethod(), request, options.deadline());
    return new Digest(
        HexFormat.of().formatHex(answer.getSha256().toByteArray()), answer.getEntries());
  }

  /// Flushes the memtables of a node's replicas to disk, so that their Raft logs can be truncated.
  public void flush(String node) {
    var request = FlushRequest.getDefaultInstance();
    once(node, AdminGrpc.getFlushMethod(), request, options.deadline());
  }

  private <Q, R> R once(String node, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
    var deadline = Deadline.in(options.deadline());
    return binding.run(
        deadline,
        connection -> {
          var target = new RpcTarget(address(connection.mapCache(), node, deadline), true);
          try {
            return connection.channels().call(target, method, request, timeout);
          } catch (AttemptException e) {
            var failure = e.failure();
            var kind = failure.verdict() == Verdict.REFUSED ? Kind.REFUSED : Kind.UNAVAILABLE;
            throw failure.as(kind);
          }
        });
  }

  private static String address(ClusterMapCache mapCache, String node, Deadline deadline)
      throws InterruptedException {
    if (node.contains(":")) {
      return node;
    }
    var known = mapCache.clusterMap(deadline).node(node);
    if (known.isPresent()) {
      return known.get().address();
    }
    var map = mapCache.fetch(deadline); // it may have joined since
    return map.node(node).orElseThrow(() -> unknown(node, map)).address();
  }

  private static KvException unknown(String node, ClusterMap map) {
    var names = map.nodes().stream().map(ClusterMap.Node::name).collect(Collectors.joining(", "));
    return KvException.of(
        Kind.REFUSED,
        "UNKNOWN_NODE",
        "cluster %s has no node %s; it has %s".formatted(map.cluster(), node, names),
        Map.of("node", node),
        null);
  }

  private static int existing(int shard, ClusterMap map) {
    int shards = map.shards().size();
    if (shard < 0 || shard >= shards) {
      throw KvException.of(
          Kind.REFUSED,
          "UNKNOWN_SHARD",
          "there is no shard %d; cluster %s has shards 0 to %d"
              .formatted(shard, map.cluster(), shards - 1),
          Map.of("shard", Integer.toString(shard)),
          null);
    }
    return shard;
  }
}
