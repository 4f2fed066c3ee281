package io.ringhold.server.available;

import io.ringhold.available.Actor;
import io.ringhold.available.Replica;
import io.ringhold.available.ReplicaSet;
import io.ringhold.available.ReplicaTransport;
import io.ringhold.available.Reply;
import io.ringhold.available.Siblings;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.AvailableLayout;
import io.ringhold.server.cluster.AvailablePlacement;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Direction;
import io.ringhold.storage.LocalStore;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.ReadMode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Opens and deletes this node's replicas of AVAILABLE keyspaces as the cluster document says, and
/// reopens them after a disk error.
final class AvailableReplicas {
  private static final Logger LOG = System.getLogger(AvailableReplicas.class.getName());

  /// The depth of a shard's Merkle tree (4,096 leaves). Stored data and other nodes depend on it.
  private static final int TREE_DEPTH = 3;

  private static final long BYTES_PER_SWEEP = 2 << 20;
  private static final int DELETES_PER_SWEEP = 2_000;
  private static final Duration PAUSE_AFTER_ERROR = Duration.ofSeconds(2);

  private static final class Open {
    final String keyspace;
    final ReplicaRowStore rows;
    final Replica replica;
    final CutOffTracker cutOffs = new CutOffTracker(System.nanoTime());
    ReplicaSet set;
    long comparedAtNanos = System.nanoTime();

    Open(String keyspace, ReplicaRowStore rows, Replica replica, ReplicaSet set) {
      this.keyspace = keyspace;
      this.rows = rows;
      this.replica = replica;
      this.set = set;
    }
  }

  private final String self;
  private final AvailableStorage storage;
  private final Function<ShardId, ReplicaTransport> peers;
  private final CoordinatorMemoryBudget budget;
  private final DiskAdmission admission;
  private final Map<ShardId, Open> open = new LinkedHashMap<>();

  private Deadline pause = Deadline.in(Duration.ZERO);
  private long epoch;

  /// The epoch of the cluster document that the open replicas match, or 0 after a failure.
  private long followedEpoch;

  private boolean hasLost;

  /// The key at which the sweep for rows of removed replicas continues, or null if it is done.
  private @Nullable Bytes unswept;

  private boolean sweepWaits;

  AvailableReplicas(
      String self,
      AvailableStorage storage,
      Function<ShardId, ReplicaTransport> peers,
      CoordinatorMemoryBudget budget,
      DiskAdmission admission) {
    this.admission = admission;
    this.self = self;
    this.storage = storage;
    this.peers = peers;
    this.budget = budget;
  }

  /// Opens and closes replicas to match `state`. The caller must have persisted `state`, because a
  /// replica must never return to an older epoch.
  void follow(ClusterState state) {
    epoch = state.epoch();
    if (followedEpoch == epoch || !pause.isOver()) {
      return;
    }
    if (!storage.isOpen()) {
      storage.loss().ifPresent(why -> storage.giveUp(epoch, why));
    }
    if (!storage.isOpen() && storage.wasCreated()) {
      storage.open();
    }
    hasLost = false;
    Set<ShardId> held = new HashSet<>();
    for (Keyspace keyspace : state.keyspaces()) {
      if (keyspace.available() instanceof AvailableLayout available) {
        for (int shard = 0; shard < available.shards().size(); shard++) {
          var id = new ShardId(keyspace.id(), shard);
          Actor actor = available.shards().get(shard).actorOn(self).orElse(null);
          if (actor != null && actor.incarnation() <= storage.lostThrough()) {
            hasLost = true;
          } else if (actor != null) {
            held.add(id);
            hold(id, actor, keyspace.name(), available);
          }
        }
      }
    }
    List.copyOf(open.keySet()).stream().filter(id -> !held.contains(id)).forEach(this::stop);
    unswept = storage.isOpen() ? Bytes.EMPTY : null;
    followedEpoch = epoch;
  }

  private void hold(ShardId id, Actor actor, String keyspace, AvailableLayout available) {
    ReplicaSet set = available.shards().get(id.shard());
    Bytes prefix = ReplicaRowStore.prefix(id, actor);
    if (open.get(id) instanceof Open known && known.rows.prefix().equals(prefix)) {
      known.set = set;
      known.replica.adopt(set);
      return;
    }
    stop(id);
    if (!storage.isOpen()) {
      storage.open();
    }
    var rows = new ReplicaRowStore(storage, prefix, budget.sizesIn(id));
    long firstTicket = ThreadLocalRandom.current().nextLong();
    var replica =
        new Replica(actor, available.policy(), set, peers.apply(id), rows, TREE_DEPTH, firstTicket);
    open.put(id, new Open(keyspace, rows, replica, set));
  }

  private void stop(ShardId id) {
    if (open.remove(id) instanceof Open gone) {
      gone.replica.stop();
    }
  }

  /// Starts the prefetch that `of` returns; `then` runs as in [AvailableStorage#start]. Returns
  /// false and never runs `then` if the replica is not open, or if there is nothing to read.
  boolean prefetch(
      ShardId shard, Function<ReplicaRowStore, @Nullable RowPrefetch> of, Consumer<Boolean> then) {
    return open.get(shard) instanceof Open here
        && of.apply(here.rows) instanceof RowPrefetch prefetch
        && storage.start(prefetch, then);
  }

  /// Passes a request to its replica. The caller must sync the store before it sends the reply.
  Reply answer(AvailableShardRequest call) {
    if (!(open.get(call.shard()) instanceof Open here)) {
      return new Reply.WrongEpoch(0);
    }
    return admission.admits(here.replica, call.request())
        ? here.replica.answer(call.epoch(), call.request())
        : new Reply.Unknown();
  }

  /// Whether a key fetched by anti-entropy may be stored. A replica that is leaving its replica set
  /// stores it even on a full disk.
  boolean takes(ShardId shard, Bytes key, Siblings fetched) {
    return open.get(shard) instanceof Open here
        && (here.set.to().stream().noneMatch(actor -> actor.store().equals(self))
            || admission.admits(here.replica, key, fetched));
  }

  /// Runs a step of anti-entropy on each replica. `isDown` tests a store id against gossip.
  void runAntiEntropy(Predicate<String> isDown) {
    for (Open one : open.values()) {
      one.replica.runAntiEntropy();
      boolean hasEndedRound = one.replica.takeRound();
      if (hasEndedRound) {
        one.comparedAtNanos = System.nanoTime();
      }
      List<String> others =
          one.set.members().stream()
              .map(Actor::store)
              .filter(store -> !store.equals(self))
              .toList();
      boolean isCutOff = !others.isEmpty() && others.stream().allMatch(isDown);
      one.cutOffs.poll(isCutOff, hasEndedRound, System.nanoTime());
    }
  }

  /// Returns the changes of replica sets that can end, because the local replica has seen that all
  /// replicas have the data. The caller must sync the store before it reports them.
  List<AvailablePlacement.Settled> settled() {
    List<AvailablePlacement.Settled> settled = new ArrayList<>();
    open.forEach((id, one) -> {
      if (one.set.isChanging() && one.replica.isSettled()) {
        settled.add(new AvailablePlacement.Settled(id.keyspaceId(), id.shard(), one.set.epoch()));
      }
    });
    return settled;
  }

  /// Whether the cluster state still places a replica here whose data this disk has lost.
  boolean hasLost() {
    return hasLost;
  }

  /// Deletes the next batch of rows of removed replicas, or skips the rows of an open replica.
  void sweep() {
    if (sweepWaits || !(unswept instanceof Bytes from) || followedEpoch != epoch) {
      return;
    }
    Set<Bytes> held = heldPrefixes();
    Function<LocalStore, List<Bytes>> scan =
        store -> {
          AvailableStorage.scan(
              store, new KeyRange(from, null), Direction.FORWARD, new SweepBatch(held));
          return List.of();
        };
    sweepWaits = storage.start(new RowPrefetch(scan, ReadMode.WAITING), _ -> sweepNow());
    if (!sweepWaits) {
      sweepNow();
    }
  }

  private void sweepNow() {
    sweepWaits = false;
    if (unswept instanceof Bytes from && followedEpoch == epoch) {
      var batch = new SweepBatch(heldPrefixes());
      storage.scan(new KeyRange(from, null), Direction.FORWARD, batch);
      unswept = batch.next;
      batch.gone.forEach(storage::delete);
    }
  }

  private Set<Bytes> heldPrefixes() {
    return open.values().stream().map(one -> one.rows.prefix()).collect(Collectors.toSet());
  }

  /// Collects rows of removed replicas from a scan, up to the first row of an open replica.
  private static final class SweepBatch implements BiPredicate<Bytes, Bytes> {
    final Set<Bytes> held;
    final List<Bytes> gone = new ArrayList<>();
    long bytes;
    @Nullable Bytes next;

    SweepBatch(Set<Bytes> held) {
      this.held = held;
    }

    @Override
    public boolean test(Bytes key, Bytes value) {
      Bytes prefix = key.slice(0, ReplicaRowStore.PREFIX_BYTES);
      if (held.contains(prefix)) {
        next = prefix.successorOfPrefix();
        return false;
      }
      gone.add(key);
      next = key.next();
      bytes += value.length();
      return gone.size() < DELETES_PER_SWEEP && bytes < BYTES_PER_SWEEP;
    }
  }

  /// Closes all replicas for a while after an error, as their memory may be ahead of the disk.
  void failed(RuntimeException cause) {
    List.copyOf(open.keySet()).forEach(this::stop);
    storage.close();
    followedEpoch = 0;
    pause = Deadline.in(PAUSE_AFTER_ERROR);
    if (cause instanceof StorageException.Corruption && epoch > storage.lostThrough()) {
      storage.giveUp(epoch, String.valueOf(cause.getMessage()));
    } else {
      LOG.log(
          Level.ERROR,
          "the AVAILABLE replicas of this node are closed, and opened again soon; nothing acknowledged is lost",
          cause);
    }
  }

  List<AvailableNodeReport.Held> report() {
    List<AvailableNodeReport.Held> copies = new ArrayList<>();
    open.forEach((id, one) ->
        copies.add(
            new AvailableNodeReport.Held(
                one.keyspace,
                id.shard(),
                one.replica.digest(),
                one.replica.isCatchingUp() || one.cutOffs.isBehind(),
                one.comparedAtNanos)));
    return copies;
  }
}
