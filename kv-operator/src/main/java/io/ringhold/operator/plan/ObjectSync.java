package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.api.KvClusterSpec.OnOperatorUpgrade;
import io.ringhold.operator.objects.DisruptionBudgets;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ObjectDiff;
import io.ringhold.operator.objects.ObjectOwner;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.Services;
import io.ringhold.operator.objects.StatefulSets;
import io.ringhold.operator.objects.SupportObjects;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.objects.TlsStage;
import io.ringhold.operator.objects.UnauthenticatedAccess;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Plans the writes that bring a cluster's Kubernetes objects to their desired state. It leaves
/// scaling to [ScaleIn] and [ScaleOut].
public final class ObjectSync {
  private ObjectSync() {}

  static Optional<Plan> objects(ObservedState seen) {
    return takenNames(seen)
        .or(() -> Founding.awaitOldClaims(seen))
        .or(() -> around(seen))
        .or(() -> set(seen));
  }

  /// Plans to annotate one volume claim so that Argo CD does not delete it. A stateful set from an
  /// earlier operator makes claims without the annotation, and its template cannot be changed.
  static Optional<Plan> protectVolumes(ObservedState seen) {
    return seen.kube().volumes().stream()
        .filter(volume -> volume.unprotected() && !volume.terminating())
        .findFirst()
        .map(volume ->
            Plan.act(
                new Action.ProtectVolume(volume.name(), volume.uid()),
                Operation.Type.Repair,
                volume.name(),
                "ProtectVolume",
                "annotates %s so that Argo CD does not delete it".formatted(volume.name())));
  }

  private static Optional<Plan> takenNames(ObservedState seen) {
    String foreign =
        seen.kube().others().stream()
            .filter(there -> !there.isMarkedForDeletion())
            .filter(there -> ObjectOwner.of(seen.cluster(), there) == ObjectOwner.OTHER)
            .map(ObjectSync::name)
            .collect(Collectors.joining(", "));
    if (foreign.isEmpty()) {
      return seen.kube().others().stream().findFirst().map(ObjectSync::awaitGone);
    }
    return Optional.of(
        Plan.idle(
            Operation.Type.Blocked,
            "",
            "ForeignObject",
            "%s: there already, and not made for this cluster, which needs the name. It is left alone, and nothing else is done. Delete it or give it another name, or make the KvCluster under another one"
                .formatted(foreign)));
  }

  private static Optional<Plan> around(ObservedState seen) {
    List<HasMetadata> all = new ArrayList<>(TlsObjects.of(seen.cluster(), seen.kube(), seen.now()));
    all.addAll(
        SupportObjects.around(seen.cluster(), seen.kube().machines(), Founding.clusterInfo(seen)));
    all.removeAll(BackgroundWrites.of(seen));
    // Only EvictionGuard knows when a closed budget may be opened.
    all.removeIf(
        wanted -> seen.kube().object(wanted).filter(DisruptionBudgets::isClosed).isPresent());
    return all.stream().flatMap(wanted -> sync(seen, wanted).stream()).findFirst();
  }

  static Optional<Plan> sync(ObservedState seen, HasMetadata wanted) {
    Optional<HasMetadata> actual = seen.kube().object(wanted);
    if (actual.filter(HasMetadata::isMarkedForDeletion).isPresent()) {
      return Optional.of(awaitGone(wanted));
    }
    return actual.filter(there -> isAsWanted(seen, wanted, there)).isPresent()
        ? Optional.empty()
        : Optional.of(apply(seen, wanted));
  }

  private static Optional<Plan> set(ObservedState seen) {
    Optional<StatefulSet> actual = seen.kube().set();
    if (actual.isEmpty()) {
      return Optional.of(apply(seen, wanted(seen, firstSize(seen))));
    }
    if (actual.get().isMarkedForDeletion()) {
      return Optional.of(awaitGone(actual.get()));
    }
    if (tls(seen) == TlsStage.SEND && seen.kube().tls().certificate() == null) {
      return Optional.of(
          Plan.await(
              Operation.Type.Blocked,
              "",
              "NoCertificate",
              "the Secret %s does not exist, so no member is restarted with TLS. Create it"
                  .formatted(ResourceNames.certificate(seen.cluster()))));
    }
    StatefulSet wanted = sized(seen, actual.get().getSpec().getReplicas());
    return isAsWanted(seen, wanted, actual.get())
        ? Optional.empty()
        : Optional.of(apply(seen, wanted));
  }

  private static StatefulSet wanted(ObservedState seen, int replicas) {
    return StatefulSets.of(
        seen.cluster(), replicas, founders(seen), initialReplication(seen), tls(seen));
  }

  private static TlsStage tls(ObservedState seen) {
    return TlsStage.next(seen.cluster(), seen.kube().tls().lowest());
  }

  static boolean isAsWanted(ObservedState seen, HasMetadata wanted, HasMetadata there) {
    return (ObjectDiff.isNone(wanted, there) && !Founding.isWithdrawn(wanted, there))
        || seen.kube().unchanged().contains(wanted)
        || Services.wouldClose(wanted, there);
  }

  static Plan awaitGone(HasMetadata old) {
    return Plan.await(
        Operation.Type.Repair,
        "",
        "AwaitGone",
        "waits until the old %s is gone".formatted(name(old)));
  }

  private static String name(HasMetadata object) {
    return object.getKind() + " " + object.getMetadata().getName();
  }

  /// Whether the stateful set keeps its old pod template, because only an operator upgrade has
  /// changed the desired one and `rollout.onOperatorUpgrade` is Defer.
  public static boolean isDeferred(ObservedState seen) {
    return isDeferred(seen, () -> wanted(seen, 0));
  }

  private static boolean isDeferred(ObservedState seen, Supplier<StatefulSet> wanted) {
    return seen.spec().rollout.onOperatorUpgrade == OnOperatorUpgrade.Defer
        && founders(seen) == writtenFounders(seen)
        && seen.kube()
            .set()
            .filter(set -> !revision(set).equals(revision(wanted.get())))
            .filter(set ->
                StatefulSets.isWish(seen.cluster(), annotations(set).get(ResourceNames.WISH)))
            .filter(set -> TlsStage.of(set.getSpec().getTemplate().getSpec()) == tls(seen))
            .isPresent();
  }

  /// Returns the stateful set with this many members. Its volume template stays, because it cannot
  /// be changed, and so does its pod template while a rollout is deferred.
  static StatefulSet sized(ObservedState seen, int replicas) {
    StatefulSet actual = seen.kube().set().orElseThrow();
    StatefulSet sized = wanted(seen, replicas);
    if (isDeferred(seen, () -> sized)) {
      sized.getSpec().setTemplate(UnauthenticatedAccess.addTo(actual.getSpec().getTemplate()));
    }
    sized.getSpec().setVolumeClaimTemplates(actual.getSpec().getVolumeClaimTemplates());
    return sized;
  }

  /// Returns the number of pods to start with: `spec.replicas`, or more if an existing volume has a
  /// higher ordinal, because that volume may hold the last copy of some data.
  static int firstSize(ObservedState seen) {
    return Math.max(
        seen.spec().replicas,
        seen.kube().volumes().stream().mapToInt(volume -> volume.ordinal() + 1).max().orElse(0));
  }

  /// Returns how many members the pods list as founders, through which an empty disk joins. It
  /// rises to all members only once every founder is lost, because a change restarts the pods.
  public static int founders(ObservedState seen) {
    int founders = writtenFounders(seen);
    boolean areLost =
        seen.kv() instanceof KvView.Known kv
            && kv.clusterId().equals(seen.status().clusterId)
            && IntStream.range(0, founders)
                .allMatch(ordinal -> MemberLoss.mayNeedToJoin(seen, ordinal));
    return areLost ? Math.max(founders, seen.kube().size()) : founders;
  }

  private static int writtenFounders(ObservedState seen) {
    return seen.kube()
        .set()
        .map(set -> annotations(set).get(ResourceNames.FOUNDERS))
        .map(Integer::parseInt)
        .or(() -> Optional.ofNullable(seen.status().founders))
        .orElse(seen.spec().replicas);
  }

  /// Returns the replication factor that the pods were first configured with. That setting is never
  /// changed, because a change would restart the pods, and older servers would refuse to start.
  public static int initialReplication(ObservedState seen) {
    return seen.kube()
        .set()
        .flatMap(StatefulSets::replication)
        .or(() -> Optional.ofNullable(seen.status().initialReplicationFactor))
        .orElse(seen.spec().replicationFactor);
  }

  /// Plans to delete a pod that has an outdated template and cannot run. It does not wait for
  /// healthy shards, because the pod serves nobody and the newest template may fix it.
  static Optional<Plan> stuckPods(ObservedState seen) {
    return seen.kube().pods().stream()
        .filter(pod -> !pod.terminating() && isOld(seen, pod))
        .filter(pod -> !seen.kube().isDeleted(pod.ordinal()))
        .flatMap(pod -> whyStuck(pod).map(why -> renew(pod, why)).stream())
        .findFirst();
  }

  private static Optional<String> whyStuck(KubeView.Pod pod) {
    return Optional.ofNullable(pod.stuck())
        .or(() -> Optional.ofNullable(pod.unschedulableSince()).map(_ -> "no machine can take it"));
  }

  private static Plan renew(KubeView.Pod pod, String why) {
    return Plan.act(
        new Action.DeletePod(pod.name(), pod.uid()),
        Operation.Type.Repair,
        pod.name(),
        "DeleteStuckPod",
        "%s cannot run (%s) and its template is old: it is made anew".formatted(pod.name(), why));
  }

  /// Plans to scale the stateful set up again if volumes of members within `spec.replicas` lie
  /// beyond its size. Callers use it if the cluster may be down, as after a manual scale-down.
  static Optional<Plan> restore(ObservedState seen) {
    int size = seen.kube().size();
    return seen.kube().volumes().stream()
        .map(KubeView.Volume::ordinal)
        .filter(ordinal -> ordinal >= size && ordinal < seen.spec().replicas)
        .max(Comparator.naturalOrder())
        .map(highest ->
            Plan.act(
                new Action.Apply(sized(seen, highest + 1)),
                Operation.Type.Repair,
                seen.member(highest),
                "RestorePods",
                "the stateful set was scaled down by hand: its members get their pods back"));
  }

  static String revision(StatefulSet set) {
    Map<String, String> annotations = set.getSpec().getTemplate().getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(ResourceNames.REVISION, "");
  }

  static boolean isOld(ObservedState seen, KubeView.Pod pod) {
    return !pod.revision().equals(seen.kube().set().map(ObjectSync::revision).orElse(""));
  }

  private static Map<String, String> annotations(HasMetadata object) {
    Map<String, String> annotations = object.getMetadata().getAnnotations();
    return annotations == null ? Map.of() : annotations;
  }

  private static Plan apply(ObservedState seen, HasMetadata object) {
    return Plan.act(
        new Action.Apply(object),
        seen.status().clusterId == null ? Operation.Type.Create : Operation.Type.Repair,
        "",
        "Apply",
        "writes " + name(object));
  }
}
