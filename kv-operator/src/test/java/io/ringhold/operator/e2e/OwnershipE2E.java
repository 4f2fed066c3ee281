package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.act.Actuator;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.Observer;
import io.ringhold.operator.plan.Action;
import io.ringhold.operator.plan.Plan;
import io.ringhold.operator.plan.Planner;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// What an operator may take for its own. The tests look and act themselves, so it does not matter
/// whether an operator is installed; no member ever runs, for there is no such image.
final class OwnershipE2E {
  private static final String NAMESPACE = "ringhold-ownership";
  private static final Map<String, String> SHOP = Map.of("app", "shop");
  private static KubernetesClient client;
  private static Observer observer;
  private static Actuator actuator;

  @BeforeAll
  static void begin() {
    client = new KubernetesClientBuilder().build();
    new TestCluster(client, NAMESPACE);
    NoOpApplyCache unchanged = new NoOpApplyCache();
    observer = new Observer(client, InstantSource.system(), unchanged, KubeView.Tls.SPREAD);
    actuator = new Actuator(client, unchanged);
  }

  @AfterAll
  static void end() {
    new TestCluster(client, NAMESPACE).close();
    client.close();
  }

  private static KvCluster cluster(String name, Consumer<KvClusterSpec> how) {
    KvCluster cluster = new KvCluster();
    cluster.getMetadata().setName(name);
    cluster.getMetadata().setNamespace(NAMESPACE);
    cluster.getSpec().version = "none";
    cluster.getSpec().allowUnauthenticated = true;
    cluster.getSpec().storage.size = new Quantity("1Gi");
    how.accept(cluster.getSpec());
    return cluster;
  }

  private static ObservedState look(String name) {
    return observer.observe(NAMESPACE, name).orElseThrow();
  }

  private static Plan step(String name) throws Exception {
    ObservedState seen = look(name);
    Plan plan = Planner.next(seen);
    actuator.act(seen, plan.action());
    return plan;
  }

  /// Steps that fail are tried again, as the operator does.
  private static void stepUntil(String what, String name, Callable<Boolean> reached) {
    Awaitility.await(what)
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(() -> {
          step(name);
          return reached.call();
        });
  }

  private static List<HasMetadata> objects(KvCluster cluster) {
    List<HasMetadata> objects =
        new ArrayList<>(SupportObjects.around(cluster, List.of(), ClusterInfo.EMPTY));
    objects.add(StatefulSets.of(cluster, 0, 3));
    return objects;
  }

  /// Without labels and owner of ours, and with pods of its own.
  private static HasMetadata ofTheShop(HasMetadata object) {
    HasMetadata foreign = Serialization.clone(object);
    foreign.getMetadata().setOwnerReferences(List.of());
    foreign.getMetadata().setLabels(SHOP);
    switch (foreign) {
      case Service service -> service.getSpec().setSelector(SHOP);
      case StatefulSet set -> {
        set.getSpec().getSelector().setMatchLabels(SHOP);
        set.getSpec().getTemplate().getMetadata().setLabels(SHOP);
      }
      default -> {}
    }
    return foreign;
  }

  @Test
  void theObjectsOfAnotherApplicationAreLeftAlone() throws Exception {
    for (HasMetadata object : objects(cluster("taken", _ -> {}))) {
      HasMetadata foreign = client.resource(ofTheShop(object)).create();
      KvCluster cluster = client.resource(cluster("taken", _ -> {})).create();
      for (int look = 0; look < 3; look++) {
        assertThat(step("taken").operation().message())
            .startsWith(
                "%s %s: there already".formatted(object.getKind(), object.getMetadata().getName()));
      }
      client.resource(cluster).delete();
      HasMetadata after = client.resource(foreign).get();
      assertThat(after.getMetadata().getLabels()).isEqualTo(SHOP);
      assertThat(after.getMetadata().getOwnerReferences()).isEmpty();
      assertThat(after.getMetadata().getGeneration())
          .isEqualTo(foreign.getMetadata().getGeneration());
      client.resource(foreign).delete();
      Awaitility.await("%s is gone".formatted(object.getKind()))
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              client.resource(foreign).get() == null && client.resource(cluster).get() == null);
    }
  }

  /// Between a look and the step that follows from it, somebody makes an object of that name.
  @Test
  void whatAnotherMakesBehindTheOperatorsBackIsRefused() throws Exception {
    // Paused, so that an operator that is installed makes nothing.
    client.resource(cluster("late", spec -> spec.paused = true)).create();
    ObservedState none = look("late");
    Service wanted =
        SupportObjects.around(none.cluster(), List.of(), ClusterInfo.EMPTY).stream()
            .filter(object -> object.getMetadata().getName().equals("late"))
            .filter(Service.class::isInstance)
            .map(Service.class::cast)
            .findFirst()
            .orElseThrow();
    Service foreign = client.resource((Service) ofTheShop(wanted)).create();
    refused(none, wanted);

    client.resource(foreign).delete();
    actuator.act(none, new Action.Apply(wanted));
    ObservedState ours = look("late");
    assertThat(ours.kube().objects()).hasSize(1);
    client.resource(wanted).delete();
    client.resource((Service) ofTheShop(wanted)).create();
    refused(ours, wanted);
  }

  private static void refused(ObservedState seen, Service wanted) {
    assertThatThrownBy(() -> actuator.act(seen, new Action.Apply(wanted)))
        .isInstanceOf(KubernetesClientException.class);
    Service after = client.resource(wanted).get();
    assertThat(after.getSpec().getSelector()).isEqualTo(SHOP);
    assertThat(after.getMetadata().getOwnerReferences()).isEmpty();
  }

  @Test
  void membersThatWereLeftWithoutTheirClusterAreTakenOver() {
    client.resource(cluster("left", _ -> {})).create();
    stepUntil("the first set", "left", () -> set("left") != null);
    String uid = set("left").getMetadata().getUid();
    client
        .resource(cluster("left", _ -> {}))
        .withPropagationPolicy(DeletionPropagation.ORPHAN)
        .delete();
    Awaitility.await("the resource is gone")
        .atMost(Duration.ofMinutes(1))
        .until(() -> client.resource(cluster("left", _ -> {})).get() == null);
    KvCluster again = client.resource(cluster("left", _ -> {})).create();
    stepUntil(
        "the set has the new owner",
        "left",
        () ->
            set("left").getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getUid().equals(again.getMetadata().getUid())));
    assertThat(set("left").getMetadata().getUid()).isEqualTo(uid);
  }

  @Test
  void aMinimalClusterGetsTlsWhoseFieldsOthersCanApply() {
    client.resource(cluster("minimal", spec -> spec.allowUnauthenticated = null)).create();
    stepUntil("the set", "minimal", () -> set("minimal") != null);
    assertThat(TlsStage.of(set("minimal").getSpec().getTemplate().getSpec()))
        .isEqualTo(TlsStage.REFUSE);

    KvCluster applied =
        client
            .resources(KvCluster.class)
            .inNamespace(NAMESPACE)
            .withName("minimal")
            .patch(
                new PatchContext.Builder()
                    .withPatchType(PatchType.SERVER_SIDE_APPLY)
                    .withFieldManager("helm")
                    .build(),
                """
                {"apiVersion": "ringhold.io/v1alpha1", "kind": "KvCluster", "metadata": {"name": "minimal"},
                 "spec": {"tls": {"additionalHosts": ["kv.example.org"]}}}
                """);
    assertThat(requireNonNull(applied.getSpec().tls).additionalHosts)
        .containsExactly("kv.example.org");
  }

  private static StatefulSet set(String name) {
    return client.apps().statefulSets().inNamespace(NAMESPACE).withName(name).get();
  }

  /// Kubernetes collects what names an owner that is no more.
  @Test
  void whatADeletedClusterHasLeftIsCollectedFirst() {
    KvCluster old = cluster("again", _ -> {});
    old.getMetadata().setUid("00000000-0000-0000-0000-000000000001");
    Service left =
        client
            .resource(
                (Service)
                    SupportObjects.around(old, List.of(), ClusterInfo.EMPTY).stream()
                        .filter(Service.class::isInstance)
                        .findFirst()
                        .orElseThrow())
            .create();
    client.resource(cluster("again", _ -> {})).create();
    stepUntil("the new set", "again", () -> set("again") != null);
    assertThat(client.resource(left).get().getMetadata().getUid())
        .isNotEqualTo(left.getMetadata().getUid());
  }

  /// Nothing else would ever be done for the cluster.
  @Test
  void emptyStringsDoNotKeepTheOperatorFromItsOtherWork() {
    client
        .resource(
            cluster(
                "empty",
                spec -> {
                  spec.pod.priorityClassName = "";
                  spec.pod.env = List.of(new EnvVar("A", "", null));
                }))
        .create();
    stepUntil(
        "there is nothing left to apply",
        "empty",
        () -> !(Planner.next(look("empty")).action() instanceof Action.Apply));
  }
}
