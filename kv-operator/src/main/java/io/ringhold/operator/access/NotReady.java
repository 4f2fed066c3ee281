package io.ringhold.operator.access;

/// Why a user or a role is not as its resource says, and what to do. It goes into the status.
final class NotReady extends Exception {
  private static final long serialVersionUID = 1L;

  NotReady(String message) {
    super(message);
  }
}
