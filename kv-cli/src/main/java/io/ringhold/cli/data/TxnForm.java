package io.ringhold.cli.data;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Txn;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Parses a transaction in the JSON of the HTTP API, with its `checks`, `reads` and `writes`. Keys
/// and values are as in [RecordForm].
final class TxnForm {
  private static final List<String> PLACE = List.of("keyspace", "key", "key_base64");
  private static final List<String> CHECKS =
      List.of("if_version", "if_absent", "if_value", "if_value_base64", "if_held");

  /// The details that messages and results need to describe a check, a read or a write.
  ///
  /// @param verb `get`, `del`, or the member that a check or another write has
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  record Item(String verb, String keyspace, byte[] key) {}

  private interface Adder {
    Item add(Json.Struct object) throws MalformedException;
  }

  private final String defaultKeyspace;
  private Txn txn = new Txn();
  private final List<Item> checks;
  private final List<Item> reads;
  private final List<Item> writes;

  TxnForm(Json.Struct body, String defaultKeyspace) throws MalformedException {
    this.defaultKeyspace = defaultKeyspace;
    RecordForm.refuseOthers(body, "checks", "reads", "writes");
    checks = list(body, "checks", this::check);
    reads = list(body, "reads", this::read);
    writes = list(body, "writes", this::write);
    if (checks.isEmpty() && reads.isEmpty() && writes.isEmpty()) {
      throw new MalformedException("the transaction has no checks, reads or writes");
    }
  }

  Txn txn() {
    return txn;
  }

  List<Item> checks() {
    return checks;
  }

  List<Item> reads() {
    return reads;
  }

  List<Item> writes() {
    return writes;
  }

  private static List<Item> list(Json.Struct body, String name, Adder adder)
      throws MalformedException {
    List<Json> elements =
        switch (body.get(name)) {
          case null -> List.of();
          case Json.Array array -> array.elements();
          default -> throw new MalformedException("\"" + name + "\" is not an array");
        };
    List<Item> items = new ArrayList<>();
    for (Json element : elements) {
      try {
        if (!(element instanceof Json.Struct object)) {
          throw new MalformedException("it is not a JSON object");
        }
        items.add(adder.add(object));
      } catch (MalformedException e) {
        throw new MalformedException("%s[%d]: %s".formatted(name, items.size(), e.what()));
      }
    }
    return List.copyOf(items);
  }

  private Item check(Json.Struct check) throws MalformedException {
    if (check.members().containsKey("if_count")) {
      Item range = item("if_count", check, List.of("if_count", "end", "end_base64"));
      if (!(check.get("if_count") instanceof Json.Numeral(var count)
          && count.matches("\\d{1,9}"))) {
        throw new MalformedException("\"if_count\" is not a number of keys");
      }
      txn =
          txn.ifCount(
              range.keyspace(),
              range.key(),
              RecordForm.bytes(check, "end"),
              Integer.parseInt(count));
      return range;
    }
    List<String> given = CHECKS.stream().filter(check.members()::containsKey).toList();
    Item item = item(String.join("", given), check, CHECKS);
    txn =
        switch (given.size() == 1 ? given.getFirst() : "") {
          case "if_version" ->
              txn.ifVersion(item.keyspace(), item.key(), number(check, "if_version"));
          case "if_held" -> txn.ifHeld(item.keyspace(), item.key(), number(check, "if_held"));
          case "if_value", "if_value_base64" ->
              txn.ifValue(item.keyspace(), item.key(), RecordForm.bytes(check, "if_value"));
          case "if_absent" -> {
            if (!new Json.Flag(true).equals(check.get("if_absent"))) {
              throw new MalformedException("\"if_absent\" must be true");
            }
            yield txn.ifAbsent(item.keyspace(), item.key());
          }
          default ->
              throw new MalformedException(
                  "it must have exactly one of " + String.join(", ", CHECKS) + ", if_count");
        };
    return item;
  }

  private Item read(Json.Struct read) throws MalformedException {
    Item item = item("get", read, List.of());
    txn = txn.get(item.keyspace(), item.key());
    return item;
  }

  private Item write(Json.Struct write) throws MalformedException {
    if (write.members().size() == 1 && write.get("put") instanceof Json.Struct put) {
      refuseCondition(put);
      Item item = item("put", put, List.of("value", "value_base64", "ttl_ms"));
      txn = txn.put(item.keyspace(), item.key(), RecordForm.value(put), OperationForm.ttl(put));
      return item;
    }
    if (write.members().size() == 1 && write.get("delete") instanceof Json.Struct delete) {
      refuseCondition(delete);
      Item item = item("del", delete, List.of());
      txn = txn.delete(item.keyspace(), item.key());
      return item;
    }
    if (write.members().size() == 1 && write.get("increment") instanceof Json.Struct add) {
      refuseCondition(add);
      Item item = item("increment", add, List.of("by", "ttl_ms"));
      txn =
          txn.increment(
              item.keyspace(), item.key(), OperationForm.amount(add), OperationForm.ttl(add));
      return item;
    }
    if (write.members().size() == 1 && write.get("expire") instanceof Json.Struct expire) {
      refuseCondition(expire);
      Item item = item("expire", expire, List.of("ttl_ms"));
      txn = txn.setTtl(item.keyspace(), item.key(), OperationForm.requiredTtl(expire));
      return item;
    }
    if (write.members().size() == 1 && write.get("persist") instanceof Json.Struct persist) {
      refuseCondition(persist);
      Item item = item("persist", persist, List.of());
      txn = txn.setTtl(item.keyspace(), item.key(), Duration.ZERO);
      return item;
    }
    throw new MalformedException(
        "it must be {\"put\":{...}} or {\"delete\":{...}}, with all other members inside, or the same with increment, expire or persist");
  }

  private static void refuseCondition(Json.Struct write) throws MalformedException {
    if (CHECKS.stream().anyMatch(write.members()::containsKey)) {
      throw new MalformedException("a write has no condition; move it to \"checks\"");
    }
  }

  private Item item(String verb, Json.Struct object, List<String> others)
      throws MalformedException {
    RecordForm.refuseOthers(
        object, Stream.concat(PLACE.stream(), others.stream()).toArray(String[]::new));
    String keyspace =
        switch (object.get("keyspace")) {
          case null -> defaultKeyspace;
          case Json.Text(var name) when !name.isEmpty() -> name;
          default -> throw new MalformedException("\"keyspace\" is not a name");
        };
    return new Item(verb, keyspace, RecordForm.key(object));
  }

  private static long number(Json.Struct check, String name) throws MalformedException {
    if (check.get(name) instanceof Json.Numeral(var literal) && literal.matches("[1-9]\\d{0,17}")) {
      return Long.parseLong(literal);
    }
    throw new MalformedException("\"" + name + "\" is not a whole number above 0");
  }
}
