package io.ringhold.server.sql;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.available.Mode;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.Entry;
import io.ringhold.server.request.Requests;
import io.ringhold.server.request.Result;
import io.ringhold.server.request.Scan;
import io.ringhold.server.request.Write;
import io.ringhold.server.shard.Change;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.sql.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A keyspace for SQL. It makes the requests that a client could make, so the same roles, quotas
/// and limits apply.
///
/// @param changed counts the writes that were applied
record StatementStore(Requests requests, Caller caller, String keyspace, AtomicLong changed)
    implements Store {
  private static final Duration QUOTA_WAIT_MAX = Duration.ofSeconds(2);

  /// So many writes share a log entry.
  private static final int CHANGES_AT_ONCE = 100;

  @Override
  public int changesAtOnce() {
    return requests.operationsAtOnce(caller, CHANGES_AT_ONCE);
  }

  @Override
  public List<Entry> get(Bytes key) throws InterruptedException {
    caller.line().memory().shrinksTo(0); // the statement is done with the value before
    if (requests.keyspaces().named(caller, keyspace).mode() == Mode.AVAILABLE) {
      return withinQuota(() -> requests.getValues(caller, keyspace, key, 0)).all().stream()
          .map(value -> new Entry(key, value, 0, 0))
          .toList();
    }
    var found = withinQuota(() -> requests.get(caller, keyspace, key, null)).entry();
    return found == null ? List.of() : rows(found).toList();
  }

  @Override
  public Pages scan(KeyRange range, boolean reverse) {
    Bytes end = requireNonNullElse(range.to(), Bytes.EMPTY);
    var options = new Scan.Options(keyspace, range.from(), end, reverse, 0, null);
    Scan scan = requests.scan(caller, options).orThrow();
    return () -> {
      List<Entry> rows = List.of();
      while (rows.isEmpty() && scan.hasNext()) {
        rows = withinQuota(scan::next).entries().stream().flatMap(StatementStore::rows).toList();
      }
      return rows;
    };
  }

  private static Stream<Entry> rows(io.ringhold.server.request.Entry entry) {
    return Stream.concat(Stream.of(entry.value()), entry.siblings().stream())
        .map(value -> new Entry(entry.key(), value, entry.version(), entry.expiresAtMs()));
  }

  @Override
  public List<Change> write(List<Change> changes) throws InterruptedException {
    List<Result<Write.Done>> results =
        withinQuota(() ->
            requests.writeEach(caller, keyspace, changes.stream().map(this::operation).toList()));
    List<Change> conflicts = new ArrayList<>();
    List<Failure> failures = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      switch (results.get(i)) {
        case Result.Done<Write.Done> _ -> changed.incrementAndGet();
        case Result.Failed<Write.Done>(var why) when why.judgement() != null ->
            conflicts.add(changes.get(i));
        case Result.Failed<Write.Done>(var why) -> failures.add(why);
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
    Condition condition =
        change.ifVersion() > 0
            ? new Condition.IfVersion(change.ifVersion())
            : change.ifVersion() == Change.ABSENT ? new Condition.IfAbsent() : new Condition.None();
    return change.value() instanceof Bytes value
        ? new Operation.Put(
            change.key(), value, condition, requests.ttlMsUntil(change.expiresAtMs()))
        : new Operation.Delete(change.key(), condition);
  }

  /// A statement makes many requests. If it failed at the first one above the quota, it would fail
  /// at every retry.
  private <T> T withinQuota(Supplier<Result<T>> request) throws InterruptedException {
    Time time = requests.time();
    Deadline deadline = time.after(QUOTA_WAIT_MAX);
    Result<T> result = request.get();
    while (result instanceof Result.Failed<T>(var why)
        && why.is(Errors.QUOTA_EXCEEDED)
        && why.facts().retryAfter() instanceof Duration wait
        && wait.toNanos() <= time.until(deadline)) {
      time.pass(wait);
      result = request.get();
    }
    return result.orThrow();
  }
}
