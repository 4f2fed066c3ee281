package io.ringhold.operator.api;

/// Validation patterns for CRD fields that name a Kubernetes object. The operator puts such fields
/// into request paths, where a slash could lead to another namespace.
final class ObjectName {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String NAME = LABEL + "(\\." + LABEL + ")*";

  static final String PATTERN = "^" + NAME + "$";

  /// The pattern for an object's name or "", for fields in which Kubernetes gives "" a meaning.
  static final String OR_EMPTY = "^(" + NAME + ")?$";

  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";

  /// A name in a certificate: a DNS name, which may begin with a wildcard, or an IPv4 address.
  static final String HOST =
      "^((\\*\\.)?("
          + LABEL
          + "\\.)*[a-z]([-a-z0-9]*[a-z0-9])?|("
          + OCTET
          + "\\.){3}"
          + OCTET
          + ")$";

  private ObjectName() {}
}
