package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.ringhold.operator.tls.TlsKeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;

/// The copy of a cluster's CA bundle that applications in another namespace get as a ConfigMap.
///
/// @param changedAt pods that started before this time may still have an older file
public record CaBundleCopy(String namespace, List<X509Certificate> authorities, Instant changedAt) {
  /// How often the operator renews the CA ConfigMaps in the namespaces of applications.
  public static final Duration PERIOD = Duration.ofMinutes(1);

  public static CaBundleCopy of(ConfigMap copy) {
    return new CaBundleCopy(
        copy.getMetadata().getNamespace(),
        TlsKeyPair.certificates(copy.getData().getOrDefault(TlsObjects.AUTHORITIES, "")),
        changedAt(copy));
  }

  private static Instant changedAt(ConfigMap copy) {
    try {
      return Instant.parse(
          copy.getMetadata().getAnnotations().getOrDefault(ResourceNames.CHANGE_TIME, ""));
    } catch (DateTimeParseException _) {
      // A copy that was never changed has no such annotation.
      return Instant.EPOCH;
    }
  }

  /// Whether the copy has this CA, and has been unchanged for `spread` minus one [#PERIOD], which
  /// is long enough for it to have reached all pods.
  boolean hasSpread(X509Certificate authority, Duration spread, Instant now) {
    return authorities.contains(authority) && !changedAt.isAfter(now.minus(spread).plus(PERIOD));
  }
}
