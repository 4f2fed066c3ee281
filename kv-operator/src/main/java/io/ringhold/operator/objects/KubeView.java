package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The observed Kubernetes state of one cluster: its objects, pods, volumes and the machines.
///
/// @param objects all objects that the operator writes, including the stateful set
/// @param others objects that have a name which the cluster needs, but belong to somebody else
/// @param unchanged desired objects for which an apply is known to change nothing
/// @param storageClassExists false if `spec.storage` names a class that Kubernetes does not have
/// @param tls the TLS state that is not part of `objects`
public record KubeView(
    List<HasMetadata> objects,
    List<HasMetadata> others,
    List<HasMetadata> unchanged,
    List<Pod> pods,
    List<Volume> volumes,
    List<Machine> machines,
    boolean storageClassExists,
    Tls tls) {
  public KubeView {
    objects = List.copyOf(objects);
    others = List.copyOf(others);
    unchanged = List.copyOf(unchanged);
    pods = List.copyOf(pods);
    volumes = List.copyOf(volumes);
    machines = List.copyOf(machines);
  }

  /// @param certificate the Secret that the nodes use; null while there is none
  /// @param issuers the token issuers that the nodes should trust; null if they are unknown
  /// @param lowest the lowest stage of all pods and their template; the last stage without any
  /// @param spread how long a changed Secret or ConfigMap needs to reach all pods
  /// @param problems what could not be read, what that means, and what to do
  /// @param copies the applications' CA bundles; read only while the nodes use an earlier CA
  public record Tls(
      @Nullable Secret certificate,
      @Nullable String issuers,
      TlsStage lowest,
      Duration spread,
      List<String> problems,
      List<CaBundleCopy> copies) {
    /// The default wait for a changed Secret to reach all pods. Kubernetes needs up to 2 minutes.
    public static final Duration SPREAD = Duration.ofMinutes(5);

    public static final Tls NONE = new Tls(null, null, TlsStage.OFF, SPREAD, List.of(), List.of());
  }

  /// Returns the live object with the kind and name of a desired one, if it exists.
  public Optional<HasMetadata> object(HasMetadata wanted) {
    return objects.stream()
        .filter(object ->
            object.getKind().equals(wanted.getKind())
                && object.getMetadata().getName().equals(wanted.getMetadata().getName()))
        .findFirst();
  }

  public Optional<StatefulSet> set() {
    return objects.stream()
        .filter(StatefulSet.class::isInstance)
        .map(StatefulSet.class::cast)
        .findFirst();
  }

  /// Returns the `replicas` of the stateful set, or 0 if there is no stateful set.
  public int size() {
    return set().map(set -> set.getSpec().getReplicas()).orElse(0);
  }

  public Optional<Pod> pod(int ordinal) {
    return pods.stream().filter(pod -> pod.ordinal() == ordinal).findFirst();
  }

  public Optional<Machine> machineOf(Pod pod) {
    return machines.stream().filter(machine -> machine.name().equals(pod.machine())).findFirst();
  }

  public Optional<Volume> volume(int ordinal) {
    return volumes.stream().filter(volume -> volume.ordinal() == ordinal).findFirst();
  }

  /// Whether a member's volume claim is terminating. Its data then lasts only as long as its pod.
  public boolean isDeleted(int ordinal) {
    return volume(ordinal).filter(Volume::terminating).isPresent();
  }

  /// @param machine the machine that the pod runs on; null while it has none
  /// @param address the pod's IP address; null while it has none
  /// @param revision the revision of the template that the pod was made from
  /// @param unschedulableSince since when no machine can take the pod; otherwise null
  /// @param stuck why its container does not run; null if nothing keeps it from running
  public record Pod(
      int ordinal,
      String name,
      String uid,
      @Nullable String machine,
      @Nullable String address,
      boolean ready,
      boolean terminating,
      String revision,
      @Nullable Instant unschedulableSince,
      @Nullable String stuck,
      int lastExitCode,
      Instant createdAt) {}

  /// @param unbound whether no volume is behind the claim yet, so that it holds no data
  /// @param lost whether Kubernetes reports that the claim's volume is gone
  /// @param boundTo the label of the only machine that can reach the volume; null if there is no
  ///   such machine, or if it was not looked up because the pod runs
  /// @param storeId the id of the disk that was last seen on the volume; null before one was seen
  /// @param noted the `spec.storage` last applied to the claim; null without that annotation
  /// @param unprotected see [ArgoCd#mayDelete]
  /// @param provided whether a person or a restore has made the claim, and not the stateful set
  /// @param ownedBySet whether Kubernetes deletes the claim when its stateful set is gone
  public record Volume(
      int ordinal,
      String name,
      String uid,
      boolean terminating,
      boolean unbound,
      boolean lost,
      @Nullable NodeLabel boundTo,
      @Nullable String storeId,
      VolumeSpec requested,
      @Nullable VolumeSpec noted,
      long capacityBytes,
      Expansion expansion,
      boolean unprotected,
      boolean provided,
      boolean ownedBySet,
      Set<ClaimMark> marks) {
    /// Whether the claim is known to belong to a cluster that has been founded.
    public boolean showsFounding() {
      return storeId != null || marks.contains(ClaimMark.FOUNDED);
    }
  }

  /// What Kubernetes reports about the expansion of a volume.
  public sealed interface Expansion {
    /// The volume can grow, is growing, or does not have to.
    ///
    /// @param error the driver's last error, after which it tries again; empty if there is none
    record Possible(String error) implements Expansion {}

    /// The storage class does not allow expansion.
    record Unsupported() implements Expansion {}

    /// The device has grown, and the kubelet has yet to grow the file system.
    record FileSystemPending(Instant since) implements Expansion {}

    /// The kubelet has begun to grow the file system, and has no final answer from the driver.
    record FileSystemGrowing() implements Expansion {}

    /// The device has grown, but the file system fails to. The kubelet tries again at each mount,
    /// and does not start a new pod while that fails.
    record FileSystemFailing(String error) implements Expansion {}

    /// The driver has refused the size for good.
    record Infeasible(String error) implements Expansion {}
  }

  public record NodeLabel(String key, String value) {}

  /// @param zone empty if the machine is in no zone, and null while its cloud has yet to label it
  /// @param outOfService whether the machine has the taint that marks it as out of service
  public record Machine(
      String name, Map<String, String> labels, @Nullable String zone, boolean outOfService) {
    /// Whether a volume with this label may be on the machine. The machine's names count too,
    /// because a machine that has joined again lacks a driver's label until the driver runs.
    public boolean matches(NodeLabel label) {
      return label.value().equals(labels.get(label.key()))
          || label.value().equals(labels.getOrDefault(ResourceNames.HOST_LABEL, name))
          || (!labels.containsKey(label.key()) && label.value().equals(name));
    }
  }
}
