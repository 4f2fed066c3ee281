package io.ringhold.client;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Takes the application's W3C `traceparent` from the caller's thread to the header of a call.
final class TracePropagator {
  static final TracePropagator NONE = new TracePropagator(null);

  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER);
  private static final Pattern SAMPLED =
      Pattern.compile("00-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f][13579bdf]");

  private final @Nullable Supplier<@Nullable String> application;

  /// The caller's `traceparent`, set while this thread works for a caller on another thread.
  @SuppressWarnings("ThreadLocalUsage") // Each client has its own supplier.
  private final ThreadLocal<@Nullable String> ofCaller = new ThreadLocal<>();

  TracePropagator(@Nullable Supplier<@Nullable String> application) {
    this.application = application;
  }

  /// Returns the application's current `traceparent`, or "" unless it is well-formed and sampled.
  String sampled() {
    if (application == null) {
      return "";
    }
    String passedOn = ofCaller.get();
    if (passedOn != null) {
      return passedOn;
    }
    try {
      String value = application.get();
      return value != null && SAMPLED.matcher(value).matches() ? value : "";
    } catch (RuntimeException e) {
      // Failing here could hide that an earlier attempt was applied.
      return "";
    }
  }

  /// Wraps work for another thread, so that its requests carry this thread's `traceparent`.
  <R> Supplier<R> wrap(Supplier<R> work) {
    if (application == null) {
      return work;
    }
    String traceparent = sampled();
    return () -> {
      String before = ofCaller.get();
      ofCaller.set(traceparent);
      try {
        return work.get();
      } finally {
        ofCaller.set(before);
      }
    };
  }

  static Channel withHeader(Channel channel, String traceparent) {
    if (traceparent.isEmpty()) {
      return channel;
    }
    var headers = new Metadata();
    headers.put(HEADER, traceparent);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
