package io.ringhold.server.available;

import static io.ringhold.bytes.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.available.Actor;
import io.ringhold.available.ChangePosition.Mark;
import io.ringhold.available.Dot;
import io.ringhold.available.Reply;
import io.ringhold.available.Sibling;
import io.ringhold.available.Siblings;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.Direction;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangedRowsTest {
  private AvailableStorage disk;
  private ReplicaRowStore rows;

  @BeforeEach
  void open(@TempDir Path root) throws IOException {
    disk = new AvailableStorage(new DiskFileSystem(), root, Runnable::run, _ -> {});
    disk.open();
    rows = replica(0);
  }

  @AfterEach
  void close() {
    disk.close();
  }

  private ReplicaRowStore replica(int shard) {
    Bytes prefix = ReplicaRowStore.prefix(new ShardId(1, shard), new Actor("a", 1));
    return new ReplicaRowStore(disk, prefix, new RowSizeEstimator());
  }

  private static Siblings value(int bytes) {
    var dot = new Dot(new Actor("a", 1), 1);
    return new Siblings(
        new VersionVector(1, List.of(dot)),
        List.of(new Sibling.Value(dot, 1, Bytes.wrap(new byte[bytes]))));
  }

  private static List<Bytes> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> utf8("k" + (10_000 + i))).toList();
  }

  private Mark now() {
    return rows.changes(Mark.NONE, Bytes.EMPTY).now();
  }

  private List<Reply.Changes> pages(Mark after) {
    List<Reply.Changes> pages = new ArrayList<>(List.of(rows.changes(after, Bytes.EMPTY)));
    while (pages.getLast().next() instanceof Bytes next) {
      pages.add(rows.changes(after, next));
    }
    return pages;
  }

  private List<Bytes> changed(Mark after) {
    return pages(after).stream().flatMap(page -> page.keys().stream()).toList();
  }

  @Test
  void writtenAndRemovedKeysOfThisReplicaAreListedAfterARestart() {
    List.of("kept", "removed", "written").forEach(key -> rows.put(0, utf8(key), value(1)));
    Mark mark = now();
    rows.overwrite(utf8("written"), value(2));
    rows.remove(0, utf8("removed"));
    replica(1).put(0, utf8("of another shard"), value(1));
    disk.sync();
    disk.close();
    disk.open();

    assertThat(changed(mark)).containsExactly(utf8("removed"), utf8("written"));
    assertThat(pages(mark)).allMatch(Reply.Changes::hasAllRemovals);
    assertThat(changed(now())).isEmpty();
  }

  @Test
  void pagesAreSmallAndHaveEachKeyOnce() {
    Mark mark = now();
    List<Bytes> keys = keys(5_000);
    keys.forEach(key -> rows.put(0, key, value(1)));
    keys.subList(500, 3_000).forEach(key -> rows.remove(0, key));
    keys.subList(2_900, 2_920).forEach(key -> rows.put(0, key, value(100_000)));

    assertThat(changed(mark)).isEqualTo(keys);
    assertThat(pages(mark)).hasSizeGreaterThan(8).allMatch(page -> page.keys().size() <= 2_048);
  }

  /// A page ends after a mebibyte of rows, so one page shows that the old rows were not read.
  @Test
  void olderTablesAreNotRead() {
    keys(40).forEach(key -> rows.put(0, key, value(100_000)));
    Mark mark = now();
    disk.reclaimIf(true); // This seals the memtable, and flushes it.
    rows.put(0, utf8("new"), value(1));

    await().until(() -> pages(mark).size() == 1);
    assertThat(changed(mark)).containsExactly(utf8("new"));
  }

  @Test
  void aRemovedKeyIsRememberedForLongerThanAMarkIsTrustedButNotForEver() {
    rows.put(0, utf8("key"), value(1));
    Mark mark = now();
    rows.remove(0, utf8("key"));
    long dayMs = Duration.ofDays(1).toMillis();

    assertThat(hasRowsAt(mark.atMs() + dayMs)).isTrue();
    assertThat(hasRowsAt(mark.atMs() + 2 * dayMs)).isFalse();
    assertThat(pages(new Mark(mark.sequence(), mark.atMs() - dayMs - 1)))
        .noneMatch(Reply.Changes::hasAllRemovals);
  }

  private boolean hasRowsAt(long nowMs) {
    try (var snapshot = disk.snapshot();
        var cursor = snapshot.scan(KeyRange.prefix(rows.prefix()), Direction.FORWARD, nowMs)) {
      return cursor.next();
    }
  }

  @Test
  void aReplicaThatIsNewOrWasSetBackListsAllKeysAndVouchesForNoRemoval() {
    assertThat(pages(Mark.NONE)).noneMatch(Reply.Changes::hasAllRemovals);
    rows.put(0, utf8("key"), value(1));

    for (Mark mark : List.of(Mark.NONE, new Mark(now().sequence() + 1, now().atMs()))) {
      assertThat(changed(mark)).containsExactly(utf8("key"));
      assertThat(pages(mark)).noneMatch(Reply.Changes::hasAllRemovals);
    }
  }
}
