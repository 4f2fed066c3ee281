package io.ringhold.server.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import org.junit.jupiter.api.Test;

class RequestSpanTest {
  private static final String TRACE = "00-" + "a".repeat(32);
  private static final String PARENT = TRACE + "-" + "b".repeat(16);

  private final Tracer tracer = SdkTracerProvider.builder().build().get("test");

  @Test
  void theCallerDecidesWhetherItsCallIsSampled() {
    assertThat(RequestSpan.ofCall(tracer, "put", PARENT + "-00", true)).isNull();
    RequestSpan span = RequestSpan.ofCall(tracer, "put", PARENT + "-01", false);
    assertThat(span).isNotNull();
    assertThat(span.traceparent()).startsWith(TRACE).doesNotStartWith(PARENT).endsWith("-01");
  }

  @Test
  void aMalformedHeaderCountsAsNone() {
    for (String header : new String[] {"", "nonsense", PARENT + "-zz", PARENT + "-ÿÿ"}) {
      assertThat(RequestSpan.ofCall(tracer, "put", header, false)).isNull();
      assertThat(RequestSpan.ofCall(tracer, "put", header, true)).isNotNull();
    }
  }
}
