package io.ringhold.verify.run;

import io.ringhold.verify.NodeEnvironment;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.FaketimeClocks;
import io.ringhold.verify.nemesis.FaultKind;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import io.ringhold.verify.nemesis.NetworkNamespaces;
import io.ringhold.verify.nemesis.PowerCutDisks;
import io.ringhold.verify.nemesis.SetsidLauncher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A test cluster that is not started yet, with the network namespaces, disks and clocks for fault
/// injection, as far as the run needs them and this machine supports them.
///
/// @param network null when the nodes share one; see [Nemesis] for the others
record Testbed(
    ProcessCluster cluster,
    @Nullable NetworkNamespaces network,
    @Nullable PowerCutDisks disks,
    @Nullable FaketimeClocks clocks) {
  interface Run<T> {
    T on(Testbed testbed) throws IOException, InterruptedException;
  }

  /// Sets up an unstarted cluster for the plan, passes it to `run`, and kills all servers after it.
  static <T> T with(StrongRun.Plan plan, Run<T> run) throws IOException, InterruptedException {
    Path data = plan.out().resolve("servers");
    try (var network = NetworkNamespaces.arePossible() ? NetworkNamespaces.create() : null) {
      Set<FaultKind> kinds = plan.faults().kinds();
      NodeEnvironment wires =
          network == null ? SetsidLauncher.over(NodeEnvironment.loopback()) : network;
      PowerCutDisks disks =
          (kinds.contains(FaultKind.POWER) || kinds.contains(FaultKind.FULL))
                  && PowerCutDisks.arePossible()
              ? PowerCutDisks.over(wires)
              : null;
      NodeEnvironment where = disks == null ? wires : disks;
      try (var clocks =
              kinds.contains(FaultKind.CLOCK) && FaketimeClocks.arePossible()
                  ? FaketimeClocks.over(where, data)
                  : null;
          var cluster =
              new ProcessCluster(
                  data, plan.nodes(), plan.shards(), clocks == null ? where : clocks)) {
        return run.on(new Testbed(cluster, network, disks, clocks));
      }
    }
  }

  Nemesis nemesis(
      StrongRun.Plan plan, FaultLog log, Consumer<Operation> history, StrongRun.Watcher watcher) {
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
