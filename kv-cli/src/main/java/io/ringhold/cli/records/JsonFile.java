package io.ringhold.cli.records;

import static java.util.Objects.requireNonNull;

import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import io.ringhold.tooling.json.JsonStream;
import io.ringhold.tooling.json.JsonStream.At;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The items of a JSON file, one at a time, however they are laid out in lines.
///
/// ```
/// {...} {...}                      elements that follow each other
/// [{...},{...}]                    elements of an array
/// {"header":...,"kvs":[{...}]}     elements of a list, and then their envelope
/// {"data":[{...}],"page":1}        elements of an array at a path that the user names
/// {"user/1":...,"user/2":...}      pairs of a map
/// ```
public final class JsonFile {
  /// The JSON fields that etcd and the HTTP API write beside the list of entries in a response.
  private static final List<String> ENVELOPE =
      List.of("header", "count", "more", "cursor", "scope");

  private static final Pattern LIKE_A_KEY = Pattern.compile("[/:.]|^\\d");

  /// After this many characters, a first object whose field names have all looked like keys is read
  /// as a map of keys to values, without checking that it is the file's only object.
  private static final int LOOK_AHEAD_CHARS = 1 << 20;

  public sealed interface Item {}

  public record Element(Json.Struct object) implements Item {}

  public record Pair(String name, Json value) implements Item {}

  public record Envelope(Json.Struct object) implements Item {}

  /// When to read an outermost object as a map of keys, which looks just like a single row.
  public enum Maps {
    NEVER,
    /// Only the first object can be a map. All its field names must look like keys, such as `a/b`,
    /// and it must be the file's only object or exceed `LOOK_AHEAD_CHARS`.
    IF_EVIDENT,
    ALWAYS
  }

  private enum Place {
    TOP,
    ARRAY,
    LIST,
    MAP,
    END
  }

  private record Located(long line, Item item) {}

  private final InputText text;
  private final JsonStream json;
  private final Set<String> lists;
  private final @Nullable RowsPath rowsPath;
  private final Queue<Located> ready = new ArrayDeque<>();
  private Maps maps;
  private Place place = Place.TOP;
  private Json.Struct outer = Json.sorted();
  private boolean isAtNextAlready;
  private At at = At.END;
  private long line;
  private long valuesMax = Long.MAX_VALUE;

  /// @param lists the fields, such as `kvs`, in which a wrapping object may have its array of items
  public JsonFile(InputText text, Set<String> lists, Maps maps) {
    this(text, lists, maps, null);
  }

  private JsonFile(InputText text, Set<String> lists, Maps maps, @Nullable RowsPath rowsPath) {
    this.rowsPath = rowsPath;
    this.text = text;
    this.lists = lists;
    this.maps = maps;
    json = new JsonStream(text);
  }

  /// Reads only the array that each outermost object has at this path.
  public static JsonFile ofRowsAt(String path, InputText text) {
    return new JsonFile(text, Set.of(), Maps.NEVER, new RowsPath(path));
  }

  /// Refuses an item with more values than the largest value of a key can have, 1 MiB of `0,0,0`,
  /// with some room for the members around it.
  public JsonFile withOneValueInEachItem() {
    valuesMax = 600_000;
    return this;
  }

  /// Returns the line on which the most recently read item begins, even if reading it failed.
  public long line() {
    return line > 0 ? line : json.line();
  }

  /// Returns the next item, or null at the end of the file.
  public @Nullable Item next() throws MalformedException {
    try {
      while (ready.isEmpty() && place != Place.END) {
        step();
      }
    } catch (Json.SyntaxException e) {
      throw new MalformedException(
          "not JSON: " + e.getMessage() + (json.line() == line() ? "" : " in line " + json.line()));
    } catch (JsonStream.TooManyValuesException _) {
      throw new MalformedException(
          "a record has more than %s JSON values, and a value can have at most 1 MiB; split it into several keys"
              .formatted(Units.count(valuesMax)));
    }
    Located next = ready.poll();
    if (next == null) {
      return null;
    }
    line = next.line();
    return next.item();
  }

  private void step() throws Json.SyntaxException, MalformedException {
    text.beginRecord();
    json.allowValues(valuesMax);
    line = 0;
    at = isAtNextAlready ? at : json.next();
    isAtNextAlready = false;
    line = json.line();
    place =
        switch (place) {
          case TOP -> top();
          case ARRAY -> at == At.END ? endOfArray() : element();
          case LIST -> at == At.END ? envelope() : element();
          case MAP -> at == At.END ? Place.TOP : found(new Pair(json.name(), json.value()), place);
          case END -> Place.END;
        };
    maps = maps == Maps.IF_EVIDENT ? Maps.NEVER : maps;
  }

  private Place top() throws Json.SyntaxException, MalformedException {
    if (rowsPath != null && at != At.END) {
      rowsPath.enter(json, at);
      return Place.ARRAY;
    }
    if (at == At.SCALAR || (at == At.ARRAY && maps == Maps.ALWAYS)) {
      throw new MalformedException("not a JSON object");
    }
    if (at == At.OBJECT) {
      return maps == Maps.ALWAYS ? Place.MAP : outerObject();
    }
    return at == At.ARRAY ? Place.ARRAY : Place.END;
  }

  private Place endOfArray() throws Json.SyntaxException {
    return rowsPath == null ? Place.TOP : found(new Envelope(rowsPath.leave(json)), Place.TOP);
  }

  private Place outerObject() throws Json.SyntaxException {
    outer = Json.sorted();
    boolean mayBeMap = maps == Maps.IF_EVIDENT;
    var pairs = new ArrayList<Located>();
    for (At member = json.next(); member != At.END; member = json.next()) {
      String name = json.name();
      if (member == At.ARRAY
          && lists.contains(name)
          && ENVELOPE.containsAll(outer.members().keySet())) {
        return Place.LIST;
      }
      long begin = json.line();
      json.addTo(outer);
      mayBeMap = mayBeMap && LIKE_A_KEY.matcher(name).find();
      if (mayBeMap) {
        json.allowValues(valuesMax);
        pairs.add(new Located(begin, new Pair(name, requireNonNull(outer.get(name)))));
        if (json.charactersRead() > LOOK_AHEAD_CHARS) {
          ready.addAll(pairs);
          return Place.MAP;
        }
      }
    }
    if (mayBeMap) {
      at = json.next();
      isAtNextAlready = true;
      if (at == At.END) {
        ready.addAll(pairs);
        return Place.END;
      }
    }
    return found(new Element(outer), Place.TOP);
  }

  private Place element() throws Json.SyntaxException, MalformedException {
    if (json.value() instanceof Json.Struct object) {
      return found(new Element(object), place);
    }
    throw new MalformedException("an element of the array is not a JSON object");
  }

  private Place envelope() throws Json.SyntaxException, MalformedException {
    while (json.next() != At.END) {
      json.addTo(outer);
    }
    RecordForm.refuseOthers(outer, ENVELOPE.toArray(String[]::new));
    return found(new Envelope(outer), Place.TOP);
  }

  private Place found(Item item, Place next) {
    ready.add(new Located(line, item));
    return next;
  }
}
