package io.ringhold.sql;

import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A typed SQL value. [SortKey] defines its order.
public sealed interface Value {

  record Null() implements Value {}

  /// A boolean, which counts as the number 1 or 0.
  record Bool(boolean value) implements Value {}

  record Int(long value) implements Value {}

  /// A number that is not an [Int], kept as its JSON text so that a copy has the same digits.
  record Decimal(String text) implements Value {
    public Decimal {
      try {
        var _ = new BigDecimal(text);
      } catch (NumberFormatException _) {
        throw Arithmetic.tooLong();
      }
    }
  }

  /// A string of bytes, which need not be UTF-8.
  record Text(Bytes bytes) implements Value {}

  /// A JSON object or array, which compares by its value, however it is written.
  record Json(JsonText json) implements Value {}

  static Value of(boolean value) {
    return new Bool(value);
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
      return digits.equals("-0") ? new Decimal(digits) : new Int(Long.parseLong(digits));
    } catch (NumberFormatException _) {
      return new Decimal(digits);
    }
  }

  /// Returns a key as an integer (`Keys.ofLong`) if it is eight bytes and not UTF-8, else as text.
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

  /// Returns a text's raw bytes, the JSON form of any other value, or no bytes for NULL.
  default Bytes bytes() {
    return switch (this) {
      case Null _ -> Bytes.EMPTY;
      case Text(var bytes) -> bytes;
      case Decimal(var text) -> Bytes.utf8(text);
      case Bool _, Int _, Json _ -> json().bytes();
    };
  }

  /// Returns the value as JSON. Bytes that are not UTF-8 become `{"base64": "..."}`.
  default JsonText json() {
    return switch (this) {
      case Null _ -> JsonText.of(null);
      case Bool(var value) -> JsonText.of(value);
      case Int(var value) -> JsonText.of(value);
      case Decimal _ -> JsonText.parse(bytes());
      case Json(var json) -> json;
      case Text(var bytes) ->
          bytes.text() instanceof String text
              ? JsonText.of(text)
              : JsonText.of(Map.of("base64", Base64.getEncoder().encodeToString(bytes.array())));
    };
  }

  /// Returns the value as a number, with 1 or 0 for a boolean, or null if it is not numeric.
  default @Nullable BigDecimal number() {
    return switch (this) {
      case Bool(var value) -> value ? BigDecimal.ONE : BigDecimal.ZERO;
      case Int(var value) -> BigDecimal.valueOf(value);
      case Decimal(var text) -> new BigDecimal(text);
      case Null _, Text _, Json _ -> null;
    };
  }

  default boolean isNumber() {
    return this instanceof Bool || this instanceof Int || this instanceof Decimal;
  }

  default boolean isTrue() {
    return number() instanceof BigDecimal number && number.signum() != 0;
  }

  static int compare(Value one, Value other) {
    return SortKey.of(one).compareTo(SortKey.of(other));
  }
}
