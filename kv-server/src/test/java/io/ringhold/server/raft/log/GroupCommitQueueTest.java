package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.Caller;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupCommitQueueTest {
  private static final int IN_FLIGHT = 1;
  private static final int WAITING = 4_096;
  private static final int KIB = 1024;

  /// After a larger entry the queue pauses for an hour.
  private static final int PAUSING_BYTES = 2 * KIB * KIB;

  private static final Instant NOW = Instant.ofEpochMilli(1_700_000_000_000L);

  private final Semaphore overdue = new Semaphore(0);
  private final HeldLog log = new HeldLog();
  private volatile Duration interval = Duration.ZERO;
  private final GroupCommitQueue queue =
      new GroupCommitQueue(
          7,
          commands -> log.propose(new LogEntry(NOW.toEpochMilli(), commands, true)),
          bytes -> bytes > PAUSING_BYTES ? TimeUnit.HOURS.toNanos(1) : 0,
          () -> interval.toNanos(),
          overdue::release);

  /// A log that answers an entry when it is told to.
  private static final class HeldLog implements GroupCommitQueue.Proposer {
    final BlockingQueue<Proposed> proposed = new LinkedBlockingQueue<>();
    volatile @Nullable RuntimeException fault;

    @Override
    public CompletableFuture<List<Outcome>> propose(LogEntry entry) {
      if (fault != null) {
        throw fault;
      }
      Proposed one = new Proposed(entry, new CompletableFuture<>());
      proposed.add(one);
      return one.answer();
    }

    Proposed next() throws InterruptedException {
      return Objects.requireNonNull(
          proposed.poll(Caller.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }
  }

  private record Proposed(LogEntry entry, CompletableFuture<List<Outcome>> answer) {
    List<Integer> numbers() {
      return entry.commands().stream().map(GroupCommitQueueTest::number).toList();
    }

    void apply() {
      answer.complete(
          numbers().stream().map(GroupCommitQueueTest::applied).map(Outcome.class::cast).toList());
    }
  }

  @AfterEach
  void close() {
    queue.close();
  }

  @Test
  void anIdleLaneProposesAtOnce() throws Exception {
    Caller<Outcome> caller = submit(1, 0);
    Proposed entry = log.next();
    assertThat(entry.numbers()).containsExactly(1);
    assertThat(entry.entry().timestampMs()).isEqualTo(NOW.toEpochMilli());
    entry.apply();
    assertThat(caller.get()).isEqualTo(applied(1));
  }

  @Test
  void anEntryThatIsNotCommittedIsReportedAgainAndAgain() throws Exception {
    Caller<Outcome> caller = submit(1, 0);
    Proposed entry = log.next();
    assertThat(overdue.tryAcquire(2, Caller.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
    entry.apply();
    assertThat(caller.get()).isEqualTo(applied(1));
  }

  @Test
  void commandsThatWaitWhileEntriesAreUnderWayTravelTogether() throws Exception {
    List<Proposed> underWay = fillTheLane();
    List<Caller<Outcome>> waiting = submitAll(100, 10, 0);
    assertThat(log.proposed).isEmpty();

    underWay.getFirst().apply();
    Proposed together = log.next();
    assertThat(together.numbers())
        .containsExactlyInAnyOrderElementsOf(IntStream.range(100, 110).boxed().toList());
    together.apply();
    for (int i = 0; i < waiting.size(); i++) {
      assertThat(waiting.get(i).get()).isEqualTo(applied(100 + i));
    }
  }

  @Test
  void anEntryThatFailsMakesRoomForTheNextToo() throws Exception {
    List<Proposed> underWay = fillTheLane();
    Caller<Outcome> waiting = submitAll(100, 1, 0).getFirst();
    underWay.getFirst().answer().complete(List.of(new Outcome.Indeterminate("lost")));
    log.next().apply();
    assertThat(waiting.get()).isEqualTo(applied(100));
  }

  @Test
  void anErrorThatNobodyForesawLeavesTheLaneOpen() throws Exception {
    log.fault = new IllegalStateException("a fault");
    assertThat(submit(1, 0).get())
        .isInstanceOfSatisfying(
            Outcome.Indeterminate.class,
            outcome -> assertThat(outcome.message()).contains("a fault"));
    log.fault = null;
    Caller<Outcome> next = submit(2, 0);
    log.next().apply();
    assertThat(next.get()).isEqualTo(applied(2));
  }

  @Test
  void anEntryHoldsAtMost256Commands() throws Exception {
    List<Proposed> underWay = fillTheLane();
    submitAll(1_000, 300, 0);
    for (int expected : new int[] {256, 44}) {
      underWay.removeFirst().apply();
      underWay.add(log.next());
      assertThat(underWay.getLast().numbers()).hasSize(expected);
    }
  }

  @Test
  void anEntryHoldsAboutHalfAMebibyteOrOneCommand() throws Exception {
    List<Proposed> underWay = fillTheLane();
    submitAll(100, 3, 200 * KIB);
    submitAll(200, 1, 600 * KIB);
    for (int expected : new int[] {2, 1, 1}) {
      underWay.removeFirst().apply();
      underWay.add(log.next());
      assertThat(underWay.getLast().numbers()).hasSize(expected);
    }
  }

  @Test
  void aLaneWithTooManyCommandsWaitingRefuses() throws Exception {
    fillTheLane();
    submitAll(1_000, WAITING, 0);
    assertRefused(submit(1, 0).get(), Refusal.Reason.OVERLOADED);
  }

  @Test
  void anEmptyWriteJoinsTheNextEntryOfAFullQueue() throws Exception {
    Proposed first = fillTheLane().getFirst();
    submitAll(1_000, 16, KIB * KIB);

    assertThat(queue.submit(Command.Write.NOTHING, Deadline.in(Caller.TIMEOUT))).isNotDone();
    first.apply();
    assertThat(log.next().entry().commands()).hasSize(2).endsWith(Command.Write.NOTHING);
  }

  @Test
  void aLaneWithTooManyBytesWaitingRefuses() throws Exception {
    fillTheLane();
    submitAll(1_000, 16, KIB * KIB);
    assertRefused(submit(1, 0).get(), Refusal.Reason.OVERLOADED);
  }

  @Test
  void aDeadlineThatPassesInTheQueueMeansNotApplied() throws Exception {
    List<Proposed> underWay = fillTheLane();
    Outcome late = queue.submit(command(1, 0), Deadline.in(Duration.ZERO)).get();
    assertRefused(late, Refusal.Reason.DEADLINE);
    submitAll(2, 1, 0);
    underWay.getFirst().apply();
    assertThat(log.next().numbers()).containsExactly(2);
  }

  @Test
  void aDeadlineThatPassesAfterSendingMeansThatNobodyKnows() throws Exception {
    Outcome outcome = new Outcome.Marked(new Receipt(0, 0, 0));
    for (int ms = 1; !(outcome instanceof Outcome.Indeterminate); ms *= 2) {
      outcome = queue.submit(command(ms, 0), Deadline.in(Duration.ofMillis(ms))).get();
      if (outcome instanceof Outcome.Refused) {
        assertRefused(outcome, Refusal.Reason.DEADLINE);
        assertThat(log.proposed).isEmpty();
      }
    }
    Proposed sent = log.next();
    sent.apply();
    assertThat(log.proposed).isEmpty();
  }

  @Test
  void closingRefusesWhatWaitsAndNothingElse() throws Exception {
    Caller<Outcome> first = submit(1, 0);
    Proposed entry = log.next();
    fillTheLane(IN_FLIGHT - 1);
    List<Caller<Outcome>> waiting = submitAll(100, 3, 0);
    queue.close();
    for (Caller<Outcome> caller : waiting) {
      assertRefused(caller.get(), Refusal.Reason.NOT_READY);
    }
    assertRefused(submit(2, 0).get(), Refusal.Reason.NOT_READY);
    entry.apply();
    assertThat(first.get()).isEqualTo(applied(1));
    assertThat(log.proposed).isEmpty();
  }

  /// Each of these values fills an entry, so one of them still waits when the next entry begins.
  @Test
  void aWriteThatWouldWaitPastItsDeadlineBehindOthersIsRefusedAtOnce() throws Exception {
    Proposed first = fillTheLane().getFirst();
    submitAll(1, 2, 400 * KIB);
    Command write = command(9, 0);
    assertRefused(
        queue.submit(write, Deadline.in(Duration.ofMillis(50))).get(), Refusal.Reason.DEADLINE);
    first.apply();
    var _ = log.next();
    assertRefused(
        queue.submit(write, Deadline.in(Duration.ofMillis(50))).get(), Refusal.Reason.OVERLOADED);
    var renewal = new Command.Renew(Bytes.utf8("lease"), 1);
    assertRefused(
        queue.submit(renewal, Deadline.in(Duration.ofMillis(50))).get(), Refusal.Reason.DEADLINE);
  }

  @Test
  void aLaneThatPausesKeepsDeadlinesAndGoesOnOnlyForARenewal() throws Exception {
    Caller<Outcome> large = submit(1, PAUSING_BYTES);
    Proposed entry = log.next();
    submitAll(2, 1, 0);
    entry.apply();
    assertThat(large.get()).isEqualTo(applied(1));
    var soon = Duration.ofMillis(20);
    assertRefused(
        queue.submit(new Command.DigestMark(), Deadline.in(soon)).get(), Refusal.Reason.DEADLINE);
    assertRefused(queue.submit(command(3, 0), Deadline.in(soon)).get(), Refusal.Reason.OVERLOADED);
    assertThat(log.proposed).isEmpty();
    var renewal = new Command.Renew(Bytes.utf8("lease"), 1);
    var _ = queue.submit(renewal, Deadline.in(Caller.TIMEOUT));
    assertThat(log.next().entry().commands()).containsExactly(command(2, 0), renewal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"renewal", "many", "burst", "large", "deadline"})
  void aStarvedNodeHoldsASmallEntryUntil(String event) throws Exception {
    Proposed first = fillTheLane().getFirst();
    submitAll(100, 60, 0);
    first.apply();
    Proposed second = log.next();
    interval = Duration.ofHours(1);
    second.apply();
    submitPatiently(2, 1, 0);
    assertThat(log.proposed.poll(50, TimeUnit.MILLISECONDS)).isNull();
    int more = CommandBacklog.COMMANDS_WORTH_AN_ENTRY - 1;
    switch (event) {
      case "renewal" -> {
        var _ = queue.submit(new Command.Renew(Bytes.utf8("lease"), 1), inADay());
      }
      case "many" -> submitPatiently(200, more, 0);
      case "burst" -> BatchingScope.of(() -> submitPatiently(200, more, 0));
      case "large" -> submitPatiently(200, 1, 200 * KIB);
      default -> {
        var _ = queue.submit(command(3, 0), Deadline.in(Duration.ofMillis(250)));
      }
    }
    assertThat(log.next().entry().commands()).startsWith(command(2, 0));
  }

  @Test
  void aStarvedNodeDoesNotHoldALoneWriter() throws Exception {
    interval = Duration.ofHours(1);
    for (int number = 0; number < 30; number++) {
      var outcome = queue.submit(command(number, 0), inADay());
      log.next().apply();
      assertThat(outcome.get()).isEqualTo(applied(number));
    }
  }

  private void submitPatiently(int firstNumber, int count, int valueBytes) {
    for (int number = firstNumber; number < firstNumber + count; number++) {
      var _ = queue.submit(command(number, valueBytes), inADay());
    }
  }

  private static Deadline inADay() {
    return Deadline.in(Duration.ofDays(1));
  }

  private List<Proposed> fillTheLane() throws InterruptedException {
    return fillTheLane(IN_FLIGHT);
  }

  private List<Proposed> fillTheLane(int entries) throws InterruptedException {
    List<Proposed> underWay = new ArrayList<>();
    for (int i = 0; i < entries; i++) {
      var _ = submit(i, 0);
      underWay.add(log.next());
    }
    return underWay;
  }

  /// Returns once all of them wait.
  private List<Caller<Outcome>> submitAll(int firstNumber, int count, int valueBytes) {
    List<Caller<Outcome>> callers =
        IntStream.range(firstNumber, firstNumber + count)
            .mapToObj(number -> submit(number, valueBytes))
            .toList();
    Caller.awaitAllBlocked(callers);
    return callers;
  }

  private Caller<Outcome> submit(int number, int valueBytes) {
    return Caller.of(
        () -> queue.submit(command(number, valueBytes), Deadline.in(Caller.TIMEOUT)).get());
  }

  private static Command command(int number, int valueBytes) {
    return new Command.Write(
        null,
        List.of(
            new Operation.Put(
                Bytes.utf8(Integer.toString(number)),
                Bytes.wrap(new byte[valueBytes]),
                new Condition.None())));
  }

  private static int number(Command command) {
    return Integer.parseInt(((Command.Write) command).operations().getFirst().key().toString());
  }

  private static Outcome.Written applied(int number) {
    return new Outcome.Written(new Receipt(7, 1, 1), number, List.of(false));
  }

  private static void assertRefused(Outcome outcome, Refusal.Reason reason) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.refusal().reason()).isEqualTo(reason);
              assertThat(refused.refusal().message()).contains("shard 7");
            });
  }
}
