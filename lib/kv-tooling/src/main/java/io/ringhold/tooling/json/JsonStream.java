package io.ringhold.tooling.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;

/// Pull parser for JSON that may not fit into memory. The caller steps into the outer arrays and
/// objects, and takes whole values from them. Several values may follow each other.
public final class JsonStream {
  /// Where a step has arrived.
  public enum At {
    OBJECT,
    ARRAY,
    SCALAR,
    /// Of the array, the object or the text.
    END
  }

  private interface Step<T> {
    T take() throws IOException, Json.SyntaxException;
  }

  /// The names of a map never come again, so a table of them would only grow.
  private static final JsonFactory FACTORY =
      JsonText.STRICT.rebuild().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  private final JsonParser parser;

  public JsonStream(Reader text) {
    try {
      parser = FACTORY.createParser(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Goes to the next value. From an array or object that was not taken, that is its first one.
  public At next() throws Json.SyntaxException {
    return checked(() -> {
      JsonToken token = parser.nextValue();
      if (token == null || token.isStructEnd()) {
        return At.END;
      }
      return token.isScalarValue()
          ? At.SCALAR
          : token == JsonToken.START_ARRAY ? At.ARRAY : At.OBJECT;
    });
  }

  /// Of the member that [#next] has arrived at.
  public String name() throws Json.SyntaxException {
    return checked(() -> JsonText.wellFormed(parser.currentName()));
  }

  /// Takes the value that [#next] has arrived at.
  public Json value() throws Json.SyntaxException {
    return checked(() -> JsonText.value(parser));
  }

  /// Takes the member that [#next] has arrived at.
  public void addTo(Json.Struct object) throws Json.SyntaxException {
    JsonText.add(object, name(), value());
  }

  public long line() {
    return parser.currentLocation().getLineNr();
  }

  public long charactersRead() {
    return parser.currentLocation().getCharOffset();
  }

  private static <T> T checked(Step<T> step) throws Json.SyntaxException {
    try {
      return step.take();
    } catch (JsonProcessingException e) {
      throw new Json.SyntaxException(JsonText.reason(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
