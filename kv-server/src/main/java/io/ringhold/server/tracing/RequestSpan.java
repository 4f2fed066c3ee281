package io.ringhold.server.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Receipt;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One span of a sampled request. A request that is not sampled has null instead.
///
/// Only this class writes to spans. It records no message, URL or exception, because those may
/// contain keys and values.
public final class RequestSpan {
  public static final String TRACEPARENT = "traceparent";
  public static final String OK = "ok";

  private static final Set<String> ORDINARY_OUTCOMES =
      Set.of(OK, Errors.CONDITION_FAILED, "NOT_FOUND");

  private final Tracer tracer;
  private final Span span;

  private RequestSpan(Tracer tracer, Context parent, String name, SpanKind kind) {
    this.tracer = tracer;
    this.span = tracer.spanBuilder(name).setParent(parent).setSpanKind(kind).startSpan();
  }

  /// Begins the span of an incoming call, or returns null if the call is not sampled.
  ///
  /// @param traceparent a malformed one is ignored, as W3C Trace Context requires
  /// @param mayBeRoot whether the call may begin a trace if it has no parent
  public static @Nullable RequestSpan ofCall(
      Tracer tracer, String name, @Nullable String traceparent, boolean mayBeRoot) {
    Context parent =
        W3CTraceContextPropagator.getInstance()
            .extract(Context.root(), traceparent, new OnlyTraceparent());
    if (!mayBeRoot && Span.fromContextOrNull(parent) == null) {
      return null;
    }
    var call = new RequestSpan(tracer, parent, name, SpanKind.SERVER);
    return call.span.isRecording() ? call : null;
  }

  private static final class OnlyTraceparent implements TextMapGetter<String> {
    @Override
    public Iterable<String> keys(String traceparent) {
      return List.of(TRACEPARENT);
    }

    @Override
    public @Nullable String get(@Nullable String traceparent, String header) {
      return header.equals(TRACEPARENT) ? traceparent : null;
    }
  }

  public RequestSpan beginForward(String address) {
    RequestSpan child = child("forward", SpanKind.CLIENT);
    child.span.setAttribute("ringhold.peer", address);
    return child;
  }

  public RequestSpan beginCommit(int shard) {
    RequestSpan child = child("commit", SpanKind.INTERNAL);
    child.span.setAttribute("ringhold.shard", shard);
    return child;
  }

  private RequestSpan child(String name, SpanKind kind) {
    return new RequestSpan(tracer, Context.root().with(span), name, kind);
  }

  /// Returns the W3C `traceparent` value that makes this span the parent of a call to another node.
  public String traceparent() {
    var ids = span.getSpanContext();
    return String.join("-", "00", ids.getTraceId(), ids.getSpanId(), ids.getTraceFlags().asHex());
  }

  /// Ends the span of a commit with the shard's outcome.
  public void end(Outcome outcome) {
    switch (outcome) {
      case Outcome.Written written -> end(written.receipt(), OK);
      case Outcome.Replied replied -> end(replied.receipt(), OK);
      case Outcome.Marked marked -> end(marked.receipt(), OK);
      case Outcome.Fenced fenced -> end(fenced.receipt(), OK);
      case Outcome.ConditionFailed failed -> end(failed.receipt(), Errors.CONDITION_FAILED);
      case Outcome.SessionExpired expired -> end(expired.receipt(), "SESSION_EXPIRED");
      case Outcome.ClockAhead ahead -> end(ahead.receipt(), Errors.CLOCK_AHEAD);
      case Outcome.Refused(var refusal) -> end(Errors.refused(refusal).facts().reason());
      case Outcome.Indeterminate _ -> end(Errors.INDETERMINATE);
    }
  }

  private void end(Receipt receipt, String outcome) {
    span.setAttribute("ringhold.log.index", receipt.index());
    end(outcome);
  }

  /// Ends the span. Later calls have no effect.
  ///
  /// @param outcome [#OK], or the reason of an error; never its message
  public synchronized void end(String outcome) {
    span.setAttribute("ringhold.outcome", outcome);
    if (!ORDINARY_OUTCOMES.contains(outcome)) {
      span.setStatus(StatusCode.ERROR);
    }
    span.end();
  }
}
