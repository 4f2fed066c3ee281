package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand.Prepare;
import io.ringhold.txn.TxnWrite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which key a request is told of when it has waited in vain. The test is the leader and its clock.
class LockWaitsTest implements LockWaits.Leader, Time {
  private static final long NOW_MS = 1_000_000;

  private Engine engine;
  private ShardMachine machine;
  private LockWaits waits;
  private long index;
  private long nanos;

  @BeforeEach
  void open(@TempDir Path directory) {
    engine =
        Engine.open(new DiskFileSystem(), directory, EngineOptions.defaults(), EngineListener.NONE);
    machine = new ShardMachine(0, engine.openShard("s", new ShardCompactionFilter(0)));
    waits = new LockWaits(machine, this, new LongAdder());
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void aGetIsToldItsKeyAndAScanNone() throws InterruptedException {
    lock("read", "written");
    var all = new Query.Scan(StorageKeys.DATA, Direction.FORWARD, 10, 1_000, Arc.ALL);

    assertThat(refusal(new Query.Get(key("written")))).contains("holds the key 'written' in");
    assertThat(refusal(all)).contains("holds a key in");
  }

  @Test
  void aWriteIsToldWhichOfItsKeysIsHeld() throws InterruptedException {
    lock("read", "written");

    assertThat(refusal(new Condition.None(), "free", "read")).contains("the key 'read'");
    assertThat(refusal(fence("read"), "{read}free", "written")).contains("the key 'written'");
    assertThat(refusal(fence("written"), "{written}free")).contains("the key 'written'");
  }

  @Test
  void theReleaseOfALeaseIsNotToldOfAnAttachedKey() throws InterruptedException {
    var lease = new Operation.Put(key("jobs"), Bytes.EMPTY, new Condition.Acquire(60_000));
    long token = ((Outcome.Written) apply(new Command.Write(null, List.of(lease)))).firstVersion();
    var attach = new Condition.IfHeld(key("jobs"), token, true, new Condition.None());
    apply(new Command.Write(null, List.of(new Operation.Put(key("{jobs}1"), Bytes.EMPTY, attach))));
    lock("read", "{jobs}1");

    assertThat(refusal(new Condition.None(), "jobs")).contains("holds a key in");
  }

  private static Bytes key(String name) {
    return StorageKeys.prefix(1).concat(Bytes.utf8(name));
  }

  private static Condition fence(String lease) {
    return new Condition.IfHeld(key(lease), 1, false, new Condition.None());
  }

  private void lock(String read, String written) {
    var attempt = new Attempt(new TxnId(NOW_MS, Bytes.utf8("client"), 1), key("anchor"), 1, 0);
    var part = new Txn(List.of(), List.of(key(read)), List.of(new TxnWrite.Delete(key(written))));
    apply(new Command.Transact(new Prepare(attempt, part)));
  }

  private String refusal(Query query) throws InterruptedException {
    return ((QueryResult.Refused) waits.read(this, query, after(Duration.ofSeconds(1))))
        .refusal()
        .message();
  }

  private String refusal(Condition condition, String... deleted) throws InterruptedException {
    List<Operation> deletes =
        Stream.of(deleted)
            .<Operation>map(name -> new Operation.Delete(key(name), condition))
            .toList();
    Outcome outcome =
        BlockingTask.await(
            waits.propose(
                this, new Command.Write(null, deletes), after(Duration.ofSeconds(1)), () -> false));
    return ((Outcome.Refused) outcome).refusal().message();
  }

  private Outcome apply(Command command) {
    var entry = new LogEntry(NOW_MS, List.of(command), true, new LogEntry.Clocks(0, 0, 1), true);
    return machine.apply(entry, 1, ++index).getFirst();
  }

  @Override
  public CompletableFuture<Outcome> proposeOnce(Command command, Deadline deadline) {
    return CompletableFuture.completedFuture(apply(command));
  }

  @Override
  public @Nullable Refusal notLeading() {
    return null;
  }

  @Override
  public void awaitState(BooleanSupplier condition, Deadline deadline) {
    nanos = deadline.atNanos();
  }

  @Override
  public long nanos() {
    return nanos;
  }

  @Override
  public void pass(Duration time) {
    throw new UnsupportedOperationException();
  }
}
