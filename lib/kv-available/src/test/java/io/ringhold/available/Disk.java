package io.ringhold.available;

import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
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

  /// The sequence number of the last change of each key, also of a removed one.
  private final NavigableMap<Bytes, Long> changedAt = new TreeMap<>();

  private long sequence;
  private long counter;
  private VersionVector seen = VersionVector.EMPTY;

  /// Is given what follows a prefetch, and returns whether it will run that later.
  Predicate<Runnable> defers = _ -> false;

  /// As a negative control, it lists no removed keys, and does not admit that.
  boolean hidesRemovals;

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
    copy.changedAt.putAll(changedAt);
    copy.sequence = sequence;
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

  /// Lists three keys at a time. The time of a mark only tells it from [Mark#NONE].
  @Override
  public Reply.Changes changes(Mark after, Bytes from) {
    List<Bytes> keys =
        changedAt.tailMap(from).entrySet().stream()
            .filter(key -> key.getValue() > after.sequence())
            .map(Map.Entry::getKey)
            .filter(key -> !hidesRemovals || rows.containsKey(key))
            .toList();
    return new Reply.Changes(
        keys.stream().limit(3).toList(),
        keys.size() > 3 ? keys.get(3) : null,
        new Mark(sequence, 1),
        !after.equals(Mark.NONE));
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
    changedAt.put(key, ++sequence);
    undo.push(() -> rows.compute(key, (_, _) -> before));
  }
}
