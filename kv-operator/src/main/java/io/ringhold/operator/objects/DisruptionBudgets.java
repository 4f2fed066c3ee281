package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.ringhold.operator.api.KvCluster;
import java.util.List;
import java.util.Optional;

/// Builds a cluster's PodDisruptionBudget, which is either open or closed.
public final class DisruptionBudgets {
  /// The annotation of a budget that allows no evictions. It tells people why their drain waits,
  /// also while no operator runs.
  public static final String CLOSED = "ringhold.io/evictions-refused";

  private static final String POD_NAME = "statefulset.kubernetes.io/pod-name";

  private DisruptionBudgets() {}

  /// Builds the budget that allows one eviction at a time, as any two members may share a shard.
  /// Unready pods are protected too, because such a member may have a vote that a shard needs.
  public static PodDisruptionBudget open(KvCluster cluster) {
    return new PodDisruptionBudgetBuilder()
        .withMetadata(ResourceNames.owned(cluster, cluster.getMetadata().getName()))
        .withNewSpec()
        .withMaxUnavailable(new IntOrString(1))
        .withUnhealthyPodEvictionPolicy("IfHealthyBudget")
        .withNewSelector()
        .withMatchLabels(ResourceNames.selector(cluster))
        .endSelector()
        .endSpec()
        .build();
  }

  /// Builds the budget that allows no eviction, except of the pod `exempt`. Allowing the eviction
  /// of all unready pods would not do: a broken member can be ready, and an unready one needed.
  ///
  /// @param needed the members that shards cannot do without; only for the text of an annotation
  public static PodDisruptionBudget closed(
      KvCluster cluster, List<String> needed, Optional<String> exempt) {
    PodDisruptionBudget budget = open(cluster);
    budget.getSpec().setMaxUnavailable(new IntOrString(0));
    exempt.ifPresent(pod ->
        budget
            .getSpec()
            .getSelector()
            .setMatchExpressions(
                List.of(new LabelSelectorRequirement(POD_NAME, "NotIn", List.of(pod)))));
    String why =
        "Shards are not whole and need %s, so no pod%s can be evicted. Nothing is lost. The operator allows evictions again when they are whole. If it does not run and `kv health` exits with 0, delete this budget, and drain one machine at a time"
            .formatted(String.join(", ", needed), exempt.map(pod -> " but " + pod).orElse(""));
    return budget.edit().editMetadata().addToAnnotations(CLOSED, why).endMetadata().build();
  }

  public static boolean isClosed(HasMetadata object) {
    return object instanceof PodDisruptionBudget
        && object.getMetadata().getAnnotations() != null
        && object.getMetadata().getAnnotations().containsKey(CLOSED);
  }
}
