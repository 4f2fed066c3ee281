package io.ringhold.cli.forms;

import io.ringhold.tooling.json.Json;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds a nested member of a JSON object by a dotted path, such as `_id.$oid`.
final class MemberPaths {
  private MemberPaths() {}

  /// Returns the member at a dotted path, or null. A member named `a.b` wins over `b` inside `a`.
  static @Nullable Json find(Json.Struct object, String path) {
    for (int end = path.length(); end > 0; end = path.lastIndexOf('.', end - 1)) {
      if (Names.find(object.members().keySet(), path.substring(0, end)) instanceof String name) {
        if (end == path.length()) {
          return object.get(name);
        }
        if (object.get(name) instanceof Json.Struct inner) {
          return find(inner, path.substring(end + 1));
        }
      }
    }
    return null;
  }

  /// Returns a hint to use `--rows` if the object contains an array of objects; otherwise "".
  static String adviceOnRows(Json.Struct object) {
    return firstArrayOfObjects(object)
        .map(path -> "; if the rows are in %s, name it in --rows".formatted(Names.quoted(path)))
        .orElse("");
  }

  private static Optional<String> firstArrayOfObjects(Json.Struct object) {
    for (var member : object.members().entrySet()) {
      Optional<String> rest =
          switch (member.getValue()) {
            case Json.Array(var elements)
                when elements.stream().anyMatch(Json.Struct.class::isInstance) ->
                Optional.of("");
            case Json.Struct inner -> firstArrayOfObjects(inner).map(path -> "." + path);
            default -> Optional.empty();
          };
      if (rest.isPresent()) {
        return Optional.of(member.getKey() + rest.get());
      }
    }
    return Optional.empty();
  }
}
