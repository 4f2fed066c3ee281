package io.ringhold.server.shard;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnWrite;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Measures how much applying an entry reads of a table. The engine has no block cache.
class KeyLookupsTest {
  private static final int EXPIRING = 10_000;
  private static final int LARGE = 40;
  private static final long TTL_MS = 1_000;

  private final AtomicLong bytesRead = new AtomicLong();
  private final Random random = new Random(1);
  private Engine engine;
  private Shard store;
  private ShardMachine machine;
  private long nowMs = 1_000_000;
  private long doubtMs;

  @BeforeEach
  void open(@TempDir Path directory) {
    Thread applying = Thread.currentThread();
    var disk =
        ObservedDisk.of(
            new DiskFileSystem(),
            bytes -> bytesRead.addAndGet(Thread.currentThread().equals(applying) ? bytes : 0));
    engine =
        Engine.open(disk, directory, EngineOptions.defaults().withoutCache(), EngineListener.NONE);
    store = engine.openShard("s", new ShardCompactionFilter(0));
    machine = new ShardMachine(0, store);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 9})
  void anEntryPassesExpiredKeysOnceHoweverManyRangesHaveThem(int shift) {
    fill(EXPIRING, 10, TTL_MS);
    nowMs += TTL_MS;
    List<TxnCondition> ranges = each(1_000, i -> empty(i * shift, EXPIRING - i / 2 * shift / 9));

    assertThat(apply(each(5, _ -> commit(ranges, List.of())))).allMatch(this::hasCommitted);
    assertThat(bytesRead.get()).isBetween(1L, 2 * tableBytes());
  }

  @Test
  void soItDoesWithKeysThatHaveExpiredByOnlyOneOfTwoClocks() {
    apply(List.of(write(List.of(put(EXPIRING, 10, 0)))));
    fill(EXPIRING, 10, TTL_MS);
    doubtMs = 5 * TTL_MS;

    assertThat(apply(List.of(commit(nCopies(1_000, empty(-1, EXPIRING + 1)), List.of()))))
        .allMatch(outcome -> outcome instanceof Outcome.Replied && !hasCommitted(outcome));
    assertThat(bytesRead.get()).isBetween(1L, 2 * tableBytes());
  }

  @Test
  void aBatchReadsALargeValueOnceHoweverOftenItNamesIt() {
    fill(1, 100_000, 0);
    Operation delete = new Operation.Delete(key(0), new Condition.IfVersion(1));

    assertThat(apply(List.of(write(nCopies(1_000, delete)))))
        .hasOnlyElementsOfType(Outcome.Written.class);
    assertThat(bytesRead.get()).isBetween(1L, 2 * tableBytes());
  }

  @Test
  void afterAPrefetchTheRangesNeedNoRead() {
    fill(EXPIRING, 10, TTL_MS);
    nowMs += TTL_MS;
    Command checks = commit(each(1_000, i -> empty(10 * i, 10 * i + 9)), List.of());

    assertThat(hasCommitted(applyPrefetched(checks))).isTrue();
    assertThat(bytesRead).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"batch", "checks", "count", "deletes", "edits", "prepare"})
  void afterAPrefetchTheLargeValuesNeedNoRead(String kind) {
    fill(LARGE, 50_000, 0);
    Command command =
        switch (kind) {
          case "batch" ->
              write(each(LARGE, i -> new Operation.Delete(key(i), new Condition.None())));
          case "checks" ->
              commit(each(LARGE, i -> new TxnCondition.IfVersion(key(i), i + 1)), List.of());
          case "count" ->
              commit(List.of(new TxnCondition.IfCount(key(0), key(LARGE), LARGE)), List.of());
          case "deletes" -> commit(List.of(), each(LARGE, i -> new TxnWrite.Delete(key(i))));
          case "edits" ->
              commit(List.of(), each(LARGE, i -> new TxnWrite.SetValue(key(i), Bytes.EMPTY)));
          default -> {
            List<TxnWrite> puts = each(LARGE, i -> new TxnWrite.Put(key(i), Bytes.EMPTY, 0));
            var part = new Txn(List.of(), List.of(), puts);
            yield new Command.Transact(new TxnLogCommand.Prepare(attempt(part), part));
          }
        };

    assertThat(applyPrefetched(command))
        .matches(outcome ->
            outcome instanceof Outcome.Written
                || outcome instanceof Outcome.Replied(_, TxnReply.Voted(TxnAnswer.Committed _))
                || hasCommitted(outcome));
    assertThat(bytesRead).hasValue(0);
  }

  @Test
  void plainPutsAndSmallTransactionsAreProposedWithoutAPrefetch() {
    assertThat(
            List.of(
                write(each(1_000, i -> put(i, 1, 0))),
                commit(
                    each(10, i -> new TxnCondition.IfAbsent(key(i))),
                    each(100, i -> new TxnWrite.Put(key(i), Bytes.EMPTY, 0)))))
        .noneMatch(command -> KeyLookups.areMany(lookups(command)));
  }

  @Test
  void aPrefetchReadsNoMoreValuesThanAnEntryCanUse() {
    fill(20, 1 << 20, 0);
    var reads = new Txn(List.of(), each(20, KeyLookupsTest::key), List.of());

    lookups(new Command.Transact(new TxnLogCommand.Commit(attempt(reads), reads)))
        .forEach(machine.lookups().prefetcher(nowMs, nowMs, () -> true));

    assertThat(bytesRead.get()).isBetween(8L << 20, 9L << 20);
  }

  @Test
  void onlyKeysOnTheDiskAreMissesAndFindingThemReadsNoFile() {
    fill(2, 10, 0);
    apply(List.of(write(List.of(put(0, 10, 0)))));
    var deletes = lookups(write(each(2, i -> new Operation.Delete(key(i), new Condition.None()))));

    assertThat(machine.lookups().misses(deletes, nowMs)).containsExactly(deletes.getLast());
    assertThat(bytesRead).hasValue(0);

    // The table is open from here on.
    assertThat(store.get(key(1))).isNotNull();
    bytesRead.set(0);
    assertThat(machine.lookups().misses(deletes, nowMs)).containsExactly(deletes.getLast());
    assertThat(bytesRead).hasValue(0);
  }

  private List<Lookup> lookups(Command command) {
    return machine.lookups().of(List.of(command));
  }

  private Outcome applyPrefetched(Command command) {
    assertThat(KeyLookups.areMany(lookups(command))).isTrue();
    lookups(command).forEach(machine.lookups().prefetcher(nowMs, nowMs, () -> true));
    assertThat(bytesRead.getAndSet(0)).isPositive();
    return apply(List.of(command)).getFirst();
  }

  private void fill(int keys, int valueBytes, long ttlMs) {
    apply(List.of(write(each(keys, i -> put(i, valueBytes, ttlMs)))));
    store.flush(machine.attachment());
    bytesRead.set(0);
  }

  private long tableBytes() {
    return machine.bytes().orElseThrow();
  }

  private List<Outcome> apply(List<Command> commands) {
    var entry = new LogEntry(nowMs, commands, true, new LogEntry.Clocks(doubtMs, 0, 1), true);
    return machine.apply(entry, 1, store.applied().index() + 1);
  }

  private boolean hasCommitted(Outcome outcome) {
    return outcome instanceof Outcome.Replied(_, TxnReply.Decided(var decision))
        && decision.answer() instanceof TxnAnswer.Committed;
  }

  private Command commit(List<TxnCondition> checks, List<TxnWrite> writes) {
    var txn = new Txn(checks, List.of(), writes);
    return new Command.Transact(new TxnLogCommand.Commit(attempt(txn), txn));
  }

  private Attempt attempt(Txn txn) {
    return new Attempt(new TxnId(nowMs, Bytes.EMPTY, random.nextLong()), txn.anchor(), 1, 0);
  }

  private static Command write(List<Operation> operations) {
    return new Command.Write(null, operations);
  }

  private Operation put(int number, int valueBytes, long ttlMs) {
    byte[] value = new byte[valueBytes];
    random.nextBytes(value);
    return new Operation.Put(key(number), Bytes.wrap(value), new Condition.None(), ttlMs);
  }

  private static TxnCondition empty(int from, int to) {
    return new TxnCondition.IfCount(key(from), key(to), 0);
  }

  private static Bytes key(int number) {
    return StorageKeys.prefix(1).concat(Bytes.utf8("{t}/" + (2_000_000 + number)));
  }

  private static <T> List<T> each(int count, IntFunction<T> one) {
    return IntStream.range(0, count).mapToObj(one).toList();
  }
}
