package io.ringhold.verify.run;

import io.ringhold.verify.Network;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.Clocks;
import io.ringhold.verify.nemesis.Disks;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Kind;
import io.ringhold.verify.nemesis.Namespaces;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.OwnSessions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A cluster that is not started yet, with the means to harm it that the plan needs and this
/// machine has.
///
/// @param network null when the nodes share one; see [Nemesis] for the others
record Stage(
    ProcessCluster cluster,
    @Nullable Namespaces network,
    @Nullable Disks disks,
    @Nullable Clocks clocks) {
  interface Play<T> {
    T on(Stage stage) throws IOException, InterruptedException;
  }

  /// Ends all servers afterwards.
  static <T> T with(Run.Plan plan, Play<T> play) throws IOException, InterruptedException {
    Path data = plan.out().resolve("servers");
    try (var network = Namespaces.arePossible() ? Namespaces.create() : null) {
      Set<Kind> kinds = plan.faults().kinds();
      Network wires = network == null ? OwnSessions.over(Network.loopback()) : network;
      Disks disks = kinds.contains(Kind.POWER) && Disks.arePossible() ? Disks.over(wires) : null;
      Network where = disks == null ? wires : disks;
      try (var clocks =
              kinds.contains(Kind.CLOCK) && Clocks.arePossible() ? Clocks.over(where, data) : null;
          var cluster =
              new ProcessCluster(
                  data, plan.nodes(), plan.shards(), clocks == null ? where : clocks)) {
        return play.on(new Stage(cluster, network, disks, clocks));
      }
    }
  }

  Nemesis nemesis(Run.Plan plan, FaultLog log, Consumer<Operation> history, Run.Watcher watcher) {
    return new Nemesis(
        cluster,
        network,
        disks,
        clocks,
        log,
        history,
        watcher::phase,
        plan.faults().kinds(),
        plan.clients(),
        plan.length(),
        plan.seed());
  }
}
