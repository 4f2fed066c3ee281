package io.ringhold.json;

import java.util.Map;

/// JSON Merge Patch (RFC 7396): `{"a": 1, "b": null}` sets `a`, removes `b`, and keeps the rest.
public final class MergePatch {
  /// The deepest nesting of a patch, limited because each level holds a copy of what is below it.
  private static final int DEPTH_MAX = 8;

  private static final JsonText NOTHING = JsonText.of(null);

  private MergePatch() {}

  public static JsonText apply(JsonText target, JsonText patch) {
    return apply(target, patch, 1);
  }

  private static JsonText apply(JsonText target, JsonText patch, int depth) {
    if (patch.kind() != JsonText.Kind.OBJECT) {
      return patch;
    }
    if (depth > DEPTH_MAX) {
      throw new JsonText.InvalidException(
          "a patch can be nested %d deep at most. Write the whole value instead"
              .formatted(DEPTH_MAX));
    }
    Map<String, JsonText> members = target.members();
    patch
        .distinctMembers()
        .forEach((name, change) -> {
          if (change.kind() == JsonText.Kind.NULL) {
            members.remove(name);
          } else {
            members.put(name, apply(members.getOrDefault(name, NOTHING), change, depth + 1));
          }
        });
    return JsonText.object(members);
  }
}
