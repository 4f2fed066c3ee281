package io.ringhold.operator.api;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.DocTrees;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// What `kubectl explain` says: the doc comments of the classes in this package. They are read by
/// the compiler, for class files have none.
final class Descriptions {
  private static final Path SOURCES =
      Path.of("src/main/java", Descriptions.class.getPackageName().replace('.', '/'));

  /// By `Type` and `Type.field`.
  private final Map<String, String> comments = new HashMap<>();

  Descriptions() throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var manager = compiler.getStandardFileManager(null, null, null);
        Stream<Path> sources = Files.list(SOURCES)) {
      var files = manager.getJavaFileObjectsFromPaths(sources.toList());
      var task = (JavacTask) compiler.getTask(null, manager, null, null, null, files);
      var reader = new Reader(DocTrees.instance(task));
      for (CompilationUnitTree file : task.parse()) {
        reader.scan(file, null);
      }
    }
  }

  private final class Reader extends TreePathScanner<@Nullable Void, @Nullable Void> {
    private final DocTrees docs;

    Reader(DocTrees docs) {
      this.docs = docs;
    }

    @Override
    public @Nullable Void visitClass(ClassTree type, @Nullable Void nothing) {
      note(type.getSimpleName().toString());
      return super.visitClass(type, null);
    }

    @Override
    public @Nullable Void visitVariable(VariableTree field, @Nullable Void nothing) {
      if (getCurrentPath().getParentPath().getLeaf() instanceof ClassTree type) {
        note(type.getSimpleName() + "." + field.getName());
      }
      return null;
    }

    private void note(String name) {
      String comment = docs.getDocComment(getCurrentPath());
      if (comment != null) {
        comments.put(name, comment.strip().replace("`", "").replaceAll("\\s*\n\\s*", " "));
      }
    }
  }

  /// Every type and field of ours. What is in Kubernetes' own types is described by Kubernetes.
  void describeResource(Class<?> kind, ObjectNode schema) throws NoSuchFieldException {
    var parts = ((ParameterizedType) kind.getGenericSuperclass()).getActualTypeArguments();
    putFirst(schema, comment(kind.getSimpleName(), kind));
    describe((Class<?>) parts[0], (ObjectNode) schema.at("/properties/spec"));
    describe((Class<?>) parts[1], (ObjectNode) schema.at("/properties/status"));
  }

  private void describe(Class<?> type, ObjectNode schema) throws NoSuchFieldException {
    putFirst(schema, comment(type.getSimpleName(), type));
    describeFields(type, schema);
  }

  private void describeFields(Class<?> type, JsonNode schema) throws NoSuchFieldException {
    for (var property : schema.path("properties").properties()) {
      Field declared = type.getField(property.getKey());
      Class<?> held = held(declared);
      ObjectNode field = (ObjectNode) property.getValue();
      String comment =
          comment(declared.getDeclaringClass().getSimpleName() + "." + property.getKey(), held);
      // `kubectl explain` does not show it by itself.
      JsonNode preset = field.path("default");
      putFirst(field, preset.isValueNode() ? comment + "\nDefault: " + preset.asText() : comment);
      if (type.getPackage().equals(held.getPackage())) {
        describeFields(held, field.has("items") ? field.path("items") : field);
      }
    }
  }

  private static Class<?> held(Field field) {
    return field.getGenericType() instanceof ParameterizedType list
            && list.getActualTypeArguments()[0] instanceof Class<?> element
        ? element
        : field.getType();
  }

  /// A field without a comment has that of its type. Each value of an enum has a line.
  private String comment(String name, Class<?> type) {
    String comment = comments.getOrDefault(name, comments.get(type.getSimpleName()));
    requireNonNull(comment, name + " has no doc comment, so `kubectl explain` says nothing of it");
    return type.isEnum()
        ? Arrays.stream(type.getEnumConstants())
            .map(value -> value + ": " + comment(type.getSimpleName() + "." + value, String.class))
            .collect(Collectors.joining("\n", comment + "\n", ""))
        : comment;
  }

  private static void putFirst(ObjectNode schema, String description) {
    ObjectNode rest = schema.deepCopy();
    schema.removeAll().put("description", description).setAll(rest);
  }

  /// A column says what the field says that it shows.
  static void describeColumns(ArrayNode columns, JsonNode cluster) {
    for (JsonNode column : columns) {
      String path = column.path("jsonPath").asText().replace(".", "/properties/");
      JsonNode shown = cluster.at(path + "/description");
      if (shown.isTextual()) {
        ((ObjectNode) column).set("description", shown);
      }
    }
  }
}
