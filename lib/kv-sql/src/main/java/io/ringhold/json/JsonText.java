package io.ringhold.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import io.ringhold.bytes.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One JSON value, kept as its text. There is no tree: that of a value of 1 MiB could take 50 MiB.
public final class JsonText {
  private static final int DEPTH_MAX = 100;
  private static final int CHILDREN_MAX = 10_000;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .recyclerPool(JsonRecyclerPools.newBoundedPool(16))
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxNameLength(1_024)
                  .build())
          .build();

  public enum Kind {
    NULL,
    BOOLEAN,
    NUMBER,
    STRING,
    ARRAY,
    OBJECT
  }

  /// Thrown for JSON that is invalid or too large. The message omits the text, which may be secret.
  public static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidException(String message) {
      super(message, null, false, false);
    }
  }

  private final Bytes bytes;

  private JsonText(Bytes bytes) {
    this.bytes = bytes;
  }

  /// Wraps the bytes, or throws [InvalidException] unless they are exactly one JSON value.
  public static JsonText parse(Bytes bytes) {
    try (JsonParser parser = FACTORY.createParser(bytes.array())) {
      if (parser.nextToken() != null
          && parser.skipChildren().nextToken() == null
          && bytes.text() instanceof String text) {
        return new JsonText(Bytes.utf8(text.strip()));
      }
      throw new InvalidException(
          "the JSON must be exactly one value in UTF-8, not one on each line");
    } catch (JsonParseException e) {
      throw new InvalidException(
          "the JSON has an error near line %d, column %d. It needs double quotes, and allows no comment, no NaN, no text around it and no comma before a closing bracket"
              .formatted(e.getLocation().getLineNr(), e.getLocation().getColumnNr()));
    } catch (IOException _) {
      throw tooLarge();
    }
  }

  private static InvalidException tooLarge() {
    return new InvalidException(
        "the JSON is nested more than %d deep, or has a name of more than 1,024 bytes or a number of more than 1,000 digits"
            .formatted(DEPTH_MAX));
  }

  public static Optional<JsonText> tryParse(Bytes bytes) {
    try {
      return Optional.of(parse(bytes));
    } catch (InvalidException _) {
      return Optional.empty();
    }
  }

  /// Serializes null, a string, number, boolean or JsonText, or a list or map of these.
  public static JsonText of(@Nullable Object value) {
    var out = new ByteArrayOutputStream();
    try (JsonGenerator json = FACTORY.createGenerator(out)) {
      write(value, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new JsonText(Bytes.wrap(out.toByteArray()));
  }

  /// Returns the object with these members, or throws [InvalidException] if that is beyond the
  /// limits of [#members]. A change must not store what the next change refuses to read.
  public static JsonText object(Map<String, JsonText> members) {
    if (members.size() > CHILDREN_MAX) {
      throw new InvalidException(
          "the change would give a JSON object more than %d members. Remove some, or write the whole value"
              .formatted(CHILDREN_MAX));
    }
    return parse(of(members).bytes());
  }

  private static void write(@Nullable Object value, JsonGenerator json) throws IOException {
    switch (value) {
      case JsonText text -> json.writeRawValue(text.toString());
      case List<?> elements -> {
        json.writeStartArray();
        for (Object element : elements) {
          write(element, json);
        }
        json.writeEndArray();
      }
      case Map<?, ?> members -> {
        json.writeStartObject();
        for (var member : members.entrySet()) {
          json.writeFieldName(String.valueOf(member.getKey()));
          write(member.getValue(), json);
        }
        json.writeEndObject();
      }
      case null, default -> json.writeObject(value);
    }
  }

  public Bytes bytes() {
    return bytes;
  }

  public Kind kind() {
    return switch (bytes.at(0)) {
      case 'n' -> Kind.NULL;
      case 't', 'f' -> Kind.BOOLEAN;
      case '"' -> Kind.STRING;
      case '[' -> Kind.ARRAY;
      case '{' -> Kind.OBJECT;
      default -> Kind.NUMBER;
    };
  }

  /// Returns the unescaped content of this value, which must be a JSON string.
  public String string() {
    try (JsonParser parser = FACTORY.createParser(bytes.array())) {
      return parser.nextTextValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns a new map of this object's members, which is empty if this is not an object.
  public Map<String, JsonText> members() {
    return membersOf(bytes);
  }

  /// Like [#members], but throws [InvalidException] if a name is repeated. In a request, keeping
  /// only the last of two members would ignore a part of what was asked.
  public Map<String, JsonText> distinctMembers() {
    return children(
        bytes,
        JsonToken.START_OBJECT,
        name -> {
          throw new InvalidException("the member '%.40s' is given twice".formatted(name));
        });
  }

  /// Returns the members of the JSON object in the bytes, or an empty map if they are no object.
  public static Map<String, JsonText> membersOf(Bytes bytes) {
    return children(bytes, JsonToken.START_OBJECT);
  }

  /// Returns the elements of this array, or an empty list if this is not an array.
  public List<JsonText> elements() {
    return List.copyOf(children(bytes, JsonToken.START_ARRAY).values());
  }

  /// The part at a JSON Pointer (RFC 6901), such as `/tags/0`.
  public Optional<JsonText> at(String pointer) {
    if (!pointer.isEmpty() && !pointer.startsWith("/")) {
      throw new InvalidException("a JSON Pointer begins with a slash, like /address/city");
    }
    JsonText found = this;
    for (var rest = JsonPointer.compile(pointer);
        found != null && !rest.matches();
        rest = rest.tail()) {
      found =
          children(
                  found.bytes,
                  found.kind() == Kind.ARRAY ? JsonToken.START_ARRAY : JsonToken.START_OBJECT)
              .get(rest.getMatchingProperty());
    }
    return Optional.ofNullable(found);
  }

  /// Returns an object's members by name, or an array's elements by index. The map is empty if the
  /// bytes are malformed or do not begin with the token `start`.
  private static Map<String, JsonText> children(Bytes bytes, JsonToken start) {
    return children(bytes, start, _ -> {});
  }

  private static Map<String, JsonText> children(
      Bytes bytes, JsonToken start, Consumer<String> onRepeatedName) {
    Map<String, JsonText> children = new LinkedHashMap<>();
    try (JsonParser parser = FACTORY.createParser(bytes.array())) {
      if (parser.nextToken() != start) {
        return children;
      }
      while (!parser.nextValue().isStructEnd()) {
        if (children.size() == CHILDREN_MAX) {
          throw new InvalidException(
              "a JSON object or array has more than %d entries, so it can only be read and written as a whole"
                  .formatted(CHILDREN_MAX));
        }
        String name =
            start == JsonToken.START_OBJECT
                ? parser.currentName()
                : Integer.toString(children.size());
        int from = (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren().finishToken();
        int to = (int) parser.currentLocation().getByteOffset();
        if (children.put(name, new JsonText(bytes.slice(from, to))) != null) {
          onRepeatedName.accept(name);
        }
      }
      return parser.nextToken() == null ? children : new LinkedHashMap<>();
    } catch (StreamConstraintsException _) {
      throw tooLarge();
    } catch (IOException _) {
      return new LinkedHashMap<>();
    }
  }

  @Override
  public String toString() {
    return new String(bytes.array(), UTF_8);
  }
}
