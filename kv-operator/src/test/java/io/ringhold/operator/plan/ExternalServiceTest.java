package io.ringhold.operator.plan;

import static io.ringhold.operator.observe.Resources.named;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.ringhold.operator.act.Actuator;
import io.ringhold.operator.api.ExternalAccess;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.Services;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.observe.ApiServer;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.Observer;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ExternalServiceTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  private final KvCluster cluster = named(new KvCluster(), "orders");
  private final KvClusterSpec.Tls tls = new KvClusterSpec.Tls();
  private final ExternalAccess access = new ExternalAccess();

  ExternalServiceTest() throws IOException {
    cluster.getSpec().tls = tls;
  }

  private ObservedState look() throws IOException {
    kubernetes.put("kvclusters", cluster);
    return new Observer(
            kubernetes.client(), InstantSource.system(), new NoOpApplyCache(), KubeView.Tls.SPREAD)
        .observe("shop", "orders")
        .orElseThrow();
  }

  @Test
  void itOpensOnlyWhenPlainTextIsRefused() throws IOException {
    cluster.getSpec().external = access;
    kubernetes.put("statefulsets", StatefulSets.of(cluster, 3, 3, 3, TlsStage.ACCEPT));
    assertThat(ExternalService.open(look())).isEmpty();

    kubernetes.put("statefulsets", StatefulSets.of(cluster, 3, 3));
    assertThat(ExternalService.open(look()).map(Plan::action))
        .contains(new Action.Apply(Services.external(cluster, access)));
  }

  @Test
  void aRemovedFieldIsWritten() throws IOException {
    cluster.getSpec().external = access;
    access.loadBalancerSourceRanges = List.of("192.0.2.0/24");
    kubernetes.put("services", Services.external(cluster, access));
    assertThat(ExternalService.open(look())).isEmpty();
    assertThat(ExternalService.close(look())).isEmpty();

    access.loadBalancerSourceRanges = List.of();
    assertThat(ExternalService.open(look())).isPresent();
  }

  @Test
  void itIsDeletedWithItsFieldAndOnlyPlainTextWaitsForThat() throws Exception {
    Service service = Services.external(cluster, access);
    kubernetes.put("services", service);
    new Actuator(kubernetes.client(), new NoOpApplyCache())
        .act(look(), Planner.next(look()).action());
    assertThat(kubernetes.client().resource(service).get()).isNull();

    service.getMetadata().setDeletionTimestamp("2026-12-17T07:00:00Z");
    kubernetes.put("services", service);
    assertThat(ExternalService.close(look())).isEmpty();
    tls.allowPlaintext = true;
    assertThat(Planner.next(look()).operation().step()).isEqualTo("AwaitGone");
  }

  @Test
  void aServiceThatAPersonHasMadeUnderItsNameStaysAndBlocksNothing() throws IOException {
    Service copy = Services.external(cluster, access);
    copy.getMetadata().setAnnotations(Map.of());
    for (Service theirs :
        List.of(
            copy,
            named(
                new Service().edit().withNewMetadata().endMetadata().build(), "orders-external"))) {
      kubernetes.put("services", theirs);
      assertThat(Planner.next(look()).operation().step()).isEqualTo("Apply");
    }
    cluster.getSpec().external = access;
    assertThat(Planner.next(look()).operation().step()).isEqualTo("ForeignObject");
  }
}
