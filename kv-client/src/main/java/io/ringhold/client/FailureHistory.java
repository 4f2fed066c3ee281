package io.ringhold.client;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Keeps a timeout from hiding why the earlier attempts of a call have failed. The last attempt
/// gets only the rest of the deadline, so it can time out before it meets the real cause again.
final class FailureHistory {
  private volatile @Nullable String lastCause;

  /// Returns the failure to report if the call ends now. Only its message can differ.
  AttemptFailure add(AttemptFailure failure) {
    if (!isTimeout(failure)) {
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

  private static boolean isTimeout(AttemptFailure failure) {
    Throwable cause = failure.cause();
    return failure.reason().equals("TIMEOUT")
        || (failure.reason().equals("UNREACHABLE")
            && cause != null
            && Status.fromThrowable(cause).getCode() == Status.Code.DEADLINE_EXCEEDED);
  }
}
