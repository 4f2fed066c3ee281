package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.edge.load.WithCallMemory;
import org.junit.jupiter.api.Test;

class HttpCallsTest {
  @Test
  void aClosedConnectionEndsTheWaitForALeaseAndNoPut() {
    assertThat(endsWithItsConnection(KvGrpc.getAcquireLeaseMethod())).isTrue();
    assertThat(endsWithItsConnection(KvGrpc.getPutMethod())).isFalse();
  }

  private static boolean endsWithItsConnection(MethodDescriptor<?, ?> method) {
    var times = new OperationTimes(new SimpleMeterRegistry());
    var audit = new AuditLog(() -> 0);
    try (var context = Context.ROOT.withCancellation()) {
      new HttpCalls.Call(method, context, WithCallMemory.oneCall().memory(), times, audit, 0)
          .abandon();
      return context.isCancelled();
    }
  }
}
