package io.ringhold.operator.access;

import static io.ringhold.operator.observe.Resources.context;
import static io.ringhold.operator.observe.Resources.named;
import static io.ringhold.operator.observe.Resources.ready;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.ringhold.api.admin.v1.AddPasswordRequest;
import io.ringhold.api.admin.v1.LimitUserRequest;
import io.ringhold.api.admin.v1.Role;
import io.ringhold.api.admin.v1.User;
import io.ringhold.operator.api.KvUser;
import io.ringhold.operator.api.KvUserSpec;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.observe.ApiServer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class KvUserReconcilerTest {
  @AutoClose private final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop", "web"));
  @AutoClose private final Node node = new Node(kubernetes);
  private final KvUserReconciler reconciler =
      new KvUserReconciler(node.changes, () -> Instant.EPOCH);
  private final List<KvUser> all = new ArrayList<>();
  private final KvUser ada = user("ada");

  KvUserReconcilerTest() throws IOException {}

  private KvUser user(String name) {
    KvUser user = named(new KvUser(), name);
    user.setSpec(new KvUserSpec());
    user.getSpec().cluster = "orders";
    all.add(user);
    return user;
  }

  private String reconcile(KvUser user) {
    return ready(user, reconciler.reconcile(user, context(all)));
  }

  private void delete(KvUser user) {
    user.getMetadata().setDeletionTimestamp("2026-12-18T07:00:00Z");
    assertThat(reconciler.cleanup(user, context(all)).isRemoveFinalizer()).isTrue();
  }

  private Resource<Secret> secret(String namespace) {
    return kubernetes.client().secrets().inNamespace(namespace).withName("orders-user-ada");
  }

  /// The one in the Secret, which must be the only one that the cluster takes.
  private String password() {
    String password = TlsObjects.text(secret("shop").require(), "RINGHOLD_PASSWORD");
    AddPasswordRequest set = requireNonNull(node.passwords.get("ada"));
    assertThat(set.getOnly()).isTrue();
    assertThat(set.getSha256().toByteArray())
        .isEqualTo(Hashing.sha256().hashString(password, UTF_8).asBytes());
    return password;
  }

  @Test
  void thePasswordStaysUntilItsSecretIsDeleted() {
    assertThat(reconcile(ada)).isEqualTo("True: applied");
    String first = password();
    reconcile(ada);
    assertThat(password()).isEqualTo(first);

    secret("shop").delete();
    reconcile(ada);
    assertThat(password()).isNotEqualTo(first);
  }

  @Test
  void aShortPasswordIsNotSet() throws IOException {
    reconcile(ada);
    node.passwords.clear();
    kubernetes.put(
        "secrets", secret("shop").require().edit().addToData("RINGHOLD_PASSWORD", "YWRh").build());

    assertThat(reconcile(ada)).contains("too short");
    assertThat(node.passwords).isEmpty();
  }

  @Test
  void aMissingRoleIsToldAndTheRestApplies() {
    node.roles.put("reader", Role.newBuilder().setName("reader").build());
    ada.getSpec().roles = List.of("reader", "wirter");
    ada.getSpec().operationsPerSecond = 500;

    assertThat(reconcile(ada)).startsWith("False").contains("wirter");
    assertThat(node.users.values()).flatMap(User::getRolesList).containsExactly("reader");
    assertThat(node.limits.values())
        .map(LimitUserRequest::getOperationsPerSecond)
        .containsExactly(500L);
  }

  @Test
  void aDeletedUserLosesItsLoginAndItsSecret() {
    reconcile(ada);

    delete(ada);

    assertThat(node.users).isEmpty();
    assertThat(secret("shop").get()).isNull();
  }

  @Test
  void theSecretOfSomebodyElseIsNeitherUsedNorDeleted() throws IOException {
    kubernetes.put(
        "secrets",
        named(new SecretBuilder().withNewMetadata().endMetadata().build(), "orders-user-ada"));

    assertThat(reconcile(ada)).contains("belongs to somebody else");
    assertThat(node.passwords).isEmpty();
    delete(ada);
    assertThat(secret("shop").get()).isNotNull();
  }

  @Test
  void anotherNamespaceGetsObjectsOnlyAfterItHasAgreed() throws IOException {
    ada.getSpec().applicationNamespace = "web";
    annotateWeb("shop.orders-2");
    assertThat(reconcile(ada)).contains("has not agreed");
    assertThat(kubernetes.created).isEmpty();

    annotateWeb("shop.orders-2, shop.orders");
    assertThat(reconcile(ada)).isEqualTo("True: applied");
    assertThat(secret("web").get()).isNotNull();
    assertThat(
            kubernetes
                .client()
                .configMaps()
                .inNamespace("web")
                .withName("orders-ca")
                .require()
                .getData())
        .containsOnlyKeys("ca.crt");
  }

  @Test
  void aNewAuthorityIsCopiedWhileTheClusterDoesNotAnswer() throws IOException {
    ada.getSpec().applicationNamespace = "web";
    annotateWeb("shop.orders");
    reconcile(ada);
    var copy = kubernetes.client().configMaps().inNamespace("web").withName("orders-ca").require();
    kubernetes.put("configmaps", copy.edit().addToData("ca.crt", "old").build());
    node.close();

    assertThat(reconcile(ada)).startsWith("False");
    assertThat(kubernetes.applied)
        .singleElement()
        .asString()
        .contains("/web/configmaps/orders-ca", "BEGIN CERTIFICATE", Instant.EPOCH.toString());
  }

  private void annotateWeb(String clusters) throws IOException {
    kubernetes.put(
        "namespaces",
        new NamespaceBuilder()
            .withNewMetadata()
            .withName("web")
            .addToAnnotations("ringhold.io/clusters", clusters)
            .endMetadata()
            .build());
  }

  @Test
  void ofTwoForOneServiceAccountTheOlderCountsAndTheUserStaysWhileOneDoes() {
    KvUser older = user("bob");
    older.getMetadata().setCreationTimestamp("2026-12-16T07:00:00Z");
    ada.getSpec().serviceAccount = "checkout";
    older.getSpec().serviceAccount = "checkout";

    assertThat(reconcile(ada)).contains("the KvUser bob already describes");
    assertThat(reconcile(older)).isEqualTo("True: applied");
    assertThat(node.passwords).isEmpty();
    delete(older);
    assertThat(node.users).containsOnlyKeys("system:serviceaccount:shop:checkout");
    assertThat(reconcile(ada)).isEqualTo("True: applied");
    delete(ada);
    assertThat(node.users).isEmpty();
  }
}
