package io.ringhold.operator.access;

/// Says why a KvUser or KvRole could not be applied, and what to do, for the resource's status.
final class NotAppliedException extends Exception {
  private static final long serialVersionUID = 1L;

  NotAppliedException(String message) {
    super(message);
  }
}
