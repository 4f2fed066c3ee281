package io.ringhold.tooling.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// Pull parser for JSON that may not fit into memory. The caller steps into the outer arrays and
/// objects, and takes whole values from them. Several values may follow each other.
public final class JsonStream {
  /// The kind of value at which [JsonStream#next] has arrived.
  public enum At {
    OBJECT,
    ARRAY,
    SCALAR,
    /// The end of the current array or object, or of the whole text.
    END
  }

  private interface Step<T> {
    T take() throws IOException, Json.SyntaxException;
  }

  /// The parser factory. It keeps no table of names, because the keys of a large map never repeat.
  private static final JsonFactory FACTORY =
      JsonText.STRICT.rebuild().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES).build();

  /// More values were read than [JsonStream#allowValues] allows.
  public static final class TooManyValuesException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final class CountingParser extends JsonParserDelegate {
    CountingParser(JsonParser parser) {
      super(parser);
    }

    @Override
    public @Nullable JsonToken nextToken() throws IOException {
      return counted(super.nextToken());
    }

    @Override
    public @Nullable JsonToken nextValue() throws IOException {
      return counted(super.nextValue());
    }

    private @Nullable JsonToken counted(@Nullable JsonToken token) {
      if (token != null && (token.isScalarValue() || token.isStructStart()) && --valuesLeft < 0) {
        throw new TooManyValuesException();
      }
      return token;
    }
  }

  private final JsonParser parser;
  private long valuesLeft = Long.MAX_VALUE;

  public JsonStream(Reader text) {
    try {
      parser = new CountingParser(FACTORY.createParser(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Limits how many values, nested ones included, are read from here on. A short value takes some
  /// forty times its length in memory, so a limit on the length of the text is not enough.
  public void allowValues(long count) {
    valuesLeft = count;
  }

  /// Moves to the next value and returns its kind, or `END` at the end of an array, object or text.
  /// It enters the current array or object, unless [#value] has consumed that.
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

  /// Returns the name of the object member that [#next] has arrived at.
  public String name() throws Json.SyntaxException {
    return checked(() -> JsonText.wellFormed(parser.currentName()));
  }

  /// Reads and returns the whole value that [#next] has arrived at.
  public Json value() throws Json.SyntaxException {
    return checked(() -> JsonText.value(parser));
  }

  /// Reads the member that [#next] has arrived at, and adds it to `object`.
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
