package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.ringhold.operator.api.KvCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds a cluster's ServiceAccount, cluster-info ConfigMap, Services and PodDisruptionBudget.
public final class SupportObjects {
  private SupportObjects() {}

  /// Returns the ServiceAccount, ConfigMap, Services and any disruption budget, in creation order.
  ///
  /// @param clusterId null until the cluster's id is known
  public static List<HasMetadata> around(
      KvCluster cluster, List<KubeView.Machine> machines, @Nullable String clusterId) {
    List<HasMetadata> objects =
        new ArrayList<>(
            List.of(
                account(cluster),
                clusterInfo(cluster, machines, clusterId),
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

  /// Builds the ConfigMap with each machine's zone and the cluster id, which pods cannot look up.
  private static ConfigMap clusterInfo(
      KvCluster cluster, List<KubeView.Machine> machines, @Nullable String clusterId) {
    Map<String, String> data = new LinkedHashMap<>();
    // Machines without a zone are listed too, because a member on an unlisted machine waits.
    data.put(
        "zones",
        machines.stream()
            .map(machine -> machine.name() + "=" + machine.zone() + "\n")
            .sorted()
            .collect(Collectors.joining()));
    if (clusterId != null) {
      data.put("cluster-id", clusterId);
    }
    return new ConfigMapBuilder()
        .withMetadata(ResourceNames.owned(cluster, ResourceNames.clusterInfo(cluster)))
        .withData(data)
        .build();
  }
}
