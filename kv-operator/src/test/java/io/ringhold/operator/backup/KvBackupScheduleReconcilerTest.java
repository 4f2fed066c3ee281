package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.named;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.api.ScratchVolume;
import io.ringhold.operator.observe.Call;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KvBackupScheduleReconcilerTest extends WithSchedule {
  KvBackupScheduleReconcilerTest() throws IOException {}

  @Test
  void nothingIsVerifiedBeforeTheFirstBackup() throws IOException {
    reconcile();
    shippersAvailable(1);
    assertThat(reconcile()).startsWith("False: the first backup is running");
    assertThat(spec("create").toString()).contains("--keep=7");
    assertThat(spec("verify").path("suspend").asBoolean()).isTrue();
    assertThat(published()).hasToString(schedule.getMetadata().getCreationTimestamp());

    backedUp(MONDAY, MONDAY);
    assertThat(reconcile()).isEqualTo("True: scheduled");
    assertThat(spec("verify").path("suspend").asBoolean()).isFalse();
    assertThat(published()).hasToString(MONDAY);
  }

  @Test
  void aSuspendedScheduleStartsNoJobButKeepsTheLog() throws IOException {
    reconcile();
    shippersAvailable(1);
    backedUp(TUESDAY, MONDAY);
    reconcile();
    assertThat(reason()).isEqualTo("JobFailed");
    schedule.getSpec().suspend = true;

    assertThat(reconcile()).startsWith("True: suspended");
    assertThat(spec("create").path("suspend").asBoolean()).isTrue();
    assertThat(spec("verify").path("suspend").asBoolean()).isTrue();
    assertThat(spec("follow").path("replicas").asInt()).isOne();
  }

  @Test
  void theRestorablePeriodIsWhatTheLastJobHasSaid() throws IOException {
    schedule.getSpec().keepDays = 30;
    reconcile();
    assertThat(spec("create").toString()).contains("--keep=7", "--keep-for=30d");
    Pod pod =
        Serialization.unmarshal(
            """
            metadata: %s
            status:
              phase: Succeeded
              containerStatuses: [{name: kv, state: {terminated: {message: "2026-11-21T02:00:00Z/%s"}}}]
            """
                .formatted(spec("create").at("/jobTemplate/spec/template/metadata"), MONDAY),
            Pod.class);
    kubernetes.put("pods", named(pod, "nightly-create-1"));
    backedUp(MONDAY, MONDAY);
    reconcile();
    kubernetes.delete(pod);
    reconcile();
    assertThat(schedule.getStatus().restorableFrom).isEqualTo("2026-11-21T02:00:00Z");
    assertThat(schedule.getStatus().restorableUntil).isEqualTo(MONDAY);

    backedUp(TUESDAY, TUESDAY);
    reconcile();
    assertThat(schedule.getStatus().restorableFrom).isNull();
  }

  @Test
  void onlyWhatHasChangedIsWrittenAgain() throws IOException {
    reconcile();
    shippersAvailable(1);
    reconcile();
    kubernetes.takeCalls();
    reconcile();
    assertThat(kubernetes.takeCalls()).extracting(Call::verb).containsOnly("get");

    CronJob job =
        kubernetes
            .client()
            .resources(CronJob.class)
            .inNamespace("shop")
            .withName("nightly-create")
            .require();
    job.getSpec().setSuspend(true);
    kubernetes.put("cronjobs", job);
    reconcile();
    assertThat(kubernetes.takeCalls())
        .filteredOn(Call::isWrite)
        .extracting(Call::what)
        .containsExactly("patch cronjobs");
  }

  @Test
  void aFailureIsToldAndTheLastSuccessStays() throws IOException {
    reconcile();
    shippersAvailable(1);
    backedUp(TUESDAY, MONDAY);

    assertThat(reconcile())
        .startsWith("False: the last backup has failed")
        .endsWith("nightly-create");
    assertThat(schedule.getStatus().lastBackup).isEqualTo(MONDAY);
  }

  @ParameterizedTest
  @CsvSource({"create, backup", "verify, test restore"})
  void aFailureIsToldUntilAJobSucceeds(String verb, String what) throws IOException {
    schedule.getSpec().continuous = false;
    reconcile();
    backedUp(MONDAY, MONDAY);
    ran(verb, TUESDAY, MONDAY, true);
    assertThat(reconcile()).isEqualTo("True: scheduled");

    ran(verb, TUESDAY, MONDAY, false);
    assertThat(reconcile()).startsWith("False: the last %s has failed".formatted(what));
    ran(verb, "2026-12-23T02:00:00Z", MONDAY, true);
    assertThat(reconcile()).startsWith("False: the last %s has failed".formatted(what));

    ran(verb, "2026-12-24T02:00:00Z", "2026-12-23T03:00:00Z", true);
    assertThat(reconcile()).isEqualTo("True: scheduled");
  }

  @Test
  void oneProblemHidesNoOther() throws IOException {
    reconcile();
    backedUp(TUESDAY, MONDAY);
    ran("verify", TUESDAY, null, false);

    assertThat(reconcile())
        .contains("no pod uploads the log", "backup has failed", "test restore has failed");
    assertThat(reason()).isEqualTo("JobFailed");
  }

  @Test
  void withoutTheLogTheFirstBackupStartsAtOnceAndDeletesNothing() throws IOException {
    schedule.getSpec().continuous = false;
    schedule.getSpec().mibPerSecond = 20;
    assertThat(reconcile()).startsWith("False: the first backup is running");
    assertThat(kubernetes.created.getFirst().toString())
        .contains("--rate=20MiB")
        .doesNotContain("--keep");

    endFirstJob(new JobStatusBuilder().addNewCondition().withType("Failed").endCondition());
    assertThat(reconcile()).startsWith("False: the first backup has failed");
    assertThat(reason()).isEqualTo("JobFailed");

    schedule.getSpec().repository.secretName = "corrected";
    assertThat(reconcile()).startsWith("False: the first backup is running");
    endFirstJob(new JobStatusBuilder().withCompletionTime(MONDAY));
    assertThat(reconcile()).isEqualTo("True: scheduled");
    assertThat(schedule.getStatus().lastBackup).isEqualTo(MONDAY);
    assertThat(spec("verify").path("suspend").asBoolean()).isFalse();
    assertThat(kubernetes.created).hasSize(2);
  }

  @Test
  void theFirstJobCopiesNothingThatAnotherPodIsCopying() throws IOException {
    reconcile();
    shippersAvailable(0);
    assertThat(reconcile()).startsWith("False");
    shippersAvailable(1, 0);
    assertThat(reconcile()).startsWith("False");
    shippersAvailable(1);
    ran("create", MONDAY, null, true);
    assertThat(reconcile()).startsWith("False: the first backup is running");
    assertThat(kubernetes.created).isEmpty();
  }

  @Test
  void aSuspendedScheduleWithoutABackupIsNotReadyAndHoldsUpNoSync() {
    schedule.getSpec().continuous = false;
    schedule.getSpec().suspend = true;

    assertThat(reconcile()).startsWith("False: there is no backup yet");
    assertThat(reason()).isEqualTo("Deferred");
    assertThat(kubernetes.created).isEmpty();
  }

  @Test
  void theBackupsOfAnotherRepositoryDoNotCount() throws IOException {
    schedule.getSpec().continuous = false;
    schedule.getSpec().repository.url = "s3://old";
    reconcile();
    String past = "2001-01-01T00:00:00Z";
    endFirstJob(new JobStatusBuilder().withCompletionTime(past));
    backedUp(past, past);
    ran("verify", past, past, false);
    assertThat(reconcile()).isEqualTo("True: scheduled");

    schedule.getSpec().repository.url = "s3://new";
    assertThat(reconcile()).startsWith("False: the first backup is running");
    assertThat(schedule.getStatus().lastVerifiedRestore).isNull();
    String changed = requireNonNull(schedule.getStatus().repositoryChangeTime);
    assertThat(published()).hasToString(changed);
    String later = Instant.parse(changed).plusSeconds(60).toString();
    backedUp(past, later);
    assertThat(reconcile()).startsWith("False: the first backup is running");

    backedUp(later, later);
    assertThat(reconcile()).isEqualTo("True: scheduled");
  }

  @Test
  void theConditionSaysWhyNothingNewCanBeRestored() throws IOException {
    reconcile();
    backedUp(MONDAY, MONDAY);
    Pod pod =
        BackupPods.of("nightly-follow", "containerStatuses: [{name: kv, state: {running: {}}}]");
    kubernetes.put("pods", pod);
    probeFailed("a", pod.getMetadata().getUid(), TUESDAY, "the volume is full\n");
    probeFailed("b", pod.getMetadata().getUid(), MONDAY, "there is no backup yet\n");
    probeFailed("c", "another pod", "2026-12-23T02:00:00Z", "something else");
    assertThat(reconcile())
        .isEqualTo(
            "False: nothing new can be restored: the volume is full. See: kubectl logs nightly-follow-1");

    kubernetes.refuse("/events", 403, "forbidden");
    assertThat(reconcile())
        .isEqualTo("False: nothing new can be restored. See: kubectl logs nightly-follow-1");
  }

  private void probeFailed(String name, String podUid, String time, String output)
      throws IOException {
    var event =
        new EventBuilder()
            .withNewMetadata()
            .endMetadata()
            .withNewInvolvedObject()
            .withUid(podUid)
            .endInvolvedObject()
            .withReason("Unhealthy")
            .withMessage("Readiness probe failed: " + output)
            .withLastTimestamp(time);
    kubernetes.put("events", named(event.build(), name));
  }

  @Test
  void theConditionSaysWhyThePodOfTheLogHasEnded() throws IOException {
    kubernetes.put(
        "pods",
        BackupPods.of(
            "nightly-follow",
            """
            containerStatuses:
            - name: kv
              state: {waiting: {reason: CrashLoopBackOff}}
              lastState: {terminated: {exitCode: 1, message: "kv: an earlier failure\\nkv: the key is wrong\\n"}}
            """));

    assertThat(reconcile())
        .startsWith(
            "False: no pod uploads the log, so nothing new can be restored: the key is wrong. See");
  }

  @Test
  void thePodOfTheLogGetsTheRateAndIsReplacedAtOnceOnlyBeforeTheFirstBackup() throws IOException {
    schedule.getSpec().mibPerSecond = 20;
    reconcile();
    assertThat(spec("follow").findPath("env").toString())
        .contains("{\"name\":\"RINGHOLD_BACKUP_RATE\",\"value\":\"20MiB\"}");
    assertThat(spec("follow").path("progressDeadlineSeconds").asInt()).isEqualTo(Integer.MAX_VALUE);
    assertThat(spec("follow").findPath("maxUnavailable").asInt()).isOne();

    backedUp(MONDAY, MONDAY);
    reconcile();
    reconcile();
    assertThat(spec("follow").findPath("maxUnavailable").asInt(-1)).isZero();
  }

  @Test
  void aHibernatedClusterIsLeftAlone() throws IOException {
    reconcile();
    assertThat(spec("follow").path("replicas").asInt()).isOne();
    assertThat(spec("create").path("suspend").asBoolean()).isFalse();

    cluster.getSpec().hibernated = true;
    kubernetes.put("kvclusters", cluster);
    reconcile();
    assertThat(spec("follow").path("replicas").asInt()).isZero();
    assertThat(spec("create").path("suspend").asBoolean()).isTrue();
  }

  @Test
  void onlyTheJobThatRebuildsDataClaimsTheScratchVolume() {
    schedule.getSpec().scratch = new ScratchVolume();
    schedule.getSpec().scratch.size = new Quantity("20Gi");

    reconcile();

    assertThat(spec("verify").findPath("ephemeral").findPath("storage").asText()).isEqualTo("20Gi");
    assertThat(spec("create").findValues("ephemeral")).isEmpty();
    assertThat(spec("follow").findValues("ephemeral")).isEmpty();
  }

  @Test
  void aScheduleWhoseLogNobodyUploadsIsNotReady() throws IOException {
    assertThat(reconcile()).startsWith("False: no pod uploads the log").endsWith("nightly-follow");
    assertThat(shipperGauge()).isZero();

    shippersAvailable(1);
    backedUp(MONDAY, MONDAY);
    assertThat(reconcile()).startsWith("True");
    assertThat(shipperGauge()).isOne();

    shippersAvailable(0);
    assertThat(reconcile()).startsWith("False: no pod uploads the log");
    assertThat(schedule.getStatus().lastBackup).isEqualTo(MONDAY);

    schedule.getSpec().continuous = false;
    assertThat(reconcile()).startsWith("True");
    assertThat(shipperGauge()).isNaN();
  }

  @Test
  void aRefusedDeploymentCountsAsUnavailable() {
    kubernetes.refuse("/deployments", 403, "exceeded quota");
    assertThat(reconcile()).isEqualTo("False: exceeded quota");
    assertThat(shipperGauge()).isZero();
  }
}
