package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.cluster.NodeRegistration;
import io.ringhold.server.cluster.PreferredLeaders;
import io.ringhold.server.cluster.RebuildPlanner;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.raft.replica.ReplicaState;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reconciles this node's replicas with the cluster document. It copies those that move here, and
/// deletes those that have moved away or were damaged before they became voters.
///
/// Deleting needs proof: the shard's leader, confirmed by a majority, says that this disk votes no
/// more. A document alone, which may be old or ahead of the group, is never enough.
public final class NodeReconciler implements AutoCloseable {
  private static final Logger LOG = System.getLogger(NodeReconciler.class.getName());
  private static final int ROUNDS_PER_REPORT = 8;
  private static final int ASK_ANYBODY_EVERY = 8;

  private final Member self;
  private final ClusterView view;
  private final MetaGroup meta;
  private final RaftNode raft;
  private final ReplicaManifest manifest;
  private final ControlPlaneClient peerCalls;
  private final Consumer<String> refused;
  private final Thread thread;
  private final DroppedKeyspaceSweeper droppedKeyspaces;
  private final StaleReplicaRebuilder staleReplicas;
  private final Semaphore wakeups = new Semaphore(0);
  private final Map<Integer, Long> missingSince = new HashMap<>();
  private final ShardCheckSchedule checks = new ShardCheckSchedule();
  private volatile boolean closed;
  private volatile String zone;
  private long leadersEpoch;
  private boolean isRefused;
  private int refreshes;
  private int rounds;

  /// @param refused is called with the reason if the cluster refuses this node's registration
  public NodeReconciler(
      Member self,
      ClusterView view,
      MetaGroup meta,
      RaftNode raft,
      ReplicaManifest manifest,
      ControlPlaneClient peerCalls,
      Consumer<String> refused) {
    this.self = self;
    this.zone = self.zone();
    this.view = view;
    this.meta = meta;
    this.raft = raft;
    this.manifest = manifest;
    this.peerCalls = peerCalls;
    this.refused = refused;
    this.droppedKeyspaces = new DroppedKeyspaceSweeper(raft);
    this.staleReplicas = new StaleReplicaRebuilder(self, raft, peerCalls);
    this.thread = Thread.ofVirtual().name("node-reconciler").unstarted(this::run);
  }

  public void start() {
    thread.start();
  }

  /// Starts the next round at once, because another node has a newer cluster document.
  public void reconcileNow() {
    wakeups.release();
  }

  public String zone() {
    return zone;
  }

  /// Changes the node's zone. The next round registers it in the cluster document.
  public void setZone(String zone) {
    this.zone = zone;
  }

  private void run() {
    try {
      while (!closed) {
        round();
        wakeups.tryAcquire(raft.timing().clusterPeriod().toMillis(), TimeUnit.MILLISECONDS);
        wakeups.drainPermits();
      }
    } catch (InterruptedException _) {
      // The node is stopping.
    }
  }

  void round() throws InterruptedException {
    try {
      refresh();
      keepView();
      ClusterState state = view.state();
      raft.use(state.featureLevel());
      if (leadersEpoch != state.epoch()) {
        raft.preferLeaders(preferredLeaders(state));
        leadersEpoch = state.epoch();
      }
      introduce(state);
      Set<Integer> due = shardsToCheck(state);
      adoptWhatWasSplitOff(state, due);
      copyWhatComes(state);
      dropWhatWent(state);
      dropPartialCopies(state, due);
      reportDamage(state);
      droppedKeyspaces.sweep(state);
      for (Replica replica : raft.replicas()) {
        replica.endDueLeases();
      }
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "replica check failed; retrying: {0}", Causes.message(e));
      LOG.log(Level.DEBUG, "replica check failed", e);
    }
  }

  private void keepView() {
    try {
      view.keep();
    } catch (IOException _) {
      // The failure was logged when the document arrived. The next round tries again.
    }
  }

  /// Updates the cached cluster document from the local meta replica, and at times from a peer.
  private void refresh() throws InterruptedException {
    // A replica that has lost its vote is not told, and the voters known here may have been
    // replaced. So every few rounds any member is asked, even if a leader seems to be known.
    boolean anybody = ++refreshes % ASK_ANYBODY_EVERY == 0;
    var _ = meta.own();
    if (!anybody && meta.leader() != null) {
      return;
    }
    ClusterState state = view.state();
    List<Member> others =
        state.belonging().filter(member -> !member.storeId().equals(self.storeId())).toList();
    List<Member> voters =
        others.stream().filter(member -> state.metaVoters().contains(member.storeId())).toList();
    List<Member> ask = anybody || voters.isEmpty() ? others : voters;
    int turn = anybody ? refreshes / ASK_ANYBODY_EVERY : refreshes;
    if (!ask.isEmpty()) {
      peerCalls.newerState(ask.get(turn % ask.size()), state.epoch()).ifPresent(view::offer);
    }
  }

  /// Registers the node again if the document lists another build or zone for it, as the previous
  /// process's registration may have arrived late. It also does so if the document lists another
  /// disk that awaits admission at this node's address.
  private void introduce(ClusterState state) {
    Member now = self.inZone(zone);
    boolean isCurrent = state.store(self.storeId()).filter(me -> me.runsLike(now)).isPresent();
    if (isRefused || (isCurrent && NodeRegistration.displacedBy(state, self).isEmpty())) {
      return;
    }
    switch (peerCalls.introduce(self.grpcAddress(), now, state.clusterId())) {
      case ControlPlaneClient.Welcome.Heard(var next) -> view.offer(next);
      case ControlPlaneClient.Welcome.Refused(var why) -> {
        isRefused = true;
        // A removed disk may still be needed, while it votes.
        if (!isRemoved()) {
          refused.accept(why);
        }
      }
      case ControlPlaneClient.Welcome.Silent _ -> {
        // The next round tries again.
      }
    }
  }

  private static Map<Integer, List<String>> preferredLeaders(ClusterState state) {
    Map<Integer, List<String>> preferred = new HashMap<>();
    for (var group : PreferredLeaders.ofAll(state).entrySet()) {
      preferred.put(
          group.getKey(),
          group.getValue().stream().map(store -> RaftIds.peerId(state, store)).toList());
    }
    return preferred;
  }

  private Set<Integer> shardsToCheck(ClusterState state) {
    Set<Integer> planned = plannedHere(state);
    return checks.next(
        state.shards(),
        shard ->
            state.isPlaced(shard, self.storeId())
                || planned.contains(shard)
                || !(raft.state(shard) instanceof ReplicaState.Absent));
  }

  private Set<Integer> plannedHere(ClusterState state) {
    return state.moves().open().stream()
        .filter(move -> self.storeId().equals(move.to()))
        .map(Move::shard)
        .collect(Collectors.toSet());
  }

  /// Adds to the manifest the replicas that are on this disk but not listed, as after a split or a
  /// cancelled move; only listed replicas are ever deleted. It also requests the rebuild of a
  /// replica that is missing here, as when this node copied the parent shard after the split.
  private void adoptWhatWasSplitOff(ClusterState state, Set<Integer> shards) {
    for (int shard : shards) {
      if (manifest.held().containsKey(shard) || comes(state, shard)) {
        missingSince.remove(shard);
      } else if (isAdopted(RaftIds.joined(state.clusterId(), shard))) {
        LOG.log(Level.INFO, "shard={0} is here since a split or a cancelled move", shard);
      } else if (shard == ClusterState.META || !state.isPlaced(shard, self.storeId())) {
        missingSince.remove(shard);
      } else if (isToBeAskedFor(state, shard) && !RebuildPlanner.isUnderWay(state, shard)) {
        peerCalls.reportDamage(self, shard);
      }
    }
  }

  /// Whether it is time to request the rebuild of a replica that this node should have but lacks:
  /// at once, then periodically. If a local split may still create it, the request waits a while.
  private boolean isToBeAskedFor(ClusterState state, int shard) {
    long now = System.nanoTime();
    long since = missingSince.computeIfAbsent(shard, _ -> now);
    return (since == now || rounds % ROUNDS_PER_REPORT == 0)
        && (now - since > raft.timing().missingShard().toNanos() || !mayBeSplitOff(state, shard));
  }

  /// Whether this shard is on the disk, or a local replica may still create it by a split. Shards
  /// are checked in rising order, so a concurrent split is not missed: a new shard has a higher
  /// number than its parent, and exists before the parent gives up the keys.
  private boolean mayBeSplitOff(ClusterState state, int shard) {
    long hash = state.sharding().arcOf(shard).start();
    for (int older = 0; older <= shard; older++) {
      Replica replica = raft.replica(older);
      boolean may =
          raft.state(older) instanceof ReplicaState.Absent
              ? isOnDisk(RaftIds.joined(state.clusterId(), older))
              : replica == null || replica.arc().contains(hash);
      if (may) {
        return true;
      }
    }
    return false;
  }

  private boolean isOnDisk(ShardGroup group) {
    try {
      return raft.holds(group);
    } catch (IOException _) {
      // Assume so. The attempt to adopt the replica has logged the error.
      return true;
    }
  }

  private boolean isAdopted(ShardGroup group) {
    try {
      if (!raft.holds(group)) {
        return false;
      }
      raft.addShard(group);
      // A split may still be creating the replica. A later round then opens it.
      if (!isHere(raft.state(group.shard()))) {
        return false;
      }
      manifest.join(group.shard());
      return true;
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "shard={0} not written down, trying again: {1}",
          group.shard(),
          Causes.message(e));
      return false;
    }
  }

  private void copyWhatComes(ClusterState state) {
    // This includes moves that swap voters: a copy that is found damaged by then is copied again.
    Set<Integer> coming =
        state.moves().open().stream()
            .filter(this::brings)
            .map(Move::shard)
            .collect(Collectors.toSet());
    raft.locals().copyOnly(coming);
    for (int shard : coming) {
      if (!manifest.held().containsKey(shard)
          && !(raft.state(shard) instanceof ReplicaState.Copying)) {
        Thread.ofVirtual().name("copy-" + shard).start(() -> copy(state, shard));
      }
    }
  }

  /// Fetches the state from the shard's leader and opens the group, still without a vote.
  private void copy(ClusterState state, int shard) {
    try {
      // The replica exists if an earlier attempt copied it, but could not update the manifest.
      if (raft.state(shard) instanceof ReplicaState.Absent) {
        raft.copyShard(RaftIds.joined(state.clusterId(), shard), () -> leaderOf(state, shard));
      }
      if (isHere(raft.state(shard))) {
        manifest.join(shard);
      }
    } catch (InterruptedException _) {
      LOG.log(Level.INFO, "shard={0} is not to come here any more; copying ended", shard);
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.WARNING, "shard={0} not copied, trying again: {1}", shard, Causes.message(e));
    }
  }

  /// Whether this node has the replica, even a damaged one, and is not still copying it. A replica
  /// that is damaged before it becomes a voter is copied again.
  private static boolean isHere(ReplicaState state) {
    return !(state instanceof ReplicaState.Absent || state instanceof ReplicaState.Copying);
  }

  private @Nullable String leaderOf(ClusterState state, int shard) {
    return ShardLeaderLookup.of(state, shard, peerCalls) instanceof NextMoveStep.Group.Led led
        ? state.nameOf(led.leader())
        : null;
  }

  private void dropWhatWent(ClusterState state) {
    for (int shard : manifest.held().keySet()) {
      ShardGroup group = RaftIds.joined(state.clusterId(), shard);
      if (isToGo(state, shard) && isProvenVoteless(state, shard) && isGivenUp(group)) {
        try {
          raft.local(group).drop();
          manifest.drop(shard);
          LOG.log(
              Level.INFO,
              "shard={0} {1}; its replica here is deleted",
              shard,
              belongsHere(state, shard)
                  ? "was damaged before it had a vote"
                  : "has gone elsewhere");
        } catch (IOException e) {
          LOG.log(
              Level.WARNING, "shard={0} not deleted, trying again: {1}", shard, Causes.message(e));
        }
      }
    }
  }

  /// Deletes the unfinished downloads of these shards, unless a move may still resume them.
  private void dropPartialCopies(ClusterState state, Set<Integer> shards) {
    Set<Integer> coming = plannedHere(state);
    for (int shard : shards) {
      try {
        if (!coming.contains(shard) && !manifest.held().containsKey(shard)) {
          raft.local(RaftIds.joined(state.clusterId(), shard)).dropPartialCopy();
        }
      } catch (IOException e) {
        LOG.log(
            Level.WARNING,
            "shard={0} partial copy not deleted, trying again: {1}",
            shard,
            Causes.message(e));
      }
    }
  }

  /// Marks a replica for deletion and returns true, unless the newest document needs it here again.
  /// A marked replica is never reported as open, so it cannot regain its vote.
  private synchronized boolean isGivenUp(ShardGroup group) {
    if (!isToGo(view.state(), group.shard())) {
      return false;
    }
    raft.local(group).giveUp();
    return true;
  }

  /// Reports damaged replicas periodically, until the document has moves that rebuild them.
  private void reportDamage(ClusterState state) {
    if (rounds++ % ROUNDS_PER_REPORT != 0) {
      return;
    }
    for (int shard : raft.locals().damaged()) {
      boolean mine = state.isPlaced(shard, self.storeId());
      if (mine && !RebuildPlanner.isUnderWay(state, shard)) {
        peerCalls.reportDamage(self, shard);
      }
    }
    staleReplicas.check(state);
  }

  private boolean isToGo(ClusterState state, int shard) {
    return !belongsHere(state, shard)
        || (comes(state, shard) && raft.state(shard) instanceof ReplicaState.Damaged);
  }

  private boolean belongsHere(ClusterState state, int shard) {
    return shard >= state.shards() || state.isPlaced(shard, self.storeId()) || comes(state, shard);
  }

  private boolean comes(ClusterState state, int shard) {
    return state.moves().of(shard).anyMatch(this::brings);
  }

  private boolean brings(Move move) {
    return self.storeId().equals(move.to()) && move.brings();
  }

  private boolean isProvenVoteless(ClusterState state, int shard) {
    return ShardLeaderLookup.of(state, shard, peerCalls) instanceof NextMoveStep.Group.Led led
        && !led.changing()
        && !led.voters().contains(self.storeId());
  }

  /// Returns the state of this node's replica of a shard. The node does not delete a replica that
  /// it has reported as open, unless a document newer than the caller's moves it away.
  ///
  /// @param epoch the epoch of the caller's document
  public synchronized NextMoveStep.Replica replica(int shard, long epoch) {
    ReplicaState here = raft.state(shard);
    if (here instanceof ReplicaState.Copying(_, var done, var total)) {
      return new NextMoveStep.Replica.Copying(done, total);
    }
    if (!manifest.held().containsKey(shard)) {
      return new NextMoveStep.Replica.Absent();
    }
    if (here instanceof ReplicaState.Dropping || !belongsHere(view.state(), shard)) {
      return new NextMoveStep.Replica.Failed("an old replica is to be deleted");
    }
    if (view.state().epoch() < epoch) {
      // The replica may be left from before the shard moved away, and be deleted on that news.
      return new NextMoveStep.Replica.Failed("the node has not heard of epoch " + epoch);
    }
    if (view.keptEpoch() < epoch) {
      // After a restart the node would have an older document again.
      return new NextMoveStep.Replica.Failed("the node's disk has not kept epoch " + epoch);
    }
    String quarantine = here.quarantine();
    if (quarantine != null) {
      return new NextMoveStep.Replica.Failed(quarantine);
    }
    return raft.replica(shard) == null
        ? new NextMoveStep.Replica.Failed("held, but not open")
        : new NextMoveStep.Replica.Open();
  }

  /// Returns the shards of which this disk has a replica, open or not.
  public List<Integer> held() {
    return List.copyOf(manifest.held().keySet());
  }

  public boolean isInMaintenance() {
    return view.state().has(self.storeId(), Member.State.MAINTENANCE);
  }

  public boolean isRemoved() {
    return view.state().has(self.storeId(), Member.State.REMOVED);
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    raft.locals().copyOnly(Set.of());
  }
}
