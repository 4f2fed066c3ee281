package io.ringhold.operator.backup;

import static java.util.Objects.requireNonNullElse;

import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.ringhold.operator.api.BackupStatus;
import io.ringhold.operator.api.KvBackupSchedule;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The gauges of each KvBackupSchedule. After the schedule's deletion they are NaN.
final class ScheduleMeters {
  private final MeterRegistry registry;

  /// Whether the pod that uploads the log is ready, for each schedule that should have one.
  private final Map<ResourceID, Boolean> shippers = new ConcurrentHashMap<>();

  ScheduleMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  void register(KvBackupSchedule schedule, Context<KvBackupSchedule> context) {
    publish(
        "ringhold_operator_last_backup_timestamp_seconds",
        schedule,
        context,
        status -> status.lastBackup);
    publish(
        "ringhold_operator_last_verified_restore_timestamp_seconds",
        schedule,
        context,
        status -> status.lastVerifiedRestore);
    publishShipper(schedule, context);
  }

  void noteShipper(KvBackupSchedule schedule, boolean isWanted, boolean isReady) {
    if (isWanted) {
      shippers.put(ResourceID.fromResource(schedule), isReady);
    } else {
      shippers.remove(ResourceID.fromResource(schedule));
    }
  }

  /// Registers a gauge: 1 if the log shipper's pod is available, 0 if not, NaN if none is wanted.
  private void publishShipper(KvBackupSchedule schedule, Context<KvBackupSchedule> context) {
    var schedules = context.getPrimaryCache();
    ResourceID id = ResourceID.fromResource(schedule);
    String cluster = schedule.getSpec().cluster;
    Gauge.builder(
            "ringhold_operator_backup_follow_available",
            () ->
                schedules
                    .get(id)
                    .filter(now -> now.getSpec().cluster.equals(cluster))
                    .map(_ -> shippers.get(id))
                    .map(available -> available ? 1.0 : 0.0)
                    .orElse(Double.NaN))
        .tags(
            "namespace",
            schedule.getMetadata().getNamespace(),
            "schedule",
            id.getName(),
            "cluster",
            cluster)
        .register(registry);
  }

  /// Registers a gauge of the timestamp that `time` reads from the status, in epoch seconds. Until
  /// there is one it shows when the schedule got its repository, so alerts cover a schedule that
  /// never worked.
  private void publish(
      String name,
      KvBackupSchedule schedule,
      Context<KvBackupSchedule> context,
      Function<BackupStatus, @Nullable String> time) {
    var schedules = context.getPrimaryCache();
    ResourceID id = ResourceID.fromResource(schedule);
    Gauge.builder(
            name,
            () ->
                schedules
                    .get(id)
                    .map(now -> {
                      BackupStatus status = requireNonNullElse(now.getStatus(), new BackupStatus());
                      String since =
                          requireNonNullElse(
                              status.repositoryChangeTime,
                              now.getMetadata().getCreationTimestamp());
                      return requireNonNullElse(time.apply(status), since);
                    })
                    .map(text -> (double) Instant.parse(text).getEpochSecond())
                    .orElse(Double.NaN))
        .tags("namespace", schedule.getMetadata().getNamespace(), "schedule", id.getName())
        .register(registry);
  }
}
