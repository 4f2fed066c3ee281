package io.ringhold.operator.api;

/// What Kubernetes takes as the name of an object. The operator puts such fields into the paths of
/// its requests, where a slash could lead to another namespace.
final class ObjectName {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String NAME = LABEL + "(\\." + LABEL + ")*";

  static final String PATTERN = "^" + NAME + "$";

  /// For fields to which Kubernetes gives a meaning when they are empty.
  static final String OR_EMPTY = "^(" + NAME + ")?$";

  private ObjectName() {}
}
