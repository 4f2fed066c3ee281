package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.context;
import static io.ringhold.operator.observe.Resources.named;
import static io.ringhold.operator.observe.Resources.ready;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ringhold.operator.api.KvBackupSchedule;
import io.ringhold.operator.api.KvBackupScheduleSpec;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.deploy.Rights;
import io.ringhold.operator.observe.ApiServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;

/// The schedule `nightly` of the cluster `orders`, and what Kubernetes does with its objects.
abstract class WithSchedule {
  static final String MONDAY = "2026-12-21T02:00:00Z";
  static final String TUESDAY = "2026-12-22T02:00:00Z";

  @AutoClose final ApiServer kubernetes = new ApiServer().heldTo(Rights.in("shop"));
  final KvCluster cluster = named(new KvCluster(), "orders");
  final KvBackupSchedule schedule = named(new KvBackupSchedule(), "nightly");
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final KvBackupScheduleReconciler reconciler =
      new KvBackupScheduleReconciler(kubernetes.client(), meters);

  WithSchedule() throws IOException {
    cluster.setStatus(new KvClusterStatus());
    cluster.getStatus().clusterId = "c";
    kubernetes.put("kvclusters", cluster);
    schedule.setSpec(new KvBackupScheduleSpec());
    schedule.getSpec().cluster = "orders";
  }

  String reconcile() {
    return ready(schedule, reconciler.reconcile(schedule, context(List.of(schedule))));
  }

  /// The spec that was applied last.
  JsonNode spec(String verb) {
    return kubernetes.applied.stream()
        .filter(applied -> applied.path().endsWith("/nightly-" + verb))
        .toList()
        .getLast()
        .object()
        .path("spec");
  }

  String reason() {
    return schedule.getStatus().conditions.getFirst().getReason();
  }

  void backedUp(String began, String succeeded) throws IOException {
    ran("create", began, succeeded, false);
  }

  void ran(String verb, String began, @Nullable String succeeded, boolean isActive)
      throws IOException {
    CronJob job =
        kubernetes
            .client()
            .resources(CronJob.class)
            .inNamespace("shop")
            .withName("nightly-" + verb)
            .require();
    job.setStatus(
        new CronJobStatusBuilder()
            .withLastScheduleTime(began)
            .withLastSuccessfulTime(succeeded)
            .withActive(isActive ? List.of(new ObjectReference()) : List.of())
            .build());
    kubernetes.put("cronjobs", job);
  }

  /// Gives this status to the Job that was created last.
  void endFirstJob(JobStatusBuilder status) throws IOException {
    Job job = Serialization.unmarshal(kubernetes.created.getLast().toString(), Job.class);
    job.setStatus(status.build());
    kubernetes.put("jobs", job);
  }

  void shippersAvailable(int pods) throws IOException {
    shippersAvailable(pods, 1);
  }

  /// @param updated how many pods of the Deployment, which has one, have its current settings
  void shippersAvailable(int pods, int updated) throws IOException {
    var shipper =
        kubernetes
            .client()
            .apps()
            .deployments()
            .inNamespace("shop")
            .withName("nightly-follow")
            .require();
    kubernetes.put(
        "deployments",
        shipper
            .edit()
            .withNewStatus()
            .withReplicas(1)
            .withUpdatedReplicas(updated)
            .withAvailableReplicas(pods)
            .endStatus()
            .build());
  }

  double shipperGauge() {
    return meters
        .get("ringhold_operator_backup_follow_available")
        .tag("cluster", "orders")
        .gauge()
        .value();
  }

  Instant published() {
    return Instant.ofEpochSecond(
        (long) meters.get("ringhold_operator_last_backup_timestamp_seconds").gauge().value());
  }
}
