package io.ringhold.available;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A store in memory, whose crash takes away some of the writes since the last sync.
final class Disk implements ReplicaStore {
  private record Row(int leaf, Siblings siblings) {}

  private final Map<Bytes, Row> rows = new TreeMap<>();
  private final Deque<Runnable> undo = new ArrayDeque<>();
  private long counter;
  private VersionVector seen = VersionVector.EMPTY;

  /// Is given what follows a prefetch, and returns whether it will run that later.
  Predicate<Runnable> defers = _ -> false;

  boolean isSynced() {
    return undo.isEmpty();
  }

  void sync() {
    undo.clear();
  }

  void crash(World world) {
    for (int lost = world.between(0, undo.size()); lost > 0; lost--) {
      undo.pop().run();
    }
    sync();
  }

  /// As a snapshot of the volume would keep it.
  Disk copy() {
    var copy = new Disk();
    copy.rows.putAll(rows);
    copy.counter = counter;
    copy.seen = seen;
    return copy;
  }

  Map<Bytes, List<Sibling>> contents() {
    var contents = new TreeMap<Bytes, List<Sibling>>();
    rows.forEach((key, row) -> contents.put(key, row.siblings().all()));
    return contents;
  }

  @Override
  public @Nullable Siblings get(Bytes key) {
    return rows.get(key) instanceof Row row ? row.siblings() : null;
  }

  @Override
  public void put(int leaf, Bytes key, Siblings siblings) {
    remember(key, rows.put(key, new Row(leaf, siblings)));
  }

  @Override
  public void overwrite(Bytes key, Siblings siblings) {
    put(Objects.requireNonNull(rows.get(key), "no leaf lists the key").leaf(), key, siblings);
  }

  @Override
  public void remove(int leaf, Bytes key) {
    remember(key, rows.remove(key));
  }

  @Override
  public List<Bytes> keys(int leaf) {
    var keys = new ArrayList<Bytes>();
    rows.forEach((key, row) -> {
      if (row.leaf() == leaf) {
        keys.add(key);
      }
    });
    return keys;
  }

  @Override
  public boolean prefetch(int leaf, Runnable then) {
    return defers.test(then);
  }

  @Override
  public void scan(Range range, BiPredicate<Bytes, Siblings> visitor) {
    KeyRange keys = range.keys();
    var _ =
        rows.entrySet().stream()
            .filter(row -> row.getKey().compareTo(keys.from()) >= 0)
            .filter(row -> keys.to() == null || row.getKey().compareTo(keys.to()) < 0)
            .sorted(Map.Entry.comparingByKey(range.order()))
            .allMatch(row -> visitor.test(row.getKey(), row.getValue().siblings()));
  }

  @Override
  public long counter() {
    return counter;
  }

  @Override
  public void saveCounter(long next) {
    long before = counter;
    undo.push(() -> counter = before);
    counter = next;
  }

  @Override
  public VersionVector seen() {
    return seen;
  }

  @Override
  public void saveSeen(VersionVector next) {
    var before = seen;
    undo.push(() -> seen = before);
    seen = next;
  }

  private void remember(Bytes key, @Nullable Row before) {
    undo.push(() -> rows.compute(key, (_, _) -> before));
  }
}
