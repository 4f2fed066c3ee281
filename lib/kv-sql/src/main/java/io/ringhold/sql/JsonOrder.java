package io.ringhold.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.ringhold.bytes.Bytes;
import io.ringhold.json.JsonText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// Encodes a JSON value as bytes that compare as the value does. Spaces, escapes, the order of
/// members and the spelling of numbers make no difference. Arrays compare element by element, and
/// objects member by member in the order of their names.
final class JsonOrder {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .recyclerPool(JsonRecyclerPools.newBoundedPool(16))
          .build();

  // The first byte of an encoding. END is the lowest, so a prefix sorts before what continues it.
  private static final int END = 0;
  private static final int NULL = 1;
  private static final int FALSE = 2;
  private static final int TRUE = 3;
  private static final int NEGATIVE = 4;
  private static final int ZERO = 5;
  private static final int POSITIVE = 6;
  private static final int STRING = 7;
  private static final int ARRAY = 8;
  private static final int OBJECT = 9;

  /// Exponents below this take one byte, so that an array of small numbers stays short.
  private static final int LONG_EXPONENT = 100;

  private JsonOrder() {}

  static Bytes encode(JsonText json) {
    try (JsonParser parser = FACTORY.createParser(json.bytes().array())) {
      parser.nextToken();
      return Bytes.wrap(encode(parser));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] encode(JsonParser parser) throws IOException {
    var out = new ByteArrayOutputStream();
    write(parser, out);
    return out.toByteArray();
  }

  private static void write(JsonParser parser, ByteArrayOutputStream out) throws IOException {
    switch (parser.currentToken()) {
      case VALUE_NULL -> out.write(NULL);
      case VALUE_FALSE -> out.write(FALSE);
      case VALUE_TRUE -> out.write(TRUE);
      case VALUE_STRING -> writeString(parser.getText(), out);
      case START_ARRAY -> {
        out.write(ARRAY);
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          write(parser, out);
        }
        out.write(END);
      }
      case START_OBJECT -> writeObject(parser, out);
      default -> writeNumber(new BigDecimal(new Value.Decimal(parser.getText()).text()), out);
    }
  }

  /// Of two members with one name the last counts, as it does when a statement reads that member.
  private static void writeObject(JsonParser parser, ByteArrayOutputStream out) throws IOException {
    Map<String, byte[]> members = new TreeMap<>();
    while (parser.nextValue() != JsonToken.END_OBJECT) {
      members.put(parser.currentName(), encode(parser));
    }
    out.write(OBJECT);
    members.forEach((name, value) -> {
      writeString(name, out);
      out.writeBytes(value);
    });
    out.write(END);
  }

  /// Adds 1 to each byte, so that none is END. UTF-8 has no byte that would overflow.
  private static void writeString(String text, ByteArrayOutputStream out) {
    out.write(STRING);
    for (byte next : text.getBytes(UTF_8)) {
      out.write(next + 1);
    }
    out.write(END);
  }

  private static void writeNumber(BigDecimal number, ByteArrayOutputStream out) {
    int sign = number.signum();
    out.write(sign == 0 ? ZERO : sign < 0 ? NEGATIVE : POSITIVE);
    if (sign != 0) {
      for (byte next : magnitude(number)) {
        out.write(sign < 0 ? ~next : next);
      }
    }
  }

  /// Returns the exponent of a number, and then its digits without the zeros at their end.
  private static byte[] magnitude(BigDecimal number) {
    var out = new ByteArrayOutputStream();
    long exponent = (long) number.precision() - number.scale();
    out.write(LONG_EXPONENT + Math.clamp(exponent, -LONG_EXPONENT, LONG_EXPONENT));
    if (Math.abs(exponent) >= LONG_EXPONENT) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(exponent).array());
    }
    byte[] digits = number.unscaledValue().abs().toString().getBytes(UTF_8);
    int length = digits.length;
    while (digits[length - 1] == '0') {
      length--;
    }
    out.write(digits, 0, length);
    out.write(END);
    return out.toByteArray();
  }
}
