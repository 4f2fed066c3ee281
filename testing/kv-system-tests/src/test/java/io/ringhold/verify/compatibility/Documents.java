package io.ringhold.verify.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Compares the APIs that are documents: OpenAPI, CRDs, and the values of charts with their
/// schemas.
///
/// All that a released document says must still be said, but for prose and for limits on what a
/// program sends. Those may go or widen, and must not come or narrow.
final class Documents {
  private static final YAMLMapper YAML = new YAMLMapper();

  private static final Set<String> PROSE =
      Set.of("description", "summary", "title", "example", "examples", "info");

  /// Shared parts are compared where they are used. Rules in CEL are programs, not data.
  private static final Set<String> NOT_HERE =
      Set.of("definitions", "schemas", "x-kubernetes-validations");

  private static final Set<String> UPPER =
      Set.of("maximum", "maxLength", "maxItems", "maxProperties");
  private static final Set<String> LOWER =
      Set.of("minimum", "minLength", "minItems", "minProperties");
  private static final Set<String> LIMITS = Set.of("required", "pattern", "format", "uniqueItems");

  /// Where in a document a part stands.
  ///
  /// @param isAnswer programs read it, and do not send it: then limits are promises like all else
  /// @param hasNames its keys are chosen by the author, and mean nothing to us
  private record Place(String path, boolean isAnswer, boolean hasNames, boolean isData) {
    Place in(String key) {
      boolean isKeyword = !hasNames && !isData;
      boolean names = isKeyword && key.equals("properties");
      return new Place(
          names ? path : path + "/" + key,
          isAnswer
              || (isKeyword && key.equals("responses"))
              || (path + "/" + key).endsWith("openAPIV3Schema/status"),
          names,
          isData || (isKeyword && key.equals("default") && !path.endsWith("/responses")));
    }
  }

  private final JsonNode releasedRoot;
  private final JsonNode todaysRoot;

  private Documents(JsonNode releasedRoot, JsonNode todaysRoot) {
    this.releasedRoot = releasedRoot;
    this.todaysRoot = todaysRoot;
  }

  static JsonNode read(Path file) throws IOException {
    return Files.exists(file) ? YAML.readTree(file.toFile()) : YAML.missingNode();
  }

  static List<String> breaks(String file, JsonNode released, JsonNode today) {
    String name = file.equals(Baseline.OPENAPI) ? "openapi.yaml" : file;
    var root = new Place(name + " ", false, false, file.endsWith("/values.yaml"));
    return new Documents(released, today).compare(root, released, today);
  }

  private static JsonNode resolved(JsonNode root, JsonNode node) {
    return node.has("$ref")
        ? resolved(root, root.at(node.get("$ref").asText().substring(1)))
        : node;
  }

  private List<String> compare(Place place, JsonNode releasedNode, JsonNode todaysNode) {
    JsonNode released = resolved(releasedRoot, releasedNode);
    JsonNode today = resolved(todaysRoot, todaysNode);
    if (today.isMissingNode()) {
      return List.of("gone: " + place.path());
    }
    if (released.isObject() && today.isObject()) {
      return objects(place, released, today);
    }
    if (released.isArray() && today.isArray()) {
      return arrays(place, released, today);
    }
    return released.equals(today)
        ? List.of()
        : List.of("changed: %s from %s to %s".formatted(place.path(), released, today));
  }

  private List<String> objects(Place place, JsonNode released, JsonNode today) {
    boolean hasKeywords = !place.hasNames() && !place.isData();
    boolean hasLimits = hasKeywords && !place.isAnswer();
    List<String> breaks = new ArrayList<>();
    for (var entry : released.properties()) {
      String key = entry.getKey();
      boolean isFree =
          (hasKeywords && (PROSE.contains(key) || NOT_HERE.contains(key)))
              || (hasLimits && isLimit(key, entry.getValue()));
      if (!isFree) {
        breaks.addAll(compare(place.in(key), entry.getValue(), today.path(key)));
      }
    }
    for (var entry : today.properties()) {
      String key = entry.getKey();
      if (hasLimits && narrows(key, released.path(key), entry.getValue())) {
        breaks.add("narrowed: %s to %s".formatted(place.in(key).path(), entry.getValue()));
      }
    }
    return breaks;
  }

  private static boolean isLimit(String key, JsonNode value) {
    return UPPER.contains(key)
        || LOWER.contains(key)
        || LIMITS.contains(key)
        || (key.equals("additionalProperties") && !value.asBoolean(true));
  }

  private static boolean narrows(String key, JsonNode released, JsonNode today) {
    if (released.isMissingNode()) {
      // A switch that is off, as in `required: false`, limits nothing.
      return key.equals("enum")
          || (isLimit(key, today)
              && (key.equals("additionalProperties") || today.asBoolean(true) || today.isNumber()));
    }
    if (UPPER.contains(key) || LOWER.contains(key)) {
      int order = today.decimalValue().compareTo(released.decimalValue());
      return UPPER.contains(key) ? order < 0 : order > 0;
    }
    if (key.equals("required") && today.isArray()) {
      return !released.valueStream().toList().containsAll(today.valueStream().toList());
    }
    return LIMITS.contains(key) && today.asBoolean(true) && !today.equals(released);
  }

  /// Elements with a name are compared with their namesakes. Any other needs one that is like it.
  private List<String> arrays(Place place, JsonNode released, JsonNode today) {
    List<JsonNode> before = released.valueStream().map(one -> resolved(releasedRoot, one)).toList();
    List<JsonNode> now = today.valueStream().map(one -> resolved(todaysRoot, one)).toList();
    List<String> breaks = new ArrayList<>();
    for (JsonNode element : before) {
      if (element.has("name")) {
        Place named = place.in(element.get("name").asText());
        breaks.addAll(compare(named, element, namesake(element, now)));
      } else if (now.stream().noneMatch(other -> compare(place, element, other).isEmpty())) {
        breaks.add("gone: %s %s".formatted(place.path(), element));
      }
    }
    for (JsonNode element : now) {
      if (element.path("required").asBoolean() && namesake(element, before).isMissingNode()) {
        breaks.add("narrowed: %s requires %s".formatted(place.path(), element.get("name")));
      }
    }
    return breaks;
  }

  private static JsonNode namesake(JsonNode element, List<JsonNode> others) {
    return others.stream()
        .filter(other -> other.path("name").equals(element.path("name")))
        .filter(other -> other.path("in").equals(element.path("in")))
        .findFirst()
        .orElse(YAML.missingNode());
  }
}
