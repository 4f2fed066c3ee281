package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.json.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses an entry of an etcd or Consul export, with its names in lower case. Keys that a lease or
/// a session holds are left out, because nobody would ever release them here.
final class EtcdConsulParser {
  private static final List<String> OF_CONSUL =
      List.of(
          "key",
          "flags",
          "value",
          "namespace",
          "partition",
          "session",
          "lockindex",
          "createindex",
          "modifyindex");

  private EtcdConsulParser() {}

  static boolean isOfEtcd(Json.Struct entry) {
    return isEmptyAnswer(entry) || (entry.get("key") != null && entry.get("mod_revision") != null);
  }

  private static boolean isEmptyAnswer(Json.Struct entry) {
    return entry.members().size() == 1
        && entry.get("header") instanceof Json.Struct header
        && header.get("cluster_id") != null;
  }

  static List<Parsed> etcd(Json.Struct entry, Notices notices) throws MalformedException {
    notices.add("read as an export of etcd, whose keys and values are in base64");
    if (isEmptyAnswer(entry)) {
      return List.of();
    }
    if (!isOfEtcd(entry)) {
      throw new MalformedException(
          "it lacks \"key\" or \"mod_revision\", which each entry of etcd has");
    }
    if (isSet(entry.get("lease"))) {
      notices.countLeased();
      return List.of();
    }
    if (entry.get("value") == null) {
      notices.add("keys without a value get an empty one; was the file written with --keys-only?");
    }
    return List.of(new Parsed(RecordForm.decoded(entry.get("key"), "key"), value(entry), null));
  }

  static boolean isOfConsul(Json.Struct entry) {
    return entry.get("flags") instanceof Json.Numeral
        && entry.get("value") != null
        && OF_CONSUL.containsAll(entry.members().keySet());
  }

  static List<Parsed> consul(Json.Struct entry, Notices notices) throws MalformedException {
    notices.add("read as an export of Consul, whose values are in base64");
    if (!isOfConsul(entry)) {
      throw new MalformedException(
          "an entry of Consul has key, flags and value, and this one has "
              + Names.list(entry.members().keySet()));
    }
    if (isSet(entry.get("session"))) {
      notices.countLeased();
      return List.of();
    }
    if (isSet(entry.get("flags"))) {
      notices.add(
          "some keys have flags, which are dropped; if they are locks, delete them with kv del");
    }
    return List.of(new Parsed(RecordForm.key(entry), value(entry), null));
  }

  private static boolean isSet(@Nullable Json member) {
    return member != null && !List.of("0", "\"0\"", "\"\"", "null").contains(member.toString());
  }

  private static byte[] value(Json.Struct entry) throws MalformedException {
    Json value = entry.get("value");
    return value == null || value instanceof Json.Null
        ? new byte[0]
        : RecordForm.decoded(value, "value");
  }
}
