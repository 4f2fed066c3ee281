package io.ringhold.server.membership;

import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.KeyspaceVerbs;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NextStep;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.Direction;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Counts the keyspaces that have a quota, and notes in the cluster's document which are full. The
/// leader of the meta group asks, and the leader of each shard counts. Writes only look at the
/// note.
public final class KeyspaceQuotas {
  private static final Logger LOG = System.getLogger(KeyspaceQuotas.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_ROWS = 4_096;
  private static final int PAGE_BYTES = 1 << 20;

  /// After a count, a keyspace is left alone for so many times as long as the count took.
  private static final int PAUSE_FACTOR = 20;

  private final MetaGroup meta;
  private final PeerCalls peerCalls;
  private final Map<Integer, Count> counts = new ConcurrentHashMap<>();

  private record Count(KeyspaceSize quota, KeyspaceSize size, boolean full, Deadline pause) {}

  KeyspaceQuotas(MetaGroup meta, PeerCalls peerCalls) {
    this.meta = meta;
    this.peerCalls = peerCalls;
  }

  static boolean areSet(ClusterState state) {
    return state.keyspaces().stream().anyMatch(Keyspace::hasQuota);
  }

  /// The size in the shards that answered; empty until this node has counted under the present
  /// quota.
  public Optional<KeyspaceSize> lastSize(Keyspace keyspace) {
    return lastCount(keyspace).map(Count::size);
  }

  private Optional<Count> lastCount(Keyspace keyspace) {
    return Optional.ofNullable(counts.get(keyspace.id()))
        .filter(count -> count.quota().equals(keyspace.quota()));
  }

  void check(ClusterState state) throws InterruptedException {
    List<Keyspace> due =
        state.keyspaces().stream()
            .filter(Keyspace::hasQuota)
            .filter(keyspace ->
                lastCount(keyspace)
                    .map(count -> count.pause().isOver() || count.full() != keyspace.full())
                    .orElse(true))
            .toList();
    if (due.isEmpty()) {
      return;
    }
    Map<Integer, Member> leaders = new HashMap<>();
    for (int shard = 0; shard < state.shards(); shard++) {
      if (ShardLeader.of(state, shard, peerCalls) instanceof NextStep.Group.Led led) {
        leaders.put(shard, state.store(led.leader()).orElseThrow());
      }
    }
    for (Keyspace keyspace : due) {
      check(state, keyspace, leaders);
    }
  }

  private void check(ClusterState state, Keyspace keyspace, Map<Integer, Member> leaders)
      throws InterruptedException {
    List<KeyspaceSize> parts = new ArrayList<>();
    long nanos = 0;
    for (var leader : leaders.entrySet()) {
      int shard = leader.getKey();
      long began = System.nanoTime();
      Optional<KeyspaceSize> part =
          peerCalls.count(leader.getValue(), shard, state.sharding().arcOf(shard), keyspace.id());
      if (part.isPresent()) {
        parts.add(part.get());
        nanos += System.nanoTime() - began;
      }
    }
    KeyspaceSize size = parts.stream().reduce(KeyspaceSize.NONE, KeyspaceSize::plus);
    // Only a count of all shards shows that there is room again.
    boolean full =
        size.reaches(keyspace.quota()) || (keyspace.full() && parts.size() < state.shards());
    counts.put(
        keyspace.id(),
        new Count(
            keyspace.quota(), size, full, Deadline.in(Duration.ofNanos(PAUSE_FACTOR * nanos))));
    if (full != keyspace.full()
        && meta.change(
                Optional.empty(),
                now -> KeyspaceVerbs.counted(now, keyspace, full),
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

  /// Reads all keys that a keyspace has in one shard.
  ///
  /// @return empty when the replica cannot answer, or no longer holds the whole arc
  public static Optional<KeyspaceSize> count(
      Replica replica, Arc arc, int keyspaceId, Deadline deadline) throws InterruptedException {
    KeyRange rest = KeyRange.prefix(StorageKeys.prefix(keyspaceId));
    KeyspaceSize size = KeyspaceSize.NONE;
    while (!deadline.isOver()) {
      Query.Scan query = new Query.Scan(rest, Direction.FORWARD, PAGE_ROWS, PAGE_BYTES, arc);
      // Linearizable, so that values expire even if nobody writes.
      if (!(replica.read(query, new ReadLevel.Linearizable(), Deadline.in(TIMEOUT))
          instanceof Answer.Page page)) {
        break;
      }
      for (Answer.Row row : page.rows()) {
        size =
            size.plus(
                new KeyspaceSize(Keyspace.userKey(row.key()).length() + row.value().length(), 1));
      }
      if (!page.more()) {
        return Optional.of(size);
      }
      rest = new KeyRange(page.rows().getLast().key().next(), rest.to());
    }
    return Optional.empty();
  }
}
