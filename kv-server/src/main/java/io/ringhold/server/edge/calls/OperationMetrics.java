package io.ringhold.server.edge.calls;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quarkus.grpc.GlobalInterceptor;
import io.ringhold.api.admin.v1.Timeline;
import io.ringhold.api.admin.v1.Traffic;
import io.ringhold.api.v1.KvGrpc;
import io.ringhold.api.v1.PipelineRequest;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.routing.PeerClients;
import io.ringhold.server.wire.ErrorReader;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/// Interceptor that records the latency of client operations, from arrival at this node to their
/// end, by verb and outcome. A forwarded operation is counted by both nodes.
@GlobalInterceptor
@ApplicationScoped
public class OperationMetrics implements ServerInterceptor {
  private static final Duration SLOW = Duration.ofMillis(250);
  private static final String OK = "ok";
  private static final String CANCELLED = Status.Code.CANCELLED.name();
  private static final String STREAMING_PIPELINE = "streamingpipeline";
  private static final Set<String> PIPELINES = Set.of("pipeline", STREAMING_PIPELINE);
  private static final int SUBJECT_CHARS_MAX = 200;

  /// The RPCs, in lower case, that are not recorded. They wait by design, which would skew latency.
  private static final Set<String> WAITING = Set.of("watch", "acquirelease", "turn");

  private static final Duration[] BUCKETS =
      DoubleStream.of(0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
          .mapToObj(ms -> Duration.ofNanos((long) (ms * 1e6)))
          .toArray(Duration[]::new);

  private record Operation(String verb, String outcome) {
    /// Whether the operation counts as an error. A failed condition (compare-and-set) does not.
    boolean isError() {
      return !outcome.equals(OK) && !outcome.equals(Errors.CONDITION_FAILED);
    }
  }

  private final Map<Operation, Traffic.Operation> slowOrFailed = new ConcurrentHashMap<>();
  private final LatencyTimeline timeline = new LatencyTimeline();
  private final MeterRegistry registry;
  private final Map<Operation, Timer> timers = new ConcurrentHashMap<>();
  private final Map<String, DistributionSummary> callSizes = new ConcurrentHashMap<>();

  public OperationMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!KvGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    String verb =
        Objects.requireNonNull(call.getMethodDescriptor().getBareMethodName())
            .toLowerCase(Locale.ROOT);
    // Only nodes address their calls to a disk.
    String from = headers.containsKey(PeerClients.STORE_ID) ? "node" : "client";
    DistributionSummary callSize = callSizes.computeIfAbsent(from, this::callSize);
    TimedCall<Q, A> timed = new TimedCall<>(call, verb);
    return new SimpleForwardingServerCallListener<>(next.startCall(timed, headers)) {
      @Override
      public void onMessage(Q request) {
        timed.summary = RequestSummary.of(request);
        callSize.record(request instanceof PipelineRequest shared ? shared.getRequestsCount() : 1);
        super.onMessage(request);
      }

      @Override
      public void onCancel() {
        // A client that closes cancels its idle streams, and their requests are already counted.
        if (!verb.equals(STREAMING_PIPELINE)) {
          timed.ended(CANCELLED);
        }
        super.onCancel();
      }
    };
  }

  private final class TimedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final String verb;
    private final long beganAtNanos = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile RequestSummary summary = RequestSummary.NONE;
    private volatile boolean hasAnswered;

    TimedCall(ServerCall<Q, A> call, String verb) {
      super(call);
      this.verb = verb;
    }

    @Override
    public void sendMessage(A answer) {
      hasAnswered = true;
      super.sendMessage(answer);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!status.isOk()) {
        ended(ErrorReader.reason(status.asRuntimeException(trailers)));
      } else if (!PIPELINES.contains(verb)) { // of which each request was counted
        ended(OK);
      }
      super.close(status, trailers);
    }

    void ended(String outcome) {
      if (ended.compareAndSet(false, true)) {
        // A client that has read enough of a scan ends it by cancelling the call.
        boolean hasReadEnough = hasAnswered && verb.equals("scan") && outcome.equals(CANCELLED);
        OperationMetrics.this.ended(verb, summary, hasReadEnough ? OK : outcome, beganAtNanos);
      }
    }
  }

  /// Records the latency and outcome of an HTTP or pipelined operation. `error` is null on success.
  public void ended(
      String verb, RequestSummary summary, @Nullable Throwable error, long beganAtNanos) {
    ended(verb, summary, error == null ? OK : ErrorReader.reason(error), beganAtNanos);
  }

  private void ended(String verb, RequestSummary summary, String outcome, long beganAtNanos) {
    if (WAITING.contains(verb)) {
      return;
    }
    var operation = new Operation(verb, outcome);
    long nanos = System.nanoTime() - beganAtNanos;
    timers.computeIfAbsent(operation, this::timer).record(nanos, TimeUnit.NANOSECONDS);
    long nowMs = System.currentTimeMillis();
    timeline.add(nowMs, nanos, operation.isError());
    if (nanos > SLOW.toNanos() || !outcome.equals(OK)) {
      slowOrFailed.put(
          operation,
          Traffic.Operation.newBuilder()
              .setEndedAtMs(nowMs)
              .setVerb(verb)
              .setSubject(shortened(summary.text()))
              .setOutcome(outcome)
              .setTookMs(TimeUnit.NANOSECONDS.toMillis(nanos))
              .build());
    }
  }

  private static String shortened(String text) {
    return text.codePointCount(0, text.length()) <= SUBJECT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, SUBJECT_CHARS_MAX)) + "...";
  }

  public Timeline timeline() {
    return timeline.timeline(System.currentTimeMillis());
  }

  /// @param withSubjects whether the receiver may see the keys and statements of all users
  public Traffic traffic(boolean withSubjects) {
    var sum = Traffic.newBuilder();
    for (Traffic.Operation one : slowOrFailed.values()) {
      sum.addSlowOrFailed(withSubjects ? one : one.toBuilder().clearSubject().build());
    }
    timers.forEach((operation, timer) ->
        sum.setOperations(sum.getOperations() + timer.count())
            .setErrors(sum.getErrors() + (operation.isError() ? timer.count() : 0))
            .setTookMs(sum.getTookMs() + timer.totalTime(TimeUnit.MILLISECONDS)));
    return sum.build();
  }

  private DistributionSummary callSize(String from) {
    return DistributionSummary.builder("ringhold.call.requests")
        .description("Requests that shared one gRPC call, or one message of a stream.")
        .tag("from", from)
        .register(registry);
  }

  private Timer timer(Operation operation) {
    return Timer.builder("ringhold.operation")
        .description("Operations of clients, from arrival to end.")
        .tag("verb", operation.verb())
        .tag("outcome", operation.outcome())
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }
}
