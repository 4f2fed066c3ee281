package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// What people do by hand, under load: after each, every answer that the checker got was right, all
/// replicas are equal, and every record is there.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PeopleE2E {
  private static final long SEED = Long.getLong("ringhold.seed", System.nanoTime());

  private static KubernetesClient client;
  private static TestCluster cluster;

  @BeforeAll
  static void makeAndLoad() throws Exception {
    client = new KubernetesClientBuilder().build();
    cluster = new TestCluster(client, "ringhold-people");
    cluster.createAndLoad();
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      cluster.close();
    }
    if (client != null) {
      client.close();
    }
  }

  /// `kubectl delete pvc --all`
  @Test
  @Order(1)
  void allVolumeClaimsAreDeleted() {
    cluster.beginChecking(SEED);
    List<String> before = stores();
    client
        .persistentVolumeClaims()
        .inNamespace(cluster.namespace)
        .withLabel("app.kubernetes.io/instance", TestCluster.NAME)
        .delete();
    cluster.await(
        "all volume claims deleted, until each member has another disk",
        _ -> stores().stream().noneMatch(before::contains));
    cluster.awaitReady("and until it is whole again");
    finish();
  }

  private static List<String> stores() {
    return cluster.status().members.stream().map(member -> requireNonNull(member.storeId)).toList();
  }

  /// Its Service has the name that the cluster's would have.
  @Test
  @Order(2)
  void anotherApplicationKeepsItsService() {
    Resource<Service> service =
        client.services().inNamespace(cluster.namespace).withName("billing");
    Service before =
        client
            .resource(
                new ServiceBuilder()
                    .withNewMetadata()
                    .withName("billing")
                    .withNamespace(cluster.namespace)
                    .endMetadata()
                    .withNewSpec()
                    .withSelector(Map.of("app", "billing"))
                    .addNewPort()
                    .withPort(80)
                    .withTargetPort(new IntOrString(8080))
                    .endPort()
                    .endSpec()
                    .build())
            .create();
    KvCluster second = new KvCluster();
    second.getMetadata().setName("billing");
    second.getMetadata().setNamespace(cluster.namespace);
    second.setSpec(cluster.resource().get().getSpec());
    client.resource(second).create();
    Resource<KvCluster> resource =
        client.resources(KvCluster.class).inNamespace(cluster.namespace).withName("billing");
    Awaitility.await("it says whose name it is")
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          KvClusterStatus status = resource.get().getStatus();
          return status != null
              && status.message != null
              && status.message.contains("Service billing");
        });
    System.out.println("e2e: " + resource.get().getStatus().message);
    resource.delete();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> resource.get() == null);
    assertThat(service.get().getSpec()).isEqualTo(before.getSpec());
    assertThat(service.get().getMetadata().getOwnerReferences()).isEmpty();
    service.delete();
  }

  /// For maintenance, longer than `failover.afterSeconds`. Its disk is as it was.
  @Test
  @Order(3)
  void aMachineIsDrainedDeletedAndJoinsAgain() throws Exception {
    Machines.require();
    cluster.edit(c -> c.getSpec().failover.afterSeconds = 60);
    cluster.beginChecking(SEED + 1);
    KvClusterStatus.Member member = cluster.membersFarFromTheChecker().getLast();
    String machine = requireNonNull(member.nodeName);
    // Not by an edit: its kubelet changes the resource all the time.
    client
        .nodes()
        .withName(machine)
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"unschedulable\":true}}");
    client.pods().inNamespace(cluster.namespace).withName(member.name).delete();
    Awaitility.await("nobody can take its pod for 70 s")
        .during(Duration.ofSeconds(70))
        .atMost(Duration.ofMinutes(4))
        .until(() -> isPending(member.name));
    Machines.change("delete", machine);
    try {
      cluster.await("the machine is missed", status -> !status.lostMembers.isEmpty());
      System.out.println("e2e: " + cluster.status().message);
    } finally {
      Machines.change("start", machine);
    }
    cluster.awaitReady("the machine joined again");
    assertThat(stores()).contains(member.storeId);
    cluster.edit(c -> c.getSpec().failover.afterSeconds = 10);
    finish();
  }

  private static boolean isPending(String pod) {
    var now = client.pods().inNamespace(cluster.namespace).withName(pod).get();
    return now != null && "Pending".equals(now.getStatus().getPhase());
  }

  /// Five members on five machines: there is no spare one.
  @Test
  @Order(4)
  void oneOfFiveMachinesIsLostAndOneMemberHasToGo() throws Exception {
    Machines.require();
    cluster.edit(c -> c.getSpec().replicas = 5);
    cluster.awaitReady("3 -> 5");
    cluster.beginChecking(SEED + 2);
    KvClusterStatus.Member member = cluster.membersFarFromTheChecker().getFirst();
    String machine = requireNonNull(member.nodeName);
    Machines.change("delete", machine);
    try {
      cluster.edit(c -> c.getSpec().replicas = 4);
      cluster.awaitReady("a machine lost, 5 -> 4");
      assertThat(stores()).hasSize(4).doesNotContain(member.storeId);
      finish();
    } finally {
      Machines.change("start", machine);
    }
  }

  private static void finish() {
    cluster.requireVerdict();
    cluster.awaitReady("calm");
    cluster.requireWhole();
  }
}
