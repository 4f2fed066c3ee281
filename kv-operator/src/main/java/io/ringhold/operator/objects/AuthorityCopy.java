package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.ringhold.operator.tls.Identity;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/// The authorities that the applications in another namespace trust.
///
/// @param changedAt pods that started before this time may still have an older file
public record AuthorityCopy(
    String namespace, List<X509Certificate> authorities, Instant changedAt) {
  /// How often the operator renews the copies. [Kube.Tls#spread] allows for this time.
  public static final Duration PERIOD = Duration.ofMinutes(1);

  public static AuthorityCopy of(ConfigMap copy) {
    return new AuthorityCopy(
        copy.getMetadata().getNamespace(),
        Identity.certificates(copy.getData().getOrDefault(TlsObjects.AUTHORITIES, "")),
        changedAt(copy));
  }

  private static Instant changedAt(ConfigMap copy) {
    try {
      return Instant.parse(copy.getMetadata().getAnnotations().getOrDefault(Names.CHANGE_TIME, ""));
    } catch (DateTimeParseException _) {
      // A copy that was never changed has no such annotation.
      return Instant.EPOCH;
    }
  }

  /// Whether the pods of the applications have this authority in their files by now.
  boolean hasSpread(X509Certificate authority, Duration spread, Instant now) {
    return authorities.contains(authority) && !changedAt.isAfter(now.minus(spread).plus(PERIOD));
  }
}
