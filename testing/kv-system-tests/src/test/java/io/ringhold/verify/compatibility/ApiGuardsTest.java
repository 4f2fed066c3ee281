package io.ringhold.verify.compatibility;

import static io.ringhold.verify.compatibility.Baseline.CHECKOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.ringhold.api.v1.BatchRequest;
import io.ringhold.api.v1.PutRequest;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The negative controls of [ReleasedApisTest]: each guard sees what breaks, and lets additions
/// pass.
@Tag("slow")
final class ApiGuardsTest {
  private static final String SCHEMA = "/spec/versions/0/schema/openAPIV3Schema/properties";

  @ParameterizedTest
  @CsvSource({
    "client, KvClient, admin",
    "client, Store, mirror",
    "testing, RingholdExtension, endpoint",
    "testing, RingholdContainer, endpoint"
  })
  void aRemovedMethodOfALibrary(String library, String type, String name) throws Exception {
    var classes =
        library.equals("client") ? ClientClasses.onClassPath() : ClientClasses.ofTesting(CHECKOUT);
    byte[] whole = ClientClasses.jar(classes);
    String file = "io/ringhold/%s/%s.class".formatted(library, type);
    var without =
        ClassTransform.dropping(
            part -> part instanceof MethodModel method && method.methodName().equalsString(name));
    var model = ClassFile.of().parse(requireNonNull(classes.get(file)));
    classes.put(file, ClassFile.of().transformClass(model, without));
    byte[] less = ClientClasses.jar(classes);

    assertThat(ClientApi.breaks(whole, less))
        .containsExactly("METHOD_REMOVED: io.ringhold.%s.%s.%s()".formatted(library, type, name));
    assertThat(ClientApi.breaks(less, whole)).isEmpty();
  }

  private static List<String> protoBreaks(Consumer<FileDescriptorProto.Builder> change) {
    FileDescriptorProto file = PutRequest.getDescriptor().getFile().toProto();
    var changed = file.toBuilder();
    change.accept(changed);
    return Lines.breaks(Protos.lines(List.of(file)), Protos.lines(List.of(changed.build())));
  }

  private static FieldDescriptorProto.Builder key(FileDescriptorProto.Builder file) {
    return file.getMessageTypeBuilder(PutRequest.getDescriptor().getIndex()).getFieldBuilder(1);
  }

  @Test
  void aFieldWithAnotherNumberNameOrType() {
    String gone = "gone: field ringhold.v1.PutRequest.key = 2 bytes";
    assertThat(protoBreaks(file -> key(file).setNumber(99))).containsExactly(gone);
    assertThat(protoBreaks(file -> key(file).setName("name"))).containsExactly(gone);
    assertThat(protoBreaks(file -> key(file).setType(FieldDescriptorProto.Type.TYPE_STRING)))
        .containsExactly(gone);
    assertThat(protoBreaks(file -> key(file).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)))
        .containsExactly(gone);
    assertThat(
            protoBreaks(file ->
                file.getMessageTypeBuilder(0).addFieldBuilder().setName("more").setNumber(99)))
        .isEmpty();
  }

  @Test
  void aMethodThatIsRemovedOrStreamsAndARenumberedValue() {
    String put =
        "gone: rpc ringhold.v1.Kv/Put(.ringhold.v1.PutRequest) returns (.ringhold.v1.PutResponse)";
    assertThat(protoBreaks(file -> file.getServiceBuilder(0).removeMethod(0))).containsExactly(put);
    assertThat(
            protoBreaks(
                file -> file.getServiceBuilder(0).getMethodBuilder(0).setServerStreaming(true)))
        .containsExactly(put);
    int batch = BatchRequest.getDescriptor().getIndex();
    assertThat(
            protoBreaks(file ->
                file.getMessageTypeBuilder(batch)
                    .getEnumTypeBuilder(0)
                    .getValueBuilder(1)
                    .setNumber(9)))
        .containsExactly("gone: value ringhold.v1.BatchRequest.Scope.ATOMIC = 1");
  }

  private static List<String> put(OptionSpec.Builder... options) {
    var put = CommandSpec.create();
    for (var option : options) {
      put.addOption(option.type(String.class).build());
    }
    return List.copyOf(Commands.lines("kv", CommandSpec.create().addSubcommand("put", put)));
  }

  @Test
  void aRemovedCommandOrOptionAndOneThatIsNowRequired() {
    List<String> with = put(OptionSpec.builder("--ttl"));
    List<String> required = put(OptionSpec.builder("--ttl").required(true));
    assertThat(Lines.breaks(with, put())).containsExactly("gone: kv put --ttl VALUE");
    assertThat(Lines.breaks(put(), Commands.lines("kv", CommandSpec.create())))
        .containsExactly("gone: kv put");
    assertThat(Lines.breaks(with, required)).containsExactly("new: kv put requires --ttl");
    assertThat(Lines.breaks(put(), with)).isEmpty();
    assertThat(Lines.breaks(required, with)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "kv node drain argument 0 VALUE",
    "kv verify --seed VALUE",
    "exit code UNAVAILABLE = 3",
    "exit code of the verdict VOID = 3",
    "JSON field of kv: receipt",
    "variable of kv: RINGHOLD_ENDPOINTS",
    "setting of a node: zone"
  })
  void whatTheRealCommandsLose(String line) throws Exception {
    var whole = Commands.of(CHECKOUT);
    var less = new TreeSet<>(whole);
    less.remove(line);
    assertThat(Lines.breaks(whole, less)).containsExactly("gone: " + line);
  }

  /// An empty value removes what the pointer names. An empty finding means that all is well.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          http   | /paths/~1kv~1batch                      |      | gone: .* /paths//kv/batch
          http   | /paths/~1kv~1{key}/get/parameters/2     |      | gone: .*/get/parameters/level
          http   | /paths/~1kv~1{key}/get/parameters/-     | {name: x, in: query, required: true} | narrowed: .* requires "x"
          http   | /paths/~1kv~1{key}/get/parameters/-     | {name: x, in: query} |
          http   | /components/schemas/Siblings/properties/context | | gone: .*
          http   | /paths/~1kv~1batch/post/responses/200/content/application~1json/schema/required/0 | | gone: .* "versions"
          http   | /paths/~1kv~1batch/post/summary         | Other words |
          crd    | /spec/properties/paused                 |      | gone: .*/spec/paused
          crd    | /status/properties/message              |      | gone: .*/status/message
          crd    | /spec/properties/replicas/type          | string | changed: .* from "integer" to "string"
          crd    | /spec/properties/replicas/default       | 5    | changed: .* from 3 to 5
          crd    | /spec/properties/replicas/maximum       | 100  | narrowed: .*/replicas/maximum to 100
          crd    | /spec/properties/replicas/maximum       | 300  |
          crd    | /spec/properties/restartAt/pattern      | x    | narrowed: .*/restartAt/pattern to "x"
          crd    | /spec/required/-                        | tls  | narrowed: .*/spec/required to .*
          crd    | /spec/properties/failover/properties/mode/enum/0 | | gone: .*/mode/enum "Auto"
          crd    | /spec/properties/more                   | {type: object, required: [x]} |
          values | /spec/replicas                          |      | gone: .* /spec/replicas
          values | /more                                   | 1    |
          schema | /properties/spec/properties/hibernated  |      | gone: .* /spec/hibernated
          schema | /definitions/seconds/minimum            | 5    | narrowed: .*Seconds/minimum to 5
          """)
  void aDocumentThatIsChanged(
      String kind, String pointer, @Nullable String value, @Nullable String finding)
      throws Exception {
    String file =
        switch (kind) {
          case "http" -> Baseline.OPENAPI;
          case "crd" -> "crds/kvclusters.ringhold.io-v1.yml";
          case "values" -> "helm/kv-cluster/values.yaml";
          default -> "helm/kv-cluster/values.schema.json";
        };
    JsonNode whole = Documents.read(CHECKOUT.resolve(file));
    JsonNode changed = whole.deepCopy();
    var at = JsonPointer.compile(kind.equals("crd") ? SCHEMA + pointer : pointer);
    JsonNode node = value == null ? null : new YAMLMapper().readTree(value);
    switch (changed.requiredAt(at.head())) {
      case ArrayNode list when node == null -> list.remove(at.last().getMatchingIndex());
      case ArrayNode list -> list.add(node);
      case ObjectNode map when node == null -> map.remove(at.last().getMatchingProperty());
      case JsonNode map -> ((ObjectNode) map).set(at.last().getMatchingProperty(), node);
    }

    assertThat(changed).isNotEqualTo(whole);
    List<String> breaks = Documents.breaks(file, whole, changed);
    if (finding == null) {
      assertThat(breaks).isEmpty();
    } else {
      assertThat(breaks).isNotEmpty().allMatch(one -> one.matches(finding));
    }
  }
}
