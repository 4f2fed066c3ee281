package io.ringhold.operator.objects;

/// An annotation of a volume claim that informs a later KvCluster which takes the claim over.
public enum ClaimMark {
  /// The claim's cluster has TLS or has declined it in its spec, so the default applies again.
  TLS_BY_DEFAULT("ringhold.io/tls-by-default"),
  /// The claim's cluster has been founded, although no disk of it was seen on this claim.
  FOUNDED("ringhold.io/founded");

  private final String annotation;

  ClaimMark(String annotation) {
    this.annotation = annotation;
  }

  public String annotation() {
    return annotation;
  }
}
