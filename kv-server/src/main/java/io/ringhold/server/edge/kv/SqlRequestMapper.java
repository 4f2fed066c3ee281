package io.ringhold.server.edge.kv;

import io.ringhold.api.v1.SqlRequest;
import io.ringhold.api.v1.SqlValue;
import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.sql.Sql;
import io.ringhold.sql.Value;
import java.util.List;

/// Converts a gRPC SQL request, with its parameters, to a call of the SQL engine.
final class SqlRequestMapper {
  private SqlRequestMapper() {}

  static Sql.Call of(SqlRequest sql) {
    List<Value> parameters = sql.getParametersList().stream().map(SqlRequestMapper::value).toList();
    return new Sql.Call(
        sql.getStatement(),
        parameters,
        sql.getCursor(),
        (sql.getSnapshot() || sql.getNoSnapshot()) ? Boolean.valueOf(sql.getSnapshot()) : null);
  }

  private static Value value(SqlValue wire) {
    String decimal = wire.getDecimal();
    return switch (wire.getKindCase()) {
      case KIND_NOT_SET -> decimal.isEmpty() ? new Value.Null() : number(decimal);
      case FLAG -> Value.of(wire.getFlag());
      case INTEGER -> new Value.Int(wire.getInteger());
      case REAL -> number(decimal.isEmpty() ? Double.toString(wire.getReal()) : decimal);
      case TEXT -> Value.of(wire.getText());
      case BINARY -> new Value.Text(Bytes.wrap(wire.getBinary().toByteArray()));
      case JSON ->
          Value.of(JsonText.tryParse(Bytes.utf8(wire.getJson())).orElseThrow(() -> isNot("JSON")));
    };
  }

  private static Value number(String digits) {
    return JsonText.tryParse(Bytes.utf8(digits))
        .filter(json -> json.kind() == JsonText.Kind.NUMBER)
        .map(Value::of)
        .orElseThrow(() -> isNot("a finite number of at most 1,000 digits"));
  }

  private static Failure isNot(String what) {
    return Errors.invalid(
        "INVALID_SQL", "a parameter should be %s, and is not; nothing was done".formatted(what));
  }
}
