package io.ringhold.client;

import org.jspecify.annotations.Nullable;

/// Keeps a timeout from hiding why the earlier attempts of a call have failed. The last attempt
/// gets only the rest of the deadline, so it can time out before it meets the real cause again.
final class FailureHistory {
  private volatile @Nullable String lastCause;

  /// Records and returns a failure. A timeout gets the last non-timeout's message appended.
  AttemptFailure add(AttemptFailure failure) {
    if (!failure.isTimeout()) {
      lastCause = failure.message();
      return failure;
    }
    String earlier = lastCause;
    if (earlier == null) {
      return failure;
    }
    return new AttemptFailure(
        failure.verdict(),
        failure.reason(),
        failure.message() + "; before that: " + earlier,
        failure.metadata(),
        failure.retryAfter(),
        failure.cause());
  }
}
