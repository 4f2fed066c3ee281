package io.ringhold.tooling.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.ringhold.tooling.json.Json.Array;
import io.ringhold.tooling.json.Json.Flag;
import io.ringhold.tooling.json.Json.Null;
import io.ringhold.tooling.json.Json.Numeral;
import io.ringhold.tooling.json.Json.Struct;
import io.ringhold.tooling.json.Json.SyntaxException;
import io.ringhold.tooling.json.Json.Text;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;

/// Parses and serializes [Json] with Jackson. Refuses to read what RFC 8259 leaves open: duplicate
/// names and halves of surrogate pairs.
final class JsonText {
  static final JsonFactory STRICT =
      new JsonFactoryBuilder()
          // A literal is only copied, never computed with, so a long one costs no more than a
          // string.
          .streamReadConstraints(StreamReadConstraints.builder().maxNumberLength(1 << 20).build())
          // Stored values are canonical text, so its bytes must never change.
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          // No limit, because a value of the greatest readable depth is printed inside a record.
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .build();

  private JsonText() {}

  static String write(Json value) {
    var text = new StringWriter();
    try (JsonGenerator to = STRICT.createGenerator(text)) {
      write(value, to);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  private static void write(Json value, JsonGenerator to) throws IOException {
    switch (value) {
      case Text(var text) -> to.writeString(text);
      case Numeral(var literal) -> to.writeNumber(literal);
      case Flag(var flag) -> to.writeBoolean(flag);
      case Null() -> to.writeNull();
      case Array(var elements) -> {
        to.writeStartArray();
        for (Json element : elements) {
          write(element, to);
        }
        to.writeEndArray();
      }
      case Struct(var members) -> {
        to.writeStartObject();
        for (var member : members.entrySet()) {
          to.writeFieldName(member.getKey());
          write(member.getValue(), to);
        }
        to.writeEndObject();
      }
    }
  }

  static Json read(String text) throws SyntaxException {
    try (JsonParser parser = STRICT.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new SyntaxException("there is nothing in it");
      }
      Json value = value(parser);
      if (parser.nextToken() != null) {
        throw new SyntaxException(
            "more follows behind the value, at column "
                + parser.currentTokenLocation().getColumnNr());
      }
      return value;
    } catch (JsonProcessingException e) {
      throw new SyntaxException(reason(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e); // a String cannot fail to be read
    }
  }

  /// Returns a parse error's message without Jackson's advice on its own classes.
  static String reason(JsonProcessingException e) {
    String what =
        e.getOriginalMessage()
            .lines()
            .findFirst()
            .orElse("not readable")
            .replaceFirst(
                " \\((start marker at|for \\w+ starting at|not recognized as one|consider enabling) .*",
                "")
            .replaceFirst(
                "^Non-standard token ('.*?').*",
                "$1 is not a number in JSON; write null or a string")
            .replaceFirst("^Unexpected end-of-input.*", "it ends in the middle of a value")
            .replaceFirst(
                "^Unexpected character .*0xfeff.*", "a byte order mark is in the middle of it")
            .replaceFirst(
                "^Unexpected character \\(('[]}]').*(start field name|expected a (valid )?value).*",
                "before $1 is a comma too many, or a value is missing")
            .replaceFirst(": enable `.*|, from `.*`", "");
    return e.getLocation() == null ? what : what + ", at column " + e.getLocation().getColumnNr();
  }

  static Json value(JsonParser parser) throws IOException, SyntaxException {
    JsonToken token = parser.currentToken();
    return switch (token) {
      case START_OBJECT -> objectOf(parser);
      case START_ARRAY -> arrayOf(parser);
      case VALUE_STRING -> new Text(wellFormed(parser.getText()));
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Numeral(parser.getText());
      case VALUE_TRUE -> new Flag(true);
      case VALUE_FALSE -> new Flag(false);
      case VALUE_NULL -> new Null();
      case NOT_AVAILABLE, END_OBJECT, END_ARRAY, FIELD_NAME, VALUE_EMBEDDED_OBJECT ->
          throw new IllegalStateException("at " + token);
    };
  }

  private static Struct objectOf(JsonParser parser) throws IOException, SyntaxException {
    Struct object = Json.sorted();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String name = wellFormed(parser.currentName());
      parser.nextToken();
      add(object, name, value(parser));
    }
    return object;
  }

  /// Adds a member, and throws on a duplicate name. Jackson's own check is not used, because it
  /// would keep all names of a streamed object in memory.
  static void add(Struct object, String name, Json value) throws SyntaxException {
    if (object.members().put(name, value) != null) {
      throw new SyntaxException("an object has the name " + new Text(name) + " twice");
    }
  }

  private static Array arrayOf(JsonParser parser) throws IOException, SyntaxException {
    var elements = new ArrayList<Json>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(parser));
    }
    return new Array(elements);
  }

  /// Returns the text, or throws if it has half a surrogate pair, which has no UTF-8 form.
  static String wellFormed(String text) throws SyntaxException {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else if (Character.isSurrogate(c)) {
        throw new SyntaxException(
            "the string has half of a surrogate pair, \\u%04x, which no text can have"
                .formatted((int) c));
      }
    }
    return text;
  }

  /// Compares strings in the order of their UTF-8 bytes. [String#compareTo] differs: it puts U+E000
  /// after U+10000.
  static int byCodePoint(String left, String right) {
    int shared = Math.min(left.length(), right.length());
    for (int i = 0; i < shared; i++) {
      char l = left.charAt(i);
      char r = right.charAt(i);
      if (l != r) {
        boolean same = Character.isSurrogate(l) == Character.isSurrogate(r);
        return same ? Character.compare(l, r) : Character.isSurrogate(l) ? 1 : -1;
      }
    }
    return Integer.compare(left.length(), right.length());
  }
}
