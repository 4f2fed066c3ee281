package io.ringhold.client;

/// An attempt brought no answer.
final class FailedException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Failure failure;

  FailedException(Failure failure) {
    // Without a stack trace: it never leaves the client, and overload brings thousands.
    super(failure.message(), failure.cause(), false, false);
    this.failure = failure;
  }

  Failure failure() {
    return failure;
  }
}
