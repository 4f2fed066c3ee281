package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterState;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import io.ringhold.verify.check.Violation;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Faults in which a disk loses writes that it has confirmed, and is then replaced: it is emptied,
/// or set back to an earlier copy. They share the thread of [MembershipFaults].
record DiskLossFaults(
    ProcessCluster cluster,
    RetryingAdmin admin,
    VictimPicker victims,
    FaultLog log,
    Consumer<Violation> violations) {
  private interface Loss {
    /// Wipes or rolls back the node's disk, restarts the node, and waits until the cluster lists it
    /// as waiting for `kv node replace`.
    void inflict(ServerProcess node) throws IOException, InterruptedException;
  }

  List<Fault> faults() {
    return List.of(
        new Fault(FaultKind.WIPE, "disk", 3, (fault, random) -> lose(fault, random, this::wipe)),
        new Fault(
            FaultKind.SETBACK, "disk", 2, (fault, random) -> lose(fault, random, this::setBack)));
  }

  private void lose(Fault fault, Random random, Loss loss)
      throws IOException, InterruptedException {
    admin.awaitSettled();
    // Its votes are lost until its replicas are back, so it counts as killed until then; and for
    // ever when the disk could not be replaced, so that no second one is lost.
    try (var victim = admin.pick(() -> victims.any(random))) {
      ServerProcess node = victim.node();
      if (fault.kind() == FaultKind.SETBACK && neighbours(node).isEmpty()) {
        return;
      }
      try (var _ = log.begin(fault, node.name(), Outage.of(node), Set.of(node.name()))) {
        cluster.joinsOthers(node);
        loss.inflict(node);
        replace(node.name());
      } catch (IOException | RuntimeException e) {
        victim.lose();
        throw e;
      }
    }
  }

  private void wipe(ServerProcess node) throws IOException, InterruptedException {
    VolumeSnapshot.wipe(node);
    node.start();
    admin.until(
        "the new disk of " + node.name() + " to ask",
        state -> isWaiting(state, node.name()),
        state -> WaitReasons.node(state, node.name()));
  }

  private void setBack(ServerProcess node) throws IOException, InterruptedException {
    String name = node.name();
    VolumeSnapshot snapshot = VolumeSnapshot.of(node);
    admin.untilAll(
        "the others to see " + name + " go on", neighbours(node), snapshot::isOutdatedFor);
    snapshot.restore();
    node.start();
    admin.until(
        "the older copy of " + name + " to be found",
        state -> {
          // A node that was cut off at its start finds it out later, and stops.
          node.restartIfItSaid("so that it can be replaced");
          return isWaiting(state, name) || node.isReady();
        },
        state -> WaitReasons.node(state, name));
    if (!isWaiting(admin.awaitState(), name)) {
      violations.accept(
          new Violation(
              "setback",
              name,
              "it serves and votes from an older copy of its disk, which lacks writes that it confirmed",
              List.of()));
      wipe(node);
    }
  }

  /// The other nodes that share a Raft group with this one.
  private List<ServerProcess> neighbours(ServerProcess node) throws InterruptedException {
    ClusterState state = admin.awaitState();
    return Stream.concat(
            Stream.of(state.metaVoters()), state.shards().stream().map(ClusterState.Placed::nodes))
        .filter(voters -> voters.contains(node.name()))
        .flatMap(List::stream)
        .filter(name -> !name.equals(node.name()))
        .distinct()
        .map(cluster::node)
        .toList();
  }

  private void replace(String name) throws InterruptedException {
    // The disk no longer waits if an earlier attempt succeeded and its response was lost.
    admin.change(
        "the replacement of the disk of " + name,
        epoch ->
            isWaiting(admin.state(), name)
                ? admin.forChanges().replaceNode(name, "", epoch)
                : epoch);
    admin.awaitSettled();
  }

  private static boolean isWaiting(ClusterState state, String name) {
    return state.members().stream()
        .anyMatch(member ->
            member.node().equals(name) && member.state() == ClusterState.MemberState.WAITING);
  }
}
