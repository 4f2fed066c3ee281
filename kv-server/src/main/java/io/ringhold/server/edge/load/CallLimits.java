package io.ringhold.server.edge.load;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.grpc.GlobalInterceptor;
import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.time.Timing;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.spi.Prioritized;
import jakarta.inject.Inject;
import java.util.concurrent.TimeUnit;

/// Sets the resource limits of the gRPC server: the memory budget of in-flight calls, the number of
/// calls per connection, and the timeouts of idle or dead connections.
@GlobalInterceptor
@ApplicationScoped
public class CallLimits
    implements ServerBuilderCustomizer<VertxServerBuilder>, ServerInterceptor, Prioritized {
  private static final int CALLS_PER_CONNECTION_MAX = 4_096;

  private static final long CONNECTION_IDLE_MINUTES_MAX = 10;

  private final MemoryBudget budget;
  private final Timing timing;

  @Inject
  CallLimits(MeterRegistry registry, Timing timing) {
    this(MemoryBudget.ofHeap(timing), timing);
    Gauge.builder("ringhold.calls.memory", budget::taken)
        .baseUnit("bytes")
        .description("Memory of requests and answers under way.")
        .register(registry);
  }

  CallLimits(MemoryBudget budget, Timing timing) {
    this.timing = timing;
    this.budget = budget;
  }

  @Override
  public void customize(GrpcServerConfiguration config, VertxServerBuilder builder) {
    limit(builder.nettyBuilder());
  }

  void limit(NettyServerBuilder builder) {
    builder
        .addStreamTracerFactory(
            new ServerStreamTracer.Factory() {
              @Override
              public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new CallMemory(budget);
              }
            })
        // CallMemory has a limit of its own: gRPC's would refuse without an ErrorInfo.
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
        // The keep-alive also closes a connection that has never sent anything.
        .keepAliveTime(timing.pingAfter().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(timing.pongWithin().toMillis(), TimeUnit.MILLISECONDS)
        .maxConnectionIdle(CONNECTION_IDLE_MINUTES_MAX, TimeUnit.MINUTES);
  }

  /// Orders this interceptor after the others, so that `OperationMetrics` counts its refusals.
  @Override
  public int getPriority() {
    return -1;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    CallMemory memory = CallMemory.current();
    memory.arrived(call);
    // Calls between nodes must pass even when clients have used up the budget.
    if (budget.taken() > budget.limit()
        && KvGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      budget.endForgottenCalls();
      memory.refuse(Errors.noMemory(budget.limit()));
      return new ServerCall.Listener<>() {};
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      // A request that was refused with its last byte must not be carried out.
      @Override
      public void onMessage(Q request) {
        if (!memory.isRefused()) {
          super.onMessage(request);
        }
      }

      @Override
      public void onHalfClose() {
        if (!memory.isRefused()) {
          super.onHalfClose();
        }
      }
    };
  }

  /// Returns the memory account for a call that does not come through gRPC.
  public CallMemory newMemory() {
    if (budget.taken() > budget.limit()) {
      budget.endForgottenCalls();
      throw Errors.noMemory(budget.limit());
    }
    return new CallMemory(budget);
  }
}
