package io.ringhold.sql;

import io.ringhold.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs an SQL statement. Call it again with the cursor of a result, until that is empty.
///
/// ```
/// Sql.run(new Sql.Call("SELECT * FROM default WHERE age > ?", List.of(age), ""), _ -> store)
/// ```
public final class Sql {
  /// @param parameters one for each `?`
  /// @param cursor empty for the first call
  /// @param snapshot true demands a snapshot, false declines one, and null asks for the default
  public record Call(
      String statement, List<Value> parameters, String cursor, @Nullable Boolean snapshot) {
    public Call(String statement, List<Value> parameters, String cursor) {
      this(statement, parameters, cursor, null);
    }

    public Call withCursor(String other) {
      return new Call(statement, parameters, other, snapshot);
    }

    boolean demandsSnapshot() {
      return Boolean.TRUE.equals(snapshot);
    }
  }

  /// @param columns empty for a statement that writes
  /// @param cursor empty when the statement is complete
  /// @param notices warnings of likely mistakes and lost atomicity; only the last result has them
  /// @param snapshot confirms that a snapshot was read, if the call asked for one
  public record Result(
      List<String> columns,
      List<List<Value>> rows,
      long read,
      long changed,
      String cursor,
      List<String> notices,
      boolean snapshot) {
    public Result withCursor(String other) {
      return new Result(columns, rows, read, changed, other, notices, snapshot);
    }
  }

  private Sql() {}

  /// Returns the snapshot that the cursor of a call carries, or an empty text if it has none.
  public static String snapshotOf(Call call) {
    return snapshotOf(Cursor.decode(call));
  }

  private static String snapshotOf(Cursor cursor) {
    return cursor.isolation() instanceof IsolationState.Snapshot(var text) ? text : "";
  }

  /// Runs one call of a statement. It can throw [SqlException] even after it has changed rows.
  public static Result run(Call call, Function<String, SqlStore> keyspaces)
      throws InterruptedException {
    return run(call, keyspaces, new CallBudget(CallBudget.ROWS_READ_MAX));
  }

  static Result run(Call call, Function<String, SqlStore> keyspaces, CallBudget budget)
      throws InterruptedException {
    Statement statement =
        new Parser(System.currentTimeMillis(), call.parameters(), budget).parse(call.statement());
    if (call.demandsSnapshot()
        && !(statement instanceof Statement.Select || statement instanceof Statement.Explain)) {
      throw SqlException.invalid(
          "only a SELECT can read a snapshot; nothing was changed. Send this statement without asking for one");
    }
    Cursor cursor = Cursor.decode(call);
    SqlStore store = keyspaces.apply(statement.keyspace());
    if (call.demandsSnapshot()) {
      store.readSnapshot(snapshotOf(cursor));
    }
    var rowNotices = new RowNotices(statement, cursor.undecided());
    var writes = new WriteExecutor(store, cursor, budget, rowNotices);
    try {
      CallResult result =
          switch (statement) {
            case Statement.Select select ->
                new SelectExecutor(select, cursor, budget, rowNotices).run(store);
            case Statement.Insert insert -> writes.insert(insert);
            case Statement.Update update -> writes.update(update);
            case Statement.Delete delete -> writes.delete(delete);
            case Statement.Explain _ ->
                new CallResult(
                    List.of("plan"),
                    Explanation.of(statement).stream()
                        .map(line -> List.of(Value.of(line)))
                        .toList(),
                    0,
                    null);
          };
      boolean hasRead = budget.rowsRead() > 0 || !call.cursor().isEmpty();
      List<String> notices = new ArrayList<>(result.notices());
      Cursor next = result.next();
      if (next == null) {
        notices.addAll(hasRead ? rowNotices.all() : List.of());
        notices.addAll(StatementNotices.of(statement, hasRead));
      } else if (call.demandsSnapshot()) {
        next = next.withIsolation(new IsolationState.Snapshot(store.snapshot()));
      }
      return new Result(
          result.columns(),
          result.rows(),
          budget.rowsRead(),
          result.changed(),
          next == null ? "" : next.encode(call),
          notices,
          call.demandsSnapshot());
    } catch (JsonText.InvalidException e) {
      throw SqlException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
