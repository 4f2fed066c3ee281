package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.Caller;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real shard behind a log that applies at once. Time passes only when a test says so.
class LeaseHandoverTest implements Time, LeaseHandover.Leader {
  private static final Bytes JOBS = key("jobs");
  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration WAIT = Duration.ofMinutes(5);

  private final AtomicLong nanos = new AtomicLong(TTL.toNanos());
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong requests = new AtomicLong();
  private final AtomicBoolean hasGone = new AtomicBoolean();
  private volatile CompletableFuture<Boolean> commit = CompletableFuture.completedFuture(true);
  private Engine engine;
  private ShardMachine machine;
  private LeaseHandover handover;
  private long held;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    machine = new ShardMachine(0, engine.openShard("s", new ShardCompactionFilter(0)));
    handover =
        new LeaseHandover(
            machine,
            entry -> commit.thenApply(takes -> takes ? apply(entry) : refuse(entry)),
            this);
    held = token(askOnce(acquire("holder")));
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void eachHandoverIsOneEntryAndGoesToWhoCameFirst() throws Exception {
    assertServedInOrder(Stream.of("a", "b", "c", "d", "e").map(this::waiting).toList());
  }

  @Test
  void controlAReleaseThatGoesStraightToTheLogTakesTwoEntries() throws Exception {
    var waiter = waiting("a");
    long before = entries.get();
    apply(entry(List.of(release(JOBS, held))));

    assertThat(token(waiter.get())).isGreaterThan(held);
    assertThat(entries).hasValue(before + 2);
  }

  @Test
  void aLeaseNeverBeginsBeforeItsClientAsked() throws Exception {
    var late = new CompletableFuture<Caller<Outcome>>();
    var released =
        handover.propose(
            List.of(release(JOBS, held)),
            commands -> {
              LogEntry stamped = entry(commands);
              pass(TTL.dividedBy(2));
              late.complete(waiting("a"));
              return stamped;
            });

    assertThat(token(late.get().get())).isGreaterThan(token(released.get().getFirst()));
    assertThat(machine.nextLeaseEndMs()).isGreaterThanOrEqualTo(nowMs() + TTL.toMillis());
  }

  @Test
  void theOldHolderIsFencedAndARivalRefusedWithinTheSameEntry() throws Exception {
    var waiter = waiting("a");
    var fence = new Condition.IfHeld(JOBS, held, false, new Condition.None());
    var fenced = command(new Operation.Put(key("{jobs}/next"), Bytes.EMPTY, fence));
    var outcomes = log(fenced, command(new Operation.Delete(JOBS, fence)), acquire("b"), fenced);

    assertThat(outcomes.subList(0, 2)).hasOnlyElementsOfType(Outcome.Written.class);
    assertThat(outcomes.subList(2, outcomes.size()))
        .map(outcome -> ((Outcome.ConditionFailed) outcome).currentVersion())
        .containsExactly(token(waiter.get()), Outcome.ConditionFailed.LEASE_ENDED);
  }

  @Test
  void oneEntryPassesOnSeveralLeasesButEachOnlyOnce() throws Exception {
    Bytes mail = key("mail");
    long other = token(askOnce(acquire(mail, "holder", 0)));
    var first = waiting("a");
    var second = waiting("b");
    var forMail = waiting(acquire(mail, "c", 0), () -> false);
    var outcomes = log(release(JOBS, held), release(JOBS, held), release(mail, other));

    assertThat(outcomes).hasSize(3).element(1).isInstanceOf(Outcome.ConditionFailed.class);
    held = token(first.get());
    assertThat(held).isEqualTo(token(outcomes.getFirst()) + 1);
    assertThat(token(forMail.get())).isEqualTo(token(outcomes.getLast()) + 1);
    assertServedInOrder(List.of(second));
  }

  @Test
  void aReleaseWithAWrongTokenEndsNobodysWait() throws Exception {
    var waiter = waiting("a");
    assertThat(log(release(JOBS, held + 1))).hasOnlyElementsOfType(Outcome.ConditionFailed.class);
    assertServedInOrder(List.of(waiter));
  }

  @Test
  void aClientThatAsksAgainKeepsItsPlace() throws Exception {
    askInVain("a");
    var later = waiting("b");
    assertServedInOrder(List.of(waiting("a"), later));
  }

  @Test
  void aClientThatAsksAgainTooLateGoesToTheEnd() throws Exception {
    askInVain("a");
    pass(LeaseWaitQueues.PLACE_KEPT);
    assertServedInOrder(List.of(waiting("b"), waiting("a")));
  }

  @Test
  void onlySoManyPlacesAreKept() throws Exception {
    for (int i = 0; i <= LeaseWaitQueues.KEPT_PLACES_MAX; i++) {
      askInVain("client " + i);
    }
    var forgotten = waiting("client 0");
    assertServedInOrder(List.of(waiting("client 1"), forgotten));
  }

  @Test
  void aHolderThatAsksAgainGoesToTheEnd() throws Exception {
    assertServedInOrder(List.of(waiting("a"), waiting("holder")));
  }

  @Test
  void nobodyWaitsForAClientBetweenTwoCallsButItIsTheNextIfItReturns() throws Exception {
    askInVain("a");
    var second = waiting("b");
    var third = waiting("c");
    assertServedInOrder(List.of(second));
    assertServedInOrder(List.of(waiting("a"), third));
  }

  @Test
  void aWaiterThatHasGoneIsSkippedAndNeverWrites() throws Exception {
    var dead = waiting(acquire("a"), hasGone::get);
    var next = waiting("b");
    hasGone.set(true);
    assertServedInOrder(List.of(next));
    log(release(JOBS, held));

    assertThatThrownBy(dead::get).hasMessageContaining("the client has gone");
    assertThat(isTaken(JOBS)).isFalse();
  }

  @Test
  void whenTheHolderDiesTheFirstLivingWaiterFollows() throws Exception {
    askInVain("a");
    var second = waiting("b");
    var third = waiting("c");
    waiting(acquire("a"), () -> true);
    pass(TTL);
    log(Command.Write.NOTHING);

    held = token(second.get());
    assertServedInOrder(List.of(third));
  }

  @Test
  void aWaiterThatGoesDuringTheHandoverHoldsTheLeaseForItsRetryUntilItEnds() throws Exception {
    Command.Write request = acquire("a");
    var dying = waiting(request, hasGone::get);
    var next = waiting("b");
    var _ = beginRelease();
    hasGone.set(true);
    commit.complete(true);
    long token = token(dying.get());

    assertThat(token(askOnce(request))).isEqualTo(token);
    assertThat(next.answer()).isNotDone();
    pass(TTL);
    log(Command.Write.NOTHING);
    assertThat(token(next.get())).isGreaterThan(token);
  }

  @Test
  void aWaitThatEndsDuringTheHandoverGetsItsOutcome() throws Exception {
    var waiter = waiting("a");
    long before = entries.get();
    var _ = beginRelease();
    pass(WAIT);
    commit.complete(true);

    assertThat(token(waiter.get())).isGreaterThan(held);
    assertThat(entries).hasValue(before + 1);
  }

  @Test
  void aDeadlineThatPassesDuringTheHandoverLeavesItInDoubt() throws Exception {
    var waiter = waiting("a");
    var _ = beginRelease();
    pass(WAIT.multipliedBy(2));

    assertThat(waiter.get()).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void aLogThatFailsLeavesTheHandoverInDoubt() throws Exception {
    var waiter = waiting("a");
    var released = beginRelease();
    commit.completeExceptionally(new IllegalStateException("planted"));
    pass(WAIT);

    assertThat(released).isCompletedExceptionally();
    assertThat(waiter.get()).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void theRetryOfARefusedReleaseGoesToTheSameWaiter() throws Exception {
    var waiters = List.of(waiting("a"), waiting("b"));
    var released = beginRelease();
    refuseOnlyThatEntry();

    assertThat(released.get()).singleElement().isInstanceOf(Outcome.Refused.class);
    assertServedInOrder(waiters);
  }

  @Test
  void aWaitThatEndsDuringARefusedHandoverWritesByItself() throws Exception {
    var waiter = waiting("a");
    var _ = beginRelease();
    pass(WAIT);
    await()
        .atMost(Caller.TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> LockSupport.getBlocker(waiter.thread()) != null);
    refuseOnlyThatEntry();

    assertThat(token(waiter.get())).isGreaterThan(held); // the old lease has run out meanwhile
  }

  @Test
  void aLargeValueTakesAnEntryOfItsOwnAndKeepsItsTurn() throws Exception {
    var large = waiting(acquire(JOBS, "a", LeaseHandover.ADDED_BYTES_MAX), () -> false);
    var small = waiting("b");
    long before = entries.get();
    log(release(JOBS, held));

    held = token(large.get());
    assertThat(entries).hasValue(before + 2);
    assertServedInOrder(List.of(small));
  }

  private void assertServedInOrder(List<Caller<Outcome>> waiters) throws Exception {
    for (Caller<Outcome> waiter : waiters) {
      assertThat(waiter.answer()).isNotDone();
      long before = entries.get();
      assertThat(log(release(JOBS, held))).singleElement().isInstanceOf(Outcome.Written.class);
      assertThat(token(waiter.get())).isGreaterThan(held);
      assertThat(entries).hasValue(before + 1);
      held = token(waiter.get());
    }
  }

  private CompletableFuture<List<Outcome>> beginRelease() {
    commit = new CompletableFuture<>();
    return handover.propose(List.of(release(JOBS, held)), this::entry);
  }

  private void refuseOnlyThatEntry() {
    var underWay = commit;
    commit = CompletableFuture.completedFuture(true);
    underWay.complete(false);
  }

  private static List<Outcome> refuse(LogEntry entry) {
    var refusal = Refusal.of(Refusal.Reason.NOT_READY, "planted");
    return Collections.nCopies(entry.commands().size(), new Outcome.Refused(refusal));
  }

  private Caller<Outcome> waiting(String client) {
    return waiting(acquire(client), () -> false);
  }

  private Caller<Outcome> waiting(Command.Write write, BooleanSupplier gone) {
    var caller =
        Caller.of(
            () -> handover.acquire(this, write, after(WAIT), after(WAIT.multipliedBy(2)), gone));
    await()
        .atMost(Caller.TIMEOUT)
        .pollInterval(Duration.ofMillis(1))
        .until(() -> caller.thread().getState() == Thread.State.TIMED_WAITING);
    return caller;
  }

  private Outcome askOnce(Command.Write write) throws InterruptedException {
    return handover.acquire(this, write, after(Duration.ZERO), after(WAIT), () -> false);
  }

  private void askInVain(String client) throws InterruptedException {
    assertThat(askOnce(acquire(client))).isInstanceOf(Outcome.ConditionFailed.class);
  }

  private Command.Write acquire(String client) {
    return acquire(JOBS, client, 0);
  }

  private Command.Write acquire(Bytes lease, String client, int valueBytes) {
    Bytes id = Bytes.utf8("%16s".formatted(client));
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    return new Command.Write(
        new RequestIdentity(id, requests.incrementAndGet(), 0, nowMs()),
        List.of(new Operation.Put(lease, value, new Condition.Acquire(TTL.toMillis()))));
  }

  private static Command release(Bytes lease, long token) {
    return command(new Operation.Delete(lease, new Condition.IfVersion(token)));
  }

  private static Command command(Operation operation) {
    return new Command.Write(null, List.of(operation));
  }

  private static Bytes key(String name) {
    return StorageKeys.prefix(1).concat(Bytes.utf8(name));
  }

  private static long token(Outcome outcome) {
    return ((Outcome.Written) outcome).firstVersion();
  }

  private long nowMs() {
    return Duration.ofNanos(nanos()).toMillis();
  }

  private LogEntry entry(List<Command> commands) {
    return new LogEntry(nowMs(), commands, true);
  }

  private List<Outcome> log(Command... commands) {
    return handover.propose(List.of(commands), this::entry).join();
  }

  private synchronized List<Outcome> apply(LogEntry entry) {
    notifyAll();
    return machine.apply(entry, 1, entries.incrementAndGet());
  }

  @Override
  public Outcome write(Command command, Deadline deadline) {
    return log(command).getFirst();
  }

  @Override
  public synchronized boolean isTaken(Bytes key) {
    return ((QueryResult.Value) machine.answer(new Query.Get(key))).value() != null;
  }

  @Override
  public synchronized void awaitState(BooleanSupplier condition, Deadline deadline)
      throws InterruptedException {
    while (!condition.getAsBoolean()) {
      wait(WAIT.toMillis());
    }
  }

  @Override
  public long nanos() {
    return nanos.get();
  }

  @Override
  public synchronized void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
    notifyAll();
  }
}
