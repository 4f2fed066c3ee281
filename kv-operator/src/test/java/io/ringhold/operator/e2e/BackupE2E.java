package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.api.KvBackup;
import io.ringhold.operator.api.KvBackupSchedule;
import io.ringhold.operator.api.KvBackupScheduleSpec;
import io.ringhold.operator.api.KvBackupSpec;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.api.ScratchVolume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What docs/operate/backup.md promises on Kubernetes.
final class BackupE2E {
  private static final String DIGEST = "export 2>/dev/null | sha256sum";

  private final KubernetesClient client = new KubernetesClientBuilder().build();
  private final BackupRepository repository = new BackupRepository();

  @Test
  void aDeletedNamespaceComesBackFromItsBackup() throws Exception {
    assumeTrue(System.getenv("E2E_S3") != null, "E2E_S3 is not set");
    repository.url = System.getenv("E2E_S3") + "/" + UUID.randomUUID();
    repository.secretName = "backup";
    try (client) {
      Instant moment;
      String atTheMoment;
      String atTheEnd;
      try (var cluster = namespaceWithSecret("ringhold-backup")) {
        cluster.create(3, spec -> spec.tls = new KvClusterSpec.Tls());
        cluster.awaitReady("created");
        cluster.load();
        cluster.kv("keyspace create carts --mode available");
        cluster.kv("put ada milk --keyspace carts --w 1");
        backUp(cluster);
        cluster.kv("put only-in-the-log yes");
        moment = Instant.now();
        atTheMoment = cluster.kv(DIGEST);
        cluster.kv("put later yes");
        Instant written = Instant.now();
        await()
            .atMost(Duration.ofMinutes(2))
            .pollInterval(Duration.ofSeconds(2))
            .until(() -> logEnd(cluster, requireNonNull(repository.url)).isAfter(written));
        atTheEnd = cluster.kv(DIGEST);
      }
      assertThat(atTheEnd).isNotEqualTo(atTheMoment);
      // Side by side, because both mostly wait for Kubernetes.
      try (var threads = Executors.newSingleThreadExecutor()) {
        var then = threads.submit(() -> digestAfterRestore(moment.toString()));
        assertThat(digestAfterRestore(null)).isEqualTo(atTheEnd);
        assertThat(then.get()).isEqualTo(atTheMoment);
      }
    }
  }

  private String digestAfterRestore(@Nullable String time) throws Exception {
    try (var cluster = namespaceWithSecret(time == null ? "ringhold-backup" : "ringhold-then")) {
      cluster.create(
          1,
          spec -> {
            spec.replicationFactor = 1;
            spec.tls = new KvClusterSpec.Tls();
            spec.restoreFrom = new RestoreFrom();
            spec.restoreFrom.repository = repository;
            spec.restoreFrom.time = time;
            spec.restoreFrom.scratch = time == null ? null : new ScratchVolume();
          });
      cluster.awaitRestored();
      assertThat(cluster.kv("get only-in-the-log")).contains("yes");
      assertThat(cluster.kv("get ada --keyspace carts")).contains("milk");
      return cluster.kv(DIGEST);
    }
  }

  /// Asks the repository, because a kubelet may have deleted the output of the pod.
  static Instant logEnd(TestCluster cluster, String repository) {
    return listed(cluster, repository, "log_until").stream()
        .map(Instant::parse)
        .findAny()
        .orElse(Instant.MIN);
  }

  static List<String> backupIds(TestCluster cluster, String repository) {
    return listed(cluster, repository, "backup");
  }

  private static List<String> listed(TestCluster cluster, String repository, String member) {
    return inFollowPod(cluster, "kv backup list --json " + repository)
        .lines()
        .filter(line -> line.startsWith("{"))
        .map(line -> Serialization.unmarshal(line, JsonNode.class).path(member))
        .filter(JsonNode::isTextual)
        .map(JsonNode::asText)
        .toList();
  }

  /// Runs a shell command in the pod that uploads the log, which can reach the repository.
  static String inFollowPod(TestCluster cluster, String command) {
    String follow =
        cluster.client.pods().inNamespace(cluster.namespace).list().getItems().stream()
            .filter(pod -> !pod.isMarkedForDeletion())
            .map(pod -> pod.getMetadata().getName())
            .filter(name -> name.startsWith("nightly-follow-"))
            .findFirst()
            .orElseThrow();
    return cluster.in(follow, "kv", command);
  }

  static boolean isReady(BackupStatus status) {
    return status.conditions.stream().anyMatch(ready -> ready.getStatus().equals("True"));
  }

  private TestCluster namespaceWithSecret(String namespace) {
    var cluster = new TestCluster(client, namespace);
    cluster.createBackupSecret();
    return cluster;
  }

  private void backUp(TestCluster cluster) {
    var schedule = new KvBackupSchedule();
    schedule.setSpec(new KvBackupScheduleSpec());
    schedule.getSpec().cluster = "orders";
    schedule.getSpec().repository = repository;
    schedule.getSpec().schedule = "* * * * *";
    schedule.getSpec().verifySchedule = "* * * * *";
    schedule.getSpec().suspend = true;
    create(cluster, "nightly", schedule);
    awaitStatus(schedule, BackupE2E::isReady);
    assertThat(backupIds(cluster, requireNonNull(repository.url)))
        .as("what follow has made by itself, before the schedule became Ready")
        .isNotEmpty();

    var once = new KvBackup();
    once.setSpec(new KvBackupSpec());
    once.getSpec().cluster = "orders";
    once.getSpec().repository = repository;
    create(cluster, "once", once);
    client
        .resources(KvBackupSchedule.class)
        .inNamespace(cluster.namespace)
        .withName("nightly")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"suspend\": false}}");
    awaitStatus(once, status -> status.lastBackup != null);
    awaitStatus(schedule, status -> status.lastVerifiedRestore != null);
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          String verified =
              requireNonNull(client.resource(schedule).get().getStatus().lastVerifiedRestore);
          assertThat(verifiedRestoreMetrics())
              .contains((double) Instant.parse(verified).getEpochSecond());
        });
  }

  /// What the alert RingholdRestoreUnverified reads, from each pod of the operator.
  private List<Double> verifiedRestoreMetrics() {
    return client.pods().inNamespace("kv-operator").list().getItems().stream()
        .map(pod ->
            "/api/v1/namespaces/kv-operator/pods/%s:7700/proxy/q/metrics"
                .formatted(pod.getMetadata().getName()))
        .flatMap(path -> client.raw(path).lines())
        .filter(
            line -> line.startsWith("ringhold_operator_last_verified_restore_timestamp_seconds{"))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
        .toList();
  }

  private void create(TestCluster cluster, String name, HasMetadata resource) {
    resource.getMetadata().setName(name);
    resource.getMetadata().setNamespace(cluster.namespace);
    client.resource(resource).create();
  }

  private <R extends CustomResource<?, BackupStatus>> void awaitStatus(
      R resource, Predicate<BackupStatus> done) {
    await()
        .atMost(Duration.ofMinutes(6))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          BackupStatus status = client.resource(resource).require().getStatus();
          assertThat(status).as("%s", Serialization.asJson(status)).isNotNull().matches(done);
        });
  }
}
