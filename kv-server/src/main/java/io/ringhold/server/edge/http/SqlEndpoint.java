package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.sql.Sql;
import io.ringhold.sql.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Serves `POST sql`: runs an SQL statement until it ends or has a page of rows.
record SqlEndpoint(NodeHolder nodes) implements Endpoint.Handler {
  @Override
  public ApiResponse answer(ApiRequest request) {
    var body =
        JsonFields.of(
            request.json(), "the body", "statement", "parameters", "cursor", "snapshot", "steps");
    if (request.isGiven("steps") && body.choice("steps") != null) {
      throw HttpErrors.invalid("give steps in the body or as a parameter, not both");
    }
    List<JsonText> parameters = body.list("parameters");
    var start =
        StatementJob.from(
            nodes.serving().statements(),
            request.caller(),
            () -> call(body, parameters),
            body.text("cursor"));
    Sql.Result result =
        StepLoop.of(nodes, request, request.flag("steps") || body.flag("steps"))
            .run(start)
            .result();
    Map<String, Object> json =
        new HashMap<>(
            Map.of(
                "columns", result.columns(), "read", result.read(), "changed", result.changed()));
    json.put(
        "rows", result.rows().stream().map(row -> row.stream().map(Value::json).toList()).toList());
    json.put("notices", result.notices());
    if (result.snapshot()) {
      json.put("snapshot", true);
    }
    return ApiResponse.page(json, result.cursor());
  }

  /// Returns the SQL statement in a request body, or an empty text if it has none.
  static String statementIn(Bytes body) {
    try {
      return JsonText.membersOf(body).get("statement") instanceof JsonText statement
              && statement.kind() == JsonText.Kind.STRING
          ? JsonFields.unicode(statement, "statement")
          : "";
    } catch (JsonText.InvalidException | Failure _) {
      return "";
    }
  }

  private static Sql.Call call(JsonFields body, List<JsonText> parameters) {
    List<Value> values = parameters.stream().map(SqlEndpoint::value).toList();
    return new Sql.Call(body.text("statement"), values, "", body.choice("snapshot"));
  }

  private static Value value(JsonText parameter) {
    return parameter.kind() == JsonText.Kind.STRING
        ? Value.of(JsonFields.unicode(parameter, "parameters"))
        : Value.of(parameter);
  }
}
