package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import io.ringhold.operator.observe.ReplicationCheck;
import java.util.Optional;
import java.util.stream.IntStream;

/// Plans a change of `replicationFactor`. It acts only after a dry run was accepted, so a refusal
/// holds up no other step. The servers plan and carry out the moves.
public final class Replication {
  /// The meta group should have at least min(this number, replication factor) voters.
  private static final int META_VOTERS = 3;

  private Replication() {}

  /// Plans to set the replication factor if a change is half done, or if it is to be lowered while
  /// a member is lost. It comes before the steps that would wait for healthy shards for ever.
  static Optional<Plan> repair(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    boolean halfDone =
        voters(kv).anyMatch(count -> count != kv.replication()) || lacksMetaVoters(kv);
    boolean lost = IntStream.range(0, seen.kube().size()).anyMatch(i -> MemberLoss.isLost(seen, i));
    return halfDone || (lost && isLowering(seen)) ? begin(seen) : Optional.empty();
  }

  static Optional<Plan> begin(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    int wanted = seen.spec().replicationFactor;
    // The status gets the number first, so that it can be lowered again whatever happens in
    // between.
    Action action =
        requireNonNullElse(seen.status().highestReplicationFactor, 0) < wanted
            ? new Action.Nothing()
            : new Action.SetReplication(wanted, kv.epoch());
    return kv.replicationCheck() instanceof ReplicationCheck.Accepted && obstacle(seen).isEmpty()
        ? Optional.of(
            Plan.act(
                action,
                Operation.Type.Rebalance,
                "",
                "SetReplication",
                "sets the number of replicas of each shard to " + wanted))
        : Optional.empty();
  }

  static Optional<Plan> unfinished(ObservedState seen) {
    return obstacle(seen)
        .map(why -> new Plan(new Action.Nothing(), why, Plan.LATER))
        .or(() ->
            Planner.known(seen).replicationCheck() instanceof ReplicationCheck.Refused refused
                ? Optional.of(
                    Plan.await(
                        Operation.Type.Rebalance,
                        "",
                        "AwaitReplication",
                        "waits to change the number of replicas: " + refused.message()))
                : Optional.empty());
  }

  /// Whether the cluster's replication factor exceeds the spec's, or moves are open and some shard
  /// has more voters than the spec's factor.
  static boolean isLowering(ObservedState seen) {
    KvView.Known kv = Planner.known(seen);
    int wanted = seen.spec().replicationFactor;
    return kv.replication() > wanted
        || (kv.moves() > 0 && voters(kv).anyMatch(count -> count > wanted));
  }

  /// Returns why the replication factor cannot change. A temporary refusal does not count.
  public static Optional<Operation> obstacle(ObservedState seen) {
    if (!(seen.kv() instanceof KvView.Known kv)
        || kv.replicationCheck() instanceof ReplicationCheck.NotNeeded) {
      return Optional.empty();
    }
    int wanted = seen.spec().replicationFactor;
    if (kv.replication() > highestAsked(seen)) {
      return blocked(
          "LoweringNotConfirmed",
          "the cluster has %d replicas of each shard, more than this KvCluster has ever asked for, and keeps them. Set replicationFactor: %d. You can lower it afterwards"
              .formatted(kv.replication(), kv.replication()));
    }
    if (voters(kv).anyMatch(count -> count > wanted)
        && seen.kube().volumes().stream().anyMatch(KubeView.Volume::terminating)) {
      return blocked(
          "VolumeDeleted",
          "a volume claim was deleted, so all replicas are kept until its disk is replaced");
    }
    return kv.replicationCheck() instanceof ReplicationCheck.Refused refused
        ? lasting(seen, refused)
        : Optional.empty();
  }

  private static Optional<Operation> lasting(ObservedState seen, ReplicationCheck.Refused refused) {
    return switch (refused.reason()) {
      case "TOO_FEW_NODES" ->
          blocked("TooFewNodes", refused.message())
              .filter(_ -> Planner.known(seen).belonging().size() >= seen.spec().replicas);
      case "TOO_FEW_ZONES" -> blocked("TooFewZones", refused.message());
      case "TOO_LITTLE_DISK" -> blocked("TooLittleDisk", refused.message());
      case "UNIMPLEMENTED" ->
          blocked(
              "ServerTooOld",
              "servers of this version cannot change the number of replicas, so it stays as it is. Set a newer spec.version");
      default -> Optional.empty();
    };
  }

  /// Returns the highest replication factor that this KvCluster has asked for. A higher one is
  /// never lowered, as a KvCluster recreated over old volumes may ask for too few by mistake.
  public static int highestAsked(ObservedState seen) {
    return Math.max(
        seen.spec().replicationFactor,
        requireNonNullElse(seen.status().highestReplicationFactor, 0));
  }

  private static Optional<Operation> blocked(String reason, String message) {
    return Optional.of(new Operation(Operation.Type.Blocked, "", reason, message));
  }

  private static boolean lacksMetaVoters(KvView.Known kv) {
    int wanted = Math.min(kv.replication(), META_VOTERS);
    return kv.health().stream()
        .anyMatch(shard -> shard.number() < 0 && shard.voters().size() < wanted);
  }

  private static IntStream voters(KvView.Known kv) {
    return kv.health().stream()
        .filter(shard -> shard.number() >= 0)
        .mapToInt(shard -> shard.voters().size());
  }
}
