package io.ringhold.backup;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Longs;
import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.api.v1.Change;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Cursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells when keys were changed, from the log of a repository. It counts the changes in short slots
/// of time, in a scratch directory, and a [BurstDetector] joins those.
public final class LogSummary implements AutoCloseable {
  private static final long SLOT_MS = 100;
  private static final int SEGMENTS_AHEAD = 4;

  /// @param keyspace null for all
  public record Query(@Nullable String keyspace, String prefix, Interval interval) {}

  public record Row(String keyspace, boolean deletes, ChangeGroup group) {}

  /// The puts, or the deletes, of a keyspace.
  private record Series(int keyspace, boolean deletes) {
    Bytes encode() {
      var out = ByteBuffer.allocate(Integer.BYTES + 1);
      return Bytes.wrap(out.putInt(keyspace).put((byte) (deletes ? 1 : 0)).array());
    }
  }

  private record Slot(Series series, long number) {}

  private final Query query;
  private final Bytes prefix;
  private final ScratchEngine scratch;
  private final ScratchTable slots;
  private final ChangePosition position = new ChangePosition();
  private final Map<Integer, Keyspace> keyspaces = new HashMap<>();
  private final Set<Series> series = new HashSet<>();
  private final List<Interval> gaps = new ArrayList<>();
  private final List<String> damaged = new ArrayList<>();
  private final Interval logged;

  private LogSummary(
      Repository repository, Query query, Path scratchParent, Consumer<String> progress)
      throws IOException {
    List<SegmentName> log = repository.log();
    if (log.isEmpty()) {
      throw new BackupException(
          "%s has no log. Only kv backup follow records when keys change"
              .formatted(repository.bucket));
    }
    this.query = query;
    prefix = Bytes.utf8(query.prefix());
    long endMs = log.stream().mapToLong(name -> name.completeAtMs() - 1).max().orElseThrow();
    logged = Interval.ofMs(Math.min(log.getFirst().completeAtMs(), endMs), endMs);
    scratch = new ScratchEngine(scratchParent);
    try {
      slots = new ScratchTable(scratch);
      read(repository, needed(log), progress);
      requireKeyspace();
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  /// Reads the part of the log that the query needs. It goes on after a gap or a damaged segment.
  public static LogSummary of(
      Repository repository, Query query, Path scratchParent, Consumer<String> progress)
      throws IOException {
    return new LogSummary(repository, query, scratchParent, progress);
  }

  /// Returns the segments of the interval, and the one before, which shows a gap at its start.
  private List<SegmentName> needed(List<SegmentName> log) {
    int first = 0;
    while (first + 1 < log.size() && log.get(first + 1).newestAtMs() < query.interval().fromMs()) {
      first++;
    }
    int last = first;
    while (last + 1 < log.size() && log.get(last).completeAtMs() <= query.interval().untilMs()) {
      last++;
    }
    return log.subList(first, last + 1);
  }

  private void read(Repository repository, List<SegmentName> log, Consumer<String> progress)
      throws IOException {
    try (var segments =
        new OrderedPrefetcher<>(log, SEGMENTS_AHEAD, name -> segment(repository, name))) {
      for (int i = 0; i < log.size(); i++) {
        SegmentName name = log.get(i);
        progress.accept("reading segment %,d of %,d".formatted(i + 1, log.size()));
        if (segments.next().orElse(null) instanceof Segment segment) {
          take(segment);
        } else if (name.newestAtMs() >= query.interval().fromMs()) {
          damaged.add(name.toString());
        }
      }
    }
  }

  private static Optional<Segment> segment(Repository repository, SegmentName name)
      throws IOException {
    try {
      return Optional.of(repository.segment(name));
    } catch (BackupException _) {
      return Optional.empty();
    }
  }

  private void take(Segment segment) {
    segment.getCatalogsList().forEach(catalog -> catalog.getKeyspacesList().forEach(this::add));
    segment.getKeyspacesList().forEach(this::add);
    long reachedMs = position.completeAtMs();
    long resumedMs = 0;
    Map<Slot, ChangeGroup> counted = new HashMap<>();
    for (HistoryPage page : segment.getPagesList()) {
      if (!position.hasReached(page.getArc(), page.getAfterVersion())) {
        position.skipTo(page.getArc(), page.getAfterVersion());
        resumedMs = Math.max(resumedMs, firstAtMs(page));
      }
      position.take(page).forEach(change -> count(change, counted));
    }
    // The first segment follows no other, so it is no gap that its pages continue none.
    if (reachedMs > 0
        && resumedMs > 0
        && resumedMs >= query.interval().fromMs()
        && reachedMs <= query.interval().untilMs()) {
      gaps.add(Interval.ofMs(reachedMs, Math.max(reachedMs, resumedMs)));
    }
    counted.forEach((slot, group) -> {
      series.add(slot.series());
      Bytes key = slot.series().encode().concat(number(slot.number()));
      slots.put(
          key,
          (slots.get(key) instanceof Bytes more ? group.plus(ChangeGroup.decode(more)) : group)
              .encode());
    });
  }

  private void add(Keyspace keyspace) {
    if (!RestoreMarker.is(keyspace)) {
      keyspaces.put(keyspace.getId(), keyspace);
    }
  }

  private static long firstAtMs(HistoryPage page) {
    return page.getChangesCount() > 0
        ? page.getChanges(0).getWrittenAtMs()
        : page.getCompleteAtMs();
  }

  private void count(Change change, Map<Slot, ChangeGroup> counted) {
    long atMs = change.getWrittenAtMs();
    int id = change.getKey().asReadOnlyByteBuffer().getInt();
    Bytes key = Bytes.wrap(change.getKey().substring(Integer.BYTES).toByteArray());
    if (atMs >= query.interval().fromMs()
        && atMs <= query.interval().untilMs()
        && key.startsWith(prefix)
        && (!keyspaces.containsKey(id) || isSelected(name(id)))) {
      counted.merge(
          new Slot(new Series(id, !change.hasValue()), atMs / SLOT_MS),
          ChangeGroup.of(atMs, key),
          ChangeGroup::plus);
    }
  }

  private boolean isSelected(String keyspace) {
    return query.keyspace() == null || query.keyspace().equals(keyspace);
  }

  /// An older log does not name a keyspace that existed only between two uploads.
  private String name(int id) {
    return keyspaces.get(id) instanceof Keyspace known ? known.getName() : "#" + id;
  }

  private void requireKeyspace() {
    if (query.keyspace() == null
        || (keyspaces.isEmpty() && !damaged.isEmpty())
        || keyspaces.values().stream()
            .anyMatch(one -> isSelected(one.getName()) && !one.hasAvailable())) {
      return;
    }
    throw new BackupException(
        available().isEmpty()
            ? "this part of the log knows no keyspace '%s'; see: kv keyspace list"
                .formatted(query.keyspace())
            : "keyspace %s is AVAILABLE, so the log does not tell when its keys were changed"
                .formatted(query.keyspace()));
  }

  /// Returns the time from the first upload in the whole log to the end of that log.
  public Interval logged() {
    return logged;
  }

  /// Returns the periods of which changes are missing.
  public List<Interval> gaps() {
    return List.copyOf(gaps);
  }

  /// Returns the names of the segments that could not be read.
  public List<String> damaged() {
    return List.copyOf(damaged);
  }

  /// Returns the selected keyspaces that are AVAILABLE, of which there are no rows.
  public List<String> available() {
    return keyspaces.values().stream()
        .filter(Keyspace::hasAvailable)
        .map(Keyspace::getName)
        .filter(this::isSelected)
        .distinct()
        .sorted()
        .toList();
  }

  /// Returns the names that rows can have.
  public List<String> keyspaces() {
    return series.stream().map(one -> name(one.keyspace())).filter(this::isSelected).toList();
  }

  /// Gives `rows` the groups of changes, in the order in which they began.
  public void forEach(Consumer<Row> rows) {
    var sorted = new ScratchTable(scratch);
    for (Series one : series) {
      if (isSelected(name(one.keyspace()))) {
        var bursts =
            new BurstDetector(
                median(one),
                group -> sorted.put(number(group.fromMs()).concat(one.encode()), group.encode()));
        forEachSlot(one, bursts::add);
        bursts.finish();
      }
    }
    try (Cursor cursor = sorted.scan(Bytes.EMPTY)) {
      while (cursor.next()) {
        var key = ByteBuffer.wrap(cursor.key().array()).position(Long.BYTES);
        rows.accept(
            new Row(name(key.getInt()), key.get() == 1, ChangeGroup.decode(cursor.value())));
      }
    }
  }

  private long median(Series of) {
    Multiset<Long> counts = TreeMultiset.create();
    forEachSlot(of, slot -> counts.add(slot.changes()));
    return counts.stream().skip(counts.size() / 2).findFirst().orElseThrow();
  }

  private void forEachSlot(Series of, Consumer<ChangeGroup> visitor) {
    try (Cursor cursor = slots.scan(of.encode())) {
      while (cursor.next()) {
        visitor.accept(ChangeGroup.decode(cursor.value()));
      }
    }
  }

  private static Bytes number(long number) {
    return Bytes.wrap(Longs.toByteArray(number));
  }

  @Override
  public void close() {
    scratch.close();
  }
}
