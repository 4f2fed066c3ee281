package io.ringhold.server.edge.calls;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.tracing.RequestSpan;
import io.ringhold.server.wire.ErrorReader;
import io.vertx.core.MultiMap;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/// Begins the spans of gRPC and HTTP calls. With tracing off, gRPC gets no interceptor.
@Singleton
public class CallTracing implements ServerBuilderCustomizer<VertxServerBuilder> {
  static final Context.Key<RequestSpan> SPAN = Context.key("ringhold-span");

  private final @Nullable Tracer tracer;

  CallTracing(OpenTelemetry telemetry) {
    this.tracer = telemetry.equals(OpenTelemetry.noop()) ? null : telemetry.getTracer("ringhold");
  }

  @Override
  public void customize(GrpcServerConfiguration config, VertxServerBuilder builder) {
    if (tracer != null) {
      builder.nettyBuilder().intercept(new Interceptor(tracer));
    }
  }

  /// Adds a span to the context of a sampled HTTP request. Its path may contain a key, so the span
  /// is named after the gRPC method that does the same.
  Context overHttp(Context call, MethodDescriptor<?, ?> method, MultiMap headers) {
    if (tracer == null) {
      return call;
    }
    String name = "HTTP " + method.getBareMethodName();
    RequestSpan span =
        RequestSpan.ofCall(tracer, name, headers.get(RequestSpan.TRACEPARENT), isKv(method));
    return span == null ? call : call.withValue(SPAN, span);
  }

  private static boolean isKv(MethodDescriptor<?, ?> method) {
    return KvGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  private record Interceptor(Tracer tracer) implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var method = call.getMethodDescriptor();
      // A node that forwards a request has already decided whether it is sampled.
      boolean mayBeRoot = isKv(method) && !headers.containsKey(PeerClients.STORE_ID);
      RequestSpan span =
          RequestSpan.ofCall(
              tracer, method.getFullMethodName(), headers.get(PeerClients.TRACEPARENT), mayBeRoot);
      if (span == null) {
        return next.startCall(call, headers);
      }
      Context context = Context.current().withValue(SPAN, span);
      return new SimpleForwardingServerCallListener<>(
          Contexts.interceptCall(context, ending(span, call), headers, next)) {
        @Override
        public void onCancel() {
          span.end(Status.Code.CANCELLED.name());
          super.onCancel();
        }
      };
    }
  }

  private static <Q, A> ServerCall<Q, A> ending(RequestSpan span, ServerCall<Q, A> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void close(Status status, Metadata trailers) {
        span.end(ErrorReader.outcomeName(status, trailers));
        super.close(status, trailers);
      }
    };
  }
}
