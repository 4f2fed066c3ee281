package io.ringhold.server.protocols;

import static io.ringhold.server.protocols.Node.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quarkus.test.junit.QuarkusTest;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.admin.v1.RestoreValueRequest;
import io.ringhold.client.Keyspace;
import org.junit.jupiter.api.Test;

@QuarkusTest
class RestoreValueTest extends OnSecureNode {
  @Test
  void anAdministratorTakesTheLargestKeyBeyondThreeMebibytes() {
    node.change(epoch ->
        node.admin
            .admin()
            .createAvailableKeyspace(
                "merged",
                Keyspace.Limits.UNCHANGED,
                Keyspace.Policy.SIBLINGS,
                new Keyspace.Quorums(1, 1, 1),
                epoch));
    String key = "k".repeat(4_096);
    var request =
        RestoreValueRequest.newBuilder().setKeyspace("merged").setKey(ByteString.copyFromUtf8(key));
    assertThatThrownBy(
            () -> AdminGrpc.newBlockingStub(node.as("editor")).restoreValue(request.build()))
        .hasMessageContaining("PERMISSION_DENIED");
    var keys = node.admin.available("merged");
    keys.put(bytes(key), bytes("first"), "");

    for (int i = 0; i < 4; i++) {
      request.setValue(ByteString.copyFromUtf8(Integer.toString(i).repeat(1 << 20)));
      var _ = AdminGrpc.newBlockingStub(node.as("boss")).restoreValue(request.build());
    }

    assertThat(keys.get(bytes(key)).values().size()).isEqualTo(5);
  }
}
