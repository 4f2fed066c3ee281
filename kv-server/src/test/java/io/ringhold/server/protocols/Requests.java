package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Requests.Effect.READS;
import static io.ringhold.server.protocols.Requests.Effect.READS_AND_WRITES;
import static io.ringhold.server.protocols.Requests.Effect.RENEWS;
import static io.ringhold.server.protocols.Requests.Effect.WRITES;
import static io.ringhold.server.protocols.Requests.Modes.AVAILABLE;
import static io.ringhold.server.protocols.Requests.Modes.BOTH;
import static io.ringhold.server.protocols.Requests.Modes.STRONG;
import static io.ringhold.server.protocols.Requests.Subject.COUNTER;
import static io.ringhold.server.protocols.Requests.Subject.LEASE;
import static io.ringhold.server.protocols.Requests.Subject.NEW_KEY;
import static io.ringhold.server.protocols.Requests.Subject.RANGE;
import static io.ringhold.server.protocols.Requests.Subject.SET;
import static io.ringhold.server.protocols.Requests.Subject.VALUE;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.WatchResponse;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The table of [SameRulesTest]: each request that touches keys, in each protocol and mode.
final class Requests {
  static final String OK = "OK";

  enum Modes {
    STRONG,
    AVAILABLE,
    BOTH
  }

  /// Decides which permissions a request needs, and whether a full disk refuses it.
  enum Effect {
    READS,
    WRITES,
    READS_AND_WRITES,
    /// If a full disk refused it, all holders would lose their leases.
    RENEWS
  }

  /// What a request works on.
  enum Subject {
    VALUE,
    RANGE,
    NEW_KEY,
    LEASE,
    COUNTER,
    SET
  }

  /// The key of one attempt. Its range is from `key` to [#end].
  ///
  /// @param token of its lease, if it is one
  record Target(String keyspace, String key, long token) {
    /// Of the keys that begin with the key.
    String end() {
      int last = key.length() - 1;
      return key.substring(0, last) + (char) (key.charAt(last) + 1);
    }

    String fill(String request) {
      return request
          .replace("$SPACE", keyspace)
          .replace("$KEY", key)
          .replace("$END", end())
          .replace("$TOKEN", Long.toString(token));
    }
  }

  interface Sender {
    /// @return [#OK], or the reason of the error
    String send(Node node, String user, Target target) throws Exception;
  }

  /// @param modes that have it
  /// @param audited its name in the audit log, where each write to an AVAILABLE keyspace is
  ///   `update`
  record Verb(Modes modes, Effect effect, Subject subject, String audited) {}

  /// @param covers the names that the APIs have for it
  /// @param mode `STRONG` or `AVAILABLE`
  record Row(List<String> covers, String request, Modes mode, Verb verb, Sender sender) {
    boolean isOffered() {
      return verb.modes() == BOTH || verb.modes() == mode;
    }

    String audited() {
      return mode == AVAILABLE && verb.effect() != READS ? "update" : verb.audited();
    }

    @Override
    public String toString() {
      return "%s, %s: %s".formatted(mode, String.join(" ", covers), request);
    }
  }

  private final List<Row> rows = new ArrayList<>();

  static List<Row> all() {
    var table = new Requests();
    table.overGrpc();
    table.overHttp();
    table.inTransactions();
    table.inSql();
    return List.copyOf(table.rows);
  }

  private void overGrpc() {
    String key = "key: '$KEY' ";
    String range = "start: '$KEY' end: '$END'";
    grpc("Get", key, new Verb(STRONG, READS, VALUE, "get"));
    grpc("Put", key + "value: 'new'", new Verb(STRONG, WRITES, VALUE, "put"));
    grpc("Delete", key, new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    grpc("Batch", "operations {put {key: '$KEY'}}", new Verb(STRONG, WRITES, VALUE, "put"));
    grpc(
        "Batch",
        "scope: PER_SHARD operations {delete {key: '$KEY'}}",
        new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    grpc(
        "Batch",
        "scope: ATOMIC operations {put {key: '$KEY'}} operations {put {key: 'with-$KEY'}}",
        new Verb(STRONG, WRITES, VALUE, "put"));
    grpc("Scan", range, new Verb(BOTH, READS, RANGE, "scan"));
    grpc("Scan", range + " keys_only: true", new Verb(BOTH, READS, RANGE, "scan"));
    grpc("Scan", range + " snapshot: ''", new Verb(STRONG, READS, RANGE, "scan"));
    grpc("Count", range, new Verb(BOTH, READS, RANGE, "scan"));
    grpc("Count", range + " snapshot: ''", new Verb(STRONG, READS, RANGE, "scan"));
    grpc("GetMany", "keys: '$KEY'", new Verb(STRONG, READS, VALUE, "get"));
    grpc("DeleteMany", "keys: '$KEY'", new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    grpc("DeleteRange", range, new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    grpc(
        "Edit",
        key + "increment {by: 1}",
        new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "increment"));
    grpc("Edit", key + "ttl_ms: 3600000", new Verb(STRONG, READS_AND_WRITES, VALUE, "ttl"));
    grpc("Edit", key + "value: 'new'", new Verb(STRONG, READS_AND_WRITES, VALUE, "put"));
    grpc("Watch", range, new Verb(STRONG, READS, RANGE, "watch"));
    grpc(
        "AcquireLease",
        key + "ttl_ms: 3600000",
        new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "put"));
    grpc("RenewLease", key + "token: $TOKEN", new Verb(STRONG, RENEWS, LEASE, "put"));
    grpc("Turn", key + "ticket: 1 step: LEAVE", new Verb(STRONG, READS, VALUE, "get"));
    grpc("GetSiblings", key, new Verb(AVAILABLE, READS, VALUE, "get"));
    update("put", "'new'", WRITES, VALUE);
    update("delete", "true", READS_AND_WRITES, VALUE);
    update("increment", "1", WRITES, COUNTER);
    update("add", "'new'", WRITES, SET);
    update("remove", "'old'", READS_AND_WRITES, SET);
  }

  private void overHttp() {
    String key = " kv/$KEY?keyspace=$SPACE";
    String range = "?keyspace=$SPACE&from=$KEY&to=$END";
    http("/kv/{key}", "GET" + key, new Verb(BOTH, READS, VALUE, "get"));
    http("/kv/{key}", "PUT" + key + " new", new Verb(BOTH, WRITES, VALUE, "put"));
    http("/kv/{key}", "DELETE" + key, new Verb(BOTH, READS_AND_WRITES, VALUE, "delete"));
    http(
        "/kv/{key}",
        "PATCH" + key + " {\"n\": 2}",
        new Verb(STRONG, READS_AND_WRITES, VALUE, "put"));
    http(
        "/kv/{key}", "POST" + key + "&increment=1", new Verb(AVAILABLE, WRITES, COUNTER, "update"));
    http(
        "/counters/{key}",
        "POST counters/$KEY?keyspace=$SPACE&increment=1",
        new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "increment"));
    http("/kv/{key}", "PATCH" + key + "&ttl=1h", new Verb(STRONG, READS_AND_WRITES, VALUE, "ttl"));
    http(
        "/kv/{key}",
        "PUT" + key + "&ttl=keep new",
        new Verb(STRONG, READS_AND_WRITES, VALUE, "put"));
    http("/kv/{key}", "POST" + key + "&add=new", new Verb(AVAILABLE, WRITES, SET, "update"));
    http(
        "/kv/{key}",
        "POST" + key + "&remove=old",
        new Verb(AVAILABLE, READS_AND_WRITES, SET, "update"));
    http("/tree", "GET tree?keyspace=$SPACE&prefix=$KEY", new Verb(BOTH, READS, RANGE, "scan"));
    http(
        "/tree/size",
        "GET tree/size?keyspace=$SPACE&prefix=$KEY",
        new Verb(BOTH, READS, RANGE, "scan"));
    http(
        "/kv/batch",
        "POST kv/batch?keyspace=$SPACE {\"operations\": [{\"put\": {\"key\": \"$KEY\", \"value\": 2}}]}",
        new Verb(STRONG, WRITES, VALUE, "put"));
    http("/kv/range", "GET kv/range" + range, new Verb(BOTH, READS, RANGE, "scan"));
    http(
        "/kv/range",
        "GET kv/range" + range + "&keys_only=true",
        new Verb(BOTH, READS, RANGE, "scan"));
    http(
        "/kv/range",
        "DELETE kv/range" + range,
        new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    http("/count", "GET count" + range, new Verb(BOTH, READS, RANGE, "scan"));
    http("/count", "GET count" + range + "&snapshot=true", new Verb(STRONG, READS, RANGE, "scan"));
    http(
        "/kv/range",
        "GET kv/range" + range + "&snapshot=true",
        new Verb(STRONG, READS, RANGE, "scan"));
    http(
        "/kv/batch",
        "POST kv/batch?keyspace=$SPACE {\"operations\": [{\"put\": {\"key\": \"$KEY\", \"value\": 2}}, {\"put\": {\"key\": \"with-$KEY\", \"value\": 2}}]}",
        new Verb(STRONG, WRITES, VALUE, "put"));
    String keys = "?keyspace=$SPACE {\"keys\": [\"$KEY\"]}";
    http("/keys/get", "POST keys/get" + keys, new Verb(STRONG, READS, VALUE, "get"));
    http(
        "/keys/delete",
        "POST keys/delete" + keys,
        new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
    http("/watch", "GET watch" + range, new Verb(STRONG, READS, RANGE, "watch"));
    String lease = " leases/$KEY?keyspace=$SPACE";
    String held = lease + "&token=$TOKEN";
    http(
        "/leases/{key}",
        "POST" + lease + "&ttl=1h",
        new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "put"));
    http("/leases/{key}", "PUT" + held, new Verb(STRONG, RENEWS, LEASE, "put"));
    http("/leases/{key}", "DELETE" + held, new Verb(STRONG, READS_AND_WRITES, LEASE, "delete"));
  }

  private void inTransactions() {
    txn(
        "checks {keyspace: '$SPACE' key: '$KEY' if_absent: true}",
        "{\"checks\": [{\"key\": \"$KEY\", \"if_absent\": true}]}",
        new Verb(STRONG, READS, NEW_KEY, "check"));
    txn(
        "writes {keyspace: '$SPACE' key: '$KEY' increment: 1}",
        "{\"writes\": [{\"increment\": {\"key\": \"$KEY\", \"by\": 1}}]}",
        new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "increment"));
    txn(
        "reads {keyspace: '$SPACE' key: '$KEY'}",
        "{\"reads\": [{\"key\": \"$KEY\"}]}",
        new Verb(STRONG, READS, VALUE, "get"));
    txn(
        "writes {keyspace: '$SPACE' key: '$KEY' put: 'new'}",
        "{\"writes\": [{\"put\": {\"key\": \"$KEY\", \"value\": 2}}]}",
        new Verb(STRONG, WRITES, VALUE, "put"));
    txn(
        "writes {keyspace: '$SPACE' key: '$KEY' delete: true}",
        "{\"writes\": [{\"delete\": {\"key\": \"$KEY\"}}]}",
        new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
  }

  private void txn(String fields, String json, Verb verb) {
    grpc("Txn", fields, verb);
    http("/txn", "POST txn?keyspace=$SPACE " + json, verb);
  }

  private void inSql() {
    String where = " WHERE key = '$KEY'";
    String values = " INTO $SPACE VALUES ('$KEY', 'new')";
    sql("Select", "SELECT * FROM $SPACE" + where, new Verb(BOTH, READS, VALUE, "get"));
    sql(
        "Select",
        "SELECT * FROM $SPACE WHERE key >= '$KEY' AND key < '$END'",
        new Verb(BOTH, READS, RANGE, "scan"));
    sql("Insert", "INSERT" + values, new Verb(STRONG, READS_AND_WRITES, NEW_KEY, "put"));
    sql("Insert", "UPSERT" + values, new Verb(STRONG, WRITES, VALUE, "put"));
    sql(
        "Update",
        "UPDATE $SPACE SET n = 2" + where,
        new Verb(STRONG, READS_AND_WRITES, VALUE, "put"));
    sql(
        "Delete",
        "DELETE FROM $SPACE" + where,
        new Verb(STRONG, READS_AND_WRITES, VALUE, "delete"));
  }

  private void update(String change, String value, Effect effect, Subject subject) {
    grpc(
        "Update",
        "key: '$KEY' %s: %s".formatted(change, value),
        new Verb(AVAILABLE, effect, subject, "update"),
        "change " + change);
  }

  /// Adds the call, and the same request in a pipeline if that can carry it.
  ///
  /// @param fields of the request, in the text format of protobuf
  private void grpc(String method, String fields, Verb verb, String... alsoCovers) {
    String request = fields.contains("$SPACE") ? fields : "keyspace: '$SPACE' " + fields;
    add(
        Stream.concat(Stream.of("gRPC " + method), Stream.of(alsoCovers)).toList(),
        request,
        verb,
        (node, user, target) -> call(node, user, method, target.fill(request)));
    for (FieldDescriptor field : PipelineRequest.One.getDescriptor().getFields()) {
      if (field.getMessageType().getName().equals(method + "Request")) {
        String one = "requests {%s {%s}}".formatted(field.getName(), request);
        for (String pipeline : List.of("Pipeline", "StreamingPipeline")) {
          add(
              List.of("gRPC " + pipeline, "pipelined " + field.getName()),
              request,
              verb,
              (node, user, target) -> call(node, user, pipeline, target.fill(one)));
        }
      }
    }
  }

  private void http(String route, String line, Verb verb, String... alsoCovers) {
    String name = "HTTP %s %s".formatted(line.substring(0, line.indexOf(' ')), route);
    add(
        Stream.concat(Stream.of(name), Stream.of(alsoCovers)).toList(),
        line,
        verb,
        (node, user, target) -> send(node, user, target.fill(line)));
  }

  private void sql(String kind, String statement, Verb verb) {
    http("/sql", Node.sql(statement), verb, "SQL " + kind);
    add(
        List.of("gRPC Sql", "SQL " + kind),
        statement,
        verb,
        (node, user, target) ->
            call(node, user, "Sql", "statement: \"%s\"".formatted(target.fill(statement))));
  }

  private void add(List<String> covers, String request, Verb verb, Sender sender) {
    rows.add(new Row(covers, request, STRONG, verb, sender));
    rows.add(new Row(covers, request, AVAILABLE, verb, sender));
  }

  /// @param request in the text format of protobuf
  /// @return [#OK], or the reason of the error
  static String call(Node node, String user, String name, String request) throws IOException {
    MethodDescriptor<Message, Message> method = method(name);
    var marshaller = (PrototypeMarshaller<Message>) method.getRequestMarshaller();
    Message.Builder message = requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
    TextFormat.merge(request, message);
    // Cancels a watch, which would go on.
    try (var call = Context.current().withCancellation()) {
      Context before = call.attach();
      try {
        return result(
            ClientCalls.blockingServerStreamingCall(
                node.as(user),
                method,
                CallOptions.DEFAULT.withDeadlineAfter(Node.PATIENCE),
                message.build()));
      } catch (StatusRuntimeException e) {
        return reason(requireNonNull(StatusProto.fromThrowable(e)));
      } finally {
        call.detach(before);
      }
    }
  }

  @SuppressWarnings("unchecked") // all are messages
  private static MethodDescriptor<Message, Message> method(String name) {
    return (MethodDescriptor<Message, Message>)
        KvGrpc.getServiceDescriptor().getMethods().stream()
            .filter(method -> name.equals(method.getBareMethodName()))
            .findFirst()
            .orElseThrow();
  }

  private static String result(Iterator<Message> answers) throws InvalidProtocolBufferException {
    while (answers.hasNext()) {
      Message answer = answers.next();
      if (answer instanceof WatchResponse) {
        break;
      }
      if (answer instanceof PipelineResponse some && some.getResponses(0).hasError()) {
        return reason(com.google.rpc.Status.parseFrom(some.getResponses(0).getError()));
      }
    }
    return OK;
  }

  private static String reason(com.google.rpc.Status error) throws InvalidProtocolBufferException {
    for (var detail : error.getDetailsList()) {
      if (detail.is(ErrorInfo.class)) {
        return detail.unpack(ErrorInfo.class).getReason();
      }
    }
    return error.toString();
  }

  static String send(Node node, String user, String line) throws IOException, InterruptedException {
    var reply = node.send(user, line, BodyHandlers.ofLines());
    try (Stream<String> lines = reply.body()) {
      if (reply.headers().allValues("Content-Type").contains("text/event-stream")) {
        return firstEvent(lines.findFirst().orElseThrow());
      }
      String body = lines.collect(Collectors.joining());
      return reply.statusCode() == 200 ? OK : new JsonObject(body).getString("reason", body);
    }
  }

  /// After an error status a browser would never reconnect. So an error that will pass comes as a
  /// comment, which has only its words.
  private static String firstEvent(String line) {
    if (line.startsWith("id:")) {
      return OK;
    }
    return line.contains("has reached its limit") ? "QUOTA_EXCEEDED" : line;
  }
}
