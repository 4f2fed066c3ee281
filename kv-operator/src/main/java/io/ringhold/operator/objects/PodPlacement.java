package io.ringhold.operator.objects;

import io.fabric8.generator.annotation.Required;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.ringhold.operator.api.KvCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the topology constraints and anti-affinity that spread pods over zones and machines.
final class PodPlacement {
  private static final String ZONE = "topology.kubernetes.io/zone";
  private static final String HOST = "kubernetes.io/hostname";

  private PodPlacement() {}

  static List<TopologySpreadConstraint> zones(KvCluster cluster) {
    return switch (cluster.getSpec().topology.zones) {
      case Ignored -> List.of();
      case Preferred -> List.of(spread(cluster, "ScheduleAnyway"));
      case Required -> List.of(spread(cluster, "DoNotSchedule"));
    };
  }

  private static TopologySpreadConstraint spread(KvCluster cluster, String otherwise) {
    return new TopologySpreadConstraintBuilder()
        .withTopologyKey(ZONE)
        .withMaxSkew(1)
        .withWhenUnsatisfiable(otherwise)
        .withNewLabelSelector()
        .withMatchLabels(ResourceNames.selector(cluster))
        .endLabelSelector()
        .build();
  }

  /// Returns `spec.pod.affinity` plus the anti-affinity that `spec.topology.hosts` asks for.
  static @Nullable Affinity affinity(KvCluster cluster) {
    Affinity own = cluster.getSpec().pod.affinity;
    var term =
        new PodAffinityTermBuilder()
            .withTopologyKey(HOST)
            .withNewLabelSelector()
            .withMatchLabels(ResourceNames.selector(cluster))
            .endLabelSelector()
            .build();
    return switch (cluster.getSpec().topology.hosts) {
      case Ignored -> own;
      case Preferred ->
          new AffinityBuilder(own)
              .editOrNewPodAntiAffinity()
              .addToPreferredDuringSchedulingIgnoredDuringExecution(
                  new WeightedPodAffinityTerm(term, 100))
              .endPodAntiAffinity()
              .build();
      case Required ->
          new AffinityBuilder(own)
              .editOrNewPodAntiAffinity()
              .addToRequiredDuringSchedulingIgnoredDuringExecution(term)
              .endPodAntiAffinity()
              .build();
    };
  }
}
