package io.ringhold.operator.observe;

import static com.google.common.base.Strings.isNullOrEmpty;
import static com.google.common.base.Strings.nullToEmpty;
import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.KubeView.Expansion;
import io.ringhold.operator.objects.ResourceNames;
import io.ringhold.operator.objects.VolumeSpec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reduces a cluster's PersistentVolumeClaims to the fields that the planner needs.
record VolumeReader(
    KubeReader reader,
    KvClusterSpec.Storage storage,
    List<KubeView.Pod> pods,
    List<KubeView.Machine> machines) {
  /// The gRPC status with which a CSI driver refuses to grow a file system that is in use. The
  /// kubelet reports it as an error too, but it prevents no mount, and a restart is its cure.
  private static final String IN_USE = "code = FailedPrecondition";

  KubeView.Volume read(PersistentVolumeClaim claim) {
    int ordinal = ResourceNames.ordinal(claim.getMetadata().getName());
    Map<String, String> annotations =
        requireNonNullElse(claim.getMetadata().getAnnotations(), Map.of());
    return new KubeView.Volume(
        ordinal,
        claim.getMetadata().getName(),
        claim.getMetadata().getUid(),
        claim.isMarkedForDeletion(),
        isUnbound(claim),
        "Lost".equals(claim.getStatus().getPhase()),
        boundTo(claim, ordinal).orElse(null),
        annotations.get(ResourceNames.STORE),
        VolumeSpec.requestedBy(claim),
        VolumeSpec.notedOn(claim).orElse(null),
        VolumeSpec.bytes(claim.getStatus().getCapacity()),
        expansion(claim),
        ArgoCd.mayDelete(claim),
        isProvided(claim),
        claim.getMetadata().getOwnerReferences().stream()
            .anyMatch(owner -> owner.getKind().equals("StatefulSet")),
        Stream.of(ClaimMark.values())
            .filter(mark -> annotations.containsKey(mark.annotation()))
            .collect(toUnmodifiableSet()));
  }

  private static boolean isProvided(PersistentVolumeClaim claim) {
    Map<String, String> labels = requireNonNullElse(claim.getMetadata().getLabels(), Map.of());
    return !ResourceNames.OPERATOR.equals(labels.get(ResourceNames.MANAGED_BY))
        || hasDataSource(claim);
  }

  private static boolean hasDataSource(PersistentVolumeClaim claim) {
    return claim.getSpec().getDataSourceRef() != null || claim.getSpec().getDataSource() != null;
  }

  /// Whether Kubernetes has the storage class that the spec names. It is true if that names none.
  boolean storageClassExists() {
    return isNullOrEmpty(storage.storageClassName)
        || storageClass(storage.storageClassName).isPresent();
  }

  /// A claim that names a volume or a snapshot was made by hand, and is about to get data.
  private static boolean isUnbound(PersistentVolumeClaim claim) {
    return "Pending".equals(claim.getStatus().getPhase())
        && isNullOrEmpty(claim.getSpec().getVolumeName())
        && !hasDataSource(claim);
  }

  private Optional<KubeView.NodeLabel> boundTo(PersistentVolumeClaim claim, int ordinal) {
    boolean unschedulable =
        pods.stream().anyMatch(p -> p.ordinal() == ordinal && p.unschedulableSince() != null);
    return Optional.ofNullable(claim.getSpec().getVolumeName())
        .filter(name -> unschedulable && !name.isEmpty())
        .map(name -> reader.get(PersistentVolume.class, null, name))
        .flatMap(
            new LocalVolumes(requireNonNullElse(storage.nodeLabels, List.of()), machines)
                ::machineOf);
  }

  private Expansion expansion(PersistentVolumeClaim claim) {
    VolumeSpec requested = VolumeSpec.requestedBy(claim);
    if (requested.bytes() < VolumeSpec.of(storage).bytes() && !letsGrow(requested.storageClass())) {
      return new Expansion.Unsupported();
    }
    String state = claim.getStatus().getAllocatedResourceStatuses().getOrDefault("storage", "");
    // Kubernetes keeps the conditions of earlier steps, so the kubelet's error is read first.
    Optional<String> nodeError = message(claim, "NodeResizeError");
    if (nodeError.filter(message -> !message.contains(IN_USE)).isPresent()) {
      return new Expansion.FileSystemFailing(nodeError.get());
    }
    String error = message(claim, "ControllerResizeError").or(() -> nodeError).orElse("");
    if (state.endsWith("Infeasible")) {
      return new Expansion.Infeasible(error.isEmpty() ? state : error);
    }
    if (state.equals("NodeResizeInProgress") && nodeError.isEmpty()) {
      return new Expansion.FileSystemGrowing();
    }
    return condition(claim, "FileSystemResizePending")
        .map(PersistentVolumeClaimCondition::getLastTransitionTime)
        .<Expansion>map(since -> new Expansion.FileSystemPending(Instant.parse(since)))
        .orElseGet(() -> new Expansion.Possible(error));
  }

  private static Optional<String> message(PersistentVolumeClaim claim, String type) {
    return condition(claim, type).map(condition -> nullToEmpty(condition.getMessage()));
  }

  private static Optional<PersistentVolumeClaimCondition> condition(
      PersistentVolumeClaim claim, String type) {
    return claim.getStatus().getConditions().stream()
        .filter(
            condition -> condition.getType().equals(type) && condition.getStatus().equals("True"))
        .findFirst();
  }

  private boolean letsGrow(@Nullable String name) {
    return storageClass(name).map(StorageClass::getAllowVolumeExpansion).orElse(false);
  }

  private Optional<StorageClass> storageClass(@Nullable String name) {
    return name == null || name.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(reader.get(StorageClass.class, null, name));
  }
}
