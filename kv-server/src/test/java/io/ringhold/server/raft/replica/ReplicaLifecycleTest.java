package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ringhold.server.raft.CatchUpTest;
import io.ringhold.server.raft.RaftNode;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.log.ShardStateMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReplicaLifecycleTest {
  /// They copy and drop the shard again and again. Each spends most of the time waiting, so all do
  /// it side by side.
  private static final List<String> NEW =
      IntStream.range(3, 13).mapToObj(i -> "node-" + i).toList();

  /// Threads and files that a cluster has now and then.
  private static final int MORE_MAX = 30;

  /// Enough that one thread or file for each life is more than [#MORE_MAX].
  private static final int ROUNDS = Boolean.getBoolean("ringhold.soak") ? 18 : 6;

  @TempDir Path root;

  private record Usage(long threads, long files) {
    static Usage now() {
      return new Usage(
          ManagementFactory.getThreadMXBean().getThreadCount(),
          ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
              .getOpenFileDescriptorCount());
    }
  }

  @Test
  void aReplicaThatWasDroppedLeavesNothingBehind() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 1);
      List<RaftNode> nodes = new ArrayList<>();
      for (String name : NEW) {
        nodes.add(cluster.startEmpty(name));
      }
      var _ = live(cluster, nodes, leader, 2);
      Usage before = Usage.now();
      List<WeakReference<ShardStateMachine>> machines = live(cluster, nodes, leader, ROUNDS);
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> {
            Usage after = Usage.now();
            assertThat(after.threads()).isLessThan(before.threads() + MORE_MAX);
            assertThat(after.files()).isLessThan(before.files() + MORE_MAX);
          });
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() -> {
            System.gc();
            assertThat(machines).allMatch(machine -> machine.refersTo(null));
          });
    }
  }

  /// What the disk refuses at one moment must not keep the replica closed until the node restarts.
  @Test
  void aReplicaThatCouldNotBeOpenedIsOpenedLater() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 1);
      String away = TestCluster.othersThan(leader).getFirst();
      cluster.stop(away);
      // In the place of a file: it cannot be read.
      Path unreadable = cluster.home(away).resolve("transfers/shard-000/installed");
      Files.createDirectories(unreadable);
      cluster.start(away);
      assertThat(cluster.raft(away).state(TestCluster.SHARD))
          .isInstanceOf(ReplicaState.Damaged.class);
      Files.delete(unreadable);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> cluster.raft(away).state(TestCluster.SHARD) instanceof ReplicaState.Open);
    }
  }

  /// Whoever wants a copy to end interrupts it until it has ended, also while its group closes.
  @Test
  void aCopyThatIsInterruptedAgainAndAgainCanBeMadeLater() throws Exception {
    try (TestCluster cluster = new TestCluster(root, TestCluster.Weakness.none())) {
      String leader = cluster.awaitLeader();
      CatchUpTest.fill(cluster, leader, "before", 1);
      RaftNode raft = cluster.startEmpty(NEW.getFirst());
      var _ = live(cluster, raft, leader);

      Thread copying = Thread.ofVirtual().unstarted(() -> copyQuietly(cluster, raft, leader));
      // The group does not open before the copy has seen an interrupt, or the copy could succeed.
      var interrupted = new CountDownLatch(1);
      CodeInjectionForTesting.put(
          "RaftServerImpl.startComplete",
          (_, _, _) -> {
            copying.interrupt();
            while (copying.isInterrupted() && copying.isAlive()) {
              Thread.onSpinWait();
            }
            interrupted.countDown();
            return true;
          });
      try {
        copying.start();
        interrupted.await();
      } finally {
        CodeInjectionForTesting.remove("RaftServerImpl.startComplete");
      }
      while (copying.isAlive()) {
        copying.interrupt();
      }
      assertThat(raft.state(TestCluster.SHARD)).isInstanceOf(ReplicaState.Absent.class);
      raft.copyShard(cluster.group(), () -> leader);
      assertThat(raft.state(TestCluster.SHARD)).isInstanceOf(ReplicaState.Open.class);
    }
  }

  private static void copyQuietly(TestCluster cluster, RaftNode raft, String leader) {
    try {
      raft.copyShard(cluster.group(), () -> leader);
    } catch (IOException | InterruptedException _) {
      // Ended on purpose.
    }
  }

  private static List<WeakReference<ShardStateMachine>> live(
      TestCluster cluster, List<RaftNode> nodes, String leader, int times) throws Exception {
    List<Callable<WeakReference<ShardStateMachine>>> lives = new ArrayList<>();
    for (RaftNode raft : nodes) {
      lives.add(() -> live(cluster, raft, leader));
    }
    List<WeakReference<ShardStateMachine>> machines = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < times; i++) {
        for (Future<WeakReference<ShardStateMachine>> life : threads.invokeAll(lives)) {
          machines.add(life.get());
        }
      }
    }
    return machines;
  }

  /// It is copied, opened again, fails, and is dropped.
  private static WeakReference<ShardStateMachine> live(
      TestCluster cluster, RaftNode raft, String leader) throws Exception {
    raft.copyShard(cluster.group(), () -> leader);
    Replica copied = Objects.requireNonNull(raft.replica(TestCluster.SHARD));
    copied.incarnation().hasNoVote();
    await()
        .atMost(TestCluster.TIMEOUT)
        .until(() ->
            raft.state(TestCluster.SHARD) instanceof ReplicaState.Open
                && raft.replica(TestCluster.SHARD) != copied);
    ShardStateMachine machine =
        Objects.requireNonNull(raft.replica(TestCluster.SHARD)).stateMachine();
    raft.storeFailed("shard-000", new IOException("on purpose"));
    raft.local(cluster.group()).drop();
    assertThat(raft.state(TestCluster.SHARD)).isInstanceOf(ReplicaState.Absent.class);
    return new WeakReference<>(machine);
  }
}
