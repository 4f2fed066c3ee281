package io.ringhold.server.sql;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.available.Mode;
import io.ringhold.available.OperationContract;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.PagedScan;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.StrongWrite;
import io.ringhold.server.request.UserEntry;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.sql.SqlStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adapts a keyspace to the SQL engine's [SqlStore] for one call of a statement. It makes the
/// requests that a client could make, so the same roles, quotas and limits apply.
final class StatementStore implements SqlStore {
  private static final Duration RETRYING_MAX = Duration.ofSeconds(5);
  private static final Duration QUOTA_WAIT_MAX = Duration.ofSeconds(2);

  /// The most row changes that a statement sends in parallel, so that they can share a log entry.
  private static final int CHANGES_AT_ONCE = 100;

  private final Requests requests;
  private final Caller caller;
  private final String keyspace;
  private long changed;
  private @Nullable Deadline lastRetry;

  /// The token of the statement's snapshot: null if it uses none, empty if it is yet to be taken.
  private @Nullable String snapshot;

  /// Whether the client's cursor named the snapshot. It is then kept after a retryable failure.
  private boolean isSnapshotInCursor;

  private KeyRange extent = KeyRange.all();

  StatementStore(Requests requests, Caller caller, String keyspace) {
    this.requests = requests;
    this.caller = caller;
    this.keyspace = keyspace;
  }

  long changed() {
    return changed;
  }

  @Override
  public boolean hasSnapshots() throws InterruptedException {
    return requests.defaultSnapshot(caller, keyspace, null) != null;
  }

  @Override
  public boolean releaseSnapshotIfLost(RuntimeException failure) {
    boolean isLost = failure instanceof Failure why && PagedScan.isSnapshotLost(why);
    if (isLost) {
      endSnapshot();
    }
    return isLost;
  }

  @Override
  public void readSnapshot(String snapshot) {
    this.snapshot = snapshot;
    isSnapshotInCursor = !snapshot.isEmpty();
  }

  @Override
  public void readsWithin(KeyRange extent) {
    this.extent = extent;
  }

  @Override
  public String snapshot() {
    return requireNonNullElse(snapshot, "");
  }

  void endSnapshot() {
    try {
      requests.endSnapshot(snapshot());
    } catch (Failure _) {
      // The cursor is damaged, and names no snapshot.
    }
  }

  void endSnapshotAfter(Failure failure) {
    if (failure.isFinal() || !isSnapshotInCursor) {
      endSnapshot();
    }
  }

  @Override
  public int changesAtOnce() {
    return requests.operationsAtOnce(caller, CHANGES_AT_ONCE);
  }

  @Override
  public List<Entry> get(Bytes key) throws InterruptedException {
    caller.call().memory().shrinksTo(0); // the statement is done with the value before
    if (snapshot != null) {
      return scan(new KeyRange(key, key.next()), false).next();
    }
    if (requests.keyspaces().named(caller, keyspace).mode() == Mode.AVAILABLE) {
      return withinQuota(() -> Result.await(requests.getValues(caller, keyspace, key, 0)))
          .all()
          .stream()
          .map(value -> new Entry(key, value, 0, 0))
          .toList();
    }
    var found = withinQuota(() -> Result.await(requests.get(caller, keyspace, key, null))).entry();
    return found == null ? List.of() : rows(found).toList();
  }

  @Override
  public Pages scan(KeyRange range, boolean reverse) throws InterruptedException {
    Bytes end = requireNonNullElse(range.to(), Bytes.EMPTY);
    var options =
        new PagedScan.Options(keyspace, range.from(), end, reverse, 0, null, false, snapshot);
    PagedScan scan = withinQuota(() -> requests.scan(caller, options, extent));
    return () -> {
      List<Entry> rows = List.of();
      while (rows.isEmpty() && scan.hasNext()) {
        PagedScan.Page page = withinQuota(scan::next);
        if (snapshot != null) {
          snapshot = page.snapshot();
        }
        rows = page.entries().stream().flatMap(StatementStore::rows).toList();
      }
      return rows;
    };
  }

  private static Stream<Entry> rows(UserEntry entry) {
    return Stream.concat(Stream.of(entry.value()), entry.siblings().stream())
        .map(value -> new Entry(entry.key(), value, entry.version(), entry.expiresAtMs()));
  }

  @Override
  public List<Optional<Entry>> getAgain(List<Bytes> keys) throws InterruptedException {
    caller.call().memory().shrinksTo(0);
    return withinQuota(() -> requests.getMany(caller, keyspace, keys, null)).stream()
        .map(found -> Optional.ofNullable(found.entry()).flatMap(one -> rows(one).findFirst()))
        .toList();
  }

  /// Whether one second of the user's quota covers `rows` reads of `bytes` in total. If not, a
  /// retry that rereads them always fails. Throws if SQL cannot write to the keyspace.
  @Override
  public boolean canGetAgain(int rows, long bytes) throws InterruptedException {
    requireWritable();
    return requests.operationsAtOnce(caller, rows) == rows
        && requests.bytesAtOnce(caller, bytes) == bytes;
  }

  private void requireWritable() throws InterruptedException {
    var _ = requests.keyspaces().named(caller, keyspace, OperationContract.SQL_WRITE);
  }

  @Override
  public boolean hasTransactions() {
    return requests.keyspaces().allows(Feature.TRANSACTIONS);
  }

  @Override
  public Optional<Change> writeAtomically(List<Change> changes) throws InterruptedException {
    requireWritable();
    try {
      var _ = withinQuota(() -> writeAll(changes));
      changed += changes.size();
      return Optional.empty();
    } catch (Failure why) {
      if (why.is(Errors.CONDITION_FAILED)
          && why.failedCondition() instanceof Outcome.ConditionFailed failed) {
        return Optional.of(changes.get(failed.operation()));
      }
      throw why;
    }
  }

  private Result<StrongWrite.Done> writeAll(List<Change> changes) {
    List<Operation> operations = changes.stream().map(this::operation).toList();
    StrongWrite.Scope scope =
        changes.size() == 1 ? StrongWrite.Scope.SINGLE : StrongWrite.Scope.ATOMIC;
    return Result.await(requests.write(caller, new StrongWrite(keyspace, operations, null, scope)));
  }

  /// Pauses after a write conflict. Fails instead once 5 s, or half of the time that the call then
  /// had left, have passed since the first conflict.
  @Override
  public void awaitRetry() throws InterruptedException {
    Time time = requests.time();
    if (lastRetry == null) {
      long half = time.until(caller.call().deadline()) / 2;
      lastRetry = time.after(Duration.ofNanos(Math.min(RETRYING_MAX.toNanos(), half)));
    }
    if (time.until(lastRetry) == 0) {
      throw Errors.refused(
          Refusal.of(
              Refusal.Reason.LOCKED,
              "others kept changing the rows of the statement before it could write them; nothing was changed. Try again, or change fewer rows in one statement"));
    }
    requests.backOff();
  }

  @Override
  public List<Change> write(List<Change> changes) throws InterruptedException {
    List<Result<StrongWrite.Done>> results =
        withinQuota(() ->
            requests.writeEach(caller, keyspace, changes.stream().map(this::operation).toList()));
    List<Change> conflicts = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      switch (results.get(i).withoutLockedKey()) {
        case Result.Done<StrongWrite.Done> _ -> changed++;
        case Result.Failed<StrongWrite.Done>(var why) when why.is(Errors.CONDITION_FAILED) ->
            conflicts.add(changes.get(i));
        case Result.Failed<StrongWrite.Done>(var why) -> failures.add(why);
      }
    }
    if (!failures.isEmpty()) {
      throw Errors.worst(failures);
    }
    if (!conflicts.isEmpty()) {
      requests.backOff();
    }
    return conflicts;
  }

  private Operation operation(Change change) {
    if (change.keepsExpiry() && change.value() instanceof Bytes value) {
      return requests.replacing(change.key(), value, change.ifVersion(), change.expiresAtMs());
    }
    Condition condition =
        change.ifVersion() > 0
            ? new Condition.IfVersion(change.ifVersion())
            : change.ifVersion() == Change.ABSENT ? new Condition.IfAbsent() : new Condition.None();
    return change.value() instanceof Bytes value
        ? new Operation.Put(
            change.key(), value, condition, requests.ttlMsUntil(change.expiresAtMs()))
        : new Operation.Delete(change.key(), condition);
  }

  /// Runs a request, and retries it for up to 2 s while the caller is over quota. A statement makes
  /// many requests, so without waiting it would hit the quota again each time that it is rerun.
  private <T> T withinQuota(BlockingTask<Result<T>> request) throws InterruptedException {
    Time time = requests.time();
    Deadline deadline = time.after(QUOTA_WAIT_MAX);
    Result<T> result = request.call();
    while (result instanceof Result.Failed<T>(var why)
        && why.is(Errors.QUOTA_EXCEEDED)
        && why.facts().retryAfter() instanceof Duration wait
        && wait.toNanos() <= time.until(deadline)) {
      time.pass(wait);
      result = request.call();
    }
    return result.withoutLockedKey().orThrow();
  }
}
