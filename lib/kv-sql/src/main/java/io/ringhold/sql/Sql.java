package io.ringhold.sql;

import io.ringhold.json.JsonText;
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
  /// @param snapshot true demands a snapshot, false declines one, and null asks for the default: a
  ///   SELECT that groups or sorts several keys reads one. Later calls continue as the first began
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
  /// @param snapshot whether the statement reads a snapshot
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
    return Cursor.decode(call).isolation() instanceof IsolationState.Snapshot(var text, _)
        ? text
        : "";
  }

  /// Runs one call of a statement. It can throw [SqlException] even after it has changed rows.
  public static Result run(Call call, Function<String, SqlStore> keyspaces)
      throws InterruptedException {
    return run(call, keyspaces, new CallBudget(CallBudget.ROWS_READ_MAX));
  }

  static Result run(Call call, Function<String, SqlStore> keyspaces, CallBudget budget)
      throws InterruptedException {
    Parser.Parsed parsed =
        new Parser(System.currentTimeMillis(), call.parameters(), budget).parse(call.statement());
    Statement statement = parsed.statement();
    if (call.demandsSnapshot()
        && !(statement instanceof Statement.Select || statement instanceof Statement.Explain)) {
      throw SqlException.invalid(
          "only a SELECT can read a snapshot; nothing was changed. Send this statement without asking for one");
    }
    Cursor cursor = Cursor.decode(call);
    try {
      return new CallExecutor(call, parsed, keyspaces.apply(statement.keyspace()), budget)
          .run(cursor);
    } catch (JsonText.InvalidException e) {
      throw SqlException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
