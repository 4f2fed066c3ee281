package io.ringhold.verify.nemesis;

import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// A fault in which a deposed leader, unaware of its successor, reaches only one follower, just
/// while that follower closes and reopens its replicas.
///
/// Such a follower has forgotten what it knew until it has read its log. Whoever takes its silence
/// for consent lets the old leader answer what is no longer true.
record ReopenFaults(
    ProcessCluster cluster,
    NetworkNamespaces network,
    RetryingAdmin admin,
    VictimPicker victims,
    FaultLog log) {
  /// The shortest freeze of the leader, which is longer than the others need to elect a new one.
  private static final int FROZEN_MILLIS_MIN = 2_200;

  private static final int FROZEN_MILLIS_MAX = 4_000;

  private static final int HALF_CUT_MILLIS_MAX = 3_000;

  List<Fault> faults() {
    return List.of(new Fault(FaultKind.REOPEN, "follower of a deposed leader", 1, this::reopen));
  }

  private void reopen(Fault fault, Random random) throws IOException, InterruptedException {
    VictimPicker.Claim deposed = admin.pick(() -> victims.leader(random));
    ServerProcess leader = deposed.node();
    try (var reopened = admin.pick(() -> another(leader, random))) {
      ServerProcess follower = reopened.node();
      String what = "%s, as soon as %s is back".formatted(follower.name(), leader.name());
      List<ServerProcess> rest = new ArrayList<>(cluster.nodes());
      rest.removeAll(List.of(leader, follower));
      try (var open = log.begin(fault, what, outage(leader, follower, rest))) {
        try {
          for (ServerProcess other : rest) {
            network.part(leader, other);
          }
          leader.freeze();
          Thread.sleep(random.nextInt(FROZEN_MILLIS_MIN, FROZEN_MILLIS_MAX));
          DiskWriteErrors.on(follower);
          leader.thaw();
          Thread.sleep(random.nextInt(HALF_CUT_MILLIS_MAX));
        } finally {
          leader.thaw();
          network.unite();
          deposed.close();
        }
        open.now(Outage.of(follower));
        admin.awaitWhole(follower);
      }
    } finally {
      deposed.close();
    }
  }

  private static Outage outage(
      ServerProcess leader, ServerProcess follower, List<ServerProcess> rest) {
    Set<Set<String>> apart = new HashSet<>();
    rest.forEach(other -> apart.add(Set.of(leader.name(), other.name())));
    return new Outage(Set.of(leader.name(), follower.name()), apart);
  }

  private Optional<VictimPicker.Claim> another(ServerProcess leader, Random random) {
    List<ServerProcess> others = new ArrayList<>(cluster.nodes());
    others.removeIf(node -> node == leader || !node.isRunning());
    Collections.shuffle(others, random);
    return others.stream().flatMap(node -> victims.of(node).stream()).findFirst();
  }
}
