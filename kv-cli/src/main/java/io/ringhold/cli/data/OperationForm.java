package io.ringhold.cli.data;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Condition;
import io.ringhold.client.Edit;
import io.ringhold.client.Mutation;
import io.ringhold.client.Operation;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.stream.Stream;

/// Parses one operation of `kv batch`, such as `{"put":{...}}`. It has the members of an operation
/// of the HTTP API, with keys and values as in [RecordForm].
final class OperationForm {
  private static final String[] VERBS = {"put", "delete", "increment", "expire", "persist"};

  private OperationForm() {}

  static Mutation parse(Json.Struct line) throws MalformedException {
    if (line.get("key") != null) {
      throw new MalformedException(
          "it is a record, not an operation; write {\"put\":{...}} around it, or use kv load");
    }
    if (Stream.of("checks", "reads", "writes").anyMatch(line.members()::containsKey)) {
      throw new MalformedException("it is a transaction, not an operation; use kv txn");
    }
    RecordForm.refuseOthers(line, VERBS);
    if (line.members().size() == 1) {
      if (line.get("put") instanceof Json.Struct put) {
        RecordForm.refuseOthers(
            put, "key", "key_base64", "value", "value_base64", "if_absent", "if_version", "ttl_ms");
        return new Operation.Put(
            RecordForm.key(put), RecordForm.value(put), condition(put), ttl(put));
      }
      if (line.get("delete") instanceof Json.Struct delete) {
        RecordForm.refuseOthers(delete, "key", "key_base64", "if_version");
        return new Operation.Delete(RecordForm.key(delete), condition(delete));
      }
      if (line.get("increment") instanceof Json.Struct add) {
        RecordForm.refuseOthers(
            add, "key", "key_base64", "by", "if_absent", "if_version", "ttl_ms");
        return new Edit.Increment(RecordForm.key(add), amount(add), condition(add), ttl(add));
      }
      if (line.get("expire") instanceof Json.Struct expire) {
        RecordForm.refuseOthers(expire, "key", "key_base64", "if_version", "ttl_ms");
        return new Edit.SetTtl(RecordForm.key(expire), requiredTtl(expire), condition(expire));
      }
      if (line.get("persist") instanceof Json.Struct persist) {
        RecordForm.refuseOthers(persist, "key", "key_base64", "if_version");
        return new Edit.SetTtl(RecordForm.key(persist), Duration.ZERO, condition(persist));
      }
    }
    throw new MalformedException(
        "it must be {\"put\":{...}} or {\"delete\":{...}}, or the same with increment, expire or persist");
  }

  /// Whether an object looks like batch input: it has the field `operations`, or one such as `put`.
  static boolean isOfABatch(Json.Struct object) {
    return object.get("operations") != null
        || Stream.of(VERBS).anyMatch(object.members()::containsKey);
  }

  static Duration ttl(Json.Struct write) throws MalformedException {
    return write.get("ttl_ms") == null ? Duration.ZERO : requiredTtl(write);
  }

  static Duration requiredTtl(Json.Struct write) throws MalformedException {
    if (write.get("ttl_ms") instanceof Json.Numeral(var literal)
        && literal.matches("[1-9]\\d{0,15}")) {
      return Duration.ofMillis(Long.parseLong(literal));
    }
    throw new MalformedException("\"ttl_ms\" is not a whole number above 0");
  }

  static long amount(Json.Struct increment) throws MalformedException {
    try {
      return Long.parseLong(
          increment.get("by") instanceof Json.Numeral(var literal) ? literal : "");
    } catch (NumberFormatException _) {
      throw new MalformedException("\"by\" is not a whole number of 64 bits");
    }
  }

  private static Condition condition(Json.Struct operation) throws MalformedException {
    Json absent = operation.get("if_absent");
    Json version = operation.get("if_version");
    if (absent == null && version == null) {
      return Condition.NONE;
    }
    if (version == null && absent instanceof Json.Flag(var flag) && flag) {
      return Condition.IF_ABSENT;
    }
    if (absent == null
        && version instanceof Json.Numeral(var literal)
        && literal.matches("\\d{1,18}")) {
      return Condition.ifVersion(Long.parseLong(literal));
    }
    throw new MalformedException(
        "the condition must be either \"if_absent\":true or \"if_version\":N");
  }
}
