package io.ringhold.server.shard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnFailureReason;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnWrite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests with an idempotency key in one shard. Each log entry goes through the codec.
class IdempotencyRowsTest {
  private static final long HOUR_MS = 3_600_000;
  private static final Bytes COUNTER = key(1, "n");
  private static final Condition NONE = new Condition.None();

  private Engine engine;
  private Shard store;
  private ShardMachine machine;
  private long nowMs = 1_700_000_000_000L;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    openAs(0);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  /// Without the key, a session keeps the answer, as below feature level 13. That is the control.
  @ParameterizedTest
  @CsvSource({"true, 1", "false, 2"})
  void aRetryIsAppliedOnceWhateverIsWrittenMeanwhile(boolean hasKey, String count) {
    apply(hasKey ? increment(0) : increment(0).withoutIdempotencyKey());
    applyAll(
        LongStream.rangeClosed(1, ClientSessions.CLIENTS_MAX + 1)
            .mapToObj(other -> put(new RequestIdentity(id(other), 1, 1, nowMs)))
            .toList());
    restart();
    nowMs += HOUR_MS;

    apply(hasKey ? increment(0) : increment(0).withoutIdempotencyKey());

    assertThat(counted()).isEqualTo(count);
  }

  @Test
  void keysTakeNoMemoryAndPushNoClientOut() {
    Command ofClient = put(new RequestIdentity(id(0), 1, 1, nowMs));
    Outcome first = apply(ofClient);
    Bytes before = machine.attachment();

    applyAll(
        LongStream.rangeClosed(1, ClientSessions.CLIENTS_MAX + 1)
            .mapToObj(key -> put(untimed(key, key)))
            .toList());

    assertThat(machine.attachment()).isEqualTo(before);
    assertThat(apply(ofClient)).isEqualTo(first);
  }

  @Test
  void aRetryInTheSameEntryGetsTheFirstAnswer() {
    List<Outcome> outcomes = applyAll(List.of(increment(0), increment(0)));

    assertThat(outcomes.getLast()).isEqualTo(outcomes.getFirst());
    assertThat(counted()).isEqualTo("1");
  }

  @Test
  void aFailedConditionIsRememberedToo() {
    apply(increment(0));
    var ifAbsent =
        new Command.Write(
            untimed(1, 1), List.of(new Operation.Put(COUNTER, id(0), new Condition.IfAbsent())));
    Outcome first = apply(ifAbsent);
    apply(new Command.Write(null, List.of(new Operation.Delete(COUNTER, NONE))));

    assertThat(apply(ifAbsent)).isInstanceOf(Outcome.ConditionFailed.class).isEqualTo(first);
  }

  @Test
  void anotherRequestWithTheKeyIsRefusedAndTheFirstStaysRemembered() {
    Outcome first = apply(increment(0));

    assertThat(apply(increment(untimed(0, 99), COUNTER)))
        .hasFieldOrPropertyWithValue("currentVersion", Outcome.ConditionFailed.KEY_REUSED);
    assertThat(apply(increment(0))).isEqualTo(first);
    assertThat(counted()).isEqualTo("1");
  }

  @Test
  void aKeyspaceThatIsCreatedAgainKnowsNoKey() {
    apply(increment(0));
    apply(increment(untimed(0, 0), key(2, "n")));

    assertThat(store.get(key(2, "n"))).isNotNull();
  }

  @Test
  void afterItsTimeAKeyIsNewUnlessItTellsItsAge() {
    Command timed = increment(timed(1, nowMs + 60_000), COUNTER);
    apply(increment(0));
    Outcome first = apply(timed);

    nowMs += IdempotencyRows.KEEP_MS;
    apply(increment(0));
    nowMs += 60_000 - 1;
    assertThat(apply(timed)).isEqualTo(first);
    nowMs++;
    assertThat(apply(timed)).isInstanceOf(Outcome.SessionExpired.class);
    assertThat(counted()).isEqualTo("3");
  }

  @Test
  void theClockOfTheNodeThatWasAskedDoesNotMatter() {
    for (long offMs : List.of(-9 * HOUR_MS, 9 * HOUR_MS)) {
      var key = new RequestIdentity.Key(id(offMs), false);
      apply(increment(new RequestIdentity(id(offMs), 1, 1, nowMs + offMs, key), COUNTER));
    }

    assertThat(counted()).isEqualTo("2");
  }

  @Test
  void aRetryAfterTheUpgradeFindsTheAnswerInTheSessions() {
    Outcome first = apply(increment(0).withoutIdempotencyKey());

    assertThat(apply(increment(0))).isEqualTo(first);
  }

  @ParameterizedTest
  @CsvSource({"0", "1"})
  void eachHalfOfASplitKeepsAndAnswersItsPartOfABatch(int half) {
    List<Operation> deletes =
        IntStream.range(0, 20)
            .<Operation>mapToObj(i -> new Operation.Delete(key(1, "k" + i % 16), NONE))
            .toList();
    IntStream.of(1, 2, 3, 5, 8).forEach(i -> apply(increment(untimed(i, i), key(1, "k" + i))));
    var whole = new Command.Write(untimed(0, 0), deletes);
    var first = (Outcome.Written) apply(whole);
    var split = new Command.Split(1, 1, UUID.randomUUID(), Long.MIN_VALUE, List.of());
    if (half == 0) {
      apply(split);
    } else {
      store.flush(machine.attachment(split));
      store.close();
      openAs(1);
    }
    List<Integer> own =
        IntStream.range(0, 20)
            .filter(i -> StorageKeys.isIn(machine.arc(), deletes.get(i).key()))
            .boxed()
            .toList();
    var part = new Command.Write(untimed(0, 0), own.stream().map(deletes::get).toList());

    var again = (Outcome.Written) apply(part);

    assertThat(again.scattered())
        .hasSizeBetween(2, 18)
        .isEqualTo(own.stream().map(first::version).toList());
    assertThat(again.existed()).isEqualTo(own.stream().map(first.existed()::get).toList());
    assertThat(IdempotencyRows.names(whole))
        .filteredOn(this::survivesCompaction)
        .isEqualTo(IdempotencyRows.names(part));
  }

  @Test
  void rowsAreNoKeysAndNoChanges() {
    apply(new Command.KeepHistory(Long.MAX_VALUE, 0, HOUR_MS, 1 << 20));
    apply(increment(0));
    apply(increment(1));

    assertThat(stored(StorageKeys.DATA)).hasSize(1);
    try (Snapshot snapshot = store.snapshot()) {
      var all = new ChangeHistory.Source(0, Arc.ALL, false);
      assertThat(machine.history().read(snapshot, all, 0, nowMs).orElseThrow().changes())
          .extracting(ChangeEvent::key)
          .containsExactly(COUNTER, COUNTER);
    }
  }

  @Test
  void noTablesAreInstalledOverRememberedKeys() {
    apply(new Command.Write(untimed(0, 0), List.of(new Operation.Delete(COUNTER, NONE))));
    assertThat(machine.reservation(Arc.ALL)).isEmpty();

    nowMs += IdempotencyRows.KEEP_MS;
    apply(Command.Write.NOTHING);
    assertThat(machine.reservation(Arc.ALL)).isPresent();
  }

  @Test
  void rowsAreReadBeforeTheEntryIsApplied() {
    assertThat(machine.lookups().of(List.of(put(untimed(0, 0)), put(untimed(1, 1))))).hasSize(2);
    assertThat(machine.lookups().of(List.of(put(untimed(0, 0)).withoutIdempotencyKey()))).isEmpty();
  }

  /// The first attempt can come almost 10 minutes after the date in its key.
  @Test
  void aTransactionIsRememberedAsLongAsItsKey() {
    TxnId txn = registered(new TxnId(nowMs - 599_999, id(0), 1));
    TxnReply first = commit(txn);
    restart();
    nowMs += IdempotencyRows.KEEP_MS - 1;

    assertThat(registered(new TxnId(nowMs, id(0), 1))).isEqualTo(txn);
    assertThat(commit(txn)).isEqualTo(first);
    assertThat(counted()).isEqualTo("1");
  }

  @Test
  void aTransactionFromBeforeTheUpgradeKeepsItsIdUntilItIsRefused() {
    var txn = new TxnId(nowMs, id(0), 1);
    commit(txn);
    assertThat(registered(txn)).isEqualTo(txn);

    nowMs += ShardTransactions.LIMITS.keepMs();
    assertThat(register(txn)).isEqualTo(new TxnReply.Refused(TxnFailureReason.FORGOTTEN));
  }

  /// While the feature level rises, one node registers a request, and another one does not.
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aTransactionCommitsUnderOnlyOneOfItsTwoIds(boolean isRegisteredFirst) {
    var plain = new TxnId(nowMs, id(0), 1);
    List<TxnId> ids = List.of(registered(plain), plain);
    commit(isRegisteredFirst ? ids.getFirst() : ids.getLast());

    assertThat(commit(isRegisteredFirst ? ids.getLast() : ids.getFirst()))
        .isEqualTo(new TxnReply.Refused(TxnFailureReason.FORGOTTEN));
    assertThat(counted()).isEqualTo("1");
  }

  @Test
  void aShardTellsItsLeaderThatKeysAreInUse() {
    apply(increment(0).withoutIdempotencyKey());
    assertThat(machine.hasHadIdempotencyKeys()).isFalse();
    apply(increment(1));
    assertThat(machine.hasHadIdempotencyKeys()).isTrue();
    restart();
    assertThat(machine.hasHadIdempotencyKeys()).isTrue();
  }

  @Test
  void theFormatsStay() throws IOException {
    var register =
        new TxnLogCommand.Register(new Attempt(new TxnId(nowMs, id(3), 1), COUNTER, 0, 0), id(3));
    List<Command> commands =
        List.of(increment(1), put(timed(2, nowMs - 1)), new Command.Transact(register));
    applyAll(commands);

    List<String> lines = new ArrayList<>();
    lines.add(HexFormat.of().formatHex(LogEntryCodec.encode(entry(commands))));
    lines.addAll(stored(IdempotencyRows.RANGE));
    assertThat(lines)
        .isEqualTo(Files.readAllLines(Path.of("src/test/resources/idempotency-keys-v1.hex")));
  }

  /// Returns the name, expiry and value of each row, in hexadecimal.
  private List<String> stored(KeyRange range) {
    List<String> rows = new ArrayList<>();
    HexFormat hex = HexFormat.of();
    try (Snapshot snapshot = store.snapshot();
        Cursor row = snapshot.scan(range, Direction.FORWARD, nowMs)) {
      while (row.next()) {
        rows.add(
            String.join(
                " ",
                hex.formatHex(row.key().array()),
                hex.toHexDigits(row.expiresAtMs()),
                hex.formatHex(row.value().array())));
      }
    }
    return rows;
  }

  private boolean survivesCompaction(Bytes name) {
    var entry = new Entry();
    entry.at(Entry.put(1), name.array(), 0, name.length(), name.array(), 0, 0);
    return new ShardCompactionFilter(machine.shard()).of(machine.attachment()).test(entry);
  }

  private TxnId registered(TxnId txn) {
    return ((TxnReply.Registered) register(txn)).txn();
  }

  private TxnReply register(TxnId txn) {
    return step(new TxnLogCommand.Register(new Attempt(txn, COUNTER, 0, 0), id(0)));
  }

  private TxnReply commit(TxnId txn) {
    var increment = new Txn(List.of(), List.of(), List.of(new TxnWrite.Increment(COUNTER, 1, 0)));
    return step(new TxnLogCommand.Commit(new Attempt(txn, COUNTER, nowMs, 0), increment));
  }

  private TxnReply step(TxnLogCommand step) {
    return ((Outcome.Replied) apply(new Command.Transact(step))).reply();
  }

  private String counted() {
    return requireNonNull(store.get(COUNTER)).value().toString();
  }

  private Command increment(long key) {
    return increment(untimed(key, key), COUNTER);
  }

  private static Command increment(RequestIdentity identity, Bytes counter) {
    var one = new ReadModifyWrite.Increment(1, 0);
    return new Command.Write(identity, List.of(new Operation.Edit(counter, one, NONE)));
  }

  private static Command put(RequestIdentity identity) {
    return new Command.Write(identity, List.of(new Operation.Put(key(1, "x"), Bytes.EMPTY, NONE)));
  }

  private RequestIdentity untimed(long key, long request) {
    return new RequestIdentity(id(request), 1, 1, nowMs, new RequestIdentity.Key(id(key), false));
  }

  private static RequestIdentity timed(long key, long atMs) {
    return new RequestIdentity(id(key), 1, 1, atMs, new RequestIdentity.Key(id(key), true));
  }

  private static Bytes id(long number) {
    return Bytes.utf8("8 bytes:").concat(Bytes.wrap(Longs.toByteArray(number)));
  }

  private static Bytes key(int keyspace, String name) {
    return StorageKeys.prefix(keyspace).concat(Bytes.utf8(name));
  }

  private void openAs(int shard) {
    store = engine.openShard("s", new ShardCompactionFilter(shard));
    machine = new ShardMachine(shard, store);
  }

  private void restart() {
    store.flush(machine.attachment());
    store.close();
    openAs(0);
  }

  private Outcome apply(Command command) {
    return applyAll(List.of(command)).getFirst();
  }

  private LogEntry entry(List<Command> commands) {
    return new LogEntry(nowMs, commands, true, new LogEntry.Clocks(0, 0, 1), true);
  }

  private List<Outcome> applyAll(List<Command> commands) {
    LogEntry decoded = LogEntryCodec.decode(ByteBuffer.wrap(LogEntryCodec.encode(entry(commands))));
    return machine.apply(decoded, 1, store.applied().index() + 1);
  }
}
