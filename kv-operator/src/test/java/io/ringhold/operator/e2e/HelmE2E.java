package io.ringhold.operator.e2e;

import static io.ringhold.operator.e2e.Programs.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.ringhold.fixtures.SearchPath;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands of the charts' manuals work with Helm 4 and with Helm 3. The two differ on a real
/// cluster, because Helm 4 uses server-side apply and refuses to change a field that another
/// program has set.
final class HelmE2E {
  @AutoClose private final KubernetesClient client = new KubernetesClientBuilder().build();

  @ParameterizedTest
  @ValueSource(strings = {"helm", "helm3"})
  void bothChartsAreTestedAndUpgraded(String helm) throws Exception {
    assumeTrue(SearchPath.has(helm), helm + " is not on the PATH");
    run(helm + " upgrade kv-operator ../helm/kv-operator -n kv-operator --reset-then-reuse-values");
    run(helm + " test kv-operator -n kv-operator");

    try (var cluster = new TestCluster(client, "ringhold-" + helm)) {
      String release = "%s -n %s".formatted(TestCluster.NAME, cluster.namespace);
      String values =
          String.join(
              ",",
              "spec.version=" + TestCluster.tag(),
              "spec.image.repository=" + TestCluster.image("kv-server"),
              "spec.replicas=1,spec.replicationFactor=1,spec.topology.hosts=Preferred",
              "spec.resources.requests.cpu=100m,spec.pod.assignedUser=true");
      run("%s install %s ../helm/kv-cluster --wait --set %s".formatted(helm, release, values));
      cluster.awaitReady("installed by " + helm);
      run("%s test %s".formatted(helm, release));

      // After kubectl has scaled the cluster, an upgrade with the same number is no conflict.
      run("kubectl scale kvc %s --replicas=2".formatted(release));
      cluster.awaitReady("scaled by kubectl");
      run(
          "%s upgrade %s ../helm/kv-cluster --reset-then-reuse-values --set spec.replicas=2,spec.failover.afterSeconds=77"
              .formatted(helm, release));
      cluster.awaitReady("upgraded by " + helm);
      assertThat(cluster.resource().get().getSpec().failover.afterSeconds).isEqualTo(77);
      assertThat(cluster.pods()).hasSize(2);

      run("%s uninstall %s --wait".formatted(helm, release));
      assertThat(cluster.resource().get()).isNull();
      assertThat(client.persistentVolumeClaims().inNamespace(cluster.namespace).list().getItems())
          .as("the volumes stay")
          .hasSize(2);
    }
  }
}
