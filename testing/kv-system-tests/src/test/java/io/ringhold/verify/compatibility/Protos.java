package io.ringhold.verify.compatibility;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The protos as [Lines].
final class Protos {
  private final SortedSet<String> lines = new TreeSet<>();

  private Protos() {}

  /// The protos of a checkout, as protoc has understood them; its kv-api is on the class path.
  static List<FileDescriptorProto> of(Path checkout)
      throws IOException, ReflectiveOperationException {
    List<FileDescriptorProto> files = new ArrayList<>();
    try (var paths = Files.walk(checkout.resolve("kv-api/src/main/protobuf"))) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(path);
        String type =
            first("java_package = \"(.+)\"", text) + "." + first("\nmessage (\\w+)", text);
        var message = (Descriptor) Class.forName(type).getMethod("getDescriptor").invoke(null);
        files.add(message.getFile().toProto());
      }
    }
    return files;
  }

  private static String first(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }

  static SortedSet<String> lines(List<FileDescriptorProto> files) {
    var protos = new Protos();
    files.forEach(protos::file);
    return protos.lines;
  }

  private void file(FileDescriptorProto file) {
    String scope = file.getPackage();
    lines.add(
        "file %s java_package %s".formatted(file.getName(), file.getOptions().getJavaPackage()));
    if (file.getOptions().hasGoPackage()) {
      lines.add(
          "file %s go_package %s".formatted(file.getName(), file.getOptions().getGoPackage()));
    }
    file.getMessageTypeList().forEach(message -> message(scope, message));
    file.getEnumTypeList().forEach(values -> values(scope, values));
    for (var service : file.getServiceList()) {
      for (var method : service.getMethodList()) {
        lines.add(
            "rpc %s.%s/%s(%s%s) returns (%s%s)"
                .formatted(
                    scope,
                    service.getName(),
                    method.getName(),
                    method.getClientStreaming() ? "stream " : "",
                    method.getInputType(),
                    method.getServerStreaming() ? "stream " : "",
                    method.getOutputType()));
      }
    }
  }

  private void message(String scope, DescriptorProto message) {
    String name = scope + "." + message.getName();
    lines.add("message " + name);
    for (var field : message.getFieldList()) {
      lines.add(
          "field %s.%s = %d %s%s"
              .formatted(
                  name, field.getName(), field.getNumber(), label(message, field), type(field)));
    }
    message.getNestedTypeList().forEach(nested -> message(name, nested));
    message.getEnumTypeList().forEach(values -> values(name, values));
  }

  private static String label(DescriptorProto message, FieldDescriptorProto field) {
    if (field.getProto3Optional()) {
      return "optional ";
    }
    if (field.hasOneofIndex()) {
      return "oneof " + message.getOneofDecl(field.getOneofIndex()).getName() + " ";
    }
    return field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED ? "repeated " : "";
  }

  private static String type(FieldDescriptorProto field) {
    return field.hasTypeName()
        ? field.getTypeName()
        : field.getType().name().replace("TYPE_", "").toLowerCase(Locale.ROOT);
  }

  private void values(String scope, EnumDescriptorProto values) {
    for (var value : values.getValueList()) {
      lines.add(
          "value %s.%s.%s = %d"
              .formatted(scope, values.getName(), value.getName(), value.getNumber()));
    }
  }
}
