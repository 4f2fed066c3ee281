package io.ringhold.operator.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvRole;
import io.ringhold.operator.api.KvUser;
import io.ringhold.operator.objects.TlsObjects;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What docs/operate/security.md promises on Kubernetes.
final class TlsE2E {
  private final KubernetesClient client = new KubernetesClientBuilder().build();
  private final TestCluster cluster = new TestCluster(client, "ringhold-tls");

  /// Only its namespace is used.
  private final TestCluster web = new TestCluster(client, "ringhold-web");

  @AfterEach
  void end() {
    web.close();
    cluster.close();
    client.close();
  }

  private void createWithTls() {
    cluster.create(3, spec -> spec.allowUnauthenticated = null);
    cluster.awaitReady("created with TLS, which the spec does not name");
    assertThat(cluster.resource().get().getSpec().tls).isNotNull();
    requirePlaintextRefused();
  }

  private void requirePlaintextRefused() {
    assertThat(
            cluster.in("orders-0", "! RINGHOLD_CACERT= RINGHOLD_CERT= RINGHOLD_CERT_KEY= kv get x"))
        .contains("if the nodes speak TLS");
  }

  private void addTls(KvClusterSpec.Tls tls) {
    cluster.edit(resource -> {
      resource.getSpec().tls = tls;
      resource.getSpec().allowUnauthenticated = null;
    });
  }

  @Test
  void applicationsGetUsersAndRolesFromResources() {
    createWithTls();
    create("KvRole", "writer", "grants: [{permissions: [Read, Write], prefix: 'order:'}]");
    create(
        "KvUser",
        "checkout",
        "roles: [writer], applicationNamespace: ringhold-web, serviceAccount: checkout");
    awaitUser("checkout", "has not agreed");
    assertThat(client.configMaps().inNamespace(web.namespace).withName("orders-ca").get()).isNull();
    startApplication();

    application("kv put order:1 hello");
    assertThat(application("kv get order:1")).contains("hello");
    assertThat(application("! kv put stock:1 x"))
        .contains("user 'system:serviceaccount:ringhold-web:checkout' may not write");
    assertThat(application("! kv nodes")).contains("observe");

    create("KvUser", "twin", "applicationNamespace: ringhold-web, serviceAccount: checkout");
    awaitUser("twin", "already describes");
    delete(KvUser.class, "twin");
    application("kv get order:1");

    var secret = client.secrets().inNamespace(web.namespace).withName("orders-user-report");
    client
        .resource(yaml("{apiVersion: v1, kind: Secret, metadata: {name: orders-user-report}}"))
        .inNamespace(web.namespace)
        .create();
    create("KvUser", "report", "roles: [writer], applicationNamespace: ringhold-web");
    awaitUser("report", "belongs to somebody else");
    secret.delete();
    awaitUser("report", "applied");
    String password = TlsObjects.text(secret.get(), "RINGHOLD_PASSWORD");
    String get = "RINGHOLD_PASSWORD=%s kv get order:1 --user report".formatted(password);
    assertThat(application(get)).contains("hello");
    assertThat(everythingReadable())
        .contains("report")
        .doesNotContain(password, application("cat $RINGHOLD_TOKEN_FILE"), "PRIVATE KEY");

    delete(KvUser.class, "report");
    assertThat(application("! " + get)).contains("there is no user");
    assertThat(secret.get()).isNull();
    delete(KvRole.class, "writer");
    assertThat(application("! kv get order:1")).contains("may not read");
  }

  @Test
  void aPlainClusterIsLockedUnderLoad() {
    cluster.create(3);
    cluster.awaitReady("created");
    var tls = new KvClusterSpec.Tls();
    assertThatThrownBy(() -> addTls(tls)).hasMessageContaining("would lock out");

    cluster.beginChecking(2101);
    tls.allowPlaintext = true;
    addTls(tls);
    cluster.awaitReady("the members use TLS");
    cluster.requireVerdict();

    cluster.beginCheckingWithTls(2102);
    tls.allowPlaintext = false;
    cluster.edit(resource -> resource.getSpec().tls = tls);
    cluster.awaitReady("the members refuse plain text");
    cluster.requireVerdict();
    requirePlaintextRefused();
  }

  @Test
  void theAuthorityIsReplacedWithoutAFailedOperation() {
    createWithTls();
    create("KvRole", "writer", "grants: [{permissions: [Write]}]");
    create(
        "KvUser",
        "checkout",
        "roles: [writer], applicationNamespace: ringhold-web, serviceAccount: checkout");
    startApplication();
    cluster.in("orders-0", "cp $RINGHOLD_CERT $RINGHOLD_CERT_KEY /tmp");
    String withOldCertificate = "kv put stolen x --cert /tmp/tls.crt --cert-key /tmp/tls.key";
    cluster.in("orders-0", withOldCertificate);
    String oldAuthority = trustedAuthorities("orders-0");

    cluster.beginCheckingWithTls(2104);
    // Cold JVMs are slow enough for timeouts, the checker's too.
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .until(cluster::operations, count -> count > 6_000);
    long rotationNanos = cluster.checkerNanos();
    var tls = new KvClusterSpec.Tls();
    tls.rotateTime = Instant.now().toString();
    cluster.edit(resource -> resource.getSpec().tls = tls);
    await("the old certificate is refused")
        .atMost(Duration.ofMinutes(13))
        .pollInterval(Duration.ofSeconds(15))
        .until(() -> {
          application("kv put order:1 x"); // on a new connection
          // Any other failure, such as a timeout, says nothing about the certificate.
          return cluster
              .in("orders-0", withOldCertificate + " || true")
              .contains("this call needs credentials");
        });
    // Members get the new ca.crt at different times. The refusal shows only that at least one of
    // the three has dropped the old authority.
    assertThat(membersTrusting(oldAuthority)).isLessThan(3);
    await("no member trusts the old authority")
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> membersTrusting(oldAuthority) == 0);

    cluster.requireVerdict();
    // On a busy machine a direct call can miss its one second with or without a rotation. A refused
    // certificate or a closed connection would fail it at once, and a longer pause would fail the
    // calls of the client library.
    assertThat(cluster.failures())
        .as(this::logsWithoutAudit)
        .filteredOn(failure -> failure.startNanos() >= rotationNanos && !failure.isLateDirectCall())
        .isEmpty();
    client
        .pods()
        .inNamespace(cluster.namespace)
        .withName("orders-1")
        .withTimeout(2, TimeUnit.MINUTES)
        .delete();
    cluster.awaitReady("a member has connected again");
  }

  private long membersTrusting(String authority) {
    return cluster.pods().stream()
        .filter(pod -> trustedAuthorities(pod.getMetadata().getName()).contains(authority))
        .count();
  }

  private String trustedAuthorities(String member) {
    return cluster.in(member, "cat $RINGHOLD_CACERT").strip();
  }

  /// They show when the members read new certificates, and whether they paused or held elections.
  private String logsWithoutAudit() {
    return cluster.pods().stream()
        .flatMap(pod -> client.pods().resource(pod).getLog().lines())
        .filter(line -> !line.contains("[audit]"))
        .collect(Collectors.joining("\n"));
  }

  private static HasMetadata yaml(String text) {
    return new KubernetesSerialization().unmarshal("---\n" + text);
  }

  private void create(String kind, String name, String spec) {
    client
        .resource(
            yaml(
                "{apiVersion: ringhold.io/v1alpha1, kind: %s, metadata: {name: %s}, spec: {cluster: orders, %s}}"
                    .formatted(kind, name, spec)))
        .inNamespace(cluster.namespace)
        .create();
  }

  private void delete(Class<? extends HasMetadata> kind, String name) {
    client
        .resources(kind)
        .inNamespace(cluster.namespace)
        .withName(name)
        .withTimeout(1, TimeUnit.MINUTES)
        .delete();
  }

  private void awaitUser(String name, String message) {
    var user = client.resources(KvUser.class).inNamespace(cluster.namespace).withName(name);
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(user.get().getStatus().conditions.getFirst().getMessage())
                .contains(message));
  }

  private void startApplication() {
    client
        .resource(
            yaml(
                "{apiVersion: v1, kind: Namespace, metadata: {name: ringhold-web, annotations: {ringhold.io/clusters: ringhold-tls.orders}}}"))
        .fieldManager("owner")
        .serverSideApply();
    awaitUser("checkout", "applied");
    client
        .resource(yaml("{apiVersion: v1, kind: ServiceAccount, metadata: {name: checkout}}"))
        .inNamespace(web.namespace)
        .create();
    client.resource(yaml(pod())).inNamespace(web.namespace).create();
    client
        .pods()
        .inNamespace(web.namespace)
        .withName("checkout")
        .waitUntilReady(2, TimeUnit.MINUTES);
  }

  /// What somebody sees who cannot read Secrets.
  private String everythingReadable() {
    var all = new StringBuilder();
    for (var kind :
        List.<Class<? extends HasMetadata>>of(
            KvCluster.class, KvUser.class, Event.class, ConfigMap.class, Pod.class)) {
      all.append(
          Serialization.asJson(
              client.resources(kind).inNamespace(cluster.namespace).list().getItems()));
    }
    for (String namespace : List.of(cluster.namespace, "kv-operator")) {
      client.pods().inNamespace(namespace).resources().forEach(pod -> all.append(pod.getLog()));
    }
    return all.toString();
  }

  private String pod() {
    return """
    apiVersion: v1
    kind: Pod
    metadata: {name: checkout}
    spec:
      serviceAccountName: checkout
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: checkout
        image: %s
        command: [sleep, infinity]
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        env:
        - {name: RINGHOLD_ENDPOINTS, value: "orders.%s.svc:7400"}
        - {name: RINGHOLD_CACERT, value: /var/run/ringhold/ca.crt}
        - {name: RINGHOLD_TOKEN_FILE, value: /var/run/ringhold/token}
        - {name: XDG_STATE_HOME, value: /tmp}
        volumeMounts:
        - {name: ringhold, mountPath: /var/run/ringhold, readOnly: true}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: tmp, emptyDir: {}}
      - name: ringhold
        projected:
          sources:
          - configMap: {name: orders-ca, items: [{key: ca.crt, path: ca.crt}]}
          - serviceAccountToken: {path: token, audience: "ringhold://%s.orders"}
    """
        .formatted(
            TestCluster.image("kv-server") + ":" + TestCluster.tag(),
            cluster.namespace,
            cluster.namespace);
  }

  private String application(String command) {
    return web.in("checkout", "checkout", command);
  }
}
