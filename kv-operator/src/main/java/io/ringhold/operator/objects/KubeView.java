package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The observed Kubernetes state of one cluster: its objects, pods, volumes and the machines.
///
/// @param objects all that the operator writes, the stateful set included
/// @param others what has a name that one of them should have, and is not this cluster's
/// @param unchanged wishes for these objects that the API server answers with what is there
/// @param growable the storage class of the volumes lets them grow
/// @param tls what there is for TLS, besides the objects
public record KubeView(
    List<HasMetadata> objects,
    List<HasMetadata> others,
    List<HasMetadata> unchanged,
    List<Pod> pods,
    List<Volume> volumes,
    List<Machine> machines,
    boolean growable,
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
  /// @param issuers whose tokens the nodes shall believe; null when nobody knows
  /// @param lowest of all pods and their template; the last stage if there are none
  /// @param spread how long a changed Secret or ConfigMap needs to reach all pods
  /// @param problems what could not be read, what that means, and what to do
  /// @param copies they are read only while the nodes have a certificate of an earlier authority
  public record Tls(
      @Nullable Secret certificate,
      @Nullable String issuers,
      TlsStage lowest,
      Duration spread,
      List<String> problems,
      List<CaBundleCopy> copies) {
    /// With its default settings, Kubernetes renews the files in pods within two minutes.
    public static final Duration SPREAD = Duration.ofMinutes(5);

    public static final Tls NONE = new Tls(null, null, TlsStage.OFF, SPREAD, List.of(), List.of());
  }

  /// What there is of an object.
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

  /// How many members there should be pods for, now; 0 while there is no set.
  public int size() {
    return set().map(set -> set.getSpec().getReplicas()).orElse(0);
  }

  public Optional<Pod> pod(int ordinal) {
    return pods.stream().filter(pod -> pod.ordinal() == ordinal).findFirst();
  }

  public Optional<Volume> volume(int ordinal) {
    return volumes.stream().filter(volume -> volume.ordinal() == ordinal).findFirst();
  }

  /// Whether the claim of a member's volume was deleted: what is on it stays only while its pod
  /// does.
  public boolean isDeleted(int ordinal) {
    return volume(ordinal).filter(Volume::terminating).isPresent();
  }

  /// @param machine that it runs on; null while it has none
  /// @param address null while it has none
  /// @param revision of the template that it was made from
  /// @param unschedulableSince null unless no machine can take it
  /// @param stuck why its container does not run, null when nothing keeps it from running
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

  /// @param boundTo hostname of the only machine that it can be reached from; null when there is no
  ///   such, or when nobody has to know because its pod runs
  /// @param storeId the disk that was seen on it last; null before one was
  /// @param lost Kubernetes says that what was behind it is gone
  /// @param unprotected see [ArgoCd#mayDelete]
  public record Volume(
      int ordinal,
      String name,
      String uid,
      boolean terminating,
      boolean lost,
      @Nullable String boundTo,
      @Nullable String storeId,
      long requestedBytes,
      long capacityBytes,
      boolean unprotected) {}

  /// @param hostname by which volumes are bound to it
  /// @param outOfService somebody has said that it will not come back as it was
  public record Machine(
      String name, String hostname, String zone, boolean ready, boolean outOfService) {}
}
