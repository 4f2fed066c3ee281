package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.edge.load.AdaptiveConcurrencyLimiter;
import io.ringhold.server.edge.load.WithCallMemory;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class HttpCallsTest {
  @Test
  void aClosedConnectionEndsTheWaitForALeaseAndNoPut() {
    assertThat(endsWithItsConnection(KvGrpc.getAcquireLeaseMethod())).isTrue();
    assertThat(endsWithItsConnection(KvGrpc.getPutMethod())).isFalse();
  }

  @Test
  void aClosedConnectionLowersTheLimitOfASlowNodeFurther() {
    var inflow = new AdaptiveConcurrencyLimiter();
    inflow.measured(Duration.ofSeconds(1));
    try (var context =
        Context.ROOT.withValue(AdaptiveConcurrencyLimiter.OF_CALL, inflow).withCancellation()) {
      abandon(KvGrpc.getPutMethod(), context);
    }
    inflow.measured(Duration.ofSeconds(1));
    assertThat(inflow.limit()).isLessThan(AdaptiveConcurrencyLimiter.LIMIT_MIN);
  }

  private static boolean endsWithItsConnection(MethodDescriptor<?, ?> method) {
    try (var context = Context.ROOT.withCancellation()) {
      abandon(method, context);
      return context.isCancelled();
    }
  }

  private static void abandon(MethodDescriptor<?, ?> method, Context.CancellableContext context) {
    var times = new OperationMetrics(new SimpleMeterRegistry());
    var audit = new AuditLog(() -> 0);
    new HttpCalls.Call(method, context, WithCallMemory.oneCall().memory(), times, audit, 0)
        .abandon();
  }
}
