package io.ringhold.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.act.Actuator;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.plan.Action;
import io.ringhold.operator.plan.Operation;
import io.ringhold.operator.plan.Plan;
import io.ringhold.operator.plan.Planner;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What belongs to a cluster, among all that has names and labels like its own.
@Tag("slow")
final class ObserverTest {
  private static final String OURS = "the uid of orders";

  private final KvCluster cluster = new KvCluster();
  private final NoOpApplyCache unchanged = new NoOpApplyCache();
  private final ApiServer kubernetes;

  ObserverTest() throws IOException {
    kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  }

  @BeforeEach
  void begin() throws IOException {
    cluster.getMetadata().setName("orders");
    cluster.getMetadata().setNamespace("shop");
    cluster.getMetadata().setUid(OURS);
    cluster.getSpec().version = "1";
    cluster.getSpec().allowUnauthenticated = true;
    kubernetes.put("kvclusters", cluster);
  }

  @AfterEach
  void end() {
    kubernetes.close();
  }

  private ObservedState look() {
    return new Observer(kubernetes.client(), InstantSource.system(), unchanged, KubeView.Tls.SPREAD)
        .observe("shop", "orders")
        .orElseThrow();
  }

  /// One look and one step.
  private Plan step() throws Exception {
    ObservedState seen = look();
    Plan plan = Planner.next(seen);
    new Actuator(kubernetes.client(), unchanged).act(seen, plan.action());
    return plan;
  }

  private static OwnerReference controller(String kind, String name, String uid) {
    return new OwnerReferenceBuilder()
        .withApiVersion("v1")
        .withKind(kind)
        .withName(name)
        .withUid(uid)
        .withController(true)
        .build();
  }

  private StatefulSet set() {
    StatefulSet set = StatefulSets.of(cluster, 3, 3);
    set.getMetadata().setUid("the uid of the set");
    return set;
  }

  private static HasMetadata service(OwnerReference... owners) {
    return new ServiceBuilder()
        .withNewMetadata()
        .withName("orders-ready")
        .withNamespace("shop")
        .withOwnerReferences(owners)
        .endMetadata()
        .build();
  }

  @Test
  void aMemberWithAnIpv6AddressIsAsked() throws Exception {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName("orders-0")
            .withNamespace("shop")
            .withLabels(ResourceNames.selector(cluster))
            .withCreationTimestamp("2026-12-17T07:00:00Z")
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .withNewStatus()
            .withPodIP("::1")
            .endStatus()
            .build();
    KubeView kube =
        new KubeView(
            List.of(),
            List.of(),
            List.of(),
            List.of(PodReader.read(pod)),
            List.of(),
            List.of(),
            true,
            KubeView.Tls.NONE);

    String asked = Observer.admin(cluster, kube).call(stub -> stub.getChannel().authority());

    assertThat(asked).isEqualTo("[::1]:7400");
  }

  @Test
  void theChartAllowsEachStepInKubernetes() throws Exception {
    kubernetes.put("pods", pod("orders-0", null));
    kubernetes.put("statefulsets", set());
    kubernetes.put("persistentvolumeclaims", claim("data-orders-0", "fast"));
    ObservedState seen = look();
    String volume = seen.kube().volumes().getFirst().uid();
    for (Action action :
        List.of(
            new Action.Shrink(set()),
            new Action.MarkVolume("data-orders-0", volume, ClaimMark.FOUNDED),
            new Action.NoteDisk("data-orders-0", volume, "disk"),
            new Action.GrowVolume("data-orders-0", volume, "2Gi"),
            new Action.DeleteVolume("data-orders-0", volume),
            new Action.DeletePod("orders-0", "uid"),
            new Action.EvictPod("orders-0", "uid"),
            new Action.FreeVolume("orders-0", "uid"),
            new Action.ForgetSet("orders", "uid"))) {
      new Actuator(kubernetes.client(), unchanged).act(seen, action);
      assertThat(kubernetes.takeCalls()).anyMatch(Call::isWrite).allMatch(Rights.in("shop")::allow);
    }
  }

  /// Also the negative control of the check that ends each test here.
  @Test
  void theChartForbidsToListSecretsAndToReadOtherNamespaces() throws IOException {
    ApiServer other = new ApiServer().heldTo(Rights.in("shop"));
    other.client().secrets().inNamespace("shop").list();
    other.client().pods().inAnyNamespace().list();
    other.client().services().inNamespace("web").list();

    assertThatThrownBy(other::close).hasMessageContainingAll("secrets", "pods", "services");
    assertThat(Rights.in().allow(new Call("watch", "", "secrets", "shop"))).isFalse();
  }

  @Test
  void anEvictionThatIsRefusedIsNotTakenForDone() {
    kubernetes.refuse("/eviction", 429, "it would violate the disruption budget");
    Actuator actuator = new Actuator(kubernetes.client(), unchanged);

    assertThatThrownBy(() -> actuator.act(look(), new Action.EvictPod("orders-0", "uid")))
        .hasMessageContaining("disruption budget");
  }

  @Test
  void whatAnotherApplicationHasUnderOurNamesIsLeftAlone() throws Exception {
    kubernetes.put("services", service());
    kubernetes.put(
        "configmaps",
        new ConfigMapBuilder()
            .withNewMetadata()
            .withName("orders-cluster-info")
            .withNamespace("shop")
            // All our labels, too: who controls it counts.
            .withLabels(ResourceNames.selector(cluster))
            .withOwnerReferences(controller("Shop", "orders", "another uid"))
            .endMetadata()
            .build());
    Plan plan = step();
    assertThat(kubernetes.applied).isEmpty();
    assertThat(plan.operation().type()).isEqualTo(Operation.Type.Blocked);
    assertThat(plan.operation().step()).isEqualTo("ForeignObject");
    assertThat(plan.operation().message())
        .startsWith("ConfigMap orders-cluster-info, Service orders-ready: there already");
  }

  @Test
  void aSetOfAnotherApplicationIsNotOurs() throws Exception {
    StatefulSet foreign = set();
    foreign.getMetadata().setOwnerReferences(List.of());
    foreign.getMetadata().setLabels(Map.of("app", "shop"));
    kubernetes.put("statefulsets", foreign);
    assertThat(look().kube().set()).isEmpty();
    assertThat(step().operation().message()).startsWith("StatefulSet orders: there already");
  }

  @Test
  void whatADeletedClusterOfOurNameHasLeftIsWaitedFor() throws Exception {
    kubernetes.put("services", service(controller("KvCluster", "orders", "an older uid")));
    assertThat(step().operation().message())
        .isEqualTo("waits until the old Service orders-ready is gone");
    assertThat(kubernetes.applied).isEmpty();
  }

  /// As `kubectl delete kvc orders --cascade=orphan` leaves it.
  @Test
  void aSetThatWasLeftWithoutItsClusterIsTakenOverWithItsPods() throws Exception {
    StatefulSet left = set();
    left.getMetadata().setOwnerReferences(List.of());
    kubernetes.put("statefulsets", left);
    kubernetes.put("pods", pod("orders-1", "the uid of the set"));
    KubeView kube = look().kube();
    assertThat(kube.others()).isEmpty();
    assertThat(kube.set()).isPresent();
    assertThat(kube.pods()).hasSize(1);
  }

  @Test
  void onlyPodsOfTheSetAreMembers() throws Exception {
    kubernetes.put("statefulsets", set());
    kubernetes.put("pods", pod("orders-0", "the uid of the set"));
    kubernetes.put("pods", pod("orders-1", null));
    kubernetes.put("pods", pod("orders-1-debug", null));
    kubernetes.put("pods", pod("orders-2", "the uid of another set"));
    kubernetes.put("pods", pod("orders-02", null));
    kubernetes.put("pods", pod("orders-x", "the uid of the set"));
    assertThat(look().kube().pods())
        .extracting(KubeView.Pod::name)
        .containsExactly("orders-0", "orders-1");
  }

  private Pod pod(String name, @Nullable String controller) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("shop")
        .withLabels(ResourceNames.selector(cluster))
        .withCreationTimestamp("2026-11-21T00:00:00Z")
        .withOwnerReferences(
            controller == null
                ? List.of()
                : List.of(controller("StatefulSet", "orders", controller)))
        .endMetadata()
        .withNewSpec()
        .endSpec()
        .withNewStatus()
        .endStatus()
        .build();
  }

  @Test
  void onlyClaimsThatTheSetWouldUseAreVolumesOfMembers() throws Exception {
    for (String name :
        List.of(
            "backup-orders-1",
            "data-orders-0",
            "data-orders-01",
            "data-orders-1",
            "data-orders-1-restored",
            "data-orders-20261121",
            "data-orders-99999999999",
            "data-orders-copy",
            "data-orders-x-1",
            "orders-1")) {
      kubernetes.put("persistentvolumeclaims", claim(name, "fast"));
    }
    PersistentVolumeClaim broughtBack = claim("data-orders-2", "fast");
    broughtBack.getMetadata().setLabels(Map.of());
    kubernetes.put("persistentvolumeclaims", broughtBack);
    assertThat(look().kube().volumes())
        .extracting(KubeView.Volume::name)
        .containsExactly("data-orders-0", "data-orders-1", "data-orders-2");
  }

  private PersistentVolumeClaim claim(String name, @Nullable String storageClass) {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("shop")
        .withLabels(ResourceNames.selector(cluster))
        .addToAnnotations(ClaimMark.TLS_BY_DEFAULT.annotation(), "true")
        .endMetadata()
        .withNewSpec()
        .withStorageClassName(storageClass)
        .withNewResources()
        .withRequests(Map.of("storage", new Quantity("1Gi")))
        .endResources()
        .endSpec()
        .withNewStatus()
        .endStatus()
        .build();
  }

  @Test
  void aVolumeWithoutAStorageClassCannotGrow() throws Exception {
    kubernetes.put("persistentvolumeclaims", claim("data-orders-0", ""));
    kubernetes.put("persistentvolumeclaims", claim("data-orders-1", null));
    assertThat(look().kube().volumes())
        .extracting(KubeView.Volume::expansion)
        .containsExactly(
            new KubeView.Expansion.Unsupported(), new KubeView.Expansion.Unsupported());
  }

  @Test
  void whatIsThereIsChangedByItsUidAndWhatIsNotIsMadeWithoutForce() throws Exception {
    step();
    assertThat(kubernetes.applied).hasSize(1).noneMatch(ApiServer.Applied::force);
    kubernetes.applied.clear();
    ObservedState seen = look();
    HasMetadata account = seen.kube().objects().getFirst();
    new Actuator(kubernetes.client(), unchanged).act(seen, new Action.Apply(account));
    assertThat(kubernetes.applied.getFirst().force()).isTrue();
    assertThat(kubernetes.applied.getFirst().object().at("/metadata/uid").asText())
        .isEqualTo(account.getMetadata().getUid());
  }

  /// The API server of this test keeps everything as it is.
  @Test
  void whatCannotBeChangedIsAppliedOnceAndHoldsNothingUp() throws Exception {
    HasMetadata service = service(controller("KvCluster", "orders", OURS));
    kubernetes.put("services", service);
    for (int look = 0; look < 12; look++) {
      step();
    }
    assertThat(kubernetes.applied)
        .extracting(ApiServer.Applied::path)
        .doesNotHaveDuplicates()
        .anyMatch(path -> path.endsWith("/services/orders-ready"))
        .anyMatch(path -> path.endsWith("/statefulsets/orders"));
  }

  @Test
  void ourClaimsAreProtectedFromArgoCdAndKeepTheirOtherOptions() throws Exception {
    PersistentVolumeClaim foreign = claim("data-orders-0", "fast");
    foreign.getMetadata().setLabels(Map.of("app", "shop"));
    kubernetes.put("persistentvolumeclaims", foreign);
    PersistentVolumeClaim ours = claim("data-orders-1", "fast");
    ours.getMetadata().getAnnotations().put(ArgoCd.SYNC_OPTIONS, "Validate=false, Prune=false");
    kubernetes.put("persistentvolumeclaims", ours);

    step();

    assertThat(kubernetes.applied)
        .singleElement()
        .asString()
        .contains("/data-orders-1", "Validate=false,Prune=false,Delete=false");
  }

  @Test
  void podsAreProtectedFromArgoCdBeforeTheyLoseTheirSet() throws Exception {
    kubernetes.put("statefulsets", set());
    kubernetes.put("pods", pod("orders-0", "the uid of the set"));

    new Actuator(kubernetes.client(), unchanged).act(look(), new Action.ForgetSet("orders", "uid"));

    assertThat(kubernetes.takeCalls())
        .map(Call::what)
        .containsSubsequence("patch pods", "delete statefulsets");
    assertThat(kubernetes.applied).singleElement().asString().contains("Prune=false");
  }

  @Test
  void aSetIsReplacedAlsoWithoutTheRightToPatchPods() throws Exception {
    kubernetes.put("statefulsets", set());
    kubernetes.put("pods", pod("orders-0", "the uid of the set"));
    kubernetes.refuse("/pods/orders-0", 403, "forbidden");

    new Actuator(kubernetes.client(), unchanged).act(look(), new Action.ForgetSet("orders", "uid"));

    assertThat(look().kube().set()).isEmpty();
  }
}
