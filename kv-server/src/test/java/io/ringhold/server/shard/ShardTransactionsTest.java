package io.ringhold.server.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.IntentResolution;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer.Failed;
import io.ringhold.txn.TxnCodec;
import io.ringhold.txn.TxnCondition.IfHeld;
import io.ringhold.txn.TxnCondition.IfVersion;
import io.ringhold.txn.TxnFailureReason;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnLogCommand.Commit;
import io.ringhold.txn.TxnLogCommand.Prepare;
import io.ringhold.txn.TxnLogCommand.Resolve;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnRow;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWrite.Delete;
import io.ringhold.txn.TxnWrite.Increment;
import io.ringhold.txn.TxnWrite.Put;
import io.ringhold.txn.TxnWrite.SetTtl;
import io.ringhold.txn.TxnWrite.SetValue;
import io.ringhold.txn.TxnWriteResult;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions beside the store, the leases and the history. Each entry goes through the codec.
class ShardTransactionsTest {
  private static final Bytes A = key("a");
  private static final Bytes B = key("b");
  private static final Bytes LEASE = key("jobs");
  private static final Bytes ATTACHED = key("{jobs}1");
  private static final Outcome LOCKED = new Outcome.Refused(Refusal.locked(0));

  private Engine engine;
  private Shard store;
  private ShardMachine machine;
  private long nowMs = 1_000_000;
  private long lastMs = nowMs;
  private long doubtMs;
  private boolean countsChecks = true;
  private int transactions;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    openShard();
  }

  private void openShard() {
    store = engine.openShard("s", new ShardCompactionFilter(0));
    machine = new ShardMachine(0, store);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private void restart() {
    Bytes before = machine.attachment();
    store.flush(before);
    store.close();
    openShard();
    assertThat(machine.attachment()).isEqualTo(before);
  }

  private static Bytes key(String name) {
    return StorageKeys.prefix(1).concat(Bytes.utf8(name));
  }

  private List<Outcome> applyAll(List<Command> commands) {
    var clocks = new LogEntry.Clocks(doubtMs, nowMs - lastMs, 1);
    var entry = new LogEntry(nowMs, commands, true, clocks, countsChecks);
    lastMs = nowMs;
    assertThat(LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(entry)))).isEqualTo(entry);
    return machine.apply(entry, 1, store.applied().index() + 1);
  }

  private Outcome apply(Command command) {
    return applyAll(List.of(command)).getFirst();
  }

  private TxnReply step(TxnLogCommand step) {
    return ((Outcome.Replied) apply(new Command.Transact(step))).reply();
  }

  private Attempt attempt(Bytes anchor) {
    return new Attempt(new TxnId(nowMs, Bytes.utf8("client"), ++transactions), anchor, 1, 0);
  }

  private static Txn putting(Bytes... keys) {
    return new Txn(
        List.of(),
        List.of(),
        Stream.of(keys).<TxnWrite>map(key -> new Put(key, Bytes.utf8("new"), 0)).toList());
  }

  private static Txn writing(TxnWrite write) {
    return new Txn(List.of(), List.of(), List.of(write));
  }

  private static Txn reading(Bytes key) {
    return new Txn(List.of(), List.of(key), List.of());
  }

  /// Its anchor is in another shard.
  private Attempt prepared(Txn part) {
    Attempt attempt = attempt(key("elsewhere"));
    assertThat(step(new Prepare(attempt, part))).isInstanceOf(TxnReply.Voted.class);
    return attempt;
  }

  private void commit(Attempt attempt, long timeMs, Bytes... keys) {
    step(new Resolve(attempt, List.of(keys), new IntentResolution.Committed(timeMs)));
  }

  private static Command.Write put(Bytes key, Condition condition, long ttlMs) {
    return new Command.Write(
        null, List.of(new Operation.Put(key, Bytes.utf8("plain"), condition, ttlMs)));
  }

  private static Command.Write put(Bytes key) {
    return put(key, new Condition.None(), 0);
  }

  private long acquire() {
    return ((Outcome.Written) apply(put(LEASE, new Condition.Acquire(1_000), 0))).firstVersion();
  }

  private String get(Bytes key) {
    return switch (machine.answerUnlessLocked(new Query.Get(key), null)) {
      case QueryResult.Value(var _, var value, var _) ->
          value == null ? "absent" : value.value().toString();
      case QueryResult other -> other.getClass().getSimpleName();
    };
  }

  private void record() {
    apply(new Command.KeepHistory(nowMs + 100_000, 0, 200_000, 50 << 20));
  }

  private ChangeHistory.Page history(long after) {
    try (Snapshot snapshot = store.snapshot()) {
      var source = new ChangeHistory.Source(0, machine.arc(), false);
      return machine.history().read(snapshot, source, after, machine.completeAtMs()).orElseThrow();
    }
  }

  @Test
  void aShardThatHasSeenNoTransactionStoresNothingForThem() {
    apply(put(A));
    assertThat(ShardMetadata.decode(0, machine.attachment()).marks()).isNull();
    assertThat(store.lastSequence()).isOne();
  }

  @Test
  void anIntentOutlivesARestartAndKeepsReadsAndWritesOut() {
    apply(put(A));
    Attempt attempt = prepared(putting(A));
    restart();

    assertThat(get(A)).isEqualTo("Locked");
    var all = new Query.Scan(StorageKeys.DATA, Direction.FORWARD, 10, 1_000, Arc.ALL);
    assertThat(machine.answerUnlessLocked(all, null))
        .isEqualTo(new QueryResult.Locked(Set.of(attempt)));
    assertThat(((QueryResult.Page) machine.answer(all)).rows()).as("a weaker read").hasSize(1);
    assertThat(apply(put(A))).isEqualTo(LOCKED);
    assertThat(apply(put(B))).isInstanceOf(Outcome.Written.class);

    commit(attempt, nowMs, A);
    assertThat(get(A)).isEqualTo("new");
    assertThat(apply(put(A))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void anIncrementCountsOnceWhateverIsRepeated() {
    long expiresAtMs = nowMs + 100;
    step(new Commit(attempt(A), writing(new Increment(A, 40, 100))));
    nowMs += 10;
    var prepare = new Prepare(attempt(B), writing(new Increment(A, 2, 5_000)));
    step(prepare);
    step(prepare);
    restart();
    assertThat(get(A)).isEqualTo("Locked");

    var resolve = new Resolve(prepare.attempt(), List.of(A), new IntentResolution.Committed(nowMs));
    var done =
        new TxnReply.Done(
            Map.of(A, new TxnWriteResult(store.lastSequence() + 1, false, expiresAtMs, 42)));
    assertThat(step(resolve)).isEqualTo(done);
    assertThat(step(prepare)).isEqualTo(new TxnReply.Aborted());
    assertThat(step(resolve)).isEqualTo(done);
    assertThat(get(A)).isEqualTo("42");
  }

  @Test
  void anEditComesBeforeAnExpiryUnderItsIntent() {
    List.of(A, B).forEach(key -> apply(put(key, new Condition.None(), 100)));
    long commitMs = nowMs;
    Attempt persists = prepared(writing(new SetTtl(A, 0)));
    Attempt keeps = prepared(writing(new SetValue(B, A)));
    var before = (QueryResult.Value) machine.answer(new Query.Get(A));
    ShardMachine applying = machine;
    synchronized (applying) {
      assertThat(CompletableFuture.supplyAsync(() -> machine.answerWeakly(new Query.Get(A))))
          .as("a get that finds a value does not wait for an entry to be applied")
          .succeedsWithin(Duration.ofMinutes(1))
          .isEqualTo(before);
    }
    nowMs += 100;
    apply(Command.Write.NOTHING);
    var all = new Query.Scan(StorageKeys.DATA, Direction.FORWARD, 10, 1_000, Arc.ALL);
    assertThat(((QueryResult.Value) machine.answerWeakly(new Query.Get(A))).value())
        .isNotNull()
        .isEqualTo(before.value());
    assertThat(((QueryResult.Page) machine.answerWeakly(all)).rows())
        .map(QueryResult.Row::key)
        .containsExactly(A);
    assertThat(((QueryResult.Page) machine.answer(all)).rows())
        .as("a read that passes intents")
        .isEmpty();
    commit(persists, commitMs, A);
    commit(keeps, commitMs, B);
    assertThat(get(A)).isEqualTo("plain");
    assertThat(get(B)).isEqualTo("absent");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 30_000})
  void mergesKeepAnExpiredValueThatATransactionMayProlong(long clientAheadMs) {
    apply(put(A, new Condition.None(), 100));
    Versioned before = store.get(A);
    var attempt = new Attempt(new TxnId(nowMs + clientAheadMs, B, 1), key("elsewhere"), 1, 0);
    step(new Prepare(attempt, writing(new SetTtl(A, 0))));
    nowMs += 100;
    mergeAllTables();
    restart();
    mergeAllTables();
    assertThat(((QueryResult.Value) machine.answerWeakly(new Query.Get(A))).value())
        .isNotNull()
        .isEqualTo(before);

    step(new Resolve(attempt, List.of(A), new IntentResolution.Aborted()));
    assertThat(((QueryResult.Value) machine.answerWeakly(new Query.Get(A))).value()).isNull();
    mergeAllTables();
    assertThat(store.get(A)).as("without the intent, the same merges drop it").isNull();
  }

  /// Each new table has keys on both sides of `A`, so it is merged with the table that has `A`.
  private void mergeAllTables() {
    int tables = EngineOptions.defaults().levelZeroTablesMax();
    for (int i = 0; i < 2 * tables; i++) {
      List.of(key("0"), B).forEach(key -> apply(put(key, new Condition.None(), 0)));
      store.flush(machine.attachment());
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> store.stats().levels().getFirst().tables() < tables);
  }

  @Test
  void anEditTakesNoKeyFromItsLease() {
    apply(put(ATTACHED, new Condition.IfHeld(LEASE, acquire(), true, new Condition.None()), 0));
    for (Bytes key : List.of(LEASE, ATTACHED)) {
      assertThat(step(new Prepare(attempt(A), writing(new SetTtl(key, 0)))))
          .isEqualTo(
              new TxnReply.Voted(
                  new Failed(key, Failed.CANNOT_EDIT, Outcome.ConditionFailed.LEASED)));
    }
    assertThat(locked(machine)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneEntryEditsOnlySoMuch(boolean isNewFormat) {
    countsChecks = isNewFormat;
    Operation large = new Operation.Put(A, Bytes.wrap(new byte[1 << 20]), new Condition.None());
    apply(new Command.Write(null, List.of(large)));
    List<Command> edits =
        Stream.<Command>generate(
                () -> new Command.Transact(new Commit(attempt(A), writing(new SetTtl(A, 0)))))
            .limit(20)
            .toList();
    assertThat(applyAll(edits)).filteredOn(Outcome.Replied.class::isInstance).hasSize(8);
  }

  @Test
  void aQueuedWriteIsNotOvertaken() {
    Attempt reader = prepared(reading(A));
    var queued = new Command.Queued(new TxnId(nowMs, Bytes.EMPTY, 7), put(A));
    assertThat(apply(queued)).isEqualTo(LOCKED);
    nowMs++;
    assertThat(step(new Prepare(attempt(B), reading(A)))).isInstanceOf(TxnReply.Blocked.class);

    commit(reader, nowMs, A);
    assertThat(apply(queued)).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void aRetryGetsTheFirstAnswerUntilItIsRefusedAsForgotten() {
    var commit = new Commit(attempt(A), putting(A, B));
    TxnReply first = step(commit);
    restart();
    long version = store.lastSequence();
    nowMs += ShardTransactions.LIMITS.keepMs() - 1;
    assertThat(step(commit)).isEqualTo(first);
    nowMs++;
    assertThat(step(commit)).isEqualTo(new TxnReply.Refused(TxnFailureReason.FORGOTTEN));
    assertThat(store.lastSequence()).isEqualTo(version);
  }

  @Test
  void watchersSeeTheChangesAfterTheCommitWithItsIdAndNoGap() {
    record();
    Attempt attempt = prepared(putting(A, B));
    assertThat(history(0).changes()).isEmpty();

    commit(attempt, nowMs + 5, A, B);
    apply(put(A));
    assertThat(history(0).changes())
        .extracting(ChangeEvent::key, ChangeEvent::writtenAtMs, ChangeEvent::transaction)
        .containsExactly(
            tuple(A, nowMs + 5, ShardTransactions.id(attempt.txn())),
            tuple(B, nowMs + 5, ShardTransactions.id(attempt.txn())),
            tuple(A, nowMs + 5, ""));
    assertThat(machine.writtenAtMs()).isEqualTo(nowMs + 5);
  }

  /// Else a restore would stop reading the log before the rest of a transaction.
  @Test
  void theHistoryIsNotCompleteBeyondAStagedWrite() {
    record();
    long preparedAtMs = nowMs;
    Attempt attempt = prepared(putting(A));
    nowMs += 500;
    Operation large = new Operation.Put(B, Bytes.wrap(new byte[200_000]), new Condition.None());
    applyAll(Collections.nCopies(4, new Command.Write(null, List.of(large))));
    assertThat(history(store.lastSequence()).completeAtMs()).isEqualTo(preparedAtMs);

    commit(attempt, preparedAtMs, A);
    ChangeHistory.Page first = history(0);
    assertThat(first.more()).isTrue();
    assertThat(first.completeAtMs()).isEqualTo(preparedAtMs);
    assertThat(history(store.lastSequence()).completeAtMs()).isEqualTo(nowMs);
  }

  @Test
  void nobodySeesAValueExpireBeforeTheTransactionThatReadItHasEnded() {
    apply(put(A, new Condition.None(), 100));
    Attempt reader = prepared(reading(A));
    assertThat(get(A)).isEqualTo("plain");
    nowMs += 100;
    apply(Command.Write.NOTHING);
    assertThat(get(A)).isEqualTo("Locked");

    commit(reader, nowMs, A);
    assertThat(get(A)).isEqualTo("absent");
  }

  @Test
  void aTimeToLiveCountsFromTheCommitHoweverLateItIsResolved() {
    Attempt put = prepared(writing(new Put(A, Bytes.utf8("new"), 1_000)));
    Attempt edit = prepared(writing(new Increment(B, 1, 1_000)));
    long commitMs = nowMs + 20;
    nowMs += 100;
    commit(put, commitMs, A);
    nowMs = commitMs + 999;
    commit(edit, commitMs, B);
    assertThat(List.of(get(A), get(B))).containsExactly("new", "1");

    nowMs++;
    apply(Command.Write.NOTHING);
    assertThat(List.of(get(A), get(B))).containsOnly("absent");
  }

  @Test
  void aValueThatIsResolvedAfterItsTimeReplacesTheOldOneAndIsInTheHistory() {
    apply(put(A));
    record();
    long before = store.lastSequence();
    long commitMs = nowMs;
    Attempt attempt = prepared(writing(new Put(A, B, 1_000)));
    nowMs += 5_000;
    commit(attempt, commitMs, A);

    assertThat(get(A)).isEqualTo("absent");
    restart();
    assertThat(get(A)).isEqualTo("absent");
    assertThat(history(before).changes())
        .extracting(ChangeEvent::key, ChangeEvent::writtenAtMs, ChangeEvent::expiresAtMs)
        .containsExactly(tuple(A, commitMs, commitMs + 1_000));
  }

  @Test
  void aClockThatIsAheadInAnotherShardProlongsNoValue() {
    commit(prepared(writing(new Put(A, B, 1_000))), nowMs + 86_400_000, A);
    step(new Commit(attempt(B), writing(new Put(B, A, 1_000))));

    nowMs += 1_000;
    apply(Command.Write.NOTHING);
    assertThat(List.of(get(A), get(B))).containsOnly("absent");
  }

  @Test
  void aLeaseEndsOnlyAfterTheTransactionThatItFences() {
    long token = acquire();
    var fenced = new Txn(List.of(new IfHeld(LEASE, token)), List.of(), List.of());
    Attempt holder = prepared(fenced);
    nowMs += 1_000;
    apply(Command.Write.NOTHING);
    assertThat(get(LEASE)).isEqualTo("plain");

    var resolve = new Resolve(holder, List.of(LEASE), new IntentResolution.Aborted());
    List<Outcome> outcomes =
        applyAll(
            List.of(
                new Command.Transact(resolve),
                new Command.Transact(new Prepare(attempt(A), fenced))));
    assertThat(((Outcome.Replied) outcomes.getLast()).reply())
        .isEqualTo(new TxnReply.Voted(new Failed(LEASE, 0, 0)));
    assertThat(machine.leases()).isZero();
  }

  @Test
  void aReleaseWaitsForTheLocksOnTheAttachedKeys() {
    long token = acquire();
    apply(put(ATTACHED, new Condition.IfHeld(LEASE, token, true, new Condition.None()), 0));
    Attempt reader = prepared(reading(ATTACHED));
    var release =
        new Command.Write(null, List.of(new Operation.Delete(LEASE, new Condition.None())));
    assertThat(apply(release)).isEqualTo(LOCKED);

    commit(reader, nowMs, ATTACHED);
    assertThat(step(new Prepare(attempt(A), putting(LEASE))))
        .isEqualTo(new TxnReply.Voted(new Failed(LEASE, Failed.ENDS_A_LEASE, token)));
    step(new Commit(attempt(ATTACHED), putting(ATTACHED)));
    apply(release);
    assertThat(get(ATTACHED)).as("the transaction has detached it").isEqualTo("new");
  }

  @Test
  void aFencedWriteWaitsForATransactionThatEndsItsLease() {
    long token = acquire();
    Attempt ending = prepared(new Txn(List.of(), List.of(), List.of(new Delete(LEASE))));
    var fenced = put(ATTACHED, new Condition.IfHeld(LEASE, token, true, new Condition.None()), 0);
    assertThat(apply(fenced)).isEqualTo(LOCKED);

    commit(ending, nowMs, LEASE);
    assertThat(apply(fenced)).isInstanceOf(Outcome.ConditionFailed.class);
  }

  @Test
  void aSplitLeavesEachIntentWithItsKey() {
    Attempt attempt = prepared(putting(A, B));
    boolean aIsLower = Long.compareUnsigned(StorageKeys.hash(A), StorageKeys.hash(B)) < 0;
    Bytes stays = aIsLower ? A : B;
    Bytes leaves = aIsLower ? B : A;
    var split = new Command.Split(1, 1, UUID.randomUUID(), StorageKeys.hash(leaves), List.of());
    store.flush(machine.attachment(split));
    assertThat(locked(new ShardMachine(1, store))).containsExactly(leaves);

    apply(split);
    assertThat(locked(machine)).containsExactly(stays);
    assertThat(step(new Resolve(attempt, List.of(A, B), new IntentResolution.Aborted())))
        .isEqualTo(new TxnReply.Elsewhere());
    for (Bytes key : List.of(stays, leaves)) {
      byte[] row =
          StorageKeys.TRANSACTIONS.concat(TxnCodec.name(TxnRow.Name.of(attempt, key))).array();
      var entry = new Entry();
      entry.at(Entry.put(1), row, 0, row.length, row, 0, 0);
      assertThat(new ShardCompactionFilter(0).of(machine.attachment()).test(entry))
          .isEqualTo(key.equals(stays));
    }
  }

  /// One replica may still have the key's value, and another not.
  @Test
  void anEditOfAKeyThatWasSplitOffDoesNotLookAtItsValue() {
    Bytes leaves = Long.compareUnsigned(StorageKeys.hash(A), StorageKeys.hash(B)) < 0 ? B : A;
    apply(new Command.Split(1, 1, UUID.randomUUID(), StorageKeys.hash(leaves), List.of()));
    doubtMs = 5_000;

    assertThat(step(new Commit(attempt(leaves), writing(new Increment(leaves, 1, 100)))))
        .isEqualTo(new TxnReply.Elsewhere());
  }

  private static List<Bytes> locked(ShardMachine shard) {
    return shard.ask(one -> one.intents(KeyRange.all()).map(TxnRow::key).toList(), List.of());
  }

  @Test
  void noTablesAreInstalledOverTheRowsOfTransactions() {
    prepared(putting(A));
    assertThat(apply(machine.reservation(Arc.ALL).orElseThrow()))
        .isInstanceOf(Outcome.ConditionFailed.class);
  }

  @Test
  void whatDependsOnATimeInDoubtIsRefused() {
    apply(put(A, new Condition.None(), 1_000));
    doubtMs = 5_000;
    assertThat(apply(new Command.Transact(new Commit(attempt(A), reading(A)))))
        .isEqualTo(new Outcome.Refused(Refusal.clocksDiffer(0, doubtMs)));
    assertThat(apply(new Command.Transact(new Commit(attempt(B), writing(new Increment(B, 1, 1))))))
        .isEqualTo(new Outcome.Refused(Refusal.clocksDiffer(0, doubtMs)));
    assertThat(step(new Commit(attempt(B), putting(B)))).isInstanceOf(TxnReply.Decided.class);
  }

  /// Replicas of older builds apply all checks of the entries that they can read.
  @ParameterizedTest
  @CsvSource({"true, 8", "false, 20"})
  void oneEntryChecksOnlySoMuchIfItsFormatSaysSo(boolean isNewFormat, int applied) {
    countsChecks = isNewFormat;
    Operation large = new Operation.Put(A, Bytes.wrap(new byte[1 << 20]), new Condition.None());
    apply(new Command.Write(null, List.of(large)));
    var checking = new Txn(List.of(new IfVersion(A, 1)), List.of(), List.of());
    List<Command> checks =
        Stream.<Command>generate(() -> new Command.Transact(new Prepare(attempt(A), checking)))
            .limit(20)
            .toList();

    assertThat(applyAll(checks)).filteredOn(Outcome.Replied.class::isInstance).hasSize(applied);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneEntryReadsOnlySoMuch(boolean isNewFormat) {
    countsChecks = isNewFormat;
    Operation large = new Operation.Put(A, Bytes.wrap(new byte[1 << 20]), new Condition.None());
    apply(new Command.Write(null, List.of(large)));
    List<Command> reads =
        Stream.<Command>generate(() -> new Command.Transact(new Commit(attempt(A), reading(A))))
            .limit(20)
            .toList();
    assertThat(applyAll(reads)).filteredOn(Outcome.Replied.class::isInstance).hasSize(8);
    assertThat(store.stats().memtableBytes()).as("no value is recorded").isLessThan(2 << 20);
  }

  @Test
  void aViewShowsWhatWasAmendedInBothDirections() {
    List.of("a", "c", "e").forEach(name -> apply(put(key(name))));
    try (ShardView view = machine.view(KeyRange.all())) {
      apply(put(key("later")));
      var written = new TxnWriteResult(99, false, Versioned.NEVER);
      List.of("b", "e", "f").forEach(name -> view.amend(new Put(key(name), A, 0), written));
      view.amend(new Delete(key("c")), written);
      view.amend(new Put(key("expired"), A, 0), new TxnWriteResult(99, false, nowMs));

      assertThat(page(view, Direction.FORWARD, 10)).isEqualTo("a1 b99 e99 f99");
      assertThat(page(view, Direction.REVERSE, 10)).isEqualTo("f99 e99 b99 a1");
      assertThat(page(view, Direction.FORWARD, 3)).isEqualTo("a1 b99 e99 more");
    }
  }

  private static String page(ShardView view, Direction direction, int rows) {
    var page = view.page(new Query.Scan(StorageKeys.DATA, direction, rows, 1_000, Arc.ALL));
    return page.rows().stream()
            .map(row -> StorageKeys.userKey(row.key()).toString() + row.version())
            .collect(Collectors.joining(" "))
        + (page.more() ? " more" : "");
  }
}
