package io.ringhold.server.raft.replica;

import com.google.common.primitives.Ints;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.entry.Entry;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Keeps a replica's key and byte counts per keyspace current, while quota checks ask for them.
///
/// An LSM tree does not know whether a put adds a key, so each write looks up the value that it
/// replaces. That can need the disk. When the lookups take too much of the writer's time, the
/// ranges that are written are counted again instead.
public final class KeyspaceUsageTracker {
  /// A counter is dropped after this time without a request, so that writes stop updating it.
  private static final Duration KEPT = Duration.ofMinutes(10);

  /// Lookups of overwritten values may take this long in a burst, and then 1/SHARE of the time.
  private static final Duration BURST = Duration.ofMillis(250);

  private static final int SHARE = 20;

  private record Asked(KeyspaceCounter counter, long atNanos) {}

  private final Shard store;
  private final Supplier<Snapshot> snapshots;
  private final LongSupplier nanos;
  private final Map<Integer, Asked> byKeyspace = new ConcurrentHashMap<>();

  /// A rate limiter's clock: each lookup of an old value advances it by SHARE times its duration.
  private long paidAtNanos;

  /// @param snapshots must wait for a write that has begun, or a count could miss it
  public KeyspaceUsageTracker(Shard store, Supplier<Snapshot> snapshots, LongSupplier nanos) {
    this.store = store;
    this.snapshots = snapshots;
    this.nanos = nanos;
    this.paidAtNanos = nanos.getAsLong();
  }

  /// Returns the counter of a keyspace's keys in this arc of the hash ring. Call this again for
  /// each page, because a counter that nobody has requested for 10 minutes is no longer updated.
  public KeyspaceCounter of(int keyspaceId, Arc arc) {
    long now = nanos.getAsLong();
    return byKeyspace
        .compute(
            keyspaceId,
            (_, old) ->
                new Asked(
                    old != null && old.counter().arc().equals(arc)
                        ? old.counter()
                        : new KeyspaceCounter(keyspaceId, arc, snapshots),
                    now))
        .counter();
  }

  /// Frees the counters that nobody asks for any more.
  public void forgetUnused() {
    long now = nanos.getAsLong();
    byKeyspace.values().removeIf(asked -> now - asked.atNanos() > KEPT.toNanos());
  }

  /// Corrects the counts for a batch that is about to be written; see [Shard#beforeEachWrite].
  public void beforeWrite(WriteBatch batch) {
    if (byKeyspace.isEmpty()) {
      return;
    }
    Set<Bytes> written = new HashSet<>();
    batch.forEach((key, value, expiresAtMs) -> {
      if (key.length() >= Integer.BYTES
          && byKeyspace.get(Ints.fromByteArray(key.array())) instanceof Asked asked) {
        // The store does not show yet what the same batch has written to the key before.
        boolean isRepeated = !written.add(key);
        asked
            .counter()
            .beforeWrite(
                key,
                range ->
                    isRepeated
                        ? Optional.empty()
                        : withoutOldValue(range, key)
                            .map(rest ->
                                value == null
                                    ? rest
                                    : rest.with(key, value.length(), expiresAtMs)));
      }
    });
  }

  private Optional<RangeCount> withoutOldValue(RangeCount range, Bytes key) {
    long began = nanos.getAsLong();
    if (paidAtNanos - began > SHARE * BURST.toNanos()) {
      return Optional.empty();
    }
    try {
      var old = new Entry();
      return Optional.of(
          store.get(key.array(), old)
              ? range.without(key, old.valueLength(), old.expiresAtMs())
              : range);
    } catch (StorageException _) {
      // A count must not fail a write. The scrub reports the damage.
      return Optional.empty();
    } finally {
      paidAtNanos = Math.max(paidAtNanos, began) + SHARE * (nanos.getAsLong() - began);
    }
  }
}
