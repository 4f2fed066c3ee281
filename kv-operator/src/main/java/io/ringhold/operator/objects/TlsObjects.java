package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.tls.ClusterCa;
import io.ringhold.operator.tls.TlsKeyPair;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds and renews the Secrets and the ConfigMap for `spec.tls`: the CA, the node and admin
/// certificates, and the trust bundle.
public final class TlsObjects {
  public static final String CERTIFICATE = "tls.crt";
  public static final String KEY = "tls.key";
  public static final String AUTHORITIES = "ca.crt";

  static final String ISSUERS = "issuers.json";

  private TlsObjects() {}

  /// Returns the Secrets and the ConfigMap that `spec.tls` needs, with names but without data.
  public static List<HasMetadata> empty(KvCluster cluster) {
    if (cluster.getSpec().tls == null) {
      return List.of();
    }
    ConfigMap trust = trust(cluster, Map.of());
    return cluster.getSpec().tls.secretName == null
        ? List.of(
            secret(cluster, ResourceNames.trust(cluster), Map.of()),
            secret(cluster, ResourceNames.certificate(cluster), Map.of()),
            secret(cluster, ResourceNames.admin(cluster), Map.of()),
            trust)
        : List.of(trust);
  }

  /// Returns the desired TLS objects in creation order. It issues missing or expiring certificates.
  public static List<HasMetadata> of(KvCluster cluster, KubeView kube, Instant now) {
    if (cluster.getSpec().tls == null) {
      return List.of();
    }
    if (cluster.getSpec().tls.secretName != null) {
      return List.of(trust(cluster, trusted(kube.tls().certificate(), kube)));
    }
    TlsKeyPair known = keyPair(kube.objects(), ResourceNames.trust(cluster));
    ClusterCa authority =
        known != null && new ClusterCa(known).isGood(rotated(cluster, now), now)
            ? new ClusterCa(known)
            : ClusterCa.make(ResourceNames.trust(cluster), now);
    List<X509Certificate> authorities = authorities(cluster, kube, authority, now);
    Issuing issuing = new Issuing(cluster, kube, authority, authorities, now);
    Secret nodes = issuing.secret(ResourceNames.certificate(cluster), "node", hosts(cluster));
    return List.of(
        secret(
            cluster,
            ResourceNames.trust(cluster),
            Map.of(
                CERTIFICATE, authority.own().certificateText(),
                KEY, authority.own().keyText())),
        nodes,
        issuing.secret(ResourceNames.admin(cluster), "admin", List.of()),
        trust(cluster, trusted(nodes, kube)));
  }

  /// Whether the certificate in the nodes' Secret was not issued by the operator's current CA.
  public static boolean isChangingAuthority(KvCluster cluster, List<HasMetadata> objects) {
    return keyPair(objects, ResourceNames.trust(cluster)) instanceof TlsKeyPair authority
        && keyPair(objects, ResourceNames.certificate(cluster)) instanceof TlsKeyPair nodes
        && !nodes.isFrom(authority.certificate());
  }

  /// Returns the application namespaces whose CA bundle lacks the new CA, or got it too recently to
  /// have reached the pods. It is empty until a minute after the CA should have reached them all.
  public static List<String> lateCopies(KvCluster cluster, KubeView kube, Instant now) {
    Duration spread = kube.tls().spread();
    if (kube.tls().copies().isEmpty()
        || !(keyPair(kube.objects(), ResourceNames.trust(cluster)) instanceof TlsKeyPair authority)
        || now.isBefore(
            ClusterCa.madeAt(authority.certificate()).plus(spread).plus(CaBundleCopy.PERIOD))) {
      return List.of();
    }
    return kube.tls().copies().stream()
        .filter(copy -> !copy.hasSpread(authority.certificate(), spread, now))
        .map(CaBundleCopy::namespace)
        .toList();
  }

  /// Returns `spec.tls.rotateTime` in whole seconds if it has passed, or else `Instant.MIN`.
  private static Instant rotated(KvCluster cluster, Instant now) {
    return Optional.ofNullable(cluster.getSpec().tls)
        .map(tls -> tls.rotateTime)
        .map(time -> Instant.parse(time).truncatedTo(ChronoUnit.SECONDS))
        .filter(time -> !time.isAfter(now))
        .orElse(Instant.MIN);
  }

  /// Returns the CAs to trust: `present`, then earlier ones until they expire or, after a requested
  /// rotation, until all nodes use a certificate from `present`. The overlap lets everybody learn a
  /// new CA, even one that replaces a lost CA, before any certificate from it is used.
  private static List<X509Certificate> authorities(
      KvCluster cluster, KubeView kube, ClusterCa present, Instant now) {
    TlsKeyPair inUse = keyPair(kube.objects(), ResourceNames.certificate(cluster));
    Instant oldest =
        inUse != null && present.hasTakenOver(inUse, kube.tls().spread(), now)
            ? rotated(cluster, now)
            : Instant.MIN;
    Stream<X509Certificate> earlier =
        secret(kube.objects(), ResourceNames.certificate(cluster))
            .map(nodes -> TlsKeyPair.certificates(text(nodes, AUTHORITIES)))
            .orElse(List.of())
            .stream()
            .filter(authority -> !ClusterCa.madeAt(authority).isBefore(oldest))
            .filter(authority -> authority.getNotAfter().toInstant().isAfter(now));
    return Stream.concat(Stream.of(present.own().certificate()), earlier).distinct().toList();
  }

  private record Issuing(
      KvCluster cluster,
      KubeView kube,
      ClusterCa authority,
      List<X509Certificate> authorities,
      Instant now) {
    private boolean isCopied() {
      return kube.tls().copies().stream()
          .allMatch(
              copy -> copy.hasSpread(authority.own().certificate(), kube.tls().spread(), now));
    }

    /// Whether to reissue a certificate now because it does not name exactly `hosts`. If an earlier
    /// CA issued it, this waits until the current CA is trusted everywhere.
    private boolean needsOtherHosts(TlsKeyPair issued, List<String> hosts) {
      return !issued.hosts().equals(Set.copyOf(hosts))
          && (issued.isFrom(authority.own().certificate())
              || (isCopied() && ClusterCa.hasSpread(authority.own(), kube.tls().spread(), now)));
    }

    /// Builds the certificate Secret for a `role` ("node" or "admin"), reissuing it only if needed.
    Secret secret(String name, String role, List<String> hosts) {
      TlsKeyPair issued = keyPair(kube.objects(), name);
      if (issued == null
          || needsOtherHosts(issued, hosts)
          || !authority.isGood(
              issued, authorities, isCopied(), rotated(cluster, now), kube.tls().spread(), now)) {
        String uri = "ringhold://" + ResourceNames.clusterName(cluster) + "/" + role;
        issued = authority.issue(name, List.of(uri), hosts, now);
      }
      return TlsObjects.secret(
          cluster,
          name,
          Map.of(
              CERTIFICATE, issued.certificateText(),
              KEY, issued.keyText(),
              AUTHORITIES,
                  authorities.stream().map(TlsKeyPair::text).collect(Collectors.joining())));
    }
  }

  /// Returns the host names for the nodes' certificate, including loopback for port-forwards.
  private static List<String> hosts(KvCluster cluster) {
    String namespace = cluster.getMetadata().getNamespace();
    String name = cluster.getMetadata().getName();
    var tls = requireNonNull(cluster.getSpec().tls);
    Stream<String> inside =
        Stream.of(
            "*.%s.%s.svc".formatted(ResourceNames.peers(cluster), namespace),
            ResourceNames.host(cluster),
            ResourceNames.host(cluster) + ".cluster.local",
            "%s.%s".formatted(name, namespace),
            name,
            "%s-ready.%s.svc".formatted(name, namespace),
            "localhost",
            "127.0.0.1");
    return Stream.concat(inside, tls.additionalHosts.stream()).distinct().toList();
  }

  private static Map<String, String> trusted(@Nullable Secret nodes, KubeView kube) {
    Map<String, String> data = new LinkedHashMap<>();
    if (nodes != null) {
      data.put(AUTHORITIES, text(nodes, AUTHORITIES));
    }
    if (kube.tls().issuers() != null) {
      data.put(ISSUERS, kube.tls().issuers());
    }
    return data;
  }

  /// Returns the trust ConfigMap with only its token keys updated, or empty if they are current.
  public static Optional<ConfigMap> withNewIssuers(KvCluster cluster, KubeView kube) {
    String issuers = kube.tls().issuers();
    if (issuers == null || issuers.equals(issuers(kube.objects()))) {
      return Optional.empty();
    }
    return kube.object(trust(cluster, Map.of()))
        .map(there -> {
          Map<String, String> data = new LinkedHashMap<>(((ConfigMap) there).getData());
          data.keySet().retainAll(List.of(AUTHORITIES));
          data.put(ISSUERS, issuers);
          return trust(cluster, data);
        });
  }

  /// Returns the live `issuers.json`, or null. It is the fallback if the token keys cannot be read.
  public static @Nullable String issuers(List<HasMetadata> objects) {
    return objects.stream()
        .filter(ConfigMap.class::isInstance)
        .map(object -> ((ConfigMap) object).getData())
        .filter(data -> data != null && data.containsKey(ISSUERS))
        .map(data -> data.get(ISSUERS))
        .findFirst()
        .orElse(null);
  }

  private static Optional<Secret> secret(List<HasMetadata> objects, String name) {
    return objects.stream()
        .filter(Secret.class::isInstance)
        .map(Secret.class::cast)
        .filter(object -> object.getMetadata().getName().equals(name))
        .findFirst();
  }

  private static @Nullable TlsKeyPair keyPair(List<HasMetadata> objects, String name) {
    Secret secret = secret(objects, name).orElse(null);
    try {
      return secret == null ? null : TlsKeyPair.read(text(secret, CERTIFICATE), text(secret, KEY));
    } catch (GeneralSecurityException _) {
      return null;
    }
  }

  /// Returns the decoded value of a key in a Secret, or an empty text if the key is missing.
  public static String text(Secret secret, String name) {
    String encoded = secret.getData() == null ? null : secret.getData().get(name);
    return encoded == null
        ? ""
        : new String(Base64.getDecoder().decode(encoded), StandardCharsets.US_ASCII);
  }

  private static Secret secret(KvCluster cluster, String name, Map<String, String> texts) {
    Map<String, String> data = new LinkedHashMap<>();
    texts.forEach((key, text) ->
        data.put(
            key, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII))));
    return new SecretBuilder()
        .withMetadata(ResourceNames.owned(cluster, name))
        .withType("kubernetes.io/tls")
        .withData(data)
        .build();
  }

  private static ConfigMap trust(KvCluster cluster, Map<String, String> data) {
    return new ConfigMapBuilder()
        .withMetadata(ResourceNames.owned(cluster, ResourceNames.trust(cluster)))
        .withData(data)
        .build();
  }
}
