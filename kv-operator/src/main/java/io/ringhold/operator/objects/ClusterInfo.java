package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.ringhold.operator.api.KvCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the cluster-info ConfigMap tells the members about the founding of their cluster. The
/// ConfigMap also has each machine's zone, which pods cannot look up.
///
/// @param clusterId null until the cluster's id is known
/// @param permitsFounding whether members on empty disks may found a cluster
public record ClusterInfo(@Nullable String clusterId, boolean permitsFounding) {
  public static final ClusterInfo EMPTY = new ClusterInfo(null, false);
  public static final ClusterInfo INIT = new ClusterInfo(null, true);

  private static final String ZONES_KEY = "zones";
  private static final String CLUSTER_ID_KEY = "cluster-id";
  private static final String INIT_KEY = "init";

  public static ClusterInfo founded(String clusterId) {
    return new ClusterInfo(clusterId, false);
  }

  public static ClusterInfo in(ConfigMap there) {
    return new ClusterInfo(
        there.getData().get(CLUSTER_ID_KEY), there.getData().containsKey(INIT_KEY));
  }

  /// Returns the cluster's live cluster-info ConfigMap, if it exists.
  public static Optional<ConfigMap> live(KvCluster cluster, KubeView kube) {
    return kube.object(EMPTY.configMap(cluster, List.of())).map(ConfigMap.class::cast);
  }

  /// Returns the ConfigMap with only its zones updated, or empty if they are current.
  public static Optional<ConfigMap> withNewZones(KvCluster cluster, KubeView kube) {
    return live(cluster, kube)
        .filter(there -> !there.isMarkedForDeletion())
        .flatMap(there ->
            Optional.of(in(there).configMap(cluster, kube.machines()))
                .filter(wanted ->
                    !Objects.equals(
                        wanted.getData().get(ZONES_KEY), there.getData().get(ZONES_KEY))));
  }

  ConfigMap configMap(KvCluster cluster, List<KubeView.Machine> machines) {
    Map<String, String> data = new LinkedHashMap<>();
    // A member on an unlisted machine waits. So a machine without a zone is listed too, unless its
    // cloud is about to give it one.
    data.put(
        ZONES_KEY,
        machines.stream()
            .filter(machine -> machine.zone() != null)
            .map(machine -> machine.name() + "=" + machine.zone() + "\n")
            .sorted()
            .collect(Collectors.joining()));
    if (clusterId != null) {
      data.put(CLUSTER_ID_KEY, clusterId);
    }
    if (permitsFounding) {
      // Servers ignore the text, but ObjectDiff would not notice that an empty key is missing.
      data.put(INIT_KEY, "The operator removes this key when the cluster has been founded.\n");
    }
    return new ConfigMapBuilder()
        .withMetadata(ResourceNames.owned(cluster, ResourceNames.clusterInfo(cluster)))
        .withData(data)
        .build();
  }
}
