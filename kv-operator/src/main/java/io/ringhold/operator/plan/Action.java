package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringhold.operator.objects.ClaimMark;
import io.ringhold.operator.objects.VolumeSpec;

/// One small change that the operator makes to Kubernetes or to a cluster. Each carries the object
/// uid or cluster epoch that it was planned on, and fails if that has changed.
public sealed interface Action {
  /// Whether the action is destructive and cannot be undone. Such an action runs only if two rounds
  /// in a row plan it.
  default boolean isFinal() {
    return switch (this) {
      case ConfirmRecovery _,
          DeleteService _,
          DeleteVolume _,
          FreeVolume _,
          RemoveMember _,
          ReplaceMember _,
          SetReplication _,
          Shrink _ ->
          true;
      case Nothing _,
          Apply _,
          EnableTls _,
          DeletePod _,
          EvictPod _,
          GrowVolume _,
          NoteDisk _,
          NoteStorage _,
          MarkVolume _,
          ProtectVolume _,
          ForgetSet _,
          DrainMember _,
          UndrainMember _,
          BeginMaintenance _,
          EndMaintenance _,
          CancelRecovery _,
          Rebalance _,
          LimitMoves _ ->
          false;
    };
  }

  record Nothing() implements Action {}

  /// Creates or updates a Kubernetes object.
  record Apply(HasMetadata object) implements Action {}

  /// Writes `tls: {}` into the spec of the KvCluster.
  record EnableTls() implements Action {}

  /// Lowers the number of replicas of the stateful set.
  record Shrink(StatefulSet set) implements Action {}

  /// Deletes a pod that does not serve, bypassing the disruption budget. Its set makes another one.
  record DeletePod(String name, String uid) implements Action {}

  /// Ends a pod that serves, unless the disruption budget forbids it.
  record EvictPod(String name, String uid) implements Action {}

  /// Evicts the pod that keeps a deleted volume claim alive, which destroys the volume's data.
  record FreeVolume(String pod, String uid) implements Action {}

  /// Deletes a Service. The address of its load balancer is lost with it.
  record DeleteService(String name, String uid) implements Action {}

  record DeleteVolume(String name, String uid) implements Action {}

  /// Annotates a volume claim with the store id of the disk that is on it.
  record NoteDisk(String name, String uid, String storeId) implements Action {}

  /// Annotates a volume claim with the `spec.storage` last applied to it.
  record NoteStorage(String name, String uid, VolumeSpec storage) implements Action {}

  record MarkVolume(String name, String uid, ClaimMark mark) implements Action {}

  /// Annotates a claim so that Argo CD does not delete it.
  record ProtectVolume(String name, String uid) implements Action {}

  record GrowVolume(String name, String uid, String size) implements Action {}

  /// Deletes the set and leaves its pods: a set's volume template cannot be changed.
  record ForgetSet(String name, String uid) implements Action {}

  record DrainMember(String name, long epoch) implements Action {}

  record UndrainMember(String name, long epoch) implements Action {}

  record BeginMaintenance(String name, long epoch) implements Action {}

  record EndMaintenance(String name, long epoch) implements Action {}

  record RemoveMember(String name, long epoch) implements Action {}

  /// @param with the member that stands in for the lost one; empty for the new disk that waits
  ///   under its name
  record ReplaceMember(String name, String with, long epoch) implements Action {}

  record SetReplication(int replicas, long epoch) implements Action {}

  /// Confirms a recovery plan. The plan's id guards it against stale state, in place of an epoch.
  record ConfirmRecovery(String planId) implements Action {}

  record CancelRecovery(String planId) implements Action {}

  record Rebalance(long epoch) implements Action {}

  record LimitMoves(int atOnce, long bytesPerSecond, long epoch) implements Action {}
}
