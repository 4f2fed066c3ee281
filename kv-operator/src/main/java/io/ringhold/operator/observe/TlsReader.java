package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import io.ringhold.operator.admin.AdminCredentials;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.objects.TlsStage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a cluster's TLS state from Kubernetes, and builds the operator's client credentials.
public final class TlsReader {
  private TlsReader() {}

  static KubeView.Tls read(
      KubeReader reader,
      KvCluster cluster,
      List<HasMetadata> ours,
      List<Pod> pods,
      Duration spread) {
    if (cluster.getSpec().tls == null) {
      return KubeView.Tls.NONE;
    }
    List<String> problems = new ArrayList<>();
    String issuers = TlsObjects.issuers(ours);
    try {
      issuers = TokenKeysReader.read(reader, cluster);
    } catch (IOException e) {
      problems.add(
          "the keys of service account tokens cannot be read (%s). The members keep the keys that they have, and refuse tokens that are signed with others. Bind the ClusterRole system:service-account-issuer-discovery to the operator"
              .formatted(e.getMessage()));
    }
    Secret certificate = certificate(reader, cluster);
    if (certificate != null && secure(certificate).isEmpty()) {
      problems.add(
          "the Secret %s cannot be used, so the operator cannot log in and no member can start. Give it ca.crt, tls.crt and tls.key as PEM, the key as PKCS #8"
              .formatted(ResourceNames.certificate(cluster)));
    }
    Stream<PodSpec> template =
        ours.stream()
            .filter(StatefulSet.class::isInstance)
            .map(set -> ((StatefulSet) set).getSpec().getTemplate().getSpec());
    TlsStage lowest =
        Stream.concat(template, pods.stream().map(Pod::getSpec))
            .map(TlsStage::of)
            .min(Comparator.naturalOrder())
            .orElse(TlsStage.REFUSE);
    return new KubeView.Tls(
        certificate,
        issuers,
        lowest,
        spread,
        List.copyOf(problems),
        TlsObjects.isChangingAuthority(cluster, ours)
            ? reader.authorityCopies(cluster)
            : List.of());
  }

  /// The Secret that the nodes use; null when there is none.
  public static @Nullable Secret certificate(KubernetesClient client, KvCluster cluster) {
    return certificate(new LiveKubeReader(client), cluster);
  }

  private static @Nullable Secret certificate(KubeReader reader, KvCluster cluster) {
    return cluster.getSpec().tls == null
        ? null
        : reader.get(
            Secret.class, cluster.getMetadata().getNamespace(), ResourceNames.certificate(cluster));
  }

  /// Returns the operator's credentials: the nodes' own certificate, which permits everything, or
  /// plaintext if that Secret is missing or unusable.
  public static AdminCredentials credentials(KvCluster cluster, @Nullable Secret certificate) {
    return Optional.ofNullable(certificate)
        .flatMap(TlsReader::secure)
        .map(channel -> new AdminCredentials(channel, ResourceNames.host(cluster)))
        .orElse(AdminCredentials.PLAIN);
  }

  /// Returns TLS credentials, or empty if unusable. The error is dropped, as it may quote the key.
  private static Optional<ChannelCredentials> secure(Secret certificate) {
    try {
      ChannelCredentials credentials =
          TlsChannelCredentials.newBuilder()
              .trustManager(in(certificate, TlsObjects.AUTHORITIES))
              .keyManager(in(certificate, TlsObjects.CERTIFICATE), in(certificate, TlsObjects.KEY))
              .build();
      // Only building a channel checks the key.
      Grpc.newChannelBuilder("localhost", credentials);
      return Optional.of(credentials);
    } catch (IOException | RuntimeException _) {
      return Optional.empty();
    }
  }

  private static InputStream in(Secret secret, String name) {
    return new ByteArrayInputStream(
        TlsObjects.text(secret, name).getBytes(StandardCharsets.US_ASCII));
  }
}
