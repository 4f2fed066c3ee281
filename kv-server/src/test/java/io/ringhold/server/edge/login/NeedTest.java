package io.ringhold.server.edge.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.ringhold.api.admin.v1.AdminGrpc;
import io.ringhold.api.peer.v1.PeerGrpc;
import io.ringhold.api.v1.KvGrpc;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NeedTest {
  /// Fails for a method that was added without a line in [Need].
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
            Need.of(method) != Need.NODE || method.startsWith(PeerGrpc.SERVICE_NAME + "/"));
  }

  @Test
  void aMethodThatNobodyDecidedOnIsClosed() {
    assertThat(Need.of("ringhold.v1.Kv/New")).isEqualTo(Need.NODE);
  }
}
