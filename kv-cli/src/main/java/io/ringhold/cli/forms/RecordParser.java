package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.client.Keys;
import io.ringhold.tooling.json.Json;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Parses a [RecordForm] for `kv load`, also with the members that `get`, `scan`, `watch`, `SELECT
/// *` and the HTTP API add to it.
final class RecordParser {
  private static final List<String> OF_GET = List.of("found", "receipt", "context");
  private static final List<String> OF_WATCH =
      List.of("deleted", "written_at_ms", "old_value", "old_value_base64", "old_value_unknown");

  private RecordParser() {}

  static boolean fits(Json.Struct object) {
    return isPosition(object)
        || isLeased(object)
        || isOfGet(object)
        || RecordForm.MEMBERS.containsAll(bare(object).members().keySet());
  }

  static List<Parsed> parse(Json.Struct object, Instant now) throws MalformedException {
    if (isPosition(object)
        || (isOfGet(object) && new Json.Flag(false).equals(object.get("found")))) {
      return List.of();
    }
    if (isOfWatch(object) && new Json.Flag(true).equals(object.get("deleted"))) {
      throw new MalformedException(
          "it is a deletion, and load deletes nothing; use kv export to copy what exists");
    }
    Json.Struct record = bare(object);
    if (object.get("version") != null && object.get("expires_at") != null) {
      restoreBytesOfSql(record);
    }
    var records = new ArrayList<Parsed>();
    Json further = isOfGet(object) ? record.members().remove("values") : null;
    if (further == null) {
      records.add(RecordForm.parse(record, now));
      further = object.get("siblings");
    }
    if (further instanceof Json.Array(var values)) {
      for (Json value : values) {
        Json.Struct sibling = value instanceof Json.Struct struct ? struct : Json.object();
        records.add(new Parsed(RecordForm.key(record), RecordForm.value(sibling), null));
      }
    }
    return List.copyOf(records);
  }

  /// Returns a copy without the fields that `kv get`, `scan` and `watch` add, such as `version`.
  /// Fields such as `context` are removed only if the object looks like those commands' output.
  private static Json.Struct bare(Json.Struct object) {
    var members = new LinkedHashMap<>(object.members());
    if (isOfGet(object)) {
      OF_GET.forEach(members::remove);
    }
    if (isOfWatch(object)) {
      OF_WATCH.forEach(members::remove);
    }
    if (object.get("version") instanceof Json.Numeral(var literal) && !literal.contains(".")) {
      members.remove("version");
      if (object.get("siblings") instanceof Json.Array) {
        members.remove("siblings");
      }
    }
    members.remove("expires_at", new Json.Null());
    return new Json.Struct(members);
  }

  /// Undoes how `SELECT *` writes bytes: as `{"base64":...}`, or an 8-byte key as an integer.
  private static void restoreBytesOfSql(Json.Struct record) {
    for (String name : List.of("key", "value")) {
      if (record.get(name) instanceof Json.Struct(var members)
          && members.size() == 1
          && members.get("base64") instanceof Json base64) {
        record.with(name + "_base64", base64).members().remove(name);
      }
    }
    if (record.get("key") instanceof Json.Numeral(var literal)
        && literal.matches("-?\\d{1,19}")
        && new BigInteger(literal).bitLength() < Long.SIZE) {
      record.members().remove("key");
      RecordForm.with(record, "key", Keys.ofLong(Long.parseLong(literal)));
    }
  }

  /// Whether a record belongs to a lease.
  static boolean isLeased(Json.Struct object) {
    return new Json.Flag(true).equals(object.get("leased")) && object.get("version") != null;
  }

  private static boolean isOfGet(Json.Struct object) {
    return object.get("found") instanceof Json.Flag
        && (object.get("receipt") != null || object.get("context") != null);
  }

  static boolean isOfWatch(Json.Struct object) {
    return object.get("deleted") instanceof Json.Flag && object.get("written_at_ms") != null;
  }

  private static boolean isPosition(Json.Struct object) {
    return object.members().size() == 1 && object.get("position") instanceof Json.Text;
  }
}
