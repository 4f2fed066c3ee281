package io.ringhold.operator.e2e;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.DeletionPropagation;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.BackupPodSettings;
import io.ringhold.operator.api.BackupRepository;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.api.BackupVolume;
import io.ringhold.operator.api.KvBackup;
import io.ringhold.operator.api.KvBackupSchedule;
import io.ringhold.operator.api.KvBackupScheduleSpec;
import io.ringhold.operator.api.KvBackupSpec;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.api.ServerSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// What docs/operate/backup.md promises for a repository on a volume. The default storage class
/// must have the reclaim policy Delete, as that of kind and k3s has.
final class VolumeBackupE2E {
  private static final String NAMESPACE = "ringhold-volume-backup";
  private static final String CLAIM = "backups";
  private static final String PATH = "shop/orders";
  private static final String DIRECTORY = "/backups/" + PATH;
  private static final String DIGEST = "export 2>/dev/null | sha256sum";

  @AutoClose private final KubernetesClient client = new KubernetesClientBuilder().build();

  @Test
  void aDeletedClusterComesBackFromItsClaim() throws Exception {
    try (var cluster = new TestCluster(client, NAMESPACE)) {
      requireRefusals();
      createSecret();
      cluster.create(
          3,
          spec -> {
            spec.settings = new ServerSettings();
            spec.settings.historyMib = 1;
          });
      cluster.awaitReady("created");
      cluster.load();

      KvBackupSchedule schedule = create("nightly", schedule());
      awaitStatus("the claim is missed", schedule, says("backups does not exist"));
      assertThat(cronJobs()).isEmpty();
      PersistentVolumeClaim claim = create(CLAIM, claim());
      awaitStatus("the claim is refused", schedule, says("allowDeletionWithNamespace"));
      assertThat(cronJobs()).isEmpty();
      patchSchedule("{\"repository\": {\"volume\": {\"allowDeletionWithNamespace\": true}}}");
      awaitStatus("the first backup", schedule, status -> status.lastBackup != null);
      KvBackup once =
          create(
              "once",
              backup(spec ->
                  requireNonNull(spec.repository.volume).allowDeletionWithNamespace = true));
      awaitStatus("a single backup", once, status -> status.lastBackup != null);
      awaitStatus("a verified backup", schedule, status -> status.lastVerifiedRestore != null);
      assertThat(pods())
          .filteredOn(pod -> pod.getMetadata().getName().startsWith("nightly-"))
          .isNotEmpty()
          .allMatch(pod -> "shop".equals(pod.getMetadata().getLabels().get("team")));

      suspend();
      interruptTheLog(cluster, schedule);
      String inTheBackups = cluster.kv(DIGEST);
      cluster.kv("put only-in-the-log yes");
      Instant written = Instant.now();
      patiently("the log has the write")
          .until(() -> BackupE2E.logEnd(cluster, DIRECTORY).isAfter(written));
      String atTheEnd = cluster.kv(DIGEST);
      assertThat(atTheEnd).isNotEqualTo(inTheBackups);

      deleteAllButTheClaim(cluster, List.of(schedule, once));
      var kept = client.resource(claim).require().getMetadata();
      assertThat(kept.getOwnerReferences()).isEmpty();
      assertThat(kept.getDeletionTimestamp()).isNull();

      cluster.create(
          1,
          spec -> {
            spec.replicationFactor = 1;
            spec.pod.assignedUser = false; // so another user reads what the first has written
            spec.restoreFrom = new RestoreFrom();
            spec.restoreFrom.repository = repository();
          });
      cluster.awaitRestored();
      assertThat(cluster.kv("get only-in-the-log")).contains("yes");
      assertThat(cluster.kv(DIGEST)).isEqualTo(atTheEnd);
    }
  }

  private void requireRefusals() {
    requireRefused("either url or volume", spec -> spec.repository.url = "s3://backups/orders");
    requireRefused("either url or volume", spec -> spec.repository.volume = null);
    requireRefused("only for a repository with url", spec -> spec.repository.proxy = "proxy:3128");
    requireRefused("should match", spec -> spec.repository.volume = volume(CLAIM, "a/../../tmp"));
    requireRefused(
        "can belong to a member", spec -> spec.repository.volume = volume("data-orders-0", PATH));
    requireRefused("belong to the operator", spec -> spec.pod = labelled("ringhold.io/backup-of"));
    requireRefused("belong to Kubernetes", spec -> spec.pod = labelled("job-name"));
  }

  private void requireRefused(String words, Consumer<KvBackupSpec> mistake) {
    assertThatThrownBy(() -> create("refused", backup(mistake))).hasMessageContaining(words);
  }

  /// Makes the repository refuse writes, as a full volume does, until a shard has dropped changes
  /// that the log lacks. Returns when `follow` has made a backup after that gap.
  private void interruptTheLog(TestCluster cluster, KvBackupSchedule schedule) {
    awaitStatus("the log is restorable", schedule, BackupE2E::isReady);
    List<String> before = BackupE2E.backupIds(cluster, DIRECTORY);
    String chmod = "find " + DIRECTORY + " -ignore_readdir_race -type d -exec chmod %s {} +";
    BackupE2E.inFollowPod(cluster, chmod.formatted("u-w"));
    // The colon stands before the reason, which has come from the probe through an event.
    awaitStatus("the log has stopped", schedule, says("nothing new can be restored: "));
    for (int i = 0; i < 4; i++) {
      cluster.in(
          TestCluster.NAME + "-0", "head -c 600000 /dev/urandom | base64 | kv put in-the-gap -");
    }
    assertThat(client.resource(schedule).require().getStatus()).matches(not(BackupE2E::isReady));

    BackupE2E.inFollowPod(cluster, chmod.formatted("u+w"));
    awaitStatus("the log is restorable again", schedule, BackupE2E::isReady);
    assertThat(BackupE2E.backupIds(cluster, DIRECTORY)).hasSizeGreaterThan(before.size());
  }

  private void patchSchedule(String spec) {
    client
        .resources(KvBackupSchedule.class)
        .inNamespace(NAMESPACE)
        .withName("nightly")
        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": %s}".formatted(spec));
  }

  /// Returns when no job runs or can start, so that only `follow` can save a later write.
  private void suspend() {
    patchSchedule("{\"suspend\": true}");
    patiently("no job runs")
        .during(Duration.ofSeconds(4))
        .untilAsserted(() ->
            assertThat(cronJobs())
                .hasSize(2)
                .allMatch(
                    job -> job.getSpec().getSuspend() && job.getStatus().getActive().isEmpty()));
  }

  private void deleteAllButTheClaim(TestCluster cluster, List<HasMetadata> backups) {
    backups.forEach(
        one -> client.resource(one).withPropagationPolicy(DeletionPropagation.BACKGROUND).delete());
    cluster.resource().delete();
    patiently("the cluster is gone")
        .untilAsserted(() -> {
          assertThat(cluster.resource().get()).isNull();
          assertThat(pods()).isEmpty();
        });
    var claims = client.persistentVolumeClaims().inNamespace(NAMESPACE);
    claims.withLabel("app.kubernetes.io/instance", TestCluster.NAME).delete();
    patiently("its data is gone")
        .untilAsserted(() ->
            assertThat(claims.list().getItems())
                .map(claim -> claim.getMetadata().getName())
                .containsExactly(CLAIM));
  }

  private void createSecret() {
    create(
        "backup",
        new SecretBuilder()
            .withNewMetadata()
            .endMetadata()
            .addToStringData("RINGHOLD_BACKUP_KEY", "k".repeat(32))
            .build());
  }

  private static PersistentVolumeClaim claim() {
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .endMetadata()
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withNewResources()
        .withRequests(Map.of("storage", new Quantity("2Gi")))
        .endResources()
        .endSpec()
        .build();
  }

  private static KvBackupSchedule schedule() {
    var spec = new KvBackupScheduleSpec();
    spec.cluster = TestCluster.NAME;
    spec.repository = repository();
    spec.schedule = "0 0 29 2 *"; // the first backup must not wait for it
    spec.verifySchedule = "* * * * *";
    spec.pod = labelled("team");
    var schedule = new KvBackupSchedule();
    schedule.setSpec(spec);
    return schedule;
  }

  private static KvBackup backup(Consumer<KvBackupSpec> change) {
    var spec = new KvBackupSpec();
    spec.cluster = TestCluster.NAME;
    spec.repository = repository();
    change.accept(spec);
    var backup = new KvBackup();
    backup.setSpec(spec);
    return backup;
  }

  private static BackupRepository repository() {
    var repository = new BackupRepository();
    repository.volume = volume(CLAIM, PATH);
    repository.secretName = "backup";
    return repository;
  }

  private static BackupVolume volume(String claimName, String path) {
    var volume = new BackupVolume();
    volume.claimName = claimName;
    volume.path = path;
    return volume;
  }

  private static BackupPodSettings labelled(String key) {
    var settings = new BackupPodSettings();
    settings.labels = Map.of(key, "shop");
    return settings;
  }

  private <R extends HasMetadata> R create(String name, R resource) {
    resource.getMetadata().setName(name);
    resource.getMetadata().setNamespace(NAMESPACE);
    return client.resource(resource).create();
  }

  private List<Pod> pods() {
    return client.pods().inNamespace(NAMESPACE).list().getItems();
  }

  private List<CronJob> cronJobs() {
    return client.batch().v1().cronjobs().inNamespace(NAMESPACE).list().getItems();
  }

  private static Predicate<BackupStatus> says(String words) {
    return status -> status.conditions.stream().anyMatch(one -> one.getMessage().contains(words));
  }

  private <R extends CustomResource<?, BackupStatus>> void awaitStatus(
      String what, R resource, Predicate<BackupStatus> done) {
    patiently(what)
        .untilAsserted(() -> {
          BackupStatus status = client.resource(resource).require().getStatus();
          assertThat(status).as("%s", Serialization.asJson(status)).isNotNull().matches(done);
        });
  }

  private static ConditionFactory patiently(String what) {
    return await(what).atMost(Duration.ofMinutes(6)).pollInterval(Duration.ofSeconds(2));
  }
}
