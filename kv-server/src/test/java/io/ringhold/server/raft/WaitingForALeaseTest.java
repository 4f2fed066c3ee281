package io.ringhold.server.raft;

import static io.ringhold.server.raft.TestCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.time.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Through Raft. `LeaseHandoverTest` has the rules.
@SideBySide
class WaitingForALeaseTest {
  @Test
  void theReleaseAndTheNextHolderShareALogEntry(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      // Again if an election comes in between.
      await().atMost(TIMEOUT).untilAsserted(() -> handOver(cluster.replica(cluster.awaitLeader())));
    }
  }

  private static void handOver(Replica leader) throws Exception {
    Bytes key = Bytes.utf8(UUID.randomUUID().toString());
    Deadline end = Deadline.in(TIMEOUT.dividedBy(3));
    var acquire = write(new Operation.Put(key, key, new Condition.Acquire(TIMEOUT.toMillis())));
    long token = written(leader.acquire(acquire, end, end, () -> false)).firstVersion();
    var waiter = Caller.of(() -> leader.acquire(acquire, end, end, () -> false));
    await().atMost(TIMEOUT).until(() -> waiter.thread().getState() != Thread.State.RUNNABLE);

    var release = write(new Operation.Delete(key, new Condition.IfVersion(token)));
    Outcome.Written released = written(leader.write(release, end));
    Outcome.Written next = written(waiter.get());
    assertThat(next.receipt()).isEqualTo(released.receipt());
    assertThat(next.firstVersion()).isGreaterThan(token);
  }

  private static Command.Write write(Operation operation) {
    return new Command.Write(null, List.of(operation));
  }

  private static Outcome.Written written(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Written.class);
    return (Outcome.Written) outcome;
  }
}
