package io.ringhold.bench;

import io.ringhold.client.Answer;
import io.ringhold.client.ClusterState;
import io.ringhold.client.KvException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Carries out one scenario of the part `large`, on a cluster of three nodes whose writers run.
final class LargeTrial {
  private static final String LIMITED_RATE = "16MiB";

  /// The lowest expected put rate in the scenario `entries`, from which its timeout follows.
  private static final int ENTRIES_PER_SECOND_MIN = 100;

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final LargeOptions options;
  private final RingholdCluster cluster;
  private final ClusterMonitor monitor;
  private long shardBytes;
  private long writesUntilEnd;
  private long writesInRecoveries;
  private long nanosInRecoveries;
  private long longestRecoveryNanos;

  /// @param monitor must be new, because all that it has counted goes into the result
  LargeTrial(LargeOptions options, RingholdCluster cluster, ClusterMonitor monitor) {
    this.options = options;
    this.cluster = cluster;
    this.monitor = monitor;
  }

  /// @param rateBefore acknowledged puts a second before the scenario
  /// @param recordBytes the size of a put's key and value
  LargeResult run(LargeScenario scenario, double rateBefore, int recordBytes)
      throws InterruptedException {
    Optional<String> failure = Optional.empty();
    try {
      step(scenario).run();
      // A request that the scenario has made hang fails only at its deadline.
      monitor.sleep(options.baseline());
    } catch (IOException | KvException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    LargeResult.Nodes nodes = monitor.nodes();
    ClusterMonitor.Writes writes = monitor.writes();
    return new LargeResult(
        scenario,
        failure.or(monitor::failure),
        options.absence(),
        Duration.ofNanos(longestRecoveryNanos),
        shardBytes,
        nodes,
        new LargeResult.Writers(
            rateBefore,
            writesInRecoveries * 1e9 / Math.max(1, nanosInRecoveries),
            writesUntilEnd * recordBytes,
            writes.longestPause(),
            writes.failed()));
  }

  private Step step(LargeScenario scenario) {
    return switch (scenario) {
      case ABSENCE -> this::absence;
      case ROLL -> this::roll;
      case REBUILD -> this::rebuild;
      case REBUILD_LIMITED -> () -> limited(this::rebuild);
      case GROW -> this::grow;
      case GROW_LIMITED -> () -> limited(this::grow);
      case ENTRIES -> this::entries;
    };
  }

  private void absence() throws IOException, InterruptedException {
    int follower = follower();
    monitor.compareDisk(follower);
    restart(follower, () -> monitor.sleep(options.absence()));
  }

  private void roll() throws IOException, InterruptedException {
    for (int node = 0; node < cluster.size(); node++) {
      restart(node, () -> monitor.sleep(options.rollAbsence()));
    }
  }

  /// Restarts a follower after it has missed a set number of log entries, and measures the heaps.
  private void entries() throws IOException, InterruptedException {
    restart(
        follower(),
        () -> {
          long goal = monitor.writes().succeeded() + options.entries;
          monitor.await(
              options.entries + " puts",
              options.giveUp().plusSeconds(options.entries / ENTRIES_PER_SECOND_MIN),
              () -> monitor.writes().succeeded() >= goal);
          monitor.measureHeaps();
        });
    monitor.measureHeaps();
  }

  private void restart(int node, Step whileAway) throws IOException, InterruptedException {
    monitor.expectStop(node);
    cluster.stop(node);
    whileAway.run();
    recover(() -> start(node), () -> true);
  }

  private void rebuild() throws IOException, InterruptedException {
    int follower = follower();
    shardBytes = tableBytes(follower);
    monitor.expectStop(follower);
    cluster.wipe(follower);
    recover(
        () -> {
          start(follower);
          cluster.administer("node", "replace", ClusterFiles.nodeName(follower));
        },
        () -> true);
  }

  private void grow() throws IOException, InterruptedException {
    // Each of the three nodes holds all data.
    long allShards = tableBytes(follower());
    cluster.beginToGrow();
    List<Integer> added = IntStream.range(RingholdCluster.NODES, cluster.size()).boxed().toList();
    added.forEach(monitor::expectRunning);
    List<String> names = added.stream().map(ClusterFiles::nodeName).toList();
    // Half of all replicas should move. The real number is known only at the end.
    shardBytes = allShards * RingholdCluster.NODES / 2;
    recover(
        () -> {},
        () ->
            cluster.admin().cluster() instanceof Answer.Known<ClusterState>(var state)
                && holders(state).containsAll(names));
    ClusterState state = cluster.admin().cluster().known();
    long moved = holders(state).stream().filter(names::contains).count();
    shardBytes = allShards * moved / state.shards().size();
  }

  private static List<String> holders(ClusterState state) {
    return state.shards().stream().flatMap(shard -> shard.nodes().stream()).toList();
  }

  /// Runs a step with replica copies limited to 16 MiB/s. If the step throws, the limit stays.
  private void limited(Step step) throws IOException, InterruptedException {
    long usual = cluster.admin().cluster().known().bytesPerSecond();
    cluster.administer("move", "limit", "--rate", LIMITED_RATE);
    step.run();
    cluster.administer("move", "limit", "--rate", Long.toString(usual));
  }

  private void start(int node) throws IOException, InterruptedException {
    cluster.startLagging(node);
    monitor.expectRunning(node);
  }

  /// Runs `begin`, and waits until `condition` holds and the cluster is healthy with no replica
  /// moving. The time for both, and the puts acknowledged in it, go into the recovery figures.
  private void recover(Step begin, BooleanSupplier condition)
      throws IOException, InterruptedException {
    ClusterMonitor.Writes first = monitor.writes();
    try {
      begin.run();
      monitor.await(
          "a whole cluster without moves",
          options.giveUp(),
          () -> condition.getAsBoolean() && cluster.isWholeAndSettled());
    } finally {
      ClusterMonitor.Writes last = monitor.writes();
      long nanos = last.atNanos() - first.atNanos();
      nanosInRecoveries += nanos;
      longestRecoveryNanos = Math.max(longestRecoveryNanos, nanos);
      writesInRecoveries += last.succeeded() - first.succeeded();
      writesUntilEnd = last.succeeded();
    }
  }

  private int follower() throws IOException, InterruptedException {
    int last = RingholdCluster.NODES - 1;
    return cluster.awaitWhole() == last ? last - 1 : last;
  }

  private long tableBytes(int node) throws IOException {
    return cluster.metrics(node).sum("ringhold_shard_tables_bytes");
  }
}
