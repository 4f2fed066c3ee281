package io.ringhold.sql;

import java.util.ArrayList;
import java.util.List;

/// Runs one call of a parsed SQL statement, on a snapshot if the statement has or needs one.
record CallExecutor(Sql.Call call, Parser.Parsed parsed, SqlStore store, CallBudget budget) {
  /// How often a statement begins again by itself, over all of its calls.
  private static final int RESTARTS_MAX = 3;

  Sql.Result run(Cursor cursor) throws InterruptedException {
    if (cursor.isolation() instanceof IsolationState.Snapshot snapshot) {
      if (!(parsed.statement() instanceof Statement.Select)) {
        throw Cursor.foreign();
      }
      return onSnapshot(cursor, snapshot);
    }
    return call.cursor().isEmpty() && beginsWithSnapshot() ? onNewSnapshot(0) : execute(cursor);
  }

  private boolean beginsWithSnapshot() throws InterruptedException {
    if (call.snapshot() != null) {
      return call.snapshot();
    }
    return parsed.statement() instanceof Statement.Select select
        && select.needsSnapshot()
        && store.hasSnapshots();
  }

  private Sql.Result onNewSnapshot(int restarts) throws InterruptedException {
    var snapshot = new IsolationState.Snapshot("", restarts);
    return onSnapshot(Cursor.START.withIsolation(snapshot), snapshot);
  }

  /// If the snapshot is lost before the caller has got a row, the statement begins again.
  private Sql.Result onSnapshot(Cursor cursor, IsolationState.Snapshot snapshot)
      throws InterruptedException {
    store.readSnapshot(snapshot.text());
    try {
      return execute(cursor);
    } catch (RuntimeException e) {
      if (cursor.returned() == 0
          && snapshot.restarts() < RESTARTS_MAX
          && store.releaseSnapshotIfLost(e)) {
        return onNewSnapshot(snapshot.restarts() + 1);
      }
      throw e;
    }
  }

  private Sql.Result execute(Cursor cursor) throws InterruptedException {
    Statement statement = parsed.statement();
    var mistakes = new MistakeDetector(statement, parsed.possibleMistakes(), cursor);
    var writes = new WriteExecutor(store, cursor, budget, mistakes);
    long readBefore = budget.rowsRead();
    CallResult result =
        switch (statement) {
          case Statement.Select select ->
              new SelectExecutor(select, cursor, budget, mistakes).run(store);
          case Statement.Insert insert -> writes.insert(insert);
          case Statement.Update update -> writes.update(update);
          case Statement.Delete delete -> writes.delete(delete);
          case Statement.Explain _ ->
              new CallResult(
                  List.of("plan"),
                  Explanation.of(statement).stream().map(line -> List.of(Value.of(line))).toList(),
                  0,
                  null);
        };
    List<String> notices = new ArrayList<>(result.notices());
    Cursor next = result.next();
    if (next == null) {
      notices.addAll(mistakes.notices(budget.rowsRead() > readBefore || !cursor.isStart()));
    } else if (cursor.isolation() instanceof IsolationState.Snapshot(_, var restarts)) {
      next = next.withIsolation(new IsolationState.Snapshot(store.snapshot(), restarts));
    }
    return new Sql.Result(
        result.columns(),
        result.rows(),
        budget.rowsRead(),
        result.changed(),
        next == null ? "" : next.encode(call),
        notices,
        cursor.isolation() instanceof IsolationState.Snapshot);
  }
}
