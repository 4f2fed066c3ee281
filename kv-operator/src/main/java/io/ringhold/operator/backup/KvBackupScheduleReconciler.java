package io.ringhold.operator.backup;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentStatus;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GradualRetry;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.api.BackupVolume;
import io.ringhold.operator.api.KvBackupSchedule;
import io.ringhold.operator.api.KvBackupScheduleSpec;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.backup.BackupWorkloads.Blocked;
import io.ringhold.operator.backup.BackupWorkloads.Deferred;
import io.ringhold.operator.backup.BackupWorkloads.Unfinished;
import io.ringhold.operator.backup.RepositoryClaims.Use;
import io.ringhold.operator.objects.BackupClaim;
import io.ringhold.operator.objects.BackupObjects;
import io.ringhold.operator.observe.NoOpApplyCache;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps the two CronJobs and the log shipper of a KvBackupSchedule, starts its first backup, and
/// publishes their status.
@ControllerConfiguration(name = "kvbackupschedule")
@GradualRetry(maxAttempts = -1, initialInterval = 2_000, maxInterval = 60_000)
public final class KvBackupScheduleReconciler implements Reconciler<KvBackupSchedule> {
  private static final Duration PERIOD = Duration.ofSeconds(20);

  private final NoOpApplyCache unchanged = new NoOpApplyCache();
  private final KubernetesClient client;
  private final BackupWorkloads workloads;
  private final RepositoryClaims claims;
  private final ScheduleMeters meters;

  KvBackupScheduleReconciler(KubernetesClient client, MeterRegistry registry) {
    this.client = client;
    workloads = new BackupWorkloads(client);
    claims = new RepositoryClaims(client);
    meters = new ScheduleMeters(registry);
  }

  @Override
  public UpdateControl<KvBackupSchedule> reconcile(
      KvBackupSchedule schedule, Context<KvBackupSchedule> context) {
    meters.register(schedule, context);
    return BackupWorkloads.report(
            schedule, new KvBackupSchedule(), status -> apply(schedule, status))
        .rescheduleAfter(PERIOD);
  }

  private String apply(KvBackupSchedule schedule, BackupStatus status) throws Unfinished {
    KvBackupScheduleSpec spec = schedule.getSpec();
    KvCluster cluster = workloads.cluster(schedule, spec.cluster);
    boolean wantsShipper = spec.continuous && !cluster.getSpec().hibernated;
    List<Unfinished> problems = new ArrayList<>();
    BackupObjects objects;
    Deployment shipper = null;
    try {
      objects =
          claims.checkClaim(
              new BackupObjects(schedule, cluster, spec.repository).withSettings(spec.pod),
              spec.continuous ? Use.BACK_UP_WITH_LOG : Use.BACK_UP);
      checkRiskOfDeletion(objects, problems);
      noteRepository(objects, status);
      shipper =
          workloads.apply(
              objects.logShipper(wantsShipper, spec.mibPerSecond, status.lastBackup != null),
              unchanged);
    } finally {
      // The alert must also fire if the claim is unusable or the API server refuses the Deployment.
      meters.noteShipper(schedule, wantsShipper, shipper != null && isAvailable(shipper));
    }
    if (wantsShipper && !isAvailable(shipper)) {
      problems.add(new Unfinished(new WorkloadPods(client, shipper).whyNothingIsRestorable()));
    } else if (wantsShipper && status.lastBackup != null && !isRolledOut(shipper)) {
      // The old pod may still be ready for another cluster than the one that the spec now names.
      problems.add(
          new Unfinished("the pod of the log is being replaced, and the new one is not ready"));
    }
    applyCreate(schedule, objects, wantsShipper ? shipper : null, status, problems);
    applyVerify(schedule, objects, status, problems);
    BackupWorkloads.requireNone(problems);
    return spec.suspend ? "suspended: no job starts" : "scheduled";
  }

  /// Refuses a claim whose backups would be deleted with the namespace. A schedule that already
  /// writes to it goes on, because backups at risk are better than none.
  private void checkRiskOfDeletion(BackupObjects objects, List<Unfinished> problems)
      throws Unfinished {
    if (!(claims.riskOfDeletion(objects) instanceof String risk)) {
      return;
    }
    CronJob wanted = objects.cronJob("create", List.of(), "", false);
    if (!(workloads.existing(wanted) instanceof CronJob live)
        || !claimsOf(live).equals(claimsOf(wanted))) {
      throw new Blocked(risk);
    }
    problems.add(new Blocked("backups go on, but " + risk));
  }

  private static List<String> claimsOf(CronJob job) {
    return job.getSpec().getJobTemplate().getSpec().getTemplate().getSpec().getVolumes().stream()
        .filter(volume -> volume.getName().equals(BackupObjects.REPOSITORY_VOLUME))
        .map(volume -> volume.getPersistentVolumeClaim().getClaimName())
        .toList();
  }

  /// Forgets the backups in the status if the schedule now has another repository. A claim that was
  /// created again under the same name is another one.
  private static void noteRepository(BackupObjects objects, BackupStatus status) {
    String location =
        objects.repository().volume instanceof BackupVolume volume
                && objects.claim() instanceof BackupClaim claim
            ? "/%s on the claim %s (%s)"
                .formatted(requireNonNullElse(volume.path, ""), volume.claimName, claim.uid())
            : objects.repository().url;
    if (status.repository != null && !status.repository.equals(location)) {
      status.lastBackup = null;
      status.lastVerifiedRestore = null;
      status.restorableFrom = null;
      status.restorableUntil = null;
      status.repositoryChangeTime = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }
    status.repository = location;
  }

  /// @param shipper null if no pod should upload the log
  private void applyCreate(
      KvBackupSchedule schedule,
      BackupObjects objects,
      @Nullable Deployment shipper,
      BackupStatus status,
      List<Unfinished> problems)
      throws Unfinished {
    KvBackupScheduleSpec spec = schedule.getSpec();
    boolean isPaused = spec.suspend || objects.cluster().getSpec().hibernated;
    CronJob create =
        workloads.apply(
            objects.cronJob("create", createOptions(spec), spec.schedule, isPaused), unchanged);
    var runs = ScheduledRuns.of(create, status.repositoryChangeTime);
    if (!spec.suspend) {
      runs.failure("backup", statusOf(schedule), status.lastBackup).ifPresent(problems::add);
    }
    runs.successAfter(status.lastBackup).ifPresent(time -> noteBackup(create, time, status));
    // A shipper without a ready pod is among the problems already. It makes a backup itself, and
    // the first job then has little left to copy. That job is for the status and for an older kv.
    if (status.lastBackup != null || (shipper != null && !isAvailable(shipper))) {
      return;
    }
    if (shipper != null && !isRolledOut(shipper)) {
      problems.add(
          new Unfinished("there is no backup yet, and the pod of the log is being replaced"));
    } else if (isPaused) {
      if (shipper == null) {
        problems.add(
            new Deferred(
                "there is no backup yet, and none starts while the schedule is suspended or its cluster is hibernated"));
      }
    } else if (runs.isActive()) {
      problems.add(
          new Unfinished(
              "the first backup is running. See: kubectl logs -l app.kubernetes.io/component="
                  + runs.name()));
    } else {
      try {
        // It deletes no old backups, so that there is time to correct a wrong `keep`.
        var job = objects.firstBackup(BackupObjects.withRate(spec.mibPerSecond));
        noteBackup(create, workloads.firstBackupTime(job), status);
      } catch (Unfinished notYet) {
        problems.add(notYet);
      }
    }
  }

  private void applyVerify(
      KvBackupSchedule schedule,
      BackupObjects objects,
      BackupStatus status,
      List<Unfinished> problems)
      throws Unfinished {
    KvBackupScheduleSpec spec = schedule.getSpec();
    boolean isPaused = status.lastBackup == null || spec.suspend;
    CronJob verify =
        workloads.apply(
            objects
                .withScratch(spec.scratch)
                .cronJob("verify", List.of(), spec.verifySchedule, isPaused),
            unchanged);
    var runs = ScheduledRuns.of(verify, status.repositoryChangeTime);
    if (!spec.suspend) {
      runs.failure("test restore", statusOf(schedule), status.lastVerifiedRestore)
          .ifPresent(problems::add);
    }
    runs.successAfter(status.lastVerifiedRestore)
        .ifPresent(time -> status.lastVerifiedRestore = time);
  }

  private static BackupStatus statusOf(KvBackupSchedule schedule) {
    return requireNonNullElse(schedule.getStatus(), new BackupStatus());
  }

  private static List<String> createOptions(KvBackupScheduleSpec spec) {
    String keep = "--keep=" + spec.keep;
    return spec.keepDays == null
        ? BackupObjects.withRate(spec.mibPerSecond, keep)
        : BackupObjects.withRate(spec.mibPerSecond, keep, "--keep-for=" + spec.keepDays + "d");
  }

  /// Records a backup's time in the status, and the restorable period from its job's termination
  /// message. If that message is gone, it clears the period, as old backups may have been deleted.
  private void noteBackup(CronJob create, String time, BackupStatus status) {
    String[] period =
        new WorkloadPods(client, create)
            .lastEnd("Succeeded")
            .map(ContainerStateTerminated::getMessage)
            .orElse("")
            .split("/", -1);
    status.restorableFrom = period.length == 2 ? period[0] : null;
    status.restorableUntil = period.length == 2 ? period[1] : null;
    status.lastBackup = time;
  }

  private static boolean isAvailable(Deployment shipper) {
    return shipper.getStatus() != null
        && requireNonNullElse(shipper.getStatus().getAvailableReplicas(), 0) > 0;
  }

  /// Whether no pod has earlier settings, with which it might be ready for another repository.
  private static boolean isRolledOut(Deployment shipper) {
    DeploymentStatus status = shipper.getStatus();
    return Objects.equals(status.getObservedGeneration(), shipper.getMetadata().getGeneration())
        && Objects.equals(status.getReplicas(), status.getUpdatedReplicas());
  }
}
