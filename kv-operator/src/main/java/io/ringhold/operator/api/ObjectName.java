package io.ringhold.operator.api;

/// Validation patterns for CRD fields that name a Kubernetes object. The operator puts such fields
/// into request paths, where a slash could lead to another namespace.
final class ObjectName {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String NAME = LABEL + "(\\." + LABEL + ")*";

  static final String PATTERN = "^" + NAME + "$";

  /// For fields to which Kubernetes gives a meaning when they are empty.
  static final String OR_EMPTY = "^(" + NAME + ")?$";

  private ObjectName() {}
}
