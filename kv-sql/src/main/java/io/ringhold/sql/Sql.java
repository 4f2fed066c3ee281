package io.ringhold.sql;

import io.ringhold.json.JsonText;
import java.util.List;
import java.util.function.Function;

/// Runs statements. Call it again with the cursor of a result, until that is empty.
///
/// ```
/// Sql.run("SELECT section, COUNT(*) FROM default GROUP BY section", "", keyspace -> store)
/// ```
public final class Sql {
  /// @param columns empty for a statement that writes
  /// @param cursor empty when the statement is complete
  public record Result(
      List<String> columns, List<List<Value>> rows, long read, long changed, String cursor) {}

  private Sql() {}

  /// @param cursor empty for the first call
  /// @throws SqlException also after some rows were changed; only the store knows how many
  public static Result run(String statement, String cursor, Function<String, Store> keyspaces)
      throws InterruptedException {
    return run(statement, cursor, keyspaces, new Budget(Budget.ROWS_READ_MAX));
  }

  static Result run(String text, String from, Function<String, Store> keyspaces, Budget budget)
      throws InterruptedException {
    Statement statement = new Parser(System.currentTimeMillis(), budget).parse(text);
    Cursor cursor = Cursor.decode(from, text);
    Store store = keyspaces.apply(statement.keyspace());
    var writing = new Writing(store, cursor, budget);
    try {
      Step step =
          switch (statement) {
            case Statement.Select select -> new Selecting(select, cursor, budget).run(store);
            case Statement.Insert insert -> writing.insert(insert);
            case Statement.Update update -> writing.update(update);
            case Statement.Delete delete -> writing.delete(delete);
            case Statement.Explain _ ->
                new Step(
                    List.of("plan"),
                    Explanation.of(statement).stream()
                        .map(line -> List.of(Value.of(line)))
                        .toList(),
                    0,
                    null);
          };
      return new Result(
          step.columns(),
          step.rows(),
          budget.rowsRead(),
          step.changed(),
          step.next() instanceof Cursor next ? next.encode(text) : "");
    } catch (JsonText.InvalidException e) {
      throw SqlException.invalid(String.valueOf(e.getMessage()));
    }
  }
}
