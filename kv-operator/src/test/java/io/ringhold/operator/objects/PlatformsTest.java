package io.ringhold.operator.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What OpenShift and service meshes need of a cluster's objects.
final class PlatformsTest {
  private final KvCluster cluster = new KvCluster();

  PlatformsTest() {
    cluster.getMetadata().setName("orders");
  }

  private Stream<PodSecurityContext> pods() {
    var backups = new BackupObjects(cluster, cluster, new BackupRepository());
    return Stream.of(
            StatefulSets.of(cluster, 3, 3).getSpec().getTemplate(),
            backups.job("create", List.of()).getSpec().getTemplate(),
            backups.logShipper(true, null, true).getSpec().getTemplate())
        .map(template -> template.getSpec().getSecurityContext());
  }

  @Test
  void podsNameNoIdsIfThePlatformAssignsThem() {
    assertThat(pods()).map(PodSecurityContext::getRunAsUser).containsOnly(10001L);
    String wish = StatefulSets.wish(cluster);

    cluster.getSpec().pod.assignedUser = true;

    assertThat(pods())
        .allSatisfy(pod -> {
          assertThat(pod.getRunAsNonRoot()).isTrue();
          assertThat(pod.getRunAsUser()).isNull();
          assertThat(pod.getRunAsGroup()).isNull();
          assertThat(pod.getFsGroup()).isNull();
        });
    assertThat(StatefulSets.isWish(cluster, wish)).isFalse();
  }

  /// Or an upgrade of the operator would count as a change by the user, and restart the members.
  @Test
  void theWishIsTheOneThatAReleasedOperatorWrote() {
    assertThat(StatefulSets.wish(cluster)).isEqualTo("5a67c654c223c438");
  }

  private Stream<String> protocols() {
    return Stream.of(Services.peers(cluster), Services.clients(cluster), Services.ready(cluster))
        .flatMap(service -> service.getSpec().getPorts().stream())
        .map(port -> port.getName() + "=" + port.getAppProtocol());
  }

  @Test
  void aMeshIsToldToPassEveryPortOnWithoutReadingItsRequests() {
    assertThat(protocols()).containsOnly("grpc=tcp", "raft=tcp", "http=tcp");

    var tls = new KvClusterSpec.Tls();
    cluster.getSpec().tls = tls;
    assertThat(protocols()).containsOnly("grpc=tls", "raft=tls", "http=https");

    tls.allowPlaintext = true;
    assertThat(protocols()).containsOnly("grpc=tcp", "raft=tcp", "http=https");
  }
}
