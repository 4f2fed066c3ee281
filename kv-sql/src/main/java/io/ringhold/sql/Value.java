package io.ringhold.sql;

import io.ringhold.json.JsonText;
import io.ringhold.storage.Bytes;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What an expression gives. Values are sorted like this: NULL, then numbers, then texts by their
/// bytes.
public sealed interface Value {

  record Null() implements Value {}

  /// Counts as the number 1 or 0.
  record Bool(boolean value) implements Value {}

  record Int(long value) implements Value {}

  record Real(double value) implements Value {}

  /// The bytes need not be UTF-8.
  record Text(Bytes bytes) implements Value {}

  /// An object or an array. Counts as its text.
  record Json(JsonText json) implements Value {}

  static Value of(boolean value) {
    return new Bool(value);
  }

  static Value of(double value) {
    return Double.isFinite(value) ? new Real(value) : new Null();
  }

  static Value of(String text) {
    return new Text(Bytes.utf8(text));
  }

  static Value of(JsonText json) {
    return switch (json.kind()) {
      case NULL -> new Null();
      case BOOLEAN -> of(json.toString().equals("true"));
      case NUMBER -> ofNumber(json.toString());
      case STRING -> of(json.string());
      case OBJECT, ARRAY -> new Json(json);
    };
  }

  static Value ofNumber(String digits) {
    try {
      return new Int(Long.parseLong(digits));
    } catch (NumberFormatException _) {
      return of(Double.parseDouble(digits));
    }
  }

  /// A key of eight bytes that are not UTF-8 is an integer, as the client's `Keys.ofLong` writes
  /// it.
  static Value ofKey(Bytes key) {
    return key.length() == Long.BYTES && key.text() == null
        ? new Int(ByteBuffer.wrap(key.array()).getLong() ^ Long.MIN_VALUE)
        : new Text(key);
  }

  default Bytes asKey() {
    return this instanceof Int(var number)
        ? Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array())
        : bytes();
  }

  /// The value as text; empty for NULL.
  default Bytes bytes() {
    return switch (this) {
      case Null _ -> Bytes.EMPTY;
      case Text(var bytes) -> bytes;
      case Bool _, Int _, Real _, Json _ -> json().bytes();
    };
  }

  /// Bytes that are not UTF-8 become `{"base64": "..."}`.
  default JsonText json() {
    return switch (this) {
      case Null _ -> JsonText.of(null);
      case Bool(var value) -> JsonText.of(value);
      case Int(var value) -> JsonText.of(value);
      case Real(var value) -> JsonText.of(value);
      case Json(var json) -> json;
      case Text(var bytes) ->
          bytes.text() instanceof String text
              ? JsonText.of(text)
              : JsonText.of(Map.of("base64", Base64.getEncoder().encodeToString(bytes.array())));
    };
  }

  /// A Long or a Double; null if the value is not a number.
  default @Nullable Number number() {
    return switch (this) {
      case Bool(var value) -> value ? 1L : 0L;
      case Int(var value) -> value;
      case Real(var value) -> value;
      case Null _, Text _, Json _ -> null;
    };
  }

  default boolean isTrue() {
    return number() instanceof Number number && number.doubleValue() != 0;
  }

  static int compare(Value one, Value other) {
    if (one instanceof Null || other instanceof Null) {
      return Boolean.compare(other instanceof Null, one instanceof Null);
    }
    Number a = one.number();
    Number b = other.number();
    if (a == null && b == null) {
      return one.bytes().compareTo(other.bytes());
    }
    if (a == null || b == null) {
      return a == null ? 1 : -1;
    }
    return a instanceof Long x && b instanceof Long y
        ? Long.compare(x, y)
        : exact(a).compareTo(exact(b));
  }

  private static BigDecimal exact(Number number) {
    return number instanceof Long whole
        ? BigDecimal.valueOf(whole)
        : new BigDecimal(number.doubleValue());
  }
}
