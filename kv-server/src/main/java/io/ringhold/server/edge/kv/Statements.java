package io.ringhold.server.edge.kv;

import io.grpc.StatusRuntimeException;
import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlResponse;
import io.ringhold.api.v1.SqlValue;
import io.ringhold.server.edge.calls.CallMemory;
import io.ringhold.server.edge.calls.Calls;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.wire.ErrorReader;
import io.ringhold.server.wire.Errors;
import io.ringhold.server.wire.Responses;
import io.ringhold.sql.Sql;
import io.ringhold.sql.SqlException;
import io.ringhold.sql.Value;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Runs SQL statements on this node.
public final class Statements {
  /// Each keeps a few MiB that the memory budget does not count.
  private static final Semaphore RUNNING = new Semaphore(8, true);

  private Statements() {}

  public static Sql.Result run(ServingNode node, String statement, String cursor)
      throws InterruptedException {
    node.calls().admit(Calls.caller());
    if (!RUNNING.tryAcquire(Calls.deadline().remainingNanos() / 2, TimeUnit.NANOSECONDS)) {
      throw Errors.refused(
          Refusal.of(
              Refusal.Reason.OVERLOADED,
              "node %s is busy with other SQL statements; nothing was done"
                  .formatted(node.name())));
    }
    var changed = new AtomicLong();
    try {
      CallMemory.current().requireRoom();
      return Sql.run(statement, cursor, keyspace -> new StatementStore(node, keyspace, changed));
    } catch (RuntimeException e) {
      StatusRuntimeException error = e instanceof SqlException sql ? refusal(sql) : Calls.error(e);
      if (ErrorReader.isIndeterminate(error) || changed.get() > 0) {
        throw Errors.unfinishedStatement(changed.get(), error);
      }
      throw error;
    } finally {
      RUNNING.release();
    }
  }

  private static StatusRuntimeException refusal(SqlException e) {
    String message = String.valueOf(e.getMessage());
    // gRPC carries it in headers, which have 8 KiB.
    String brief =
        message.length() <= 400
            ? message
            : message.substring(0, 200) + " ... " + message.substring(message.length() - 200);
    return e.reason() == SqlException.Reason.KEY_EXISTS
        ? Errors.verbRefused(e.reason().name(), brief)
        : Errors.invalid(e.reason().name(), brief);
  }

  static SqlResponse run(ServingNode node, SqlRequest request) throws InterruptedException {
    Sql.Result result = run(node, request.getStatement(), request.getCursor());
    var answer =
        SqlResponse.newBuilder()
            .addAllColumns(result.columns())
            .setRead(result.read())
            .setChanged(result.changed())
            .setCursor(result.cursor());
    result
        .rows()
        .forEach(row ->
            answer.addRows(
                SqlResponse.Row.newBuilder()
                    .addAllValues(row.stream().map(value -> wire(value).build()).toList())));
    SqlResponse whole = answer.build();
    CallMemory.current().sends(whole.getSerializedSize());
    return whole;
  }

  private static SqlValue.Builder wire(Value value) {
    var wire = SqlValue.newBuilder();
    return switch (value) {
      case Value.Null _ -> wire;
      case Value.Bool(var flag) -> wire.setFlag(flag);
      case Value.Int(var number) -> wire.setInteger(number);
      case Value.Decimal(var text) -> wire.setReal(Double.parseDouble(text)).setDecimal(text);
      case Value.Json(var json) -> wire.setJson(json.toString());
      case Value.Text(var bytes) ->
          bytes.text() instanceof String text
              ? wire.setText(text)
              : wire.setBinary(Responses.wrap(bytes));
    };
  }
}
