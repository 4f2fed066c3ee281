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
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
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
  static <T> T with(Run.Plan plan, Consumer<String> say, Play<T> play)
      throws IOException, InterruptedException {
    Path data = plan.out().resolve("servers");
    try (var network = Namespaces.arePossible() ? Namespaces.create() : null) {
      if (network == null) {
        say.accept("no network faults in this run: they need root, ip and iptables");
      }
      Network wires = network == null ? Network.loopback() : network;
      Disks disks =
          has(plan, Kind.POWER, Disks::arePossible, Disks::howToGetThem, say)
              ? Disks.over(wires)
              : null;
      Network where = disks == null ? wires : disks;
      try (var clocks =
              has(plan, Kind.CLOCK, Clocks::arePossible, Clocks::howToGetThem, say)
                  ? Clocks.over(where, data)
                  : null;
          var cluster =
              new ProcessCluster(
                  data, plan.nodes(), plan.shards(), clocks == null ? where : clocks)) {
        return play.on(new Stage(cluster, network, disks, clocks));
      }
    }
  }

  private static boolean has(
      Run.Plan plan,
      Kind kind,
      BooleanSupplier possible,
      Supplier<String> advice,
      Consumer<String> say) {
    if (!plan.faults().contains(kind)) {
      return false;
    }
    boolean isPossible = possible.getAsBoolean();
    if (!isPossible) {
      say.accept(advice.get());
    }
    return isPossible;
  }

  Nemesis nemesis(Run.Plan plan, FaultLog log, Consumer<Operation> history) {
    return new Nemesis(
        cluster, network, disks, clocks, log, history, plan.faults(), plan.length(), plan.seed());
  }
}
