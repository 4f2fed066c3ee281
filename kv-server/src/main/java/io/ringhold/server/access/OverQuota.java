package io.ringhold.server.access;

import java.time.Duration;

/// The caller has used up its [Quota] for now. Nothing was done.
public final class OverQuota extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Duration retryAfter;

  OverQuota(String message, Duration retryAfter) {
    super(message, null, false, false);
    this.retryAfter = retryAfter;
  }

  public Duration retryAfter() {
    return retryAfter;
  }
}
