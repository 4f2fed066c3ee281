package io.ringhold.operator.plan;

import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.AvailableShard;
import io.ringhold.operator.observe.KvView.State;
import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps the operator from deleting the last complete replica of an AVAILABLE shard. These have no
/// votes or moves: a new replica fills itself, maybe long after the STRONG shards have recovered.
final class LastReplicaGuard {
  private LastReplicaGuard() {}

  /// Returns why a member's disk must not be deleted now; empty if no AVAILABLE shard needs it.
  static Optional<String> danger(KvView.Known kv, String name) {
    boolean answers = kv.member(name).filter(KvView.Member::answers).isPresent();
    return shardsOn(kv, name)
        .map(shard -> answers ? ofWorkingDisk(shard, name) : ofSilentDisk(shard, name))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private static Optional<String> ofWorkingDisk(AvailableShard shard, String name) {
    if (shard.n() == 1 && !shard.leavesMaintenance()) {
      return Optional.of(
          "%s has N = 1, and servers of this version cannot move it away; raise N first: kv keyspace quorums"
              .formatted(shard.label()));
    }
    // With N = 1 a disk that is being filled can become the only one at any moment.
    if (shard.filling() && (shard.complete().contains(name) || shard.n() == 1)) {
      return Optional.of("the replicas of %s still fetch their data".formatted(shard.label()));
    }
    return hasAnother(shard, name)
        ? Optional.empty()
        : Optional.of("%s is not known to have another complete replica".formatted(shard.label()));
  }

  /// Returns why an unreachable member's disk must stay; empty if another replica is complete.
  private static Optional<String> ofSilentDisk(AvailableShard shard, String name) {
    return hasAnother(shard, name)
        ? Optional.empty()
        : Optional.of(
            "its disk may hold the last complete replica of %s. Bring it back. To give that data up, delete its volume claim and its pod, and run: kv node replace %s --force"
                .formatted(shard.label(), name));
  }

  private static boolean hasAnother(AvailableShard shard, String name) {
    return shard.complete().stream().anyMatch(other -> !other.equals(name));
  }

  /// Plans a maintenance of a live member, which moves its AVAILABLE shards with N = 1 elsewhere; a
  /// drain would need a spare member. [Maintenance] ends it if the disk is not replaced after all.
  static Optional<Plan> empty(KvView.Known kv, String name) {
    KvView.Member member = kv.member(name).filter(KvView.Member::answers).orElse(null);
    if (member == null
        || shardsOn(kv, name).noneMatch(shard -> shard.n() == 1 && shard.leavesMaintenance())
        || kv.belonging().stream()
            .anyMatch(other -> other.state() == State.MAINTENANCE && !other.equals(member))) {
      return Optional.empty();
    }
    String message =
        "moves the shards with N = 1 off %s before its disk goes%s"
            .formatted(name, kv.movesPaused() ? "; resume the moves: kv rebalance --resume" : "");
    return Optional.of(
        member.state() == State.ACTIVE
            ? Plan.act(
                new Action.BeginMaintenance(name, kv.epoch()),
                Operation.Type.Replace,
                name,
                "EmptyDisk",
                message)
            : Plan.await(Operation.Type.Replace, name, "EmptyDisk", message));
  }

  /// Plans to end a member's maintenance that the spec does not ask for, as it would block other
  /// repairs while the disk's replacement is delayed. `danger` is the reason, for the message.
  static Optional<Plan> giveWay(ObservedState seen, String name, String danger) {
    KvView.Known kv = Planner.known(seen);
    return kv.member(name)
        .filter(member -> member.answers() && member.state() == State.MAINTENANCE)
        .filter(_ -> !seen.spec().maintenance.contains(name))
        .map(_ ->
            Plan.act(
                new Action.EndMaintenance(name, kv.epoch()),
                Operation.Type.Replace,
                name,
                "GiveWay",
                "lets %s serve until it can be replaced: %s".formatted(name, danger)));
  }

  static Stream<AvailableShard> shardsOn(KvView.Known kv, String name) {
    return kv.available().stream().filter(shard -> shard.nodes().contains(name));
  }
}
