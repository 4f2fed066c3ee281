package io.ringhold.server.edge.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.v1.KvGrpc;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MethodPermissionTest {
  /// Fails for a method that was added without a line in [MethodPermission].
  @Test
  void somebodyHasDecidedWhoMayCallEachMethod() {
    assertThat(
            Stream.of(
                    KvGrpc.getServiceDescriptor(),
                    AdminGrpc.getServiceDescriptor(),
                    PeerGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName))
        .isNotEmpty()
        .allMatch(method ->
            MethodPermission.of(method) != MethodPermission.NODE
                || method.startsWith(PeerGrpc.SERVICE_NAME + "/"));
  }

  @Test
  void aMethodThatNobodyDecidedOnIsClosed() {
    assertThat(MethodPermission.of("ringhold.v1.Kv/New")).isEqualTo(MethodPermission.NODE);
  }
}
