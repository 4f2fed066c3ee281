package io.ringhold.client;

import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.ringhold.api.status.StatusDetails;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The details that a Ringhold server attaches to a gRPC error: its reason and retry delay.
///
/// @param retryAfter zero when the server does not say that a retry is safe
record ServerError(ErrorInfo info, Duration retryAfter) {
  private static final String DOMAIN = "ringhold.io";

  /// Extracts the details of an error, or returns null if it is not from a Ringhold server.
  static @Nullable ServerError of(Exception thrown) {
    ErrorInfo info = StatusDetails.find(thrown, ErrorInfo.class).orElse(null);
    if (info == null || !info.getDomain().equals(DOMAIN)) {
      return null;
    }
    var retry = StatusDetails.find(thrown, RetryInfo.class).orElse(RetryInfo.getDefaultInstance());
    var delay = retry.getRetryDelay();
    return new ServerError(info, Duration.ofSeconds(delay.getSeconds(), delay.getNanos()));
  }
}
