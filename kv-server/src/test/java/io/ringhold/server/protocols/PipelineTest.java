package io.ringhold.server.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.api.v1.PipelineResponse;
import io.ringhold.api.v1.PutRequest;
import io.ringhold.client.Access.Grant;
import io.ringhold.client.Access.Permission;
import io.ringhold.client.KvAccess;
import io.ringhold.client.ScanRange;
import io.ringhold.fixtures.AccessMatrix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Many requests in one call to a real node.
@QuarkusTest
@SuppressWarnings("NullAway.Init")
class PipelineTest extends OnSecureNode {
  private static final int VALUE_BYTES = 900_000;

  private KvGrpc.KvBlockingStub kv;

  @BeforeEach
  void asAdministrator() throws IOException {
    kv = KvGrpc.newBlockingStub(node.channel("admin"));
  }

  private static PutRequest putRequest(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private static PipelineRequest.One getRequest(String key) {
    return PipelineRequest.One.newBuilder()
        .setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  /// The answers in the order of their requests.
  private static List<PipelineResponse.One> inOrder(Iterator<PipelineResponse> messages) {
    List<PipelineResponse.One> all = new ArrayList<>();
    messages.forEachRemaining(some -> all.addAll(some.getResponsesList()));
    all.sort(Comparator.comparingInt(PipelineResponse.One::getRequest));
    return all;
  }

  @Test
  void eachRequestIsAnsweredAsIfItHadComeAlone() throws Exception {
    var request =
        PipelineRequest.newBuilder()
            .addRequests(PipelineRequest.One.newBuilder().setPut(putRequest("new", 3)))
            .addRequests(getRequest("missing"))
            .addRequests(
                PipelineRequest.One.newBuilder()
                    .setDelete(
                        DeleteRequest.newBuilder().setKey(ByteString.copyFromUtf8("missing"))))
            .addRequests(PipelineRequest.One.newBuilder().setPut(putRequest("", 3)))
            .addRequests(PipelineRequest.One.getDefaultInstance())
            .build();

    var answers = inOrder(kv.pipeline(request));

    assertThat(answers).extracting(PipelineResponse.One::getRequest).containsExactly(0, 1, 2, 3, 4);
    assertThat(answers.get(0).getPut().getVersion()).isPositive();
    assertThat(answers.get(1).getGet().hasEntry()).isFalse();
    assertThat(answers.get(2).hasDelete()).isTrue();
    assertThat(answers.get(2).getDelete().getExisted()).isFalse();
    assertThat(reason(answers.get(3))).isEqualTo("EMPTY_KEY");
    assertThat(reason(answers.get(4))).isEqualTo("UNKNOWN_REQUEST");
  }

  @Test
  void aRevokedPasswordStopsWorkingOnAnOpenStream() throws Exception {
    node.user("streamer", new Grant(Permission.READ, "default", ScanRange.all()));
    var channel = AccessMatrix.as(node.channel(""), "streamer", Node.password("streamer"));
    var stream = KvGrpc.newBlockingV2Stub(channel).streamingPipeline();
    var get = PipelineRequest.newBuilder().addRequests(getRequest("missing")).build();
    stream.write(get);
    assertThat(stream.read().getResponses(0).hasGet()).isTrue();

    node.change(
        epoch -> node.access().addPassword("streamer", KvAccess.newPassword(), true, epoch));
    stream.write(get);
    assertThatThrownBy(stream::read).hasMessageContaining("UNAUTHENTICATED");
  }

  private static String reason(PipelineResponse.One answer) throws Exception {
    return com.google.rpc.Status.parseFrom(answer.getError())
        .getDetails(0)
        .unpack(ErrorInfo.class)
        .getReason();
  }

  @Test
  void largeAnswersComeInSeveralMessages() {
    kv.put(putRequest("large", VALUE_BYTES));
    var request = PipelineRequest.newBuilder();
    for (int i = 0; i < 20; i++) {
      request.addRequests(getRequest("large"));
    }
    List<PipelineResponse> messages = new ArrayList<>();
    kv.pipeline(request.build()).forEachRemaining(messages::add);
    assertThat(inOrder(messages.iterator()))
        .hasSize(20)
        .allMatch(one -> one.getGet().getEntry().getValue().size() == VALUE_BYTES);
    assertThat(messages).allMatch(message -> message.getSerializedSize() < 3 * VALUE_BYTES);
  }

  @Test
  void tooManyRequestsAreRefusedAndNoneMeansNoAnswers() {
    var request = PipelineRequest.newBuilder();
    for (int i = 0; i < 1_001; i++) {
      request.addRequests(getRequest("k"));
    }
    assertThatThrownBy(() -> inOrder(kv.pipeline(request.build())))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("the pipeline has 1001 requests, the limit is 1000");
    assertThat(kv.pipeline(PipelineRequest.getDefaultInstance()).hasNext()).isFalse();
  }
}
