package io.ringhold.operator.access;

import static io.ringhold.operator.observe.Resources.context;
import static io.ringhold.operator.observe.Resources.named;
import static io.ringhold.operator.observe.Resources.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Quantity;
import io.ringhold.api.admin.v1.Available;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.operator.api.KvKeyspace;
import io.ringhold.operator.api.KvKeyspaceSpec;
import io.ringhold.operator.api.KvKeyspaceSpec.DeletionPolicy;
import io.ringhold.operator.api.KvKeyspaceSpec.KeyspaceMode;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.observe.ApiServer;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class KvKeyspaceReconcilerTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  @AutoClose private final Node node = new Node(kubernetes);
  private final KvKeyspaceReconciler reconciler = new KvKeyspaceReconciler(node.changes);
  private final KvKeyspace carts = named(new KvKeyspace(), "carts");
  private final KvKeyspaceSpec spec = new KvKeyspaceSpec();

  /// The framework's cache never catches up here.
  private final KvKeyspace cached = named(new KvKeyspace(), "carts");

  KvKeyspaceReconcilerTest() throws IOException {
    spec.cluster = "orders";
    carts.setSpec(spec);
  }

  private String reconcile() throws IOException {
    kubernetes.put("kvkeyspaces", carts);
    return ready(carts, reconciler.reconcile(cached, context(List.of())));
  }

  private boolean dropsOnDeletion() throws IOException {
    kubernetes.put("kvkeyspaces", carts);
    assertThat(reconciler.cleanup(cached, context(List.of())).isRemoveFinalizer()).isTrue();
    return node.keyspaces.isEmpty();
  }

  private void createByHand() {
    node.keyspaces.put("carts", Keyspace.newBuilder().setName("carts").setId(99).build());
  }

  @Test
  void aQuotaIsSetOnceAndRemovedWithItsField() throws IOException {
    spec.quota = new KvKeyspaceSpec.Quota();
    spec.quota.bytes = new Quantity("1.5Ki");
    assertThat(reconcile()).isEqualTo("True: applied");
    assertThat(node.keyspace("carts").getQuota().getBytes()).isEqualTo(1536);
    int epoch = node.epoch.get();
    reconcile();
    assertThat(node.epoch).hasValue(epoch);

    spec.quota = null;
    reconcile();
    assertThat(node.keyspace("carts").getQuota().getBytes()).isZero();
  }

  @Test
  void anAvailableKeyspaceGetsItsPolicyAndQuorums() throws IOException {
    spec.mode = KeyspaceMode.Available;
    spec.policy = KvKeyspaceSpec.Policy.AddWinsSet;
    reconcile();
    spec.quorums = new KvKeyspaceSpec.Quorums();
    spec.quorums.replicas = 3;
    spec.quorums.read = 2;
    spec.quorums.write = 1;

    assertThat(reconcile()).isEqualTo("True: applied");
    Available available = node.keyspace("carts").getAvailable();
    assertThat(available.getPolicy()).isEqualTo(Available.Policy.ADD_WINS_SET);
    assertThat(available.getQuorums()).extracting("n", "r", "w").containsExactly(3, 2, 1);
  }

  @Test
  void aKeyspaceOfAnotherModeIsLeftAlone() throws IOException {
    createByHand();
    spec.mode = KeyspaceMode.Available;
    assertThat(reconcile()).startsWith("False: the keyspace exists with mode Strong");
    assertThat(node.epoch).hasValue(1);
  }

  @Test
  void itsOwnKeyspaceIsDroppedOnlyOnRequestEvenIfTheQuotaWasRefused() throws IOException {
    spec.quota = new KvKeyspaceSpec.Quota();
    spec.quota.keys = 1;
    node.refusesQuotas = true;
    reconcile();
    assertThat(reconcile()).startsWith("False").contains("no quotas");
    assertThat(dropsOnDeletion()).isFalse();

    spec.whenDeleted = DeletionPolicy.Delete;
    assertThat(dropsOnDeletion()).isTrue();
  }

  @Test
  void aKeyspaceThatWasThereBeforeIsNeverDropped() throws IOException {
    createByHand();
    assertThat(reconcile()).isEqualTo("True: applied");

    spec.whenDeleted = DeletionPolicy.Delete;
    assertThat(reconcile()).startsWith("False").contains("will not drop");
    assertThat(dropsOnDeletion()).isFalse();
  }

  @Test
  void aLaterKeyspaceOfTheSameNameIsNeverDropped() throws IOException {
    spec.whenDeleted = DeletionPolicy.Delete;
    assertThat(reconcile()).isEqualTo("True: applied");
    node.clusterId = "restored";
    assertThat(dropsOnDeletion()).isFalse();

    node.clusterId = "c";
    createByHand();
    assertThat(dropsOnDeletion()).isFalse();
  }
}
