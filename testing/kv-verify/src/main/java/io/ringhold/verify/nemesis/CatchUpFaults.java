package io.ringhold.verify.nemesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.client.ClusterMap;
import io.ringhold.client.Condition;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.verify.ProcessCluster;
import io.ringhold.verify.ServerProcess;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.workload.OperationRecorder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Faults that make it hard for a follower to catch up: it receives more slowly than its shard is
/// written, or its disk has no room for a copy. The workloads write too little for either, so these
/// faults write large values into a keyspace of their own.
record CatchUpFaults(
    ProcessCluster cluster,
    KvClient client,
    RetryingAdmin admin,
    VictimPicker victims,
    FaultLog log,
    Consumer<Operation> history) {
  private static final String KEYSPACE = "catch-up";
  private static final int VALUE_BYTES = 1_000_000;

  /// The first writer's client id in the history. The further ids count down, and stay between
  /// those of [SessionFaults] and [OverloadFaults].
  private static final int FIRST_PROCESS = -50;

  /// The slow follower's bandwidth. Below about 2 MB/s its leader would not throttle writes for it.
  private static final int SLOW_KILOBITS_PER_SECOND = 40_000;

  /// The writes that the slow follower misses while frozen: few enough to stay in the Raft log.
  private static final int BACKLOG_WRITES = 32;

  /// How many writes each round sends concurrently, so that the rate holds on a busy cluster.
  private static final int WRITES_PER_ROUND = 8;

  /// The least duration of a round of writes: at most 8 MB/s, above the slow follower's 5 MB/s.
  private static final Duration ROUND = Duration.ofSeconds(1);

  private static final Duration WRITING_MAX = Duration.ofSeconds(25);

  /// The number of 1 MB values stored in the shard. The follower's disk is filled until a quarter
  /// of that is free, so a new copy of the shard fits only after its stale replica is deleted.
  private static final int STORED_VALUES = 16;

  /// How many writes the frozen follower misses: more than the Raft log keeps, so it needs a copy.
  private static final int MISSED_WRITES = 96;

  private static final Duration TRUNCATION_MAX = Duration.ofSeconds(70);

  /// How long the disk stays full after the node resumes. That covers the check, which a node makes
  /// every 10 s, whether to delete a stale replica.
  private static final Duration FULL_FOR = Duration.ofSeconds(20);

  Fault slowFollower(NetworkNamespaces network) {
    return fault(
        FaultKind.LAG,
        "slow follower",
        (node, tag, random) -> {
          try {
            node.freeze();
            write(tag, 1, BACKLOG_WRITES, random);
            network.slowIncoming(node, SLOW_KILOBITS_PER_SECOND);
            node.thaw();
            write(tag, 1, Integer.MAX_VALUE, random);
          } finally {
            node.thaw();
            network.unthrottleIncoming(node);
          }
        });
  }

  Fault copyWithoutRoom(PowerCutDisks disks) {
    return fault(
        FaultKind.FULL,
        "copy without room",
        (node, tag, random) -> {
          write(tag, STORED_VALUES, 2 * STORED_VALUES, random);
          try {
            node.freeze();
            disks.fill(node, (long) STORED_VALUES * VALUE_BYTES / 4);
            write(tag, 1, MISSED_WRITES, random);
            awaitTruncation(node, tag, random);
            node.thaw();
            Thread.sleep(FULL_FOR);
          } finally {
            node.thaw();
            disks.unfill(node);
          }
        });
  }

  /// Keeps writing, for up to 70 s, until the other nodes have deleted the log entries that the
  /// frozen node lacks. They keep those for a minute if that node was catching up when it froze.
  private void awaitTruncation(ServerProcess frozen, String tag, Random random)
      throws InterruptedException {
    long endNanos = System.nanoTime() + TRUNCATION_MAX.toNanos();
    while (System.nanoTime() - endNanos < 0
        && cluster.nodes().stream().anyMatch(node -> node != frozen && hasLongLog(node))) {
      write(tag, 1, 1, random);
    }
  }

  private boolean hasLongLog(ServerProcess node) {
    try {
      return admin.status(node).replicas().stream()
          .anyMatch(replica -> replica.logBytes() > (long) BACKLOG_WRITES * VALUE_BYTES);
    } catch (KvException _) {
      return true;
    }
  }

  private interface Injection {
    /// Harms `node`, and writes keys with the hash tag `tag`, whose shard has `node` as a follower.
    void run(ServerProcess node, String tag, Random random)
        throws IOException, InterruptedException;
  }

  private Fault fault(FaultKind kind, String name, Injection injection) {
    return new Fault(
        kind,
        name,
        1,
        (fault, random) -> {
          createKeyspace();
          try (var victim = admin.pick(() -> victims.any(random))) {
            ServerProcess node = victim.node();
            admin.untilAll(node.name() + " to be ready", List.of(node), ServerProcess::isReady);
            if (tagFollowedBy(node).orElse(null) instanceof String tag) {
              try (var _ = log.begin(fault, node.name(), Outage.of(node))) {
                injection.run(node, tag, random);
                admin.awaitWhole(node);
                admin.untilAll(node.name() + " to catch up", List.of(node), ServerProcess::isReady);
              }
            }
          }
        });
  }

  private void createKeyspace() throws InterruptedException {
    admin.change(
        "the creation of keyspace " + KEYSPACE,
        epoch ->
            admin.state().keyspaces().stream().anyMatch(known -> known.name().equals(KEYSPACE))
                ? epoch
                : admin.forChanges().createKeyspace(KEYSPACE, Keyspace.Limits.UNCHANGED, epoch));
  }

  private Optional<String> tagFollowedBy(ServerProcess node) {
    try {
      ClusterMap map = client.clusterMap();
      return IntStream.range(0, 100)
          .mapToObj(number -> "{" + number + "}")
          .filter(tag ->
              map.shards().get(map.shardOf(tag.getBytes(UTF_8))) instanceof ClusterMap.Shard shard
                  && shard.replicas().contains(node.name())
                  && !node.name().equals(shard.leader()))
          .findFirst();
    } catch (KvException _) {
      return Optional.empty(); // No node answers now, and the fault is drawn again.
    }
  }

  /// Puts 1 MB values to `keys` keys in turn, until `writes` puts have succeeded or 25 s are over.
  private void write(String tag, int keys, int writes, Random random) throws InterruptedException {
    var succeeded = new AtomicInteger();
    long endNanos = System.nanoTime() + WRITING_MAX.toNanos();
    for (int sent = 0; succeeded.get() < writes && System.nanoTime() - endNanos < 0; ) {
      try (var round = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < WRITES_PER_ROUND; i++) {
          var recorder = new OperationRecorder(FIRST_PROCESS - i, history);
          byte[] key = (tag + sent++ % keys).getBytes(UTF_8);
          byte[] value = new byte[VALUE_BYTES];
          random.nextBytes(value);
          round.execute(() -> {
            Outcome outcome = recorder.record(null, new Action.Filler(1), () -> put(key, value));
            succeeded.addAndGet(outcome instanceof Outcome.Ok ? 1 : 0);
          });
        }
        Thread.sleep(ROUND);
      }
    }
  }

  private Outcome put(byte[] key, byte[] value) {
    var written = client.put(KEYSPACE, key, value, Condition.NONE);
    List<Long> firstAndLast = List.of(written.version(), written.version());
    return new Outcome.Ok(written.receipt(), firstAndLast, List.of());
  }
}
