package io.ringhold.server.shard;

import static io.ringhold.server.shard.Outcome.ConditionFailed.LEASED;
import static io.ringhold.server.shard.Outcome.ConditionFailed.NOT_A_NUMBER;
import static io.ringhold.server.shard.Outcome.ConditionFailed.NO_SUCH_KEY;
import static io.ringhold.server.shard.Outcome.ConditionFailed.OVERFLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each entry goes through the codec of the log.
class EditsTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Condition NONE = new Condition.None();
  private static final ReadModifyWrite ADD_ONE = new ReadModifyWrite.Increment(1, 0);

  private Engine engine;
  private Shard store;
  private ShardMachine machine;
  private long nowMs = 1_000;
  private long doubtMs;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    openShard();
  }

  private void openShard() {
    store = engine.openShard("s");
    machine = new ShardMachine(0, store);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void aRetryGetsItsFirstNumberAlsoAfterARestart() {
    assertThat(twiceAroundARestart(new RequestIdentity(Bytes.wrap(new byte[16]), 1, 1, nowMs)))
        .containsExactly(1L, 1L);
    assertHolds("1", Versioned.NEVER);
  }

  /// The negative control.
  @Test
  void withoutAnIdentityARetryCountsTwice() {
    assertThat(twiceAroundARestart(null)).containsExactly(1L, 2L);
  }

  private List<Long> twiceAroundARestart(@Nullable RequestIdentity identity) {
    List<Command> write =
        List.of(new Command.Write(identity, List.of(new Operation.Edit(KEY, ADD_ONE, NONE))));
    long first = number(apply(write).getFirst());
    store.flush(machine.attachment());
    store.close();
    openShard();
    return List.of(first, number(apply(write).getFirst()));
  }

  @Test
  void incrementsOfOneEntrySeeEachOther() {
    put(" -2\r\n");
    assertThat(apply(Collections.nCopies(3, command(ADD_ONE))))
        .map(EditsTest::number)
        .containsExactly(-1L, 0L, 1L);
  }

  @Test
  void whatIsNoNumberOrOverflowsStaysAsItIs() {
    for (String text : List.of("", "x", "007", "+1", "-0", "1.0", "1e3", "\"1\"", "1 2", "٣")) {
      assertImpossible(text, 1, NOT_A_NUMBER);
    }
    assertImpossible("9223372036854775807", 1, OVERFLOW);
    assertImpossible("-1", Long.MIN_VALUE, OVERFLOW);
    assertImpossible("9223372036854775808", -1, OVERFLOW);
  }

  private void assertImpossible(String value, long by, long cause) {
    put(value);
    assertThat(cause(edit(new ReadModifyWrite.Increment(by, 0)))).as(value).isEqualTo(cause);
    assertHolds(value, Versioned.NEVER);
  }

  @Test
  void aCounterKeepsItsFirstExpiryAndThenBeginsAgain() {
    var increment = new ReadModifyWrite.Increment(5, 100);
    edit(increment);
    nowMs = 1_099;
    edit(increment);
    assertHolds("10", 1_100);
    nowMs = 1_100;
    edit(increment);
    assertHolds("5", 1_200);
  }

  @Test
  void aTimeToLiveIsSetKeptAndClearedButRevivesNothing() {
    put("a");
    edit(new ReadModifyWrite.Ttl(100));
    nowMs = 1_050;
    edit(new ReadModifyWrite.Value(Bytes.utf8("b")));
    assertHolds("b", 1_100);
    edit(new ReadModifyWrite.Ttl(0));
    assertHolds("b", Versioned.NEVER);
    edit(new ReadModifyWrite.Ttl(1));
    nowMs++;
    assertThat(cause(edit(new ReadModifyWrite.Ttl(0)))).isEqualTo(NO_SUCH_KEY);
  }

  @Test
  void whileClocksDifferOnlyWhatDependsOnThemIsRefused() {
    doubtMs = 5_000;
    assertThat(edit(new ReadModifyWrite.Increment(1, 100))).isInstanceOf(Outcome.Refused.class);
    assertThat(number(edit(ADD_ONE))).isOne();
    assertThat(edit(new ReadModifyWrite.Ttl(100))).isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void anEditTakesNoKeyFromItsLease() {
    Bytes lease = Bytes.utf8("lease");
    write(new Operation.Put(lease, Bytes.EMPTY, new Condition.Acquire(1_000)));
    var attached = new Operation.Edit(KEY, ADD_ONE, new Condition.IfHeld(lease, 1, true, NONE));
    write(attached);
    assertThat(cause(edit(ADD_ONE))).isEqualTo(LEASED);
    assertThat(cause(write(new Operation.Edit(lease, new ReadModifyWrite.Ttl(0), NONE))))
        .isEqualTo(LEASED);
    assertThat(number(write(attached))).isEqualTo(2);
    write(new Operation.Delete(lease, NONE));
    assertThat(store.get(KEY)).isNull();
  }

  @Test
  void oneEntryCopiesALimitedAmountOfValues() {
    put("x".repeat(1 << 20));
    assertThat(apply(Collections.nCopies(20, command(new ReadModifyWrite.Ttl(0)))))
        .filteredOn(Outcome.Refused.class::isInstance)
        .hasSize(12);
    assertThat(edit(new ReadModifyWrite.Ttl(0))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void largeEditsDoNotHoldUpACounter() {
    put("x".repeat(1 << 20));
    var commands = new ArrayList<>(Collections.nCopies(9, command(new ReadModifyWrite.Ttl(0))));
    commands.add(
        new Command.Write(null, List.of(new Operation.Edit(Bytes.utf8("n"), ADD_ONE, NONE))));
    assertThat(number(apply(commands).getLast())).isOne();
  }

  @Test
  void theBytesAreThoseOfTheManual() {
    assertThat(hex(new ReadModifyWrite.Increment(-1, 2)))
        .endsWith("20000000016b" + "ffffffffffffffff" + "0000000000000002");
    assertThat(hex(new ReadModifyWrite.Ttl(3))).endsWith("28000000016b" + "0000000000000003");
    assertThat(hex(new ReadModifyWrite.Value(Bytes.utf8("v"))))
        .endsWith("30000000016b" + "0000000176");
  }

  private static String hex(ReadModifyWrite rewrite) {
    return HexFormat.of()
        .formatHex(LogEntryCodec.encode(new LogEntry(0, List.of(command(rewrite)), true)));
  }

  private void assertHolds(String value, long expiresAtMs) {
    assertThat(store.get(KEY))
        .isEqualTo(new Versioned(Bytes.utf8(value), store.lastSequence(), expiresAtMs));
  }

  private static long number(Outcome outcome) {
    return ((Outcome.Written) outcome).number();
  }

  private static long cause(Outcome outcome) {
    return ((Outcome.ConditionFailed) outcome).currentVersion();
  }

  private static Command command(ReadModifyWrite rewrite) {
    return new Command.Write(null, List.of(new Operation.Edit(KEY, rewrite, NONE)));
  }

  private void put(String value) {
    write(new Operation.Put(KEY, Bytes.utf8(value), NONE));
  }

  private Outcome edit(ReadModifyWrite rewrite) {
    return write(new Operation.Edit(KEY, rewrite, NONE));
  }

  private Outcome write(Operation operation) {
    return apply(List.of(new Command.Write(null, List.of(operation)))).getFirst();
  }

  private List<Outcome> apply(List<Command> commands) {
    byte[] entry =
        LogEntryCodec.encode(
            new LogEntry(nowMs, commands, true, new LogEntry.Clocks(doubtMs, 0, 1)));
    return machine.apply(
        LogEntryCodec.decode(ByteBuffer.wrap(entry)), 1, store.applied().index() + 1);
  }
}
