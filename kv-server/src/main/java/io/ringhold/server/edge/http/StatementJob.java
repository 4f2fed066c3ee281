package io.ringhold.server.edge.http;

import io.ringhold.server.failure.Failure;
import io.ringhold.server.request.Caller;
import io.ringhold.server.sql.SqlRunner;
import io.ringhold.sql.Sql;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The job that runs an SQL statement until it ends or has rows to show. Each step is one call.
///
/// @param call supplies the statement lazily, as [SqlRunner] wants it
/// @param result the rows and the cursor of the last call, with the numbers and notices of all
record StatementJob(SqlRunner runner, Caller caller, Supplier<Sql.Call> call, Sql.Result result)
    implements Job<StatementJob> {
  private static final Pattern DELETE = Pattern.compile("(?i)\\s*DELETE\\b");

  static StatementJob from(
      SqlRunner runner, Caller caller, Supplier<Sql.Call> call, String cursor) {
    var nothing = new Sql.Result(List.of(), List.of(), 0, 0, cursor, List.of(), false);
    return new StatementJob(runner, caller, call, nothing);
  }

  @Override
  public StatementJob step() throws InterruptedException {
    Sql.Result last = runner.run(caller, this::nextCall);
    var all =
        new Sql.Result(
            last.columns(),
            last.rows(),
            result.read() + last.read(),
            result.changed() + last.changed(),
            last.cursor(),
            Stream.concat(result.notices().stream(), last.notices().stream()).distinct().toList(),
            last.snapshot());
    return new StatementJob(runner, caller, call, all);
  }

  private Sql.Call nextCall() {
    return call.get().withCursor(cursor());
  }

  @Override
  public boolean hasAnswer() {
    return cursor().isEmpty() || !result.rows().isEmpty();
  }

  @Override
  public String cursor() {
    return result.cursor();
  }

  @Override
  public long read() {
    return result.read();
  }

  @Override
  public long changed() {
    return result.changed();
  }

  /// A row that is deleted cannot match again, but `SET n = n + 1` would count twice.
  @Override
  public boolean isIdempotent() {
    return DELETE.matcher(call.get().statement()).lookingAt();
  }

  @Override
  public void release() {
    try {
      if (result.snapshot()) {
        runner.endSnapshot(caller, this::nextCall);
      }
    } catch (Failure _) {
      // The caller is over its quota. The snapshot ends by itself when nobody reads it.
    }
  }
}
