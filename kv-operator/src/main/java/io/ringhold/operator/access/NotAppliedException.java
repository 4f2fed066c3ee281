package io.ringhold.operator.access;

/// Says why a resource could not be applied, and what to do, for its status.
final class NotAppliedException extends Exception {
  private static final long serialVersionUID = 1L;

  NotAppliedException(String message) {
    super(message);
  }
}
