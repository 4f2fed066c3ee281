package io.ringhold.server.edge.calls;

import static java.util.Objects.requireNonNull;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.netty.channel.Channel;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.server.access.AuditLog;
import io.ringhold.server.access.Identity;
import io.ringhold.server.edge.load.AdaptiveConcurrencyLimiter;
import io.ringhold.server.edge.load.CallLimits;
import io.ringhold.server.edge.load.CallMemory;
import io.ringhold.server.edge.load.OverloadMonitor;
import io.ringhold.server.edge.login.AuthInterceptor;
import io.ringhold.server.edge.login.MethodPermission;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.node.NodeHolder;
import io.ringhold.server.tracing.RequestSpan;
import io.ringhold.server.wire.ErrorReader;
import io.vertx.core.MultiMap;
import jakarta.inject.Singleton;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives an HTTP request what the interceptors give a gRPC call: login, memory, metrics and audit.
@Singleton
public class HttpCalls {
  private final AuthInterceptor auth;
  private final AuditLog audit;
  private final CallLimits limits;
  private final OverloadMonitor overload;
  private final OperationMetrics metrics;
  private final CallTracing tracing;

  HttpCalls(
      AuthInterceptor auth,
      CallLimits limits,
      OverloadMonitor overload,
      OperationMetrics metrics,
      CallTracing tracing,
      NodeHolder nodes) {
    this.audit = nodes.audit();
    this.overload = overload;
    this.auth = auth;
    this.limits = limits;
    this.metrics = metrics;
    this.tracing = tracing;
  }

  /// Authenticates an HTTP request as if it called the gRPC `method`, and opens its memory account.
  /// Throws a [Failure] if the caller may not call that method, or if there is no memory. `abort`
  /// is run to close the connection of a stalled client whose memory others need.
  public Call begin(
      Channel channel, MultiMap headers, MethodDescriptor<?, ?> method, Runnable abort) {
    Context caller =
        auth.overHttp(channel, headers.get("Authorization"), method.getFullMethodName());
    CallMemory memory = limits.newMemory();
    Context context = memory.filterContext(overload.limited(method.getFullMethodName(), caller));
    context.addListener(_ -> abort.run(), Runnable::run);
    Context traced = tracing.overHttp(context, method, headers);
    return new Call(method, traced.withCancellation(), memory, metrics, audit, System.nanoTime());
  }

  public interface Body {
    void run() throws Exception;
  }

  public record Call(
      MethodDescriptor<?, ?> method,
      Context.CancellableContext context,
      CallMemory memory,
      OperationMetrics metrics,
      AuditLog audit,
      long beganAtNanos) {
    /// Runs `body` on a virtual thread without waiting. Admin calls are audited under `path`.
    public void run(String path, RequestSummary summary, Body body, Consumer<Failure> onError) {
      context.run(() ->
          CallRunner.run(
              context,
              thrown -> onError.accept(failed(path, summary, thrown)),
              () -> {
                body.run();
                ended(path, summary, null);
                return CallRunner.ENDED;
              }));
    }

    /// Runs a non-blocking body on this thread. The call ends when the body's future completes.
    public void later(
        String path,
        RequestSummary summary,
        Supplier<CompletableFuture<?>> body,
        Consumer<Failure> onError) {
      context.run(() ->
          CallRunner.run(
              Runnable::run,
              context,
              thrown -> context.run(() -> onError.accept(failed(path, summary, thrown))),
              () -> body.get().thenRun(context.wrap(() -> ended(path, summary, null)))));
    }

    private Failure failed(String path, RequestSummary summary, Throwable thrown) {
      // The leader of the meta group answers an administrator through gRPC.
      Failure error =
          thrown instanceof StatusRuntimeException e ? ErrorReader.failure(e) : Errors.of(thrown);
      ended(path, summary, error);
      return error;
    }

    private void ended(String path, RequestSummary summary, @Nullable Failure error) {
      String name = method.getFullMethodName();
      if (KvGrpc.SERVICE_NAME.equals(method.getServiceName())) {
        // As in gRPC, a key that does not exist is not an error.
        boolean isMissingKey = error != null && error.is("NOT_FOUND");
        metrics.ended(
            requireNonNull(method.getBareMethodName()).toLowerCase(Locale.ROOT),
            summary,
            isMissingKey ? null : error,
            beganAtNanos);
      } else if (MethodPermission.of(name) == MethodPermission.ADMIN
          && !AuthInterceptor.caller().equals(Identity.EVERYBODY)) {
        audit.done(
            AuthInterceptor.caller(),
            name,
            path,
            error == null ? "OK" : error.facts().kind().name());
      }
    }

    /// Cleans up after the client has closed the connection. A request to acquire a lease is
    /// cancelled, as nobody would release that lease. Other running requests are not interrupted.
    public void abandon() {
      endSpan(Failure.Kind.CANCELLED.name());
      if (method.equals(KvGrpc.getAcquireLeaseMethod())) {
        context.cancel(null);
      }
      AdaptiveConcurrencyLimiter.abandoned(context);
      close();
    }

    /// Ends the span and frees the memory, when the client has the response or has gone.
    public void close() {
      endSpan(RequestSpan.OK);
      memory.taken();
    }

    /// Ends the call's tracing span, if it has one, with `ok` or the reason of an error.
    public void endSpan(String outcome) {
      if (CallTracing.SPAN.get(context) instanceof RequestSpan span) {
        span.end(outcome);
      }
    }
  }
}
