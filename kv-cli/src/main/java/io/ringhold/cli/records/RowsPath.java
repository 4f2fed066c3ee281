package io.ringhold.cli.records;

import io.ringhold.tooling.json.Json;
import io.ringhold.tooling.json.JsonStream;
import io.ringhold.tooling.json.JsonStream.At;

/// Steps through the objects around an array of rows, so that the rows can be streamed.
final class RowsPath {
  private final String path;
  private int openObjects;
  private Json.Struct around = Json.object();

  /// @param path the names of members, joined by dots
  RowsPath(String path) {
    this.path = path;
  }

  /// Advances the stream from the start of a top-level object into the array at the `--rows` path.
  void enter(JsonStream json, At outermost) throws Json.SyntaxException, MalformedException {
    String rest = path;
    openObjects = 1;
    around = Json.object();
    for (At at = outermost == At.OBJECT ? json.next() : At.END; at != At.END; at = json.next()) {
      String name = json.name();
      if (at == At.ARRAY && rest.equalsIgnoreCase(name)) {
        return;
      }
      if (at == At.OBJECT && rest.regionMatches(true, 0, name + ".", 0, name.length() + 1)) {
        rest = rest.substring(name.length() + 1);
        openObjects++;
      } else {
        pass(json);
      }
    }
    throw new MalformedException(
        "it is not an object with an array in \"%s\"; check --rows".formatted(path));
  }

  /// Advances the stream from the end of the array of rows to the end of the top-level object.
  /// Returns the texts, numbers and flags that were around the array.
  Json.Struct leave(JsonStream json) throws Json.SyntaxException {
    for (; openObjects > 0; openObjects--) {
      while (json.next() != At.END) {
        pass(json);
      }
    }
    return around;
  }

  private void pass(JsonStream json) throws Json.SyntaxException {
    String name = json.name();
    Json member = json.value();
    if (!(member instanceof Json.Struct || member instanceof Json.Array)) {
      around.with(name, member);
    }
  }
}
