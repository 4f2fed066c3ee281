package io.ringhold.server.membership;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.KeyspaceAdminCommands;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextMoveStep;
import io.ringhold.server.raft.replica.KeyspaceCounter;
import io.ringhold.server.raft.replica.RangeCount;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.storage.StorageException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Measures the keyspaces that have a quota, and flags the full ones in the cluster document. The
/// leader of the meta group adds up the counts of the shard leaders. Writes check only the flag.
public final class KeyspaceQuotas {
  private static final Logger LOG = System.getLogger(KeyspaceQuotas.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// If a keyspace was not measured for this long, the shards' earlier counts of it are ignored.
  private static final Duration GAP_MAX = Duration.ofMinutes(1);

  /// Older builds count by a full scan, so the next count waits this multiple of the scan's time.
  private static final int PAUSE_FACTOR = 20;

  private final MetaGroup meta;
  private final ControlPlaneClient peerCalls;
  private final Time time;
  private final Map<Integer, Count> counts = new ConcurrentHashMap<>();
  private Deadline pause;

  /// @param sinceNanos the time since which counts were requested under this quota without a gap
  private record Count(KeyspaceSize quota, KeyspaceSize size, long sinceNanos, long atNanos) {}

  KeyspaceQuotas(MetaGroup meta, ControlPlaneClient peerCalls, Time time) {
    this.meta = meta;
    this.peerCalls = peerCalls;
    this.time = time;
    this.pause = time.after(Duration.ZERO);
  }

  static boolean areSet(ClusterState state) {
    return state.keyspaces().stream().anyMatch(Keyspace::hasQuota);
  }

  /// Returns a keyspace's size in the shards that answered; empty until this node has counted it
  /// under the present quota.
  public Optional<KeyspaceSize> lastSize(Keyspace keyspace) {
    return lastCount(keyspace).map(Count::size);
  }

  private Optional<Count> lastCount(Keyspace keyspace) {
    return Optional.ofNullable(counts.get(keyspace.id()))
        .filter(count -> count.quota().equals(keyspace.quota()));
  }

  void check(ClusterState state) throws InterruptedException {
    List<Keyspace> limited = state.keyspaces().stream().filter(Keyspace::hasQuota).toList();
    // Nodes report their counts since the release that brought transactions.
    boolean hasOldNodes = !state.allows(Feature.TRANSACTIONS);
    boolean rests =
        hasOldNodes
            && time.until(pause) > 0
            && limited.stream().allMatch(one -> lastCount(one).isPresent());
    if (limited.isEmpty() || rests) {
      return;
    }
    List<Integer> ids = limited.stream().map(Keyspace::id).toList();
    long beganNanos = time.nanos();
    List<ControlPlaneClient.Count> parts =
        hasOldNodes ? askEachShard(state, ids) : askEachNode(state, ids);
    var byKeyspace =
        parts.stream().collect(Collectors.groupingBy(ControlPlaneClient.Count::keyspaceId));
    for (Keyspace keyspace : limited) {
      long sinceNanos =
          lastCount(keyspace)
              .filter(last -> beganNanos - last.atNanos() < GAP_MAX.toNanos())
              .map(Count::sinceNanos)
              .orElse(beganNanos);
      Sum sum =
          Sum.of(
              state,
              byKeyspace.getOrDefault(keyspace.id(), List.of()),
              Duration.ofNanos(time.nanos() - sinceNanos));
      counts.put(keyspace.id(), new Count(keyspace.quota(), sum.size(), sinceNanos, time.nanos()));
      note(keyspace, sum);
    }
  }

  /// @param whole whether every shard has been counted to its end
  record Sum(KeyspaceSize size, boolean whole) {
    /// Adds up a keyspace's size from one count per shard, ignoring counts from before a split.
    ///
    /// @param ageMax older counts are ignored, as they may date from long before the quota was set
    static Sum of(ClusterState state, List<ControlPlaneClient.Count> parts, Duration ageMax) {
      var usable =
          parts.stream()
              .filter(part ->
                  part.shard() < state.shards()
                      && part.arc().equals(state.sharding().arcOf(part.shard())))
              .filter(part -> part.age().compareTo(ageMax) <= 0)
              .collect(
                  Collectors.toMap(
                      ControlPlaneClient.Count::shard,
                      part -> part,
                      (one, other) -> one.whole() ? one : other))
              .values();
      return new Sum(
          usable.stream()
              .map(ControlPlaneClient.Count::size)
              .reduce(KeyspaceSize.NONE, KeyspaceSize::plus),
          usable.stream().filter(ControlPlaneClient.Count::whole).count() == state.shards());
    }
  }

  private List<ControlPlaneClient.Count> askEachNode(ClusterState state, List<Integer> ids)
      throws InterruptedException {
    return ParallelCalls.ask(state.belonging().toList(), at -> peerCalls.counts(at, ids))
        .values()
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<ControlPlaneClient.Count> askEachShard(ClusterState state, List<Integer> ids) {
    List<ControlPlaneClient.Count> parts = new ArrayList<>();
    long nanos = 0;
    for (int shard = 0; shard < state.shards(); shard++) {
      if (ShardLeaderLookup.of(state, shard, peerCalls) instanceof NextMoveStep.Group.Led led) {
        Member leader = state.store(led.leader()).orElseThrow();
        Arc arc = state.sharding().arcOf(shard);
        for (int id : ids) {
          long began = time.nanos();
          if (peerCalls.count(leader, shard, arc, id).orElse(null) instanceof KeyspaceSize size) {
            parts.add(new ControlPlaneClient.Count(id, shard, arc, size, true, Duration.ZERO));
            nanos += time.nanos() - began;
          }
        }
      }
    }
    pause = time.after(Duration.ofNanos(PAUSE_FACTOR * nanos));
    return parts;
  }

  private void note(Keyspace keyspace, Sum sum) throws InterruptedException {
    KeyspaceSize size = sum.size();
    // Only a count of all shards shows that there is room again.
    boolean full = size.reaches(keyspace.quota()) || (keyspace.full() && !sum.whole());
    if (full != keyspace.full()
        && meta.change(
                Optional.empty(),
                now -> KeyspaceAdminCommands.counted(now, keyspace, full),
                Deadline.in(TIMEOUT))
            instanceof MetaGroup.Result.Done) {
      LOG.log(
          full ? Level.WARNING : Level.INFO,
          "keyspace={0} has {1} bytes in {2} keys and {3}; its quota is {4}",
          keyspace.name(),
          size.bytes(),
          size.keys(),
          full ? "refuses puts" : "takes puts again",
          keyspace.quota().asQuota());
    }
  }

  /// Counts a keyspace's keys and bytes in the hash range `arc`, for a node that asks shard by
  /// shard. Returns empty if the replica cannot answer in time, or no longer owns all of `arc`.
  public static Optional<KeyspaceSize> count(
      Replica replica, Arc arc, int keyspaceId, LongSupplier nowMs, Deadline deadline)
      throws InterruptedException {
    Bytes from = StorageKeys.prefix(keyspaceId);
    KeyspaceSize size = KeyspaceSize.NONE;
    try {
      while (!deadline.isOver()
          && replica.reader().awaitFresh(new ReadLevel.Linearizable(), Deadline.in(TIMEOUT))
              == null) {
        KeyspaceCounter counter = replica.counts().of(keyspaceId, arc);
        RangeCount page = counter.page(from, nowMs.getAsLong());
        size = size.plus(page.size());
        if (counter.isLast(page)) {
          return replica.arc().covers(arc) ? Optional.of(size) : Optional.empty();
        }
        from = page.to();
      }
    } catch (StorageException _) {
      // The replica was closed meanwhile, or has damage that the scrub reports.
    }
    return Optional.empty();
  }
}
