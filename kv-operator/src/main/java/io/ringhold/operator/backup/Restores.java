package io.ringhold.operator.backup;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.objects.BackupObjects;
import io.ringhold.operator.observe.Observed;
import io.ringhold.operator.report.ReadyCondition;
import java.util.ArrayList;
import java.util.List;

/// Runs the job of `spec.restoreFrom`. The job refuses a cluster that has keys, so a second one
/// cannot overwrite data.
public record Restores(KubernetesClient client) {
  /// Adds the state of the restore to the new status of a cluster.
  public void advance(Observed seen, KvClusterStatus status) {
    status.restoreTime = seen.status().restoreTime;
    KvClusterSpec.RestoreFrom from = seen.spec().restoreFrom;
    if (from == null
        || status.restoreTime != null
        || status.conditions.stream().noneMatch(Restores::isReady)) {
      return;
    }
    List<String> options = new ArrayList<>();
    if (from.time != null) {
      options.add("--to=" + from.time);
    }
    if (from.backup != null) {
      options.add("--backup=" + from.backup);
    }
    try {
      status.restoreTime =
          new Workloads(client)
              .completion(
                  new BackupObjects(seen.cluster(), seen.cluster(), from.repository)
                      .job("restore", options));
    } catch (Workloads.Unfinished | KubernetesClientException e) {
      status.message = "restoring: " + Workloads.why(e);
      Condition restoring =
          ReadyCondition.of(
              seen.cluster(), seen.status().conditions, false, "Restoring", status.message);
      status.conditions =
          status.conditions.stream()
              .map(condition -> isReady(condition) ? restoring : condition)
              .toList();
    }
  }

  private static boolean isReady(Condition condition) {
    return condition.getType().equals("Ready") && condition.getStatus().equals("True");
  }
}
