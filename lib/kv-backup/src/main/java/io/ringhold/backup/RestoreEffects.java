package io.ringhold.backup;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// What a restore would do or has done: for each effect, the number of keys and the first few.
public final class RestoreEffects {
  private static final int SHOWN_MAX = 5;
  private static final Comparator<Key> ORDER =
      Comparator.comparing(Key::keyspace).thenComparing(Key::key);

  public enum Effect {
    CREATE,
    OVERWRITE,
    DELETE,
    /// The key is already as the restore would leave it.
    UNCHANGED,
    /// The key stays, because somebody has put or deleted it since.
    CHANGED_SINCE,
    /// The key stays, because it is or was a lease, or attached to one.
    LEASED,
    /// The key stays, because its transaction also wrote a key that stays.
    TRANSACTION,
    /// The key was written, but a concurrent write has kept another key of its transaction. It also
    /// counts as created, overwritten or deleted.
    SPLIT;

    public boolean writes() {
      return this == CREATE || this == OVERWRITE || this == DELETE;
    }
  }

  public record Key(String keyspace, Bytes key) {}

  private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);
  private final Map<Effect, NavigableSet<Key>> first = new EnumMap<>(Effect.class);

  void add(Effect effect, String keyspace, Bytes key) {
    counts.merge(effect, 1L, Long::sum);
    NavigableSet<Key> shown = first.computeIfAbsent(effect, _ -> new TreeSet<>(ORDER));
    shown.add(new Key(keyspace, key));
    if (shown.size() > SHOWN_MAX) {
      shown.pollLast();
    }
  }

  /// Returns a copy that has only the keys that are not written.
  RestoreEffects withoutWrites() {
    var copy = new RestoreEffects();
    first.forEach((effect, shown) -> {
      if (!effect.writes()) {
        copy.counts.put(effect, count(effect));
        copy.first.put(effect, new TreeSet<>(shown));
      }
    });
    return copy;
  }

  public long count(Effect effect) {
    return counts.getOrDefault(effect, 0L);
  }

  /// Returns the number of keys that are created, overwritten or deleted.
  public long writes() {
    return counts.keySet().stream().filter(Effect::writes).mapToLong(this::count).sum();
  }

  public List<Key> first(Effect effect) {
    return List.copyOf(first.getOrDefault(effect, new TreeSet<>(ORDER)));
  }
}
