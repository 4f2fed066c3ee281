package io.ringhold.operator.backup;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RestoreFrom;
import io.ringhold.operator.objects.BackupObjects;
import io.ringhold.operator.objects.Services;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.report.ReadyCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the job of `spec.restoreFrom`. The job refuses a cluster that has keys, so a second one
/// cannot overwrite data.
public record RestoreJobRunner(KubernetesClient client) {
  private static final String AFTER_FAILURE =
      "If its log says that the data was restored but something is missing, another run cannot help: remove restoreFrom to accept the data and let clients in. Otherwise delete the job to try again";

  /// Starts the restore job once the cluster is ready, and records its progress in `status`.
  public void advance(ObservedState seen, KvClusterStatus status) {
    status.restoreTime = seen.status().restoreTime;
    RestoreFrom from = seen.spec().restoreFrom;
    if (from == null || status.conditions.stream().noneMatch(RestoreJobRunner::isReady)) {
      return;
    }
    if (status.restoreTime == null) {
      runJob(seen, from, status);
    }
    if (status.restoreTime != null && Services.areClosed(seen.kube())) {
      notReady(seen, status, "Restoring", "the job has finished, and the Services are opened next");
    } else if (status.restoreTime != null && from.segment != null) {
      status.message +=
          "; restored up to a segment, so the last transactions and batches may be incomplete. Check the keys that were written last, and remove restoreFrom";
    }
  }

  private void runJob(ObservedState seen, RestoreFrom from, KvClusterStatus status) {
    List<String> options = new ArrayList<>();
    if (from.segment != null) {
      options.add("--to=" + from.segment);
    } else if (from.time != null) {
      options.add("--to=" + from.time);
    }

    if (from.backup != null) {
      options.add("--backup=" + from.backup);
    }
    try {
      var objects =
          new BackupObjects(seen.cluster(), seen.cluster(), from.repository)
              .withSettings(from.pod)
              .withScratch(from.scratch);
      Job wanted = objects.job("restore", options);
      if (client.resource(wanted).get() instanceof Job job && !source(job).equals(source(wanted))) {
        throw new BackupWorkloads.Unfinished(
            "restoreFrom has changed since the job %s started. To restore from the new source, delete the job. If its log shows that it has written keys, delete the KvCluster and its volumes, and create it again"
                .formatted(job.getMetadata().getName()));
      }
      try {
        status.restoreTime =
            new BackupWorkloads(client).completion(objects, "restore", options, AFTER_FAILURE);
      } catch (BackupWorkloads.JobFailed failure) {
        notReady(
            seen, status, "JobFailed", whatIsMissing(wanted).orElse(BackupWorkloads.why(failure)));
      }
    } catch (BackupWorkloads.Unfinished | KubernetesClientException e) {
      notReady(seen, status, "Restoring", BackupWorkloads.why(e));
    }
  }

  /// Says what to do if the job has restored all that it could, but something is missing.
  private Optional<String> whatIsMissing(Job job) {
    return new WorkloadPods(client, job)
        .lastEnd("Failed")
        .filter(end -> end.getExitCode() == BackupObjects.EXIT_INCOMPLETE)
        .map(end ->
            "the restored data is incomplete, so clients are kept out: %s. To accept it and let them in, remove restoreFrom. For another moment, delete the KvCluster and its volumes, and create it with that restoreFrom.time. See: kubectl logs job/%s"
                .formatted(
                    String.join("; ", WorkloadPods.complaints(end)), job.getMetadata().getName()));
  }

  private static void notReady(
      ObservedState seen, KvClusterStatus status, String reason, String why) {
    status.message = "restoring: " + why;
    Condition restoring =
        ReadyCondition.of(seen.cluster(), seen.status().conditions, false, reason, status.message);
    status.conditions =
        status.conditions.stream()
            .map(condition -> isReady(condition) ? restoring : condition)
            .toList();
  }

  /// Returns a restore job's command, its `--to` and `--backup` options and its claim, to detect a
  /// change.
  private static List<String> source(Job job) {
    PodSpec pod = job.getSpec().getTemplate().getSpec();
    Container kv = pod.getContainers().getFirst();
    List<String> source = new ArrayList<>(kv.getCommand());
    kv.getArgs().stream().filter(option -> option.matches("--(to|backup)=.*")).forEach(source::add);
    pod.getVolumes().stream()
        .filter(volume -> volume.getName().equals(BackupObjects.REPOSITORY_VOLUME))
        .forEach(volume -> source.add(volume.getPersistentVolumeClaim().getClaimName()));
    return source;
  }

  private static boolean isReady(Condition condition) {
    return condition.getType().equals("Ready") && condition.getStatus().equals("True");
  }
}
