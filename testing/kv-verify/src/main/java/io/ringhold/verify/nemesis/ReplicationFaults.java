package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.Lock;

/// The fault that changes the number of replicas to 1, 3, 5 and back to 3. It shares its thread
/// with the faults that destroy disks, so none of these meets a shard with one replica.
///
/// @param newFaults no fault begins while this is held
/// @param kill is injected into each change, which could otherwise fall between the random kills
record ReplicationFaults(RetryingAdmin admin, FaultLog log, Lock newFaults, Optional<Fault> kill) {
  static final int NODES_MIN = 5;
  private static final int KILL_AFTER_MILLIS_MAX = 2_000;

  List<Fault> faults() {
    return List.of(new Fault(FaultKind.REPLICAS, "1, 3, 5, 3", 1, this::cycle));
  }

  private void cycle(Fault fault, Random random) throws Exception {
    if (admin.awaitState().members().stream().filter(ClusterState.Member::isIn).count()
        < NODES_MIN) {
      return;
    }
    for (int replicas : List.of(1, 3, 5, 3)) {
      try (var _ = log.begin(fault, "replication " + replicas, Outage.NONE)) {
        order(replicas);
        if (kill.isPresent()) {
          Thread.sleep(random.nextInt(KILL_AFTER_MILLIS_MAX));
          kill.get().injection().run(kill.get(), random);
        }
        admin.until(
            "replication " + replicas, state -> state.hasReplication(replicas), WaitReasons::moves);
      }
    }
  }

  /// Orders a new replication factor, without waiting for the replicas. No new fault begins until
  /// the cluster has accepted the order, because a stopped node would block it.
  private void order(int replicas) throws InterruptedException {
    newFaults.lock();
    try {
      admin.change(
          "the order for replication " + replicas,
          Set.of("TOO_FEW_NODES"),
          epoch -> admin.forChanges().setReplication(replicas, epoch));
    } finally {
      newFaults.unlock();
    }
  }
}
