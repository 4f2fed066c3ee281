package io.ringhold.client;

/// Carries the [AttemptFailure] of one RPC attempt to the code that decides on a retry.
final class AttemptException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient AttemptFailure failure;

  AttemptException(AttemptFailure failure) {
    // Without a stack trace: it never leaves the client, and overload brings thousands.
    super(failure.message(), failure.cause(), false, false);
    this.failure = failure;
  }

  AttemptFailure failure() {
    return failure;
  }
}
