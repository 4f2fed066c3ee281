package io.ringhold.operator.objects;

import static io.ringhold.operator.observe.Resources.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class StatefulSetsTest {
  private static KvCluster cluster(String spec) {
    KvCluster cluster = named(new KvCluster(), "orders");
    cluster.setSpec(Serialization.unmarshal(spec, KvClusterSpec.class));
    return cluster;
  }

  private static PodSpec pod(KvCluster cluster) {
    return StatefulSets.of(cluster, 3, 3).getSpec().getTemplate().getSpec();
  }

  private static boolean restarts(KvCluster cluster) {
    return !StatefulSets.isWish(cluster, StatefulSets.wish(new KvCluster()));
  }

  /// With `onOperatorUpgrade: Auto`, another revision would restart the members.
  @Test
  void theRevisionIsTheOneThatAnOperatorWithoutSettingsWrote() {
    var template = StatefulSets.of(cluster("tls: {}"), 3, 3).getSpec().getTemplate();
    assertThat(template.getMetadata().getAnnotations())
        .containsEntry(ResourceNames.REVISION, "df08f1788dccb96a");
  }

  @ParameterizedTest
  @EnumSource
  void aPodIsOpenedAsLongAsItAcceptsPlaintext(TlsStage stage) {
    var set =
        StatefulSets.of(cluster(stage == TlsStage.OFF ? "shards: 1" : "tls: {}"), 3, 3, 3, stage);
    assertThat(
            StatefulSets.variable(
                set.getSpec().getTemplate().getSpec(), "RINGHOLD_ALLOW_UNAUTHENTICATED"))
        .isEqualTo(stage == TlsStage.REFUSE ? Optional.empty() : Optional.of("true"));
  }

  @Test
  void theRevisionWithoutTlsIsTheOneThatTheLastReleaseWrote() {
    var template = StatefulSets.of(cluster("shards: 1"), 3, 3).getSpec().getTemplate();
    assertThat(template.getMetadata().getAnnotations())
        .containsEntry(ResourceNames.REVISION, "8f93bc6f6a8d7aa3");
  }

  @Test
  void aDigestPinsTheImageAndRestartsTheMembers() {
    String digest = "sha256:" + "a".repeat(64);
    KvCluster cluster = cluster("image: {digest: '%s'}".formatted(digest));
    assertThat(restarts(cluster)).isTrue();
    cluster.getSpec().version = "1.0";
    assertThat(pod(cluster).getContainers().getFirst().getImage())
        .isEqualTo("ringhold/kv-server:1.0@" + digest);
  }

  @Test
  void logsAndTracesAreSetAsTheServerSpellsThem() {
    KvCluster cluster =
        cluster(
            "settings: {logFormat: Json, tracingEndpoint: 'http://c:4317', tracingSampleRatio: 1}");
    assertThat(pod(cluster).getContainers().getFirst().getEnv())
        .contains(
            new EnvVar("RINGHOLD_LOG_FORMAT", "json", null),
            new EnvVar("RINGHOLD_TRACING_ENDPOINT", "http://c:4317", null),
            new EnvVar("RINGHOLD_TRACING_SAMPLE_RATIO", "1.0", null));
  }

  @Test
  void settingsBecomeVariables() {
    KvCluster cluster = cluster("settings: {historyMib: 512, httpHosts: [a, b]}");

    assertThat(pod(cluster).getContainers().getFirst().getEnv())
        .filteredOn(variable -> variable.getName().startsWith("RINGHOLD_H"))
        .containsExactly(
            new EnvVar("RINGHOLD_HISTORY_MIB", "512", null),
            new EnvVar("RINGHOLD_HTTP_HOSTS", "a,b", null));
    assertThat(restarts(cluster)).isTrue();
    assertThat(restarts(cluster("settings: {}"))).isFalse();
  }

  @Test
  void ownAffinityVolumesAndSidecarsAreAddedToThoseOfTheOperator() {
    KvCluster cluster =
        cluster(
            """
            tls: {}
            pod:
              affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}}
              volumes: [{name: logs, emptyDir: {}}]
              volumeMounts: [{name: logs, mountPath: /logs}]
              sidecars: [{name: agent, image: agent}]
            """);
    PodSpec pod = pod(cluster);

    assertThat(
            pod.getAffinity()
                .getPodAntiAffinity()
                .getRequiredDuringSchedulingIgnoredDuringExecution())
        .extracting("topologyKey")
        .containsExactly("rack", "kubernetes.io/hostname");
    assertThat(pod.getVolumes()).extracting("name").contains("logs", "tls");
    assertThat(pod.getContainers().getFirst().getVolumeMounts())
        .extracting("name")
        .contains("data", "logs", "tls");
    assertThat(pod.getContainers().get(1).getVolumeMounts()).isEmpty();
    assertThat(pod.getContainers().get(1).getSecurityContext())
        .isEqualTo(SecurityContexts.ofContainer());
    assertThat(pod(cluster)).isEqualTo(pod);
    assertThat(restarts(cluster)).isTrue();
  }
}
