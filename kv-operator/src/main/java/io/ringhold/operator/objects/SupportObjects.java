package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.ringhold.operator.api.KvCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Builds a cluster's ServiceAccount, cluster-info ConfigMap, Services and PodDisruptionBudget.
public final class SupportObjects {
  private SupportObjects() {}

  /// Returns the ServiceAccount, ConfigMap, Services and any disruption budget, in creation order.
  public static List<HasMetadata> around(
      KvCluster cluster, List<KubeView.Machine> machines, ClusterInfo info) {
    List<HasMetadata> objects =
        new ArrayList<>(
            List.of(
                account(cluster),
                info.configMap(cluster, machines),
                Services.peers(cluster),
                Services.clients(cluster),
                Services.ready(cluster)));
    if (needsBudget(cluster)) {
      objects.add(DisruptionBudgets.open(cluster));
    }
    return List.copyOf(objects);
  }

  /// Whether the cluster needs a disruption budget: its replication factor is or ever was above 1.
  private static boolean needsBudget(KvCluster cluster) {
    var status = cluster.getStatus();
    return cluster.getSpec().replicationFactor > 1
        || (status != null
            && Stream.of(status.replicationFactor, status.highestReplicationFactor)
                .anyMatch(factor -> factor != null && factor > 1));
  }

  /// Builds a ServiceAccount without any rights, which only keeps the pods off the default account.
  private static ServiceAccount account(KvCluster cluster) {
    return new ServiceAccountBuilder()
        .withMetadata(ResourceNames.owned(cluster, cluster.getMetadata().getName()))
        .withAutomountServiceAccountToken(false)
        .build();
  }
}
