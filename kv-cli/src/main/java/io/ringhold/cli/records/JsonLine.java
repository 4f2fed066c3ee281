package io.ringhold.cli.records;

import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.List;

/// One line of a file as JSON.
public final class JsonLine {
  private JsonLine() {}

  public static Json.Struct parse(byte[] line) throws MalformedException {
    String text = Utf8.text(line);
    if (text == null) {
      throw new MalformedException("not UTF-8");
    }
    try {
      if (Json.parse(text) instanceof Json.Struct struct) {
        return struct;
      }
    } catch (Json.SyntaxException e) {
      throw new MalformedException("not JSON: " + e.getMessage());
    }
    throw new MalformedException("not a JSON object");
  }

  public static void refuseOthers(Json.Struct struct, String... known) throws MalformedException {
    for (String name : struct.members().keySet()) {
      if (!List.of(known).contains(name)) {
        throw new MalformedException(
            "unknown member \"" + name + "\" (known: " + String.join(", ", known) + ")");
      }
    }
  }
}
