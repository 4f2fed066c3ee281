package io.ringhold.server.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.server.wire.ShardScanMessages;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each command goes through the codec of the log.
class HistoryAndLeasesTest {
  private static final Bytes LEASE = key("jobs");

  private Path directory;
  private Engine engine;
  private Shard store;
  private ShardMachine machine;
  private long nowMs = 1_000;

  @BeforeEach
  void open(@TempDir Path directory) {
    this.directory = directory;
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    openShard(0);
  }

  private void openShard(int shard) {
    store = engine.openShard("s" + shard, new ShardCompactionFilter(shard));
    machine = new ShardMachine(shard, store);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void restart() {
    Bytes before = machine.attachment();
    store.flush(before);
    store.close();
    openShard(machine.shard());
    assertThat(machine.attachment()).isEqualTo(before);
  }

  private static Bytes key(String name) {
    return StorageKeys.prefix(1).concat(Bytes.utf8(name));
  }

  private Outcome apply(Command command) {
    var entry = new LogEntry(nowMs, List.of(command), true);
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(entry)))).isEqualTo(entry);
    return machine.apply(entry, 1, store.applied().index() + 1).getFirst();
  }

  /// The version, or that of the failure.
  private long write(Operation... operations) {
    Outcome outcome = apply(new Command.Write(null, List.of(operations)));
    return outcome instanceof Outcome.ConditionFailed failed
        ? failed.currentVersion()
        : ((Outcome.Written) outcome).firstVersion();
  }

  private static Operation put(String key, String value) {
    return new Operation.Put(key(key), Bytes.utf8(value), new Condition.None());
  }

  private static Operation attach(String key, long token) {
    return new Operation.Put(
        key(key),
        Bytes.utf8("x"),
        new Condition.IfHeld(LEASE, token, true, new Condition.IfAbsent()),
        60_000);
  }

  private long acquire(Bytes lease) {
    return write(new Operation.Put(lease, Bytes.utf8("me"), new Condition.Acquire(1_000)));
  }

  private void record() {
    apply(new Command.KeepHistory(nowMs + 10_000, nowMs + 10_000, 20_000, 50_000));
  }

  private void recordKeyspace() {
    apply(
        new Command.KeepKeyspaceHistory(
            1, new Command.KeepHistory(nowMs + 10_000, nowMs + 10_000, 20_000, 50_000)));
  }

  private static Operation putInOtherKeyspace() {
    return new Operation.Put(
        StorageKeys.prefix(2).concat(Bytes.utf8("other")), Bytes.utf8("x"), new Condition.None());
  }

  private String history(long after) {
    return history(after, KeyFilter.ALL);
  }

  private String history(long after, KeyFilter filter) {
    try (Snapshot snapshot = store.snapshot()) {
      return machine
          .history()
          .read(
              snapshot,
              new ChangeHistory.Source(0, machine.arc(), true, filter),
              after,
              machine.completeAtMs())
          .map(page ->
              page.changes().stream()
                  .map(change ->
                      StorageKeys.userKey(change.key()) + " " + change.old() + ">" + change.value())
                  .collect(Collectors.joining(", ")))
          .orElse("gone");
    }
  }

  @Test
  void theHistoryTakesNoVersionsAndNeverHidesAGap() {
    write(put("a", "1"));
    record();
    write(put("a", "2"), put("a", "3"));
    restart();
    assertThat(write(new Operation.Delete(key("a"), new Condition.None()))).isEqualTo(4);
    assertThat(history(1)).isEqualTo("a 1>2, a 2>3, a 3>null");
    assertThat(history(0)).isEqualTo("gone");

    nowMs += 10_000;
    write(put("unrecorded", ""));
    assertThat(history(4)).isEqualTo("gone");
    record();
    write(put("b", "1"));
    assertThat(history(4)).isEqualTo("gone");
    assertThat(history(5)).isEqualTo("b null>1");
  }

  @Test
  void aReaderOfOneKeyspaceMakesNoOtherRecord() {
    recordKeyspace();
    write(putInOtherKeyspace());
    assertThat(machine.hasHistory()).isFalse();
    write(put("a", "1"), putInOtherKeyspace(), put("a", "2"));
    restart();
    write(putInOtherKeyspace());

    assertThat(history(0, KeyFilter.of(1))).isEqualTo("a null>1, a 1>2");
    assertThat(history(3, KeyFilter.of(1))).isEqualTo("a 1>2");
    assertThat(history(4, KeyFilter.of(1))).isEmpty();
    for (long after = 0; after < 5; after++) {
      assertThat(history(after, KeyFilter.of(2))).isEqualTo("gone");
      assertThat(history(after)).as("for a backup").isEqualTo("gone");
    }
  }

  @Test
  void theRecordingOfAKeyspaceTakesOverFromThatOfAll() {
    record();
    write(put("a", "1"), putInOtherKeyspace());
    nowMs += 9_000;
    recordKeyspace();
    nowMs += 9_000;
    write(putInOtherKeyspace(), put("a", "2"));

    assertThat(history(0, KeyFilter.of(1))).isEqualTo("a null>1, a 1>2");
  }

  @Test
  void aReaderOfOneKeyspaceGetsAllItsChangesOrHearsThatTheyAreGone() {
    var random = new Random(42);
    var written = new TreeMap<Long, String>();
    int whole = 0;
    for (int step = 0; step < 2_000; step++) {
      nowMs += random.nextInt(2_000);
      int choice = random.nextInt(30);
      if (choice == 0) {
        record();
      } else if (choice < 4) {
        recordKeyspace();
      } else if (choice < 15) {
        written.put(write(put("k" + step, "v")), "k" + step + " null>v");
      } else {
        write(putInOtherKeyspace());
      }
      long after = Math.max(0, store.lastSequence() - random.nextInt(30));
      String read = history(after, KeyFilter.of(1));
      assertThat(read).isIn("gone", String.join(", ", written.tailMap(after, false).values()));
      whole += read.equals("gone") ? 0 : 1;
    }
    assertThat(whole).as("both cases occur").isBetween(200, 1_800);
  }

  @Test
  void aShardReturnsOnlyTheChangesThatWereAskedFor() {
    record();
    write(put("a", "1"), put("b7", "1"), put("c", "1"), putInOtherKeyspace());
    KeyFilter many =
        KeyFilter.of(1)
            .covering(
                IntStream.range(0, 1_000).mapToObj(i -> KeyRange.prefix(key("b" + i))).toList());

    assertThat(history(0, many)).isEqualTo("b7 null>1");
    assertThat(many.ranges()).hasSizeLessThanOrEqualTo(KeyFilter.RANGES_MAX);
    assertThat(IntStream.range(0, 1_000)).allMatch(i -> many.passes(key("b" + i + "z")));
  }

  @Test
  void aHistoryThatIsTooLargeOrTooOldLeavesTheDisk() {
    record();
    for (int i = 0; i < 100; i++) {
      write(put("a", "x".repeat(500)));
    }
    assertThat(history(30)).isEqualTo("gone");
    assertThat(history(60)).isNotEqualTo("gone");
    restart();
    nowMs += 20_001;
    write();
    assertThat(history(99)).isEqualTo("gone");
    restart();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          try (Snapshot snapshot = store.snapshot();
              Cursor rows =
                  snapshot.scan(KeyRange.prefix(StorageKeys.HISTORY), Direction.FORWARD)) {
            return !rows.next();
          }
        });
  }

  @Test
  void aLeaseEndsByTheTimeOfTheLogAndTakesItsKeysWithIt() {
    long token = acquire(LEASE);
    write(attach("{jobs}/a", token), attach("{jobs}/b", token));
    long before = write(put("{jobs}/b", "detached"));
    record();
    nowMs += 999;
    assertThat(apply(new Command.Renew(LEASE, token))).isInstanceOf(Outcome.Written.class);
    restart();
    nowMs += 999;
    acquire(LEASE);
    assertThat(history(before)).isEmpty();

    nowMs++;
    assertThat(apply(new Command.Renew(LEASE, token))).isInstanceOf(Outcome.ConditionFailed.class);
    assertThat(history(before)).isEqualTo("jobs me>null, {jobs}/a x>null");
    assertThat(acquire(LEASE)).isGreaterThan(token);
    assertThat(write(attach("{jobs}/c", token))).isEqualTo(Outcome.ConditionFailed.LEASE_ENDED);
  }

  @Test
  void aLeaseRunsOnTheTimeThatLeadersHaveMeasured() {
    acquire(LEASE);
    pass(86_400_000, new LogEntry.Clocks(0, 400, 1));
    restart();
    pass(-5_000, new LogEntry.Clocks(0, 599, 1));
    pass(10_000, new LogEntry.Clocks(0, 5_000, 0)); // measured in an earlier term
    assertThat(machine.leases()).isOne();
    pass(0, new LogEntry.Clocks(0, 1, 1));
    assertThat(machine.leases()).isZero();
  }

  private void pass(long byTheClockMs, LogEntry.Clocks clocks) {
    nowMs += byTheClockMs;
    machine.apply(new LogEntry(nowMs, List.of(), true, clocks), 1, store.applied().index() + 1);
  }

  @Test
  void aScanTellsLeasesAndTheirKeysFromOthers() {
    long token = acquire(LEASE);
    write(attach("{jobs}/a", token), attach("{jobs}/b", token));
    write(put("{jobs}/b", "stays"));

    var page =
        (QueryResult.Page)
            machine.answer(
                new Query.Scan(KeyRange.prefix(key("")), Direction.FORWARD, 10, 1_000, Arc.ALL));

    assertThat(page.rows()).extracting(QueryResult.Row::leased).containsExactly(true, true, false);
    assertThat(ShardScanMessages.page(ShardScanMessages.response(page))).isEqualTo(page);
  }

  @Test
  void aWriteOfItsKeyEndsALease() {
    long token = acquire(LEASE);
    write(put("jobs", "broken"), attach("{jobs}/a", token));
    assertThat(store.get(key("{jobs}/a"))).isNull();
    assertThat(write(attach("{jobs}/a", token))).isEqualTo(Outcome.ConditionFailed.LEASE_ENDED);
  }

  @Test
  void afterASplitOnlyOneShardEndsTheLease() {
    record();
    acquire(LEASE);
    nowMs += 5_000;
    var split = new Command.Split(1, 1, UUID.randomUUID(), StorageKeys.hash(LEASE), List.of());
    store.flush(machine.attachment(split));
    store.checkpoint(directory.resolve("s1"));
    apply(split);
    write();
    assertThat(store.lastSequence()).isEqualTo(1);
    assertThat(history(0)).isEmpty();

    openShard(1);
    write();
    assertThat(history(0)).isEqualTo("jobs null>me, jobs me>null");
  }

  @Test
  void leasesCannotFillTheMemory() {
    assertThat(IntStream.range(0, 300).mapToObj(i -> acquire(key("x".repeat(4_000) + i))))
        .startsWith(1L)
        .endsWith(Outcome.ConditionFailed.TOO_MANY_LEASES);
    restart();
    nowMs += 1_000;
    assertThat(acquire(key("x".repeat(4_000)))).isPositive();
  }

  @Test
  void oldValuesCannotFillTheMemory() {
    IntStream.range(0, 20).forEach(i -> write(put("k" + i, "x".repeat(1 << 20))));
    record();
    write(IntStream.range(0, 20).mapToObj(i -> put("k" + i, "1")).toArray(Operation[]::new));
    write(put("k19", "2"));
    assertThat(history(39)).isEqualTo("k19 null>1, k19 1>2");
  }
}
