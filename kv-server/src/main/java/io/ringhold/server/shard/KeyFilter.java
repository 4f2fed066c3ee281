package io.ringhold.server.shard;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;

/// The keys whose changes a reader of the [ChangeHistory] wants.
///
/// @param keyspace empty for all keyspaces
/// @param ranges the ranges of storage keys; empty for all keys
public record KeyFilter(OptionalInt keyspace, List<KeyRange> ranges) {
  public static final KeyFilter ALL = new KeyFilter(OptionalInt.empty(), List.of());

  /// The most ranges in a filter. Each request carries them, and each change is compared with all.
  static final int RANGES_MAX = 32;

  public static KeyFilter of(int keyspace) {
    return new KeyFilter(OptionalInt.of(keyspace), List.of());
  }

  /// Returns a filter of the same keyspace that passes at least these ranges, whose ends must not
  /// be null. With more than 32, neighbouring ranges are merged, including the gaps between them.
  public KeyFilter covering(Collection<KeyRange> wanted) {
    List<KeyRange> sorted = wanted.stream().sorted(Comparator.comparing(KeyRange::from)).toList();
    int perRange = Math.max(1, Math.ceilDiv(sorted.size(), RANGES_MAX));
    return new KeyFilter(
        keyspace, Lists.partition(sorted, perRange).stream().map(KeyFilter::joined).toList());
  }

  private static KeyRange joined(List<KeyRange> sorted) {
    List<Bytes> ends = sorted.stream().map(range -> requireNonNull(range.to())).toList();
    return new KeyRange(sorted.getFirst().from(), Collections.max(ends));
  }

  public boolean passes(Bytes storageKey) {
    return (keyspace.isEmpty() || keyspace.getAsInt() == StorageKeys.keyspace(storageKey))
        && (ranges.isEmpty() || ranges.stream().anyMatch(range -> contains(range, storageKey)));
  }

  static boolean contains(KeyRange range, Bytes key) {
    return key.compareTo(range.from()) >= 0
        && (range.to() == null || key.compareTo(range.to()) < 0);
  }
}
