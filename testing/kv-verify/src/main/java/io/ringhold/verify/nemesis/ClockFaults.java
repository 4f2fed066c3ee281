package io.ringhold.verify.nemesis;

import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/// Faults that shift a running node's wall clock for a while: by minutes, as after a suspend, or by
/// days, as with a wrong date. Only one node's clock is wrong at a time.
record ClockFaults(
    ProcessCluster cluster, FaketimeClocks clocks, VictimPicker victims, FaultLog log) {
  private static final int WRONG_MILLIS_MIN = 5_000;

  /// The longest time that a node's clock stays wrong. It is over a minute, as a shard's time never
  /// goes back: after a clock is set back, it takes a minute to lag beyond the tolerated skew.
  private static final int WRONG_MILLIS_MAX = 100_000;

  List<Fault> faults() {
    return List.of(
        jump("minutes ahead", Duration.ofMinutes(1), 1),
        jump("minutes behind", Duration.ofMinutes(1), -1),
        jump("days ahead", Duration.ofDays(1), 1),
        jump("days behind", Duration.ofDays(1), -1));
  }

  private Fault jump(String name, Duration unit, int direction) {
    return new Fault(
        FaultKind.CLOCK,
        name,
        1,
        (fault, random) -> {
          Duration ahead = unit.multipliedBy(direction * random.nextLong(2, 10));
          jump(
              fault,
              random.nextBoolean() ? victims.busiest(cluster.nodes()) : any(random),
              ahead,
              random);
        });
  }

  private ServerProcess any(Random random) {
    List<ServerProcess> nodes = cluster.nodes();
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void jump(Fault fault, ServerProcess node, Duration ahead, Random random)
      throws IOException, InterruptedException {
    String what = "%s by %+d min".formatted(node.name(), ahead.toMinutes());
    // No node counts as down, because a majority has the right time.
    try (var _ = log.begin(fault, what, Outage.NONE)) {
      try {
        clocks.set(ProcessCluster.endpoint(node), ahead);
        Thread.sleep(random.nextInt(WRONG_MILLIS_MIN, WRONG_MILLIS_MAX));
      } finally {
        clocks.set(ProcessCluster.endpoint(node), Duration.ZERO);
      }
    }
  }
}
