package io.ringhold.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.ResourceNames;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/// Reads back what the operator writes. Only a real API server shows what it refuses.
final class Written {
  private static final String NAME = TestCluster.NAME;

  private Written() {}

  /// One or more of every kind but events.
  static void requireObjects(TestCluster cluster) {
    assertThat(names(cluster, StatefulSet.class)).contains(NAME);
    assertThat(names(cluster, ServiceAccount.class)).contains(NAME);
    assertThat(names(cluster, PodDisruptionBudget.class)).contains(NAME);
    assertThat(all(cluster, ConfigMap.class))
        .filteredOn(map -> map.getMetadata().getName().equals(NAME + "-cluster-info"))
        .singleElement()
        .satisfies(
            info -> assertThat(info.getData()).containsKey("cluster-id").doesNotContainKey("init"));
    assertThat(names(cluster, Service.class)).contains(NAME, NAME + "-peers", NAME + "-ready");
    assertThat(all(cluster, PersistentVolumeClaim.class))
        .isNotEmpty()
        .allMatch(claim -> claim.getMetadata().getAnnotations().containsKey(ResourceNames.STORE))
        .noneMatch(ArgoCd::mayDelete);
    assertThat(Operators.lease(cluster.client).getSpec().getRenewTime()).isNotNull();
    requireThoseOfOtherResources(cluster);
  }

  /// No pod of these runs: the Secret that they need does not exist.
  private static void requireThoseOfOtherResources(TestCluster cluster) {
    var resources =
        cluster
            .client
            .resourceList(
                """
                apiVersion: v1
                kind: List
                items:
                - apiVersion: ringhold.io/v1alpha1
                  kind: KvRole
                  metadata: {name: reader}
                  spec: {cluster: %1$s, grants: [{permissions: [Read]}]}
                - apiVersion: ringhold.io/v1alpha1
                  kind: KvUser
                  metadata: {name: ada}
                  spec: {cluster: %1$s, roles: [reader]}
                - apiVersion: ringhold.io/v1alpha1
                  kind: KvBackup
                  metadata: {name: once}
                  spec: {cluster: %1$s, repository: {url: "s3://none", secretName: none}}
                - apiVersion: ringhold.io/v1alpha1
                  kind: KvBackupSchedule
                  metadata: {name: nightly}
                  spec: {cluster: %1$s, repository: {url: "s3://none", secretName: none}, scratch: {size: 1Gi}}
                """
                    .formatted(NAME))
            .inNamespace(cluster.namespace);
    resources.create();
    try {
      Awaitility.await("the objects of users and backups")
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            assertThat(names(cluster, Secret.class)).contains(NAME + "-user-ada");
            assertThat(names(cluster, Job.class)).contains("once-create");
            assertThat(names(cluster, CronJob.class)).contains("nightly-create", "nightly-verify");
            assertThat(names(cluster, Deployment.class)).contains("nightly-follow");
            assertThat(resources.get())
                .hasSize(4)
                .allMatch(resource -> Serialization.asJson(resource).contains("conditions"));
          });
    } finally {
      resources.delete();
    }
  }

  /// @param actions the types of operations
  static void requireEvents(TestCluster cluster, String... actions) {
    assertThat(all(cluster, Event.class))
        .filteredOn(event -> event.getRegarding().getKind().equals("KvCluster"))
        .map(Event::getAction)
        .contains(actions);
  }

  private static List<String> names(TestCluster cluster, Class<? extends HasMetadata> kind) {
    return all(cluster, kind).stream().map(object -> object.getMetadata().getName()).toList();
  }

  private static <T extends HasMetadata> List<T> all(TestCluster cluster, Class<T> kind) {
    return cluster.client.resources(kind).inNamespace(cluster.namespace).list().getItems();
  }
}
