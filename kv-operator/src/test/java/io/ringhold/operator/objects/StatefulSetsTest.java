package io.ringhold.operator.objects;

import org.junit.jupiter.api.Test;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvCluster;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.EnvVar;
import static org.assertj.core.api.Assertions.assertThat;
import static io.ringhold.operator.observe.Resources.named;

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
    assertThat(template.getMetadata().getAnnotations()).containsEntry(ResourceNames.REVISION, "BASEREV");
  }

  @Test
  void settingsBecomeVariables() {
    KvCluster cluster = cluster("settings: {historyMib: 512, httpHosts: [a, b]}");

    assertThat(pod(cluster).getContainers().getFirst().getEnv())
        .filteredOn(variable -> variable.getName().startsWith("RINGHOLD_H"))
        .containsExactly(new EnvVar("RINGHOLD_HISTORY_MIB", "512", null), new EnvVar("RINGHOLD_HTTP_HOSTS", "a,b", null));
    assertThat(restarts(cluster)).isTrue();
    assertThat(restarts(cluster("settings: {}"))).isFalse();
  }
}
