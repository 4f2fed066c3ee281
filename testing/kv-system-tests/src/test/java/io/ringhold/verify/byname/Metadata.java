package io.ringhold.verify.byname;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ringhold.verify.byname.Need.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The content of a `reachability-metadata.json` of GraalVM 25.
public record Metadata(Set<Need> registered) {
  private static final ObjectMapper JSON = new ObjectMapper();

  public static Metadata parse(String text) throws IOException {
    var all = new HashSet<Need>();
    JsonNode file = JSON.readTree(text);
    for (JsonNode entry : file.path("reflection")) {
      if (entry.path("type").get("proxy") instanceof JsonNode of) {
        all.add(new Need(Kind.PROXY, of.valueStream().map(JsonNode::asText).collect(joining(","))));
        continue;
      }
      String type = entry.path("type").asText();
      all.add(new Need(Kind.TYPE, type));
      for (String name : entry.path("methods").findValuesAsText("name")) {
        all.add(new Need(Kind.METHODS, type, name));
      }
      for (String name : entry.path("fields").findValuesAsText("name")) {
        all.add(new Need(Kind.FIELDS, type, name));
      }
      if (entry.path("allDeclaredMethods").asBoolean()) {
        all.add(new Need(Kind.METHODS, type, Need.ALL));
      }
      if (entry.path("serializable").asBoolean()) {
        all.add(new Need(Kind.SERIALIZABLE, type));
      }
    }
    for (String name : file.path("resources").findValuesAsText("glob")) {
      all.add(new Need(Kind.RESOURCE, name));
    }
    return new Metadata(all);
  }

  /// @param needs each with who has it
  public List<String> missing(Map<Need, String> needs) {
    return needs.keySet().stream()
        .filter(need -> !registered.contains(need) && !isAmongAllMethods(need))
        .map(need -> need + ", for " + needs.get(need))
        .sorted()
        .toList();
  }

  private boolean isAmongAllMethods(Need need) {
    return !need.member().equals(Need.CONSTRUCTOR)
        && registered.contains(new Need(need.kind(), need.name(), Need.ALL));
  }

  /// Sorted, with one class on each line.
  public String text() {
    var types = new TreeMap<String, ObjectNode>();
    var resources = new ArrayList<ObjectNode>();
    for (Need need : registered.stream().sorted(comparing(Need::toString)).toList()) {
      switch (need.kind()) {
        case TYPE -> entry(types, need);
        case FIELDS ->
            entry(types, need).withArray("fields").addObject().put("name", need.member());
        case METHODS -> {
          if (isAmongAllMethods(need)) {
            entry(types, need).put("allDeclaredMethods", true);
          } else {
            entry(types, need).withArray("methods").addObject().put("name", need.member());
          }
        }
        case SERIALIZABLE -> entry(types, need).put("serializable", true);
        case PROXY ->
            types.put(
                need.toString(),
                JSON.valueToTree(Map.of("type", Map.of("proxy", need.name().split(",", -1)))));
        case RESOURCE -> resources.add(JSON.createObjectNode().put("glob", need.name()));
        case FOREIGN, UNOBSERVED -> {}
      }
    }
    return """
    {
      "comment": "Written by NativeMetadataIT: see docs/internals/native.md.",
      "reflection": [
        %s
      ],
      "resources": [
        %s
      ]
    }
    """
        .formatted(lines(types.values()), lines(resources));
  }

  private static ObjectNode entry(Map<String, ObjectNode> types, Need need) {
    return types.computeIfAbsent(need.name(), name -> JSON.createObjectNode().put("type", name));
  }

  private static String lines(Collection<ObjectNode> entries) {
    return entries.stream().map(ObjectNode::toString).collect(joining(",\n    "));
  }
}
