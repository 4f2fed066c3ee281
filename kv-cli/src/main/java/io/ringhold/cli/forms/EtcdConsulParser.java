package io.ringhold.cli.forms;

import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.records.RecordForm.Parsed;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses an entry of an etcd or Consul export, with its names in lower case.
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

  /// How many keys without a value an export of etcd may begin with.
  private static final int HELD_BACK_MAX = 1_000;

  private final LossOptions losses;
  private final Notices notices;

  /// etcd leaves out an empty value, and with `--keys-only` all values. So keys are held back until
  /// the first value shows that they are really empty.
  private final List<Parsed> heldBack = new ArrayList<>();

  private boolean hasSeenValue;

  EtcdConsulParser(LossOptions losses, Notices notices) {
    this.losses = losses;
    this.notices = notices;
  }

  static boolean isOfEtcd(Json.Struct entry) {
    return isEmptyAnswer(entry) || (entry.get("key") != null && entry.get("mod_revision") != null);
  }

  private static boolean isEmptyAnswer(Json.Struct entry) {
    return entry.members().size() == 1
        && entry.get("header") instanceof Json.Struct header
        && header.get("cluster_id") != null;
  }

  List<Parsed> etcd(Json.Struct entry) throws MalformedException {
    notices.add("read as an export of etcd, whose keys and values are in base64");
    if (isEmptyAnswer(entry)) {
      return List.of();
    }
    if (!isOfEtcd(entry)) {
      throw new MalformedException(
          "it lacks \"key\" or \"mod_revision\", which each entry of etcd has");
    }
    byte[] key = RecordForm.decoded(entry.get("key"), "key");
    hasSeenValue |= entry.get("value") != null;
    if (isSet(entry.get("lease"))) {
      losses.leaveOutLeased(key, notices);
    } else {
      heldBack.add(new Parsed(key, value(entry), null));
    }
    if (hasSeenValue || losses.allowsEmptyValues()) {
      List<Parsed> records = List.copyOf(heldBack);
      heldBack.clear();
      return records;
    }
    if (heldBack.size() > HELD_BACK_MAX) {
      requireNoneHeldBack();
    }
    return List.of();
  }

  void requireNoneHeldBack() throws MalformedException {
    if (!heldBack.isEmpty()) {
      throw new MalformedException(
          "no key up to here has a value, as with etcdctl --keys-only; export the values too, or give --empty-values to store empty ones");
    }
  }

  static boolean isOfConsul(Json.Struct entry) {
    return entry.get("flags") instanceof Json.Numeral
        && entry.get("value") != null
        && OF_CONSUL.containsAll(entry.members().keySet());
  }

  List<Parsed> consul(Json.Struct entry) throws MalformedException {
    notices.add("read as an export of Consul, whose values are in base64");
    if (!isOfConsul(entry)) {
      throw new MalformedException(
          "an entry of Consul has key, flags and value, and this one has "
              + Names.list(entry.members().keySet()));
    }
    byte[] key = RecordForm.key(entry);
    if (isSet(entry.get("session"))) {
      losses.leaveOutLeased(key, notices);
      return List.of();
    }
    if (isSet(entry.get("flags")) && !losses.drops("flags")) {
      throw new MalformedException(
          "the key %s has flags, which cannot be stored; remove it if it is a lock, and give --drop flags to store the other values without theirs"
              .formatted(Names.quoted(Utf8.visible(key))));
    }
    return List.of(new Parsed(key, value(entry), null));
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
