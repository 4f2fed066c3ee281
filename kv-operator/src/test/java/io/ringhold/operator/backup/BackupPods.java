package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.named;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringhold.operator.objects.BackupObjects;

/// Pods that run `kv backup`.
final class BackupPods {
  private BackupPods() {}

  /// The pod `WORKLOAD-1`, whose status is given as YAML.
  static Pod of(String workload, String status) {
    var pod = new Pod();
    pod.setMetadata(new ObjectMeta());
    pod.getMetadata().setLabels(BackupObjects.selectorOf(workload));
    pod.setStatus(Serialization.unmarshal(status, PodStatus.class));
    return named(pod, workload + "-1");
  }
}
