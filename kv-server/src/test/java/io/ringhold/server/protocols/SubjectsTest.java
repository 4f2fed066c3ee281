package io.ringhold.server.protocols;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.StatusRequest;
import io.ringhold.api.v1.DeleteRequest;
import io.ringhold.api.v1.GetRequest;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SubjectsTest extends OnSecureNode {
  @Test
  void onlyAdministratorsSeeWhatAFailedRequestWasAbout() throws Exception {
    var kv = KvGrpc.newBlockingStub(node.as("idle"));
    var get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8("hidden-1")).build();
    var delete = DeleteRequest.newBuilder().setKey(ByteString.copyFromUtf8("hidden-2"));
    var pipeline =
        PipelineRequest.newBuilder()
            .addRequests(PipelineRequest.One.newBuilder().setDelete(delete));
    assertThatThrownBy(() -> kv.get(get)).hasMessageContaining("may not");
    kv.pipeline(pipeline.build()).forEachRemaining(_ -> {});
    node.send("idle", "PUT kv/hidden-3 CANARY");
    node.send("idle", Node.sql("SELECT 'CANARY' AS hidden_4 FROM default"));

    Node.await()
        .untilAsserted(() ->
            assertThat(node.send("boss", "GET stats").body())
                .contains(
                    "'hidden-1' in default", "hidden-2", "kv/hidden-3", "SELECT ? AS hidden_4")
                .doesNotContain("CANARY"));
    assertThat(status(node.as("boss"), true)).contains("hidden-1");

    Node.await()
        .untilAsserted(() ->
            assertThat(node.send("observer", "GET stats").body())
                .contains("PERMISSION_DENIED")
                .doesNotContain("hidden"));
    assertThat(status(node.as("observer"), true)).doesNotContain("hidden");
    // An older node asks like this for any observer.
    assertThat(status(node.as("boss"), false)).doesNotContain("hidden");
  }

  private static String status(Channel caller, boolean subjects) {
    return AdminGrpc.newBlockingStub(caller)
        .status(StatusRequest.newBuilder().setSubjects(subjects).build())
        .toString();
  }
}
