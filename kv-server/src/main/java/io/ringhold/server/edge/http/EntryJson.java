package io.ringhold.server.edge.http;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import io.ringhold.server.request.UserEntry;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Renders key-value entries as JSON. Sent back in a batch, key and value store the same bytes.
final class EntryJson {
  private EntryJson() {}

  /// Renders the result of a read as JSON, which is `null` for a key that does not exist.
  static Object of(UserEntry.Found found) {
    return found.entry() instanceof UserEntry entry ? of(entry, false) : JsonText.of(null);
  }

  static Map<String, Object> of(UserEntry entry, boolean keysOnly) {
    Map<String, Object> json = new LinkedHashMap<>();
    put(json, "key", entry.key());
    if (!keysOnly) {
      putValue(json, "value", entry.value());
      if (!entry.siblings().isEmpty()) {
        json.put("siblings", values(entry.siblings()));
      }
    }
    json.put("version", entry.version());
    if (entry.expiresAtMs() != 0) {
      json.put("expires_at_ms", entry.expiresAtMs());
    }
    if (entry.leased()) {
      json.put("leased", true);
    }
    return json;
  }

  static List<Map<String, Object>> values(List<Bytes> values) {
    return values.stream()
        .map(value -> {
          Map<String, Object> json = new LinkedHashMap<>();
          putValue(json, "value", value);
          return json;
        })
        .toList();
  }

  static void putValue(Map<String, Object> json, String name, Bytes value) {
    document(value)
        .filter(whole -> whole.bytes().equals(value) && whole.toString().lines().count() == 1)
        .ifPresentOrElse(whole -> json.put(name, whole), () -> put(json, name, value));
  }

  /// Returns the value as JSON if it is an object or an array, and otherwise empty.
  static Optional<JsonText> document(Bytes value) {
    return value.length() > 0 && (value.at(0) == '{' || value.at(0) == '[')
        ? JsonText.tryParse(value)
        : Optional.empty();
  }

  static void put(Map<String, Object> json, String name, Bytes bytes) {
    // As an escape, a control character would take six bytes.
    if (bytes.text() instanceof String text
        && text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t')) {
      json.put(name, text);
    } else {
      json.put(name + "_base64", Base64.getEncoder().encodeToString(bytes.array()));
    }
  }
}
