package io.ringhold.server.recovery;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.ringhold.server.cluster.AdminCommands;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.ClusterStateCodec;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.MetaGroup;
import io.ringhold.server.membership.RaftIds;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.recovery.ReplayedCopies;
import io.ringhold.server.raft.recovery.ShardCopy;
import io.ringhold.server.raft.recovery.UnusableReplica;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaState;
import io.ringhold.storage.Shard;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's part in a recovery: it reports its copies, stops voting, and stores the decision.
public final class Survivor {
  /// Delays the process's exit for a recovery by a second, so that responses are sent first.
  private static final Executor AFTER_RESPONSES =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final Path root;
  private final ClusterView view;
  private final RaftNode raft;
  private final ReplicaManifest manifest;
  private final DiskGuard disk;
  private final Consumer<String> exit;
  private final RecoveryFiles files;
  private final ConfirmationStore confirmations;
  private final RecoveryFiles.@Nullable Stop stopAtStart;
  private @Nullable DiskReport finalReport;

  /// @param exit ends the process with a message
  public Survivor(
      Path root,
      ClusterView view,
      RaftNode raft,
      ReplicaManifest manifest,
      DiskGuard disk,
      InstantSource clock,
      Consumer<String> exit)
      throws IOException {
    this.root = root;
    this.view = view;
    this.raft = raft;
    this.manifest = manifest;
    this.disk = disk;
    this.exit = exit;
    this.files = RecoveryFiles.of(root, view.state().clusterId());
    this.confirmations = new ConfirmationStore(files, clock);
    this.stopAtStart = files.stop().orElse(null);
  }

  /// Whether this disk has stopped for a confirmed recovery, so that its node must open no replica.
  public static boolean isStopped(Path root, ClusterState state) throws IOException {
    return RecoveryFiles.of(root, state.clusterId()).stop().isPresent();
  }

  /// Whether this process started with its replicas closed, because a recovery was confirmed. Only
  /// then is it certain that it acknowledges no write.
  public boolean isStopped() {
    return stopAtStart != null;
  }

  String storeId() {
    return raft.storeId();
  }

  ClusterState state() {
    return view.state();
  }

  ConfirmationStore confirmations() {
    return confirmations;
  }

  /// Stores the consent to a recovery plan, and ends the process if its replicas are running.
  /// `survivors` is empty if the node that asks runs an older version.
  public void stopFor(String planId, List<String> survivors) throws IOException {
    Confirmation confirmation =
        confirmations.confirm(
            planId, survivors, damaged().keySet(), held -> held.asReplaced(storeId(), members()));
    if (!isStopped()) {
      AFTER_RESPONSES.execute(() ->
          exit.accept(
              "the node stops for the recovery %s. Start it again with the same settings before %s, and it continues"
                  .formatted(planId, confirmation.expiresAt())));
    }
  }

  public void endConfirmation(String planId, String why) throws IOException {
    confirmations.end(planId, why);
  }

  public RecoveryStatus status() throws IOException {
    Map<String, String> ended = confirmations.endedPlans();
    List<String> deciders =
        confirmations
            .stored()
            .map(held -> held.possibleDeciders(storeId(), members()))
            .orElse(List.of());
    return files.hasDecision()
        ? RecoveryStatus.DECIDED
        : new RecoveryStatus(RecoveryStatus.Stage.UNDECIDED, ended, deciders);
  }

  private List<String> members() {
    return state().belonging().map(Member::storeId).toList();
  }

  private Map<Integer, String> damaged() {
    return stopAtStart != null
        ? Maps.toMap(stopAtStart.damaged(), _ -> "it was out of service when the node stopped")
        : Maps.filterKeys(
            raft.locals().quarantined(),
            shard -> raft.state(shard) instanceof ReplicaState.Damaged);
  }

  DiskReport report() throws IOException {
    return report(false);
  }

  /// Reports this disk's shard copies to another node. Once stopped for a recovery, that is a vote
  /// to commit it: the replicas stay closed until the coordinator's outcome is known.
  public DiskReport reportToPeer() throws IOException {
    return report(true);
  }

  private synchronized DiskReport report(boolean isForPeer) throws IOException {
    if (raft.locals().isStarting()) {
      throw Errors.notReady("a surviving node still opens its replicas; try again in a moment");
    }
    if (!isStopped()) {
      return examine().with("", confirmations.endedPlans());
    }
    if (finalReport == null) {
      finalReport = examine();
    }
    return confirmations.complete(finalReport, isForPeer);
  }

  private DiskReport examine() throws IOException {
    ClusterState known = view.state();
    ClusterState logged = known;
    List<ShardCopy> found = new ArrayList<>();
    Map<Integer, String> unusable = new TreeMap<>(damaged());
    Set<Integer> held = manifest.held().keySet();
    for (int shard : Sets.union(ReplayedCopies.shardsOnDisk(root), held)) {
      // This comes first, because a replica that a full disk has kept closed can look damaged.
      if (!disk.admits(DiskUse.GROWS)) {
        throw replayFailed(
            shard, "its disk has only %d MiB free".formatted(disk.freeBytes() >> 20));
      }
      if (unusable.containsKey(shard)) {
        continue;
      }
      try (var copies = new ReplayedCopies(root)) {
        List<ShardCopy> made = copy(copies, shard);
        if (made.isEmpty() && held.contains(shard)) {
          unusable.put(shard, "its tables are missing");
        }
        if (shard == ClusterState.META && !made.isEmpty()) {
          logged = document(copies, made.getFirst()).orElse(known);
        }
        found.addAll(made);
      } catch (IOException | RuntimeException e) {
        if (!UnusableReplica.isProvenBy(e)) {
          throw replayFailed(shard, Causes.message(e));
        }
        unusable.put(shard, Causes.message(e));
      }
    }
    return new DiskReport(storeId(), "", known, logged, found, unusable, Map.of());
  }

  private Failure replayFailed(int shard, String why) {
    return Errors.verbRefused(
        "REPLAY_FAILED",
        "node %s cannot examine its replica of shard %s: %s. The replica may be intact, and was not given up. Remove the cause, and try again"
            .formatted(state().nameOf(storeId()), AdminCommands.name(shard), why));
  }

  private List<ShardCopy> copy(ReplayedCopies copies, int shard) throws IOException {
    if (isStopped()) {
      return copies.add(raft.engine(), RaftIds.joined(state().clusterId(), shard));
    }
    ReplicaState state = raft.state(shard);
    if (state instanceof ReplicaState.Closed closed) {
      throw new IOException(closed.problem());
    }
    if (state instanceof ReplicaState.Opening) {
      throw new IOException("it is being opened");
    }
    return raft.replica(shard) instanceof Replica replica ? copies.add(replica) : List.of();
  }

  private static Optional<ClusterState> document(ReplayedCopies copies, ShardCopy meta) {
    try (Shard store = copies.open(meta)) {
      return Optional.ofNullable(store.get(MetaGroup.KEY))
          .map(found ->
              ClusterStateCodec.decode(
                  new String(found.value().toArray(), StandardCharsets.UTF_8)));
    }
  }

  /// Stores the recovery decision of another node, or marks this disk as superseded if the plan
  /// leaves it out. It assumes that the disk has not changed since its report. A decision counts
  /// even if the administrator's confirmation has ended here, because others may have applied it.
  synchronized void adopt(RecoveryDecision decision) throws IOException {
    ClusterState after = decision.plan().after();
    if (after.member(storeId()).isPresent()) {
      files.store(decision);
    } else {
      files.storeSupersededBy(after.clusterId());
    }
  }

  public boolean hasDecisionFor(String oldClusterId) {
    return filesOf(oldClusterId).hasDecision();
  }

  public RecoveryDecision decisionFor(String oldClusterId) throws IOException {
    return filesOf(oldClusterId).decision().orElseThrow();
  }

  private RecoveryFiles filesOf(String clusterId) {
    // The id comes from another node, and becomes part of a path.
    return RecoveryFiles.of(root, UUID.fromString(clusterId).toString());
  }

  Optional<RecoveryPlan> decidedPlan(String planId) throws IOException {
    for (RecoveryFiles earlier : RecoveryFiles.all(root)) {
      Optional<RecoveryPlan> plan =
          earlier.decision().map(RecoveryDecision::plan).filter(one -> one.id().equals(planId));
      if (plan.isPresent()) {
        return plan;
      }
    }
    return Optional.empty();
  }
}
