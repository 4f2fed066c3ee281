package io.ringhold.server.transaction;

import com.google.common.collect.MapMaker;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.replica.PinnedShard;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.PinDispatcher;
import io.ringhold.server.routing.PinStep;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardView;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Holds the read views of shards that snapshots have pinned on this node. Each keeps memtables on
/// the heap and tables on the disk, so those that nobody reads are released first.
public final class SnapshotPins implements PinDispatcher.Here, AutoCloseable {
  static final Duration UNREAD_MAX = Duration.ofMinutes(5);

  /// How long a pin outlives its snapshot's end, so that a client can reread a last page it lost.
  static final Duration AFTER_ITS_END = Duration.ofSeconds(5);

  /// How long a new pin is kept without being confirmed or read. After that its snapshot must have
  /// failed, and the request to release the pin was lost or arrived before the pin existed.
  static final Duration UNUSED_MAX = Duration.ofSeconds(30);

  static final int COUNT_MAX = 1_000;

  private record Name(String pin, int shard) {}

  /// @param readers those who share the pin and have not dropped it
  private record Kept(PinnedShard pinned, Set<String> readers, Deadline end, boolean isEnding) {}

  private final String node;
  private final IntFunction<@Nullable Replica> replicas;
  private final Time time;
  private final long bytesMax;

  /// The pins, ordered so that the one that has gone unread the longest comes first.
  private final SequencedMap<Name, Kept> kept = new LinkedHashMap<>();

  /// The replicas that passed a snapshot's `Ready` step. Only they may be pinned: one that was
  /// reopened since may still be replaying its log, and a one-shard snapshot would not notice.
  private final Set<Replica> readied =
      Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

  public SnapshotPins(
      String node, IntFunction<@Nullable Replica> replicas, Time time, long bytesMax) {
    this.node = node;
    this.replicas = replicas;
    this.time = time;
    this.bytesMax = bytesMax;
  }

  @Override
  public List<Long> step(String pin, int shard, PinStep step, Deadline deadline)
      throws InterruptedException {
    var name = new Name(pin, shard);
    switch (step) {
      case PinStep.Ready _ -> {
        Replica replica = replica(shard);
        PinnedShard.ready(replica, deadline);
        readied.add(replica);
      }
      case PinStep.Take(var arc, var holds, var readers) -> {
        PinnedShard pinned = take(shard, replica -> PinnedShard.take(replica, arc, holds));
        keep(name, pinned, readers);
        return pinned.committed();
      }
      case PinStep.Confirm(var committed) -> use(name).confirm(committed, deadline);
      case PinStep.TakeHash(var hash) ->
          keep(name, take(shard, replica -> PinnedShard.takeHash(replica, hash)), List.of());
      case PinStep.Drop(var readers) -> leave(name, readers);
    }
    return List.of();
  }

  private interface Pinning {
    PinnedShard of(Replica replica) throws InterruptedException;
  }

  private PinnedShard take(int shard, Pinning pinning) throws InterruptedException {
    Replica replica = replica(shard);
    if (!readied.contains(replica)) {
      throw gone(shard);
    }
    try {
      return pinning.of(replica);
    } catch (StorageException _) {
      throw gone(shard);
    }
  }

  private Replica replica(int shard) {
    if (shard >= 0 && replicas.apply(shard) instanceof Replica replica) {
      return replica;
    }
    throw gone(shard);
  }

  private Failure gone(int shard) {
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.SHARD_MOVED,
            "node %s does not serve shard %d; nothing was read, try again".formatted(node, shard)));
  }

  @Override
  public QueryResult.Page page(String pin, int shard, Query.Scan query) {
    var name = new Name(pin, shard);
    PinnedShard pinned = use(name);
    try {
      return pinned.page(query);
    } catch (Failure why) {
      // A retry would be refused again, so the reader must learn to take a new snapshot.
      if (isShared(name)) {
        throw Errors.snapshotEnded(node);
      }
      drop(name);
      throw why;
    } catch (StorageException _) {
      throw Errors.snapshotEnded(node);
    }
  }

  private synchronized void keep(Name name, PinnedShard pinned, List<String> readers) {
    drop(name);
    kept.put(name, new Kept(pinned, new HashSet<>(readers), time.after(UNUSED_MAX), false));
    sweep();
  }

  private synchronized PinnedShard use(Name name) {
    if (!(kept.get(name) instanceof Kept(var pinned, var readers, var _, var isEnding))) {
      throw Errors.snapshotEnded(node);
    }
    if (!isEnding) {
      kept.putLast(name, new Kept(pinned, readers, time.after(UNREAD_MAX), false));
    }
    return pinned;
  }

  private synchronized boolean isShared(Name name) {
    return kept.get(name) instanceof Kept one && one.readers().size() > 1;
  }

  private synchronized void leave(Name name, List<String> leaving) {
    if (kept.get(name) instanceof Kept(var pinned, var readers, var _, var isEnding) && !isEnding) {
      leaving.forEach(readers::remove);
      if (readers.isEmpty()) {
        pinned.release();
        kept.put(name, new Kept(pinned, readers, time.after(AFTER_ITS_END), true));
      }
    }
  }

  private synchronized void drop(Name name) {
    if (kept.remove(name) instanceof Kept dropped) {
      dropped.pinned().close();
    }
  }

  public synchronized int count() {
    return kept.size();
  }

  /// Releases the expired pins. While the rest exceed the count or memory limit, it releases those
  /// of ended snapshots, and then those that have gone unread the longest.
  public synchronized void sweep() {
    names(one -> time.until(one.end()) == 0).toList().forEach(this::drop);
    while (!kept.isEmpty() && (kept.size() > COUNT_MAX || bytes() > bytesMax)) {
      drop(names(Kept::isEnding).findFirst().orElse(kept.sequencedKeySet().getFirst()));
    }
  }

  private Stream<Name> names(Predicate<Kept> wanted) {
    return kept.entrySet().stream()
        .filter(one -> wanted.test(one.getValue()))
        .map(Map.Entry::getKey);
  }

  private long bytes() {
    List<ShardView> views = kept.values().stream().map(one -> one.pinned().view()).toList();
    return Snapshot.memtableBytes(views.stream().map(ShardView::snapshot))
        + views.stream().mapToLong(ShardView::bytes).sum();
  }

  @Override
  public synchronized void close() {
    List.copyOf(kept.keySet()).forEach(this::drop);
  }
}
