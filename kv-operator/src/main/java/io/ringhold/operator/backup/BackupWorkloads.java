package io.ringhold.operator.backup;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.backup.RepositoryClaims.Use;
import io.ringhold.operator.objects.BackupObjects;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.observe.NoOpApplyCache;
import io.ringhold.operator.report.ReadyCondition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies the Jobs, CronJobs and Deployments of backups and restores, and reports their status.
record BackupWorkloads(KubernetesClient client) {
  /// Thrown with what a resource waits for, or with why it has failed.
  static sealed class Unfinished extends Exception {
    private static final long serialVersionUID = 1L;

    Unfinished(String why) {
      super(why);
    }
  }

  /// A failed job. It has its own reason in the condition, so that tools can tell it from waiting.
  static final class JobFailed extends Unfinished {
    private static final long serialVersionUID = 1L;

    JobFailed(String why) {
      super(why);
    }
  }

  /// A setting that cannot work, so that waiting does not help.
  static final class Blocked extends Unfinished {
    private static final long serialVersionUID = 1L;

    Blocked(String why) {
      super(why);
    }
  }

  /// A wait that lasts until the user ends a pause. Argo CD treats it as healthy, or it would never
  /// apply the commit that ends the pause.
  static final class Deferred extends Unfinished {
    private static final long serialVersionUID = 1L;

    Deferred(String why) {
      super(why);
    }
  }

  /// Throws all these problems as one, which has the reason of the most serious. Returns if there
  /// is none.
  static void requireNone(List<Unfinished> problems) throws Unfinished {
    if (problems.size() == 1) {
      throw problems.getFirst();
    }
    String all = problems.stream().map(Unfinished::getMessage).collect(joining(" | "));
    if (problems.stream().anyMatch(JobFailed.class::isInstance)) {
      throw new JobFailed(all);
    }
    if (problems.stream().anyMatch(Blocked.class::isInstance)) {
      throw new Blocked(all);
    }
    if (!problems.isEmpty()) {
      throw new Unfinished(all);
    }
  }

  interface Work {
    /// Does the work for a resource, and returns the message for its condition on success.
    String run(BackupStatus status) throws Unfinished;
  }

  /// Runs `work`, and returns the update that puts its outcome, as a status with a Ready condition,
  /// on `patch`, which is a new, empty resource of the same kind.
  static <R extends CustomResource<?, BackupStatus>> UpdateControl<R> report(
      R resource, R patch, Work work) {
    BackupStatus before = requireNonNullElse(resource.getStatus(), new BackupStatus());
    BackupStatus status = new BackupStatus();
    status.lastBackup = before.lastBackup;
    status.lastVerifiedRestore = before.lastVerifiedRestore;
    status.restorableFrom = before.restorableFrom;
    status.restorableUntil = before.restorableUntil;
    status.repository = before.repository;
    status.repositoryChangeTime = before.repositoryChangeTime;
    try {
      status.conditions =
          List.of(
              ReadyCondition.of(resource, before.conditions, true, "Succeeded", work.run(status)));
    } catch (Unfinished | KubernetesClientException e) {
      String reason =
          switch (e) {
            case JobFailed _ -> "JobFailed";
            case Blocked _ -> "Blocked";
            case Deferred _ -> "Deferred";
            default -> "Unfinished";
          };
      status.conditions =
          List.of(ReadyCondition.of(resource, before.conditions, false, reason, why(e)));
    }
    patch.getMetadata().setNamespace(resource.getMetadata().getNamespace());
    patch.getMetadata().setName(resource.getMetadata().getName());
    patch.setStatus(status);
    return Serialization.asJson(before).equals(Serialization.asJson(status))
        ? UpdateControl.noUpdate()
        : UpdateControl.patchStatus(patch);
  }

  static String why(Exception e) {
    return String.valueOf(
        e instanceof KubernetesClientException refusal && refusal.getStatus() != null
            ? refusal.getStatus().getMessage()
            : e.getMessage());
  }

  /// Returns the named cluster, or throws if it is not created yet or is still being restored.
  KvCluster cluster(HasMetadata resource, String name) throws Unfinished {
    KvCluster cluster =
        client
            .resources(KvCluster.class)
            .inNamespace(resource.getMetadata().getNamespace())
            .withName(name)
            .get();
    if (cluster == null) {
      throw new Unfinished("there is no KvCluster %s in this namespace".formatted(name));
    }
    KvClusterStatus status = cluster.getStatus();
    if (status == null
        || status.clusterId == null
        || (cluster.getSpec().restoreFrom != null && status.restoreTime == null)) {
      throw new Unfinished("waiting until the KvCluster %s is created".formatted(name));
    }
    return cluster;
  }

  /// Creates the job unless it exists, and returns its completion time. Throws [Unfinished] if the
  /// job still runs, or [JobFailed], with `advice` in the message, if it has failed.
  ///
  /// A job that exists is never written, because Kubernetes refuses a change of its pods. Its claim
  /// is not checked either, because the result counts even if the claim has been deleted since.
  String completion(BackupObjects objects, String command, List<String> options, String advice)
      throws Unfinished {
    Job job = existing(objects.job(command, options));
    if (job == null) {
      var claims = new RepositoryClaims(client);
      Use use = command.equals("restore") ? Use.RESTORE : Use.BACK_UP;
      BackupObjects checked = claims.checkClaim(objects, use);
      if (use != Use.RESTORE && claims.riskOfDeletion(checked) instanceof String risk) {
        throw new Blocked(risk);
      }
      job = client.resource(checked.job(command, options)).create();
    }
    return completionOf(job, "the job", advice);
  }

  /// Does the same for the first job of a schedule, which has checked its claim.
  String firstBackupTime(Job wanted) throws Unfinished {
    Job job = existing(wanted);
    return completionOf(
        job == null ? client.resource(wanted).create() : job,
        "the first backup",
        "It is tried again in an hour, or when you delete the job");
  }

  private static String completionOf(Job job, String what, String advice) throws Unfinished {
    JobStatus status = requireNonNullElse(job.getStatus(), new JobStatus());
    if (status.getCompletionTime() != null) {
      return status.getCompletionTime();
    }
    boolean failed =
        status.getConditions().stream().anyMatch(condition -> condition.getType().equals("Failed"));
    String logs = ". See: kubectl logs job/" + job.getMetadata().getName();
    throw failed
        ? new JobFailed(what + " has failed. " + advice + logs)
        : new Unfinished(what + " is running" + logs);
  }

  /// Applies an object and returns the live one. It skips the write if `unchanged` shows that
  /// neither has changed since the last write. A diff would miss a field that is no longer wanted.
  <T extends HasMetadata> T apply(T wanted, NoOpApplyCache unchanged) throws Unfinished {
    T found = existing(wanted);
    if (found != null && unchanged.of(List.of(found)).contains(wanted)) {
      return found;
    }
    T applied =
        client
            .resource(wanted)
            .fieldManager(ResourceNames.OPERATOR)
            .forceConflicts()
            .serverSideApply();
    unchanged.add(wanted, applied);
    return applied;
  }

  /// Returns the live object of the same name, and throws if it has another owner.
  <T extends HasMetadata> @Nullable T existing(T wanted) throws Unfinished {
    T found = client.resource(wanted).get();
    if (found != null
        && !found.hasOwnerReferenceFor(
            wanted.getMetadata().getOwnerReferences().getFirst().getUid())) {
      throw new Unfinished(
          "the %s %s belongs to somebody else"
              .formatted(wanted.getKind(), wanted.getMetadata().getName()));
    }
    return found;
  }
}
