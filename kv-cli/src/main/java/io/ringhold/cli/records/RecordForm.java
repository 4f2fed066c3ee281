package io.ringhold.cli.records;

import io.ringhold.client.Condition;
import io.ringhold.client.Operation;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A key and its value as one JSON object: the form of the lines that `load` reads and `export`
/// writes.
///
/// ```
/// {"key":"pkg/vim","value":{"Section":"editors"}}   the value is the canonical JSON text {"Section":"editors"}
/// {"key":"greeting","value":"hello"}                the value is the five bytes hello
/// {"key_base64":"/w==","value_base64":"AAE="}       bytes that are no UTF-8
/// ```
///
/// Reading back what was written gives the same bytes. So a value is written as JSON only if it
/// *is* canonical JSON text (see [Json]) of an object, array, number, `true`, `false` or `null`;
/// all other UTF-8 is a string.
public final class RecordForm {
  /// The member names that a record may have. `expires_at` is SQL's name for `expires_at_ms`.
  public static final List<String> MEMBERS =
      List.of(
          "key",
          "key_base64",
          "value",
          "value_base64",
          "expires_at_ms",
          "expires_at",
          "ttl",
          "ttl_ms");

  /// The last line of a failed export. Its open quote makes it invalid as JSON and as CSV.
  public static final String INCOMPLETE = "\"INCOMPLETE: kv export --snapshot failed here";

  /// The lowest accepted expiry, in 1973. A lower one is probably in seconds, so it is refused.
  private static final long EXPIRY_MS_MIN = 100_000_000_000L;

  /// What `TTL` and `PTTL` of Redis answer for a key that never expires.
  private static final Json TTL_NONE = new Json.Numeral("-1");

  /// What `TTL` and `PTTL` of Redis answer for a key that does not exist.
  private static final Json TTL_GONE = new Json.Numeral("-2");

  /// @param expiresAt null = never
  @SuppressWarnings("ArrayRecordComponent") // carried, never compared
  public record Parsed(byte[] key, byte[] value, @Nullable Instant expiresAt) {
    public boolean hasExpired(Instant now) {
      return expiresAt != null && !expiresAt.isAfter(now);
    }

    /// Converts the record to a put. If it expires, its TTL is at least 1 ms, as 0 means no expiry.
    public Operation.Put put(Instant now) {
      Duration ttl =
          expiresAt == null
              ? Duration.ZERO
              : Duration.ofMillis(Math.max(1, expiresAt.toEpochMilli() - now.toEpochMilli()));
      return new Operation.Put(key, value, Condition.NONE, ttl);
    }
  }

  private RecordForm() {}

  /// Whether these lower-case column names describe plain records: there is a value column, and
  /// each name is `version` or in [#MEMBERS], and appears once.
  public static boolean isHeader(List<String> names) {
    return hasValue(names) && hasOnlyOurs(names);
  }

  public static boolean hasValue(List<String> names) {
    return names.contains("value") || names.contains("value_base64");
  }

  public static boolean hasOnlyOurs(List<String> names) {
    return Set.copyOf(names).size() == names.size()
        && names.stream().allMatch(name -> MEMBERS.contains(name) || name.equals("version"));
  }

  /// @param now the time from which a relative `ttl` or `ttl_ms` in the record counts
  public static Parsed parse(Json.Struct record, Instant now) throws MalformedException {
    refuseOthers(record, MEMBERS.toArray(String[]::new));
    return new Parsed(key(record), value(record), expiry(record, now));
  }

  public static void refuseOthers(Json.Struct struct, String... known) throws MalformedException {
    for (String name : struct.members().keySet()) {
      if (!List.of(known).contains(name)) {
        throw new MalformedException(
            "unknown member \"" + name + "\" (known: " + String.join(", ", known) + ")");
      }
    }
  }

  public static @Nullable Instant expiry(Json.Struct record, Instant now)
      throws MalformedException {
    List<String> given =
        Stream.of("expires_at_ms", "expires_at", "ttl", "ttl_ms")
            .filter(record.members()::containsKey)
            .toList();
    if (given.isEmpty()) {
      return null;
    }
    if (given.size() > 1) {
      throw new MalformedException("it may have only one of " + String.join(" and ", given));
    }
    String name = given.getFirst();
    if (name.startsWith("ttl") && TTL_NONE.equals(record.get(name))) {
      return null;
    }
    if (name.startsWith("ttl") && TTL_GONE.equals(record.get(name))) {
      return Instant.EPOCH;
    }
    if (!(record.get(name) instanceof Json.Numeral(var literal))
        || !literal.matches("[1-9]\\d{0,14}")) {
      throw new MalformedException(
          "\"%s\" is not a whole number of 1 to 15 digits above 0; leave it out for a value that never expires"
              .formatted(name));
    }
    long number = Long.parseLong(literal);
    if (name.startsWith("expires_at") && number < EXPIRY_MS_MIN) {
      throw new MalformedException(
          "\"%s\" is %d, which is before 1974; it counts milliseconds since 1970, not seconds"
              .formatted(name, number));
    }
    return switch (name) {
      case "ttl" -> now.plusSeconds(number);
      case "ttl_ms" -> now.plusMillis(number);
      default -> Instant.ofEpochMilli(number);
    };
  }

  public static byte[] key(Json.Struct record) throws MalformedException {
    byte[] key = bytes(record, "key");
    if (key.length == 0) {
      throw new MalformedException("the key is empty");
    }
    return key;
  }

  public static byte[] value(Json.Struct record) throws MalformedException {
    return bytes(record, "value");
  }

  /// Returns the bytes of the member `name`, or those of the member `name_base64`.
  public static byte[] bytes(Json.Struct record, String name) throws MalformedException {
    Json plain = record.get(name);
    Json base64 = record.get(name + "_base64");
    if ((plain == null) == (base64 == null)) {
      throw new MalformedException(
          "it must have either \"" + name + "\" or \"" + name + "_base64\"");
    }
    if (plain == null) {
      return decoded(base64, name + "_base64");
    }
    if (name.equals("key") && !(plain instanceof Json.Text || plain instanceof Json.Numeral)) {
      throw new MalformedException("\"key\" is not a string or a number");
    }
    return stored(plain);
  }

  public static byte[] stored(Json value) {
    return Utf8.bytes(value instanceof Json.Text(var text) ? text : value.toString());
  }

  public static byte[] decoded(@Nullable Json base64, String name) throws MalformedException {
    if (base64 instanceof Json.Text(var text)) {
      try {
        return Base64.getDecoder().decode(text);
      } catch (IllegalArgumentException e) {
        // The failure is reported below.
      }
    }
    throw new MalformedException("\"" + name + "\" is not base64 text");
  }

  /// Returns a JSON record with this key and value, to which the caller may add members.
  public static Json.Struct of(byte[] key, byte[] value) {
    return withValue(of(key), value);
  }

  public static Json.Struct of(byte[] key, byte[] value, @Nullable Instant expiresAt) {
    Json.Struct record = of(key, value);
    return expiresAt == null ? record : record.with("expires_at_ms", expiresAt.toEpochMilli());
  }

  public static Json.Struct withValue(Json.Struct record, byte[] value) {
    String text = Utf8.text(value);
    return text == null
        ? record.with("value_base64", Base64.getEncoder().encodeToString(value))
        : record.with("value", canonicalOrText(text));
  }

  public static Json.Struct of(byte[] key) {
    return with(Json.object(), "key", key);
  }

  /// Adds `bytes` to `json` as the text field `name`, or as `<name>_base64` if they are not UTF-8.
  public static Json.Struct with(Json.Struct json, String name, byte[] bytes) {
    String text = Utf8.text(bytes);
    return text == null
        ? json.with(name + "_base64", Base64.getEncoder().encodeToString(bytes))
        : json.with(name, text);
  }

  private static Json canonicalOrText(String text) {
    if (!text.isEmpty() && "{[-0123456789tfn".indexOf(text.charAt(0)) >= 0) {
      try {
        Json value = Json.parse(text);
        if (value.toString().equals(text)) {
          return value;
        }
      } catch (Json.SyntaxException e) {
        // then it is text
      }
    }
    return new Json.Text(text);
  }
}
