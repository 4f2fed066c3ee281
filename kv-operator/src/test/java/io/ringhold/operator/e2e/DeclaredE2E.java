package io.ringhold.operator.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.ringhold.operator.api.KvBackupSchedule;
import io.ringhold.operator.api.KvBackupScheduleSpec;
import io.ringhold.operator.api.KvKeyspace;
import io.ringhold.operator.objects.TlsObjects;
import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Everything comes from one file of resources, and the client is outside of Kubernetes.
final class DeclaredE2E {
  private static final String NAMESPACE = "ringhold-declared";

  @AutoClose private final KubernetesClient client = new KubernetesClientBuilder().build();

  @Test
  void allIsAppliedAtOnceAndWrittenThroughANodePort(@TempDir Path files) throws Exception {
    assumeTrue(System.getenv("RINGHOLD_E2E_K3S") == null, "k3s in Docker publishes no NodePort");
    String machine =
        client.nodes().list().getItems().getFirst().getStatus().getAddresses().stream()
            .filter(address -> address.getType().equals("InternalIP"))
            .findFirst()
            .orElseThrow()
            .getAddress();
    String manifest =
        Files.readString(Path.of("src/test/resources/e2e/declared.yaml"))
            .replace("IMAGE", TestCluster.image("kv-server"))
            .replace("TAG", TestCluster.tag())
            .replace("MACHINE", machine);
    try (var cluster = new TestCluster(client, NAMESPACE)) {
      List<HasMetadata> resources =
          client
              .load(new ByteArrayInputStream(manifest.getBytes(UTF_8)))
              .inNamespace(NAMESPACE)
              .create();
      cluster.awaitReady("created");
      resources.forEach(this::awaitReady);

      var service = client.services().inNamespace(NAMESPACE).withName("orders-external");
      String endpoint =
          machine + ":" + service.require().getSpec().getPorts().getFirst().getNodePort();
      // kube-proxy may not have the Service yet.
      Awaitility.await()
          .atMost(Duration.ofMinutes(4))
          .untilAsserted(() -> putFromOutside(endpoint, files));
      assertThat(cluster.in("orders-0", "cat /shared/name; echo $RINGHOLD_HISTORY_MIB").lines())
          .containsExactly("agent", "64");
      assertThat(
              client.raw(
                  "/api/v1/namespaces/%s/pods/https:orders-0:7700/proxy/q/metrics"
                      .formatted(NAMESPACE)))
          .containsPattern("(?m)^ringhold_certificate_expiration_timestamp_seconds\\S* \\d");

      var keyspaces = client.resources(KvKeyspace.class).inNamespace(NAMESPACE);
      keyspaces.delete();
      cluster.edit(resource -> resource.getSpec().external = null);
      until(
          "the keyspaces and the Service are deleted",
          () -> keyspaces.list().getItems().isEmpty() && service.get() == null);
      assertThat(cluster.kv("keyspace list")).doesNotContain("carts");
      assertThat(cluster.kv("get ada --keyspace invoices")).contains("paid");

      growToThreeReplicas(cluster);

      if (System.getenv("E2E_S3") != null) {
        cluster.createBackupSecret();
        backUpOnce();
      }
    }
  }

  private void growToThreeReplicas(TestCluster cluster) {
    var founder = client.pods().inNamespace(NAMESPACE).withName("orders-0");
    String uid = founder.require().getMetadata().getUid();
    cluster
        .resource()
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            "{\"spec\": {\"replicas\": 3, \"replicationFactor\": 3}}");
    cluster.awaitReady("three replicas");
    assertThat(cluster.status().replicationFactor).isEqualTo(3);
    assertThat(cluster.status().members).hasSize(3).allMatch(member -> member.replicas >= 3);
    assertThat(cluster.in("orders-2", "kv get ada --keyspace invoices")).contains("paid");
    assertThat(founder.require().getMetadata().getUid()).isEqualTo(uid);
  }

  private void putFromOutside(String endpoint, Path files) throws Exception {
    var user = client.secrets().inNamespace(NAMESPACE).withName("orders-user-billing").require();
    var trust = client.configMaps().inNamespace(NAMESPACE).withName("orders-ca").require();
    Path authority = Files.writeString(files.resolve("ca.crt"), trust.getData().get("ca.crt"));
    var command =
        new ProcessBuilder(
            "../kv",
            "put",
            "ada",
            "paid",
            "--keyspace=invoices",
            "--user=billing",
            "--endpoints=" + endpoint,
            "--cacert=" + authority);
    command.environment().put("RINGHOLD_PASSWORD", TlsObjects.text(user, "RINGHOLD_PASSWORD"));
    Process kv = command.redirectErrorStream(true).start();
    String said = new String(kv.getInputStream().readAllBytes(), UTF_8);
    assertThat(kv.waitFor()).as("%s", said).isZero();
  }

  private void backUpOnce() {
    var spec = new KvBackupScheduleSpec();
    spec.cluster = TestCluster.NAME;
    spec.repository.url = System.getenv("E2E_S3") + "/" + UUID.randomUUID();
    spec.repository.secretName = "backup";
    spec.schedule = "* * * * *";
    spec.keepDays = 30;
    spec.continuous = false;
    var wanted = new KvBackupSchedule();
    wanted.getMetadata().setName("nightly");
    wanted.setSpec(spec);
    var schedule = client.resource(wanted).inNamespace(NAMESPACE);
    awaitReady(schedule.create());
    until("a backup", () -> schedule.get().getStatus().lastBackup != null);
    assertThat(schedule.get().getStatus().restorableFrom).isNotNull();

    schedule.patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"suspend\": true}}");
    var job = client.batch().v1().cronjobs().inNamespace(NAMESPACE).withName("nightly-create");
    until("the CronJob is suspended", () -> job.require().getSpec().getSuspend());
  }

  private void awaitReady(HasMetadata resource) {
    Awaitility.await(resource.getKind())
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> {
          JsonNode now =
              client
                  .getKubernetesSerialization()
                  .convertValue(client.resource(resource).get(), JsonNode.class);
          assertThat(now.at("/status/conditions"))
              .anyMatch(one ->
                  one.path("type").asText().equals("Ready")
                      && one.path("status").asText().equals("True"));
        });
  }

  private static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .until(condition);
  }
}
