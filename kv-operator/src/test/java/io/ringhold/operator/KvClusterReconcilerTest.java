package io.ringhold.operator;

import static io.ringhold.operator.observe.Resources.context;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.operator.act.Actuator;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.DisruptionBudgets;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.Call;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.Observer;
import io.ringhold.operator.plan.Planner;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whole rounds, with the real informers. Each call must be one that the chart allows.
@Tag("slow")
final class KvClusterReconcilerTest {
  private final ApiServer kubernetes = new ApiServer();
  private final Converged orders = Converged.of("shop", "orders");
  private final KvCluster cluster = orders.cluster();
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final AtomicInteger wakeUps = new AtomicInteger();
  private Instant now = Converged.NOW;
  private Set<String> silent = Set.of();
  private final Observer observer =
      new Observer(
          kubernetes.client(),
          () -> now,
          new NoOpApplyCache(),
          KubeView.Tls.SPREAD,
          (asked, _) -> new Converged(asked).view(silent));
  private final KvClusterReconciler reconciler =
      new KvClusterReconciler(kubernetes.client(), meters, observer);
  private final Operator operator =
      new Operator(
          with -> with.withKubernetesClient(kubernetes.client()).withCloseClientOnStop(false));

  KvClusterReconcilerTest() throws IOException {
    Converged.prepare(kubernetes);
  }

  @AfterEach
  void end() {
    operator.stop();
    kubernetes.close();
  }

  @Test
  void aTlsSpreadThatKubernetesCannotKeepGivesWayToTheDefault() {
    assertThat(KvClusterReconciler.safeSpread(Duration.ofSeconds(15))).hasMinutes(5);
    assertThat(KvClusterReconciler.safeSpread(Duration.ofMinutes(3))).hasMinutes(3);
  }

  @Test
  void twoHundredIdleClustersCauseNoListAndNoWrite() throws IOException {
    List<KvCluster> all = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Converged one = Converged.of(i % 2 == 0 ? "shop" : "web", "orders" + i / 2);
      one.cluster().getSpec().tls = i < 10 ? new KvClusterSpec.Tls() : null;
      one.putInto(kubernetes);
      all.add(one.cluster());
    }
    start(new OnlyInformers(), Rights.in("shop", "web"));
    assertThat(kubernetes.takeCalls()).noneMatch(Call::isWrite);

    rounds(all);
    assertThat(calls().collect(groupingBy(Call::what, counting())))
        .containsOnly(
            entry("get secrets", 3L * 10),
            entry("get /.well-known/openid-configuration", 1L),
            entry("get /openid/v1/jwks", 1L));

    now = now.plusSeconds(15);
    rounds(all);
    assertThat(calls().map(Call::what))
        .containsExactly("get /.well-known/openid-configuration", "get /openid/v1/jwks");
    assertThat(meters.get("ringhold_operator_cluster_level").gauges()).hasSize(200);
  }

  @Test
  void aChangedPodWakesTheOperatorWhichReportsItAndReturnsToTheCaches() throws IOException {
    orders.putInto(kubernetes);
    startInformers();
    until(() -> wakeUps.get() > 0);
    int before = wakeUps.get();
    Pod pod = orders.pod(orders.set(), 1);
    pod.getStatus().setConditions(List.of());
    kubernetes.put("pods", pod);
    until(
        () -> wakeUps.get() > before && !observer.fromCaches(cluster).kube().pods().get(1).ready());

    assertThat(round()).contains("list pods", "patch kvclusters/status");
    assertThat(cluster.getStatus().readyReplicas).isEqualTo(2);
    assertThat(round()).contains("list pods").doesNotContain("patch kvclusters/status");
    assertThat(round()).isEmpty();
  }

  @Test
  void aDeletedObjectAndANewMachineAreNoticed() throws IOException {
    orders.putInto(kubernetes);
    startInformers();

    kubernetes.delete(SupportObjects.around(cluster, List.of(), ClusterInfo.EMPTY).getFirst());
    until(() -> round().contains("create serviceaccounts"));
    until(() -> round().isEmpty());
    kubernetes.put("nodes", Converged.machine("another"));
    until(() -> round().contains("patch configmaps"));

    assertThat(kubernetes.applied.getLast().object().at("/data/zones").asText())
        .contains("another");
    assertThat(cluster.getStatus().operation).as("the new machine's operation").isNull();
  }

  @Test
  void newKeysOfTokensAreWrittenWithoutAnOperation() throws IOException {
    cluster.getSpec().tls = new KvClusterSpec.Tls();
    orders.putInto(kubernetes);
    startInformers();
    kubernetes.serve("/openid/v1/jwks", "{\"keys\":[{\"kid\":\"new\"}]}");

    assertThat(round()).containsOnlyOnce("patch configmaps");
    assertThat(cluster.getStatus().operation).isNull();
  }

  @Test
  void aDeletedSecretIsNoticedAfterAMinute() throws IOException {
    cluster.getSpec().tls = new KvClusterSpec.Tls();
    orders.putInto(kubernetes);
    startInformers();
    round();

    kubernetes.delete(TlsObjects.empty(cluster).get(2));
    assertThat(round()).isEmpty();
    now = now.plusSeconds(60);
    assertThat(round()).contains("create secrets");
    rounds(List.of(cluster, cluster));
    assertThat(round()).containsExactly("get secrets", "get secrets", "get secrets");
  }

  @Test
  void aClaimWithoutLabelsIsReadByName() throws IOException {
    orders.putInto(kubernetes);
    PersistentVolumeClaim claim = orders.claim(1);
    claim.getMetadata().setLabels(Map.of());
    kubernetes.put("persistentvolumeclaims", claim);
    startInformers();

    assertThat(round()).containsExactly("get persistentvolumeclaims");
    assertThat(observer.fromCaches(cluster).kube())
        .isEqualTo(observer.observe("shop", "orders").orElseThrow().kube());
  }

  @Test
  void aRestoreIsFollowedAfresh() throws IOException {
    orders.putInto(kubernetes);
    cluster.getSpec().restoreFrom = new RestoreFrom();
    kubernetes.put("kvclusters", cluster);
    startInformers();

    assertThat(round()).contains("get kvclusters", "list pods");
  }

  @Test
  void aLostVolumeIsDeletedAfterTwoFreshLooks() throws IOException {
    cachesSeeALostVolume();

    assertThat(round()).contains("list persistentvolumeclaims");
    assertThat(volumes()).isEqualTo(3);
    assertThat(round())
        .containsSubsequence("list persistentvolumeclaims", "delete persistentvolumeclaims");
    assertThat(volumes()).isEqualTo(2);
  }

  @Test
  void aRefusedBudgetIsReportedAndHoldsUpNoRepair() throws IOException {
    orders.putInto(kubernetes);
    loseAVolume();
    silent = Set.of("orders-1");
    kubernetes.denyWrites("poddisruptionbudgets");
    startInformers();

    assertThat(round()).contains("patch poddisruptionbudgets");
    assertThat(volumes()).as("after one look").isEqualTo(3);
    assertThat(round())
        .containsSubsequence("patch poddisruptionbudgets", "delete persistentvolumeclaims");
    assertThat(cluster.getStatus().message).contains("disruption budget", "denied by a policy");
  }

  /// The claim has the same uid, so the precondition of the deletion would not save it.
  @Test
  void aVolumeThatIsLostOnlyInTheCacheStays() throws IOException {
    cachesSeeALostVolume();
    kubernetes.put("persistentvolumeclaims", orders.claim(1));

    for (int i = 0; i < 3; i++) {
      round();
      assertThat(cluster.getStatus().message).isEqualTo("waits until every shard is whole");
    }
    assertThat(volumes()).isEqualTo(3);
  }

  /// The negative control.
  @Test
  void aStepThatTrustedTheCacheWouldDeleteThatVolume() throws Exception {
    cachesSeeALostVolume();
    kubernetes.put("persistentvolumeclaims", orders.claim(1));

    ObservedState old = observer.fromCaches(cluster);
    new Actuator(kubernetes.client(), observer.unchanged()).act(old, Planner.next(old).action());

    assertThat(volumes()).isEqualTo(2);
  }

  @Test
  void aStalledWatchHoldsUpARepairForAMinute() throws IOException {
    orders.putInto(kubernetes);
    silenceAMember();
    startInformers();
    rounds(List.of(cluster, cluster));
    kubernetes.stallWatches();
    loseAVolume();

    assertThat(round()).isEmpty();
    now = now.plusSeconds(61);
    rounds(List.of(cluster, cluster));
    assertThat(volumes()).isEqualTo(2);
  }

  @Test
  void aWishThatWasTakenBackCausesNoWrite() throws IOException {
    orders.putInto(kubernetes);
    startInformers();
    // Only the copy that the rounds get has this wish.
    cluster.getSpec().replaceDisks = List.of("disk of orders-1");
    assertThat(Planner.next(observer.fromCaches(cluster)).action().isFinal()).isTrue();

    rounds(List.of(cluster, cluster));

    assertThat(calls()).isNotEmpty().noneMatch(Call::isWrite);
  }

  @Test
  void underTheFrameworkANewClusterGetsItsObjectsAndAStatus() throws IOException {
    cluster.getSpec().allowUnauthenticated = true;
    start(reconciler, Rights.in("shop"));
    kubernetes.put("kvclusters", cluster);

    List<String> seen = new ArrayList<>();
    until(() -> {
      calls().map(Call::what).forEach(seen::add);
      return seen.contains("create statefulsets");
    });

    assertThat(seen).contains("create services", "patch kvclusters/status", "create events");
  }

  @Test
  void aNewClusterGetsNothingBeforeAnEmptyTlsIsAppliedToItsSpec() throws IOException {
    kubernetes.put("kvclusters", cluster);
    startInformers();
    round();

    assertThat(kubernetes.applied)
        .singleElement()
        .satisfies(applied -> {
          assertThat(applied.path()).endsWith("/kvclusters/orders");
          assertThat(applied.object().path("spec")).hasToString("{\"tls\":{}}");
          assertThat(applied.object().path("metadata").fieldNames())
              .toIterable()
              .containsExactlyInAnyOrder("namespace", "name", "uid", "resourceVersion");
        });
  }

  @Test
  void aPlanIsCancelledInEveryRoundAndThatIsNoError() throws IOException {
    orders.putInto(kubernetes);
    var requested = new RecoveryStatus();
    requested.planId = "0".repeat(16);
    cluster.getStatus().recovery = requested;
    kubernetes.put("kvclusters", cluster);
    startInformers();
    rounds(List.of(cluster, cluster));

    assertThat(round()).contains("list pods").doesNotContain("patch kvclusters/status");
    assertThat(requireNonNull(cluster.getStatus().recovery).message).contains("UNREACHABLE");
    assertThat(cluster.getStatus().message).isEqualTo("3 members, all shards whole");
  }

  /// Its pod stays ready, so the operator has closed the disruption budget.
  private void silenceAMember() throws IOException {
    silent = Set.of("orders-1");
    kubernetes.put(
        "poddisruptionbudgets",
        DisruptionBudgets.closed(
            cluster, List.of("orders-0", "orders-2"), Optional.of("orders-1")));
  }

  private void loseAVolume() throws IOException {
    PersistentVolumeClaim claim = orders.claim(1);
    claim.getStatus().setPhase("Lost");
    kubernetes.put("persistentvolumeclaims", claim);
  }

  private void cachesSeeALostVolume() throws IOException {
    orders.putInto(kubernetes);
    loseAVolume();
    silenceAMember();
    startInformers();
    kubernetes.stallWatches();
  }

  private int volumes() {
    return kubernetes
        .client()
        .persistentVolumeClaims()
        .inNamespace("shop")
        .list()
        .getItems()
        .size();
  }

  /// Leaves the rounds to the test, which then needs no timers.
  private final class OnlyInformers implements Reconciler<KvCluster> {
    @Override
    public UpdateControl<KvCluster> reconcile(KvCluster resource, Context<KvCluster> context) {
      wakeUps.incrementAndGet();
      return UpdateControl.noUpdate();
    }

    @Override
    public List<EventSource<?, KvCluster>> prepareEventSources(
        EventSourceContext<KvCluster> context) {
      return reconciler.prepareEventSources(context);
    }
  }

  private void startInformers() {
    start(new OnlyInformers(), Rights.in());
  }

  private void start(Reconciler<KvCluster> which, Rights rights) {
    kubernetes.heldTo(rights);
    operator.register(
        which,
        settings -> {
          if (!rights.namespaces().isEmpty()) {
            settings.settingNamespaces(rights.namespaces());
          }
        });
    operator.start();
  }

  /// The calls of one round.
  private List<String> round() {
    kubernetes.takeCalls();
    rounds(List.of(cluster));
    return calls().map(Call::what).toList();
  }

  /// Writes each new status, as the framework would.
  private void rounds(List<KvCluster> clusters) {
    for (KvCluster one : clusters) {
      UpdateControl<KvCluster> update = reconciler.reconcile(one, context(List.of()));
      assertThat(update.getScheduleDelay()).isPresent();
      update
          .getResource()
          .ifPresent(patch ->
              one.setStatus(
                  kubernetes
                      .client()
                      .resource(patch)
                      .subresource("status")
                      .patch(PatchContext.of(PatchType.SERVER_SIDE_APPLY))
                      .getStatus()));
    }
  }

  /// An informer may open its watch a moment after it has started.
  private Stream<Call> calls() {
    return kubernetes.takeCalls().stream().filter(call -> !call.verb().equals("watch"));
  }

  private static void until(Callable<Boolean> condition) {
    await()
        .pollInSameThread()
        .dontCatchUncaughtExceptions()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofMinutes(1))
        .until(condition);
  }
}
