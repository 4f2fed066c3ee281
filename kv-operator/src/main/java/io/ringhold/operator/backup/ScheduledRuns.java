package io.ringhold.operator.backup;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.backup.BackupWorkloads.JobFailed;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the jobs of a CronJob have done for the present repository of its schedule. All times are
/// in the one format of Kubernetes, so they compare as text.
///
/// @param began when the last job was due; empty if there was none
/// @param succeeded when a job last succeeded; empty if none has
record ScheduledRuns(String name, String began, String succeeded, boolean isActive) {
  static ScheduledRuns of(CronJob job, @Nullable String repositoryChangeTime) {
    CronJobStatus status = requireNonNullElse(job.getStatus(), new CronJobStatus());
    String since = requireNonNullElse(repositoryChangeTime, "");
    String began = requireNonNullElse(status.getLastScheduleTime(), "");
    String succeeded = requireNonNullElse(status.getLastSuccessfulTime(), "");
    String name = job.getMetadata().getName();
    // A job that began before the change has used the old repository, whenever it has ended.
    return began.compareTo(since) < 0
        ? new ScheduledRuns(name, "", "", false)
        : new ScheduledRuns(
            name,
            began,
            succeeded.compareTo(since) < 0 ? "" : succeeded,
            !status.getActive().isEmpty());
  }

  /// Returns the time of the last success, if it is later than the one that is `known`.
  Optional<String> successAfter(@Nullable String known) {
    return Optional.of(succeeded).filter(time -> time.compareTo(requireNonNullElse(known, "")) > 0);
  }

  /// Returns the failure of the last job that has ended. While the next one runs, a CronJob does
  /// not show it, so only the condition in the status `before` remembers it.
  ///
  /// @param known the time of the last success in that status
  Optional<JobFailed> failure(String what, BackupStatus before, @Nullable String known) {
    String message =
        "the last %s has failed. See: kubectl logs -l app.kubernetes.io/component=%s"
            .formatted(what, name);
    Optional<String> newSuccess = successAfter(known);
    boolean lacksSuccess = began.compareTo(newSuccess.orElse(requireNonNullElse(known, ""))) > 0;
    boolean wasFailed =
        newSuccess.isEmpty()
            && before.conditions.stream().anyMatch(ready -> ready.getMessage().contains(message));
    return lacksSuccess && (!isActive || wasFailed)
        ? Optional.of(new JobFailed(message))
        : Optional.empty();
  }
}
