package io.ringhold.server.edge.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.ringhold.api.admin.v1.NodeRequest;
import io.ringhold.api.admin.v1.RestoreValueRequest;
import io.ringhold.api.peer.v1.TransactRequest;
import io.ringhold.api.v1.PutRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditedFieldsTest {
  /// A field of a request, and a request in which only that field is set.
  private record Sample(FieldDescriptor field, Message request) {
    boolean isPrinted() {
      return AuditedFields.print(request).contains(field.getName() + ": ");
    }
  }

  @Test
  void theOnlyBytesThatAnyRequestShowsAreKeys() {
    assertThat(samples(methods()).filter(Sample::isPrinted).map(Sample::field))
        .filteredOn(field -> field.getType() == FieldDescriptor.Type.BYTES)
        .map(AuditedFieldsTest::name)
        .containsOnly(
            "AvailablePosition.next_key",
            "Grant.start",
            "Grant.end",
            "ReadHistoryRequest.Range.start",
            "ReadHistoryRequest.Range.end",
            "RestoreValueRequest.key");
  }

  @Test
  void noRequestShowsAFieldThatIsNotListed() {
    assertThat(samples(methods()).filter(Sample::isPrinted))
        .hasSizeGreaterThan(100)
        .allMatch(sample -> AuditedFields.NAMES.contains(sample.field().getFullName()));
  }

  /// If this fails for a new field, list it in [AuditedFields], or here if it must not be logged.
  @Test
  void anAuditedRequestLacksOnlyValuesAndSecrets() {
    Stream<MethodDescriptor> audited =
        methods()
            .filter(method ->
                MethodPermission.of(method.getService().getFullName() + "/" + method.getName())
                    == MethodPermission.ADMIN);

    assertThat(samples(audited).filter(sample -> !sample.isPrinted()).map(one -> name(one.field())))
        .containsOnly(
            "AddPasswordRequest.sha256",
            "RestoreValueRequest.value",
            "UploadShardRequest.piece",
            "AvailablePosition.pass_began_at_ms", // These five would only make the log larger.
            "AvailablePosition.Mark.store_id",
            "AvailablePosition.Mark.incarnation",
            "AvailablePosition.Mark.sequence",
            "AvailablePosition.Mark.at_ms",
            "Available.Shard.nodes", // Only responses have these two.
            "Available.Shard.changing");
  }

  @Test
  void aFieldOfANewerClientIsNotPrinted() {
    var secret =
        UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8("secret"));
    var request =
        RestoreValueRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, secret.build()).build());

    assertThat(AuditedFields.print(request.build()).strip()).isEqualTo("key: \"k\"");
  }

  private static String name(FieldDescriptor field) {
    return field.getFullName().substring(field.getFile().getPackage().length() + 1);
  }

  private static Stream<MethodDescriptor> methods() {
    return Stream.of(
            PutRequest.getDescriptor(),
            NodeRequest.getDescriptor(),
            TransactRequest.getDescriptor())
        .flatMap(message -> message.getFile().getServices().stream())
        .flatMap(service -> service.getMethods().stream());
  }

  private static Stream<Sample> samples(Stream<MethodDescriptor> methods) {
    return methods.flatMap(method -> samples(method.getInputType()).stream());
  }

  /// Returns a sample for each scalar field of a message, and of the messages in it.
  private static List<Sample> samples(Descriptor type) {
    List<Sample> samples = new ArrayList<>();
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        samples(field.getMessageType())
            .forEach(inner -> samples.add(new Sample(inner.field(), with(field, inner.request()))));
      } else {
        samples.add(new Sample(field, with(field, scalar(field))));
      }
    }
    return samples;
  }

  private static Message with(FieldDescriptor field, Object value) {
    return DynamicMessage.newBuilder(field.getContainingType())
        .setField(field, field.isRepeated() ? List.of(value) : value)
        .build();
  }

  private static Object scalar(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> 1;
      case LONG -> 1L;
      case FLOAT -> 1f;
      case DOUBLE -> 1d;
      case BOOLEAN -> true;
      case STRING -> "x";
      case BYTE_STRING -> ByteString.copyFromUtf8("x");
      case ENUM -> field.getEnumType().getValues().getLast();
      case MESSAGE -> throw new IllegalArgumentException(field + " is no scalar");
    };
  }
}
