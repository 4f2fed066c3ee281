package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.DataClaims;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.Optional;

/// Gives TLS to a new cluster whose spec neither has it nor declines it, by writing `spec.tls`.
///
/// A default in the definition cannot do that, because the API server also applies it to stored
/// resources. In the spec the decision outlives the status, and the definition forbids its removal.
/// An annotation of the claims carries it over to a resource that is made anew.
final class TlsDefault {
  private TlsDefault() {}

  static Optional<Plan> next(ObservedState seen) {
    if (DataClaims.hasChosenProtocol(seen.spec())) {
      return annotateClaims(seen);
    }
    return keepsPlaintext(seen)
        ? Optional.empty()
        : Optional.of(
            Plan.act(
                new Action.EnableTls(),
                Operation.Type.Create,
                "",
                "EnableTls",
                "sets spec.tls, because spec.allowUnauthenticated is not true"));
  }

  /// Whether the cluster exists already without TLS, so that its applications would be locked out.
  private static boolean keepsPlaintext(ObservedState seen) {
    if (seen.kube().set().orElse(null) instanceof StatefulSet set) {
      return TlsStage.of(set.getSpec().getTemplate().getSpec()) == TlsStage.OFF;
    }
    if (seen.status().clusterId != null) {
      return true;
    }
    List<KubeView.Volume> volumes = seen.kube().volumes();
    return volumes.stream().noneMatch(TlsDefault::isMarked)
        && (Founding.hasHadPods(seen) || volumes.stream().anyMatch(KubeView.Volume::showsFounding));
  }

  private static boolean isMarked(KubeView.Volume volume) {
    return volume.marks().contains(ClaimMark.TLS_BY_DEFAULT);
  }

  /// Plans to annotate a claim that did not get the annotation from the stateful set's template.
  private static Optional<Plan> annotateClaims(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> !isMarked(volume) && !volume.terminating())
        .findFirst()
        .map(volume ->
            Plan.act(
                new Action.MarkVolume(volume.name(), volume.uid(), ClaimMark.TLS_BY_DEFAULT),
                Operation.Type.Repair,
                volume.name(),
                "MarkVolume",
                "annotates %s so that a later KvCluster on it gets TLS by default"
                    .formatted(volume.name())));
  }
}
