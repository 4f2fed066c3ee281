package io.ringhold.server.edge.kv;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.Condition;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.GetResponse;
import io.ringhold.api.v1.GetSiblingsRequest;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.api.v1.ScanPage;
import io.ringhold.api.v1.ScanRequest;
import io.ringhold.available.Mode;
import io.ringhold.available.Verb;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.access.OverQuota;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.routing.Caller;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.wire.Requests;
import io.ringhold.server.wire.Responses;
import io.ringhold.sql.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// A keyspace for SQL. It makes the requests that a client could make, so the same roles, quotas
/// and limits apply.
///
/// @param changed counts the writes that were applied
record StatementStore(ServingNode node, String keyspace, AtomicLong changed) implements Store {
  private static final Duration QUOTA_WAIT_MAX = Duration.ofSeconds(2);

  /// So many writes share a log entry.
  private static final int CHANGES_AT_ONCE = 100;

  @Override
  public int changesAtOnce() {
    return node.calls().operationsAtOnce(Calls.caller(), CHANGES_AT_ONCE);
  }

  @Override
  public List<Entry> get(Bytes key) throws InterruptedException {
    if (Keyspaces.named(node, keyspace).mode() == Mode.AVAILABLE) {
      var request =
          GetSiblingsRequest.newBuilder().setKeyspace(keyspace).setKey(Responses.wrap(key)).build();
      return withinQuota(() -> AvailableCalls.get(node, request)).getValuesList().stream()
          .map(value -> new Entry(key, Bytes.wrap(value.toByteArray()), 0, 0))
          .toList();
    }
    var request = GetRequest.newBuilder().setKeyspace(keyspace).setKey(Responses.wrap(key)).build();
    GetResponse found = withinQuota(() -> KeyValueService.get(node, request));
    return found.hasEntry() ? rows(found.getEntry()).toList() : List.of();
  }

  @Override
  public Pages scan(KeyRange range, boolean reverse) throws InterruptedException {
    var scan =
        new Scan(
            node,
            ScanRequest.newBuilder()
                .setKeyspace(keyspace)
                .setStart(Responses.wrap(range.from()))
                .setEnd(Responses.wrap(requireNonNullElse(range.to(), Bytes.EMPTY)))
                .setReverse(reverse)
                .build());
    return () -> {
      while (scan.hasNext()) {
        ScanPage page = withinQuota(scan::next);
        if (page.getEntriesCount() > 0) {
          return page.getEntriesList().stream().flatMap(StatementStore::rows).toList();
        }
      }
      return List.of();
    };
  }

  private static Stream<Entry> rows(io.ringhold.api.v1.Entry entry) {
    Bytes key = Bytes.wrap(entry.getKey().toByteArray());
    return Stream.concat(Stream.of(entry.getValue()), entry.getSiblingsList().stream())
        .map(value ->
            new Entry(
                key, Bytes.wrap(value.toByteArray()), entry.getVersion(), entry.getExpiresAtMs()));
  }

  @Override
  public List<Change> write(List<Change> changes) throws InterruptedException {
    Keyspace named = Keyspaces.named(node, keyspace, Verb.SQL_WRITE);
    Caller caller =
        withinQuota(() -> {
          node.calls().admit(Calls.caller());
          return Calls.caller(false).admitted();
        });
    List<Callable<Outcome>> writes = new ArrayList<>();
    for (Change change : changes) {
      Command.Write write = command(named, change);
      node.calls().requirePermitted(named, write, caller);
      writes.add(Context.current().wrap(() -> node.calls().write(named, write, caller)));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return conflicts(changes, threads.invokeAll(writes));
    }
  }

  private List<Change> conflicts(List<Change> changes, List<Future<Outcome>> outcomes)
      throws InterruptedException {
    List<Change> conflicts = new ArrayList<>();
    List<RuntimeException> failures = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      try {
        var _ = Responses.batch(outcomes.get(i).get());
        changed.incrementAndGet();
      } catch (ExecutionException e) {
        failures.add(Calls.error(requireNonNull(e.getCause())));
      } catch (StatusRuntimeException e) {
        if (Rewrites.isConflict(e)) {
          conflicts.add(changes.get(i));
        } else {
          failures.add(e);
        }
      }
    }
    if (!failures.isEmpty()) {
      throw Batches.worst(failures);
    }
    if (!conflicts.isEmpty()) {
      Rewrites.backOff();
    }
    return conflicts;
  }

  private Command.Write command(Keyspace keyspace, Change change) {
    var condition =
        change.ifVersion() > 0
            ? Condition.newBuilder().setIfVersion(change.ifVersion())
            : Condition.newBuilder().setIfAbsent(change.ifVersion() == Change.ABSENT);
    ByteString key = Responses.wrap(change.key());
    return change.value() instanceof Bytes value
        ? Requests.put(
            keyspace,
            PutRequest.newBuilder()
                .setKey(key)
                .setValue(Responses.wrap(value))
                .setCondition(condition)
                .setTtlMs(Rewrites.ttlMs(node, change.expiresAtMs()))
                .build())
        : Requests.delete(
            keyspace, DeleteRequest.newBuilder().setKey(key).setCondition(condition).build());
  }

  /// A statement makes many requests. If it failed at the first one above the quota, it would fail
  /// at every retry.
  private static <T> T withinQuota(CallMemory.Read<T, InterruptedException> request)
      throws InterruptedException {
    Deadline deadline = Deadline.in(QUOTA_WAIT_MAX);
    while (true) {
      try {
        return request.call();
      } catch (OverQuota e) {
        if (e.retryAfter().toNanos() > deadline.remainingNanos()) {
          throw e;
        }
        Thread.sleep(e.retryAfter());
      }
    }
  }
}
