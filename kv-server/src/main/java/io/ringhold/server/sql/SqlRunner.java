package io.ringhold.server.sql;

import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.request.Requests;
import io.ringhold.sql.Sql;
import io.ringhold.sql.SqlException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Runs SQL statements on this node, and limits how many run at once.
public final class SqlRunner {
  /// Limits concurrent statements, because each keeps a few MiB outside of the memory budget.
  private final Semaphore running = new Semaphore(8, true);

  private final Requests requests;

  public SqlRunner(Requests requests) {
    this.requests = requests;
  }

  /// @param call supplies the statement lazily, so that SQL errors in its parameters are caught
  /// @throws Failure if the statement has not run to its end
  public Sql.Result run(Caller caller, Supplier<Sql.Call> call) throws InterruptedException {
    requests.admit(caller);
    if (!running.tryAcquire(
        requests.time().until(caller.call().deadline()) / 2, TimeUnit.NANOSECONDS)) {
      throw Errors.overloaded(
          "node %s is busy with other SQL statements; nothing was done"
              .formatted(requests.keyspaces().node()));
    }
    var opened = new AtomicReference<StatementStore>();
    try {
      caller.call().memory().requireRoom();
      Sql.Result result =
          Sql.run(
              withoutTag(call.get()),
              keyspace -> {
                var store = new StatementStore(requests, caller.anywhere(), keyspace);
                opened.set(store);
                return store;
              });
      if (result.cursor().isEmpty() && opened.get() instanceof StatementStore store) {
        store.endSnapshot();
      }
      return result.withCursor(requests.cursorTag().addTo(result.cursor()));
    } catch (RuntimeException e) {
      Failure failure = e instanceof SqlException sql ? refusal(sql) : Errors.of(e);
      long changed = 0;
      if (opened.get() instanceof StatementStore store) {
        store.endSnapshotAfter(failure);
        changed = store.changed();
      }
      throw failure.isIndeterminate() || changed > 0
          ? Errors.unfinishedStatement(changed, failure)
          : failure;
    } finally {
      running.release();
    }
  }

  /// Releases the snapshot named in the call's cursor, when the client wants no further pages.
  public void endSnapshot(Caller caller, Supplier<Sql.Call> call) {
    requests.admit(caller);
    try {
      requests.endSnapshot(Sql.snapshotOf(withoutTag(call.get())));
    } catch (SqlException e) {
      throw refusal(e);
    }
  }

  private Sql.Call withoutTag(Sql.Call call) {
    return call.withCursor(requests.cursorTag().removeFrom(call.cursor()));
  }

  private static Failure refusal(SqlException e) {
    String message = String.valueOf(e.getMessage());
    // gRPC carries the message in headers, which are limited to 8 KiB.
    String brief =
        message.length() <= 400
            ? message
            : message.substring(0, 200) + " ... " + message.substring(message.length() - 200);
    return e.reason() == SqlException.Reason.KEY_EXISTS
        ? Errors.verbRefused(e.reason().name(), brief)
        : Errors.invalid(e.reason().name(), brief);
  }
}
