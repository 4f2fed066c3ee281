package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.NodeLoad;
import io.ringhold.server.cluster.States;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the calls and file operations of a node's real loops, among 50 simulated nodes with 500
/// shards.
class LargeClusterTest {
  private static final ClusterState STATE =
      States.withQuota(States.even(50, 500), new KeyspaceSize(0, 1_000_000));
  private static final KeyspaceSize ONE_KEY = new KeyspaceSize(10, 1);

  @TempDir Path root;
  private final AtomicInteger fileOperations = new AtomicInteger();
  private final Nodes nodes = new Nodes();

  @Test
  void theReconcilerLooksForFourAbsentShardsInARoundAndInTimeForAll() throws Exception {
    try (var fixture = new NodeWithoutShards(root, countingFiles())) {
      ServingNode node = fixture.serving();
      node.view().offer(STATE);
      var reconciler =
          new NodeReconciler(
              node.self(),
              node.view(),
              node.meta(),
              node.raft(),
              ReplicaManifest.under(root),
              nodes,
              _ -> {});
      fileOperations.set(0);
      reconciler.round();
      // Only the engine's operations are seen here: two of those that each absent shard takes.
      assertThat(fileOperations.getAndSet(0)).isEqualTo(2 * 501);

      Path partialCopy = Files.createDirectories(root.resolve("transfers/shard-499/arrived"));
      for (int round = 0; round < 125; round++) {
        reconciler.round();
        assertThat(fileOperations.getAndSet(0)).isEqualTo(2 * 4);
      }
      assertThat(partialCopy).doesNotExist();
    }
  }

  @Test
  void aShardIsCheckedAtOnceWhenItIsNewOrConcernsTheNodeAndOnceMoreAfterwards() {
    var checks = new ShardCheckSchedule();
    assertThat(checks.next(500, _ -> false)).hasSize(501);
    assertThat(checks.next(501, shard -> shard == 300)).contains(300, 500);
    assertThat(checks.next(501, _ -> false)).contains(300).doesNotContain(500);
    assertThat(checks.next(501, _ -> false)).doesNotContain(300);
  }

  @Test
  void theRepairLoopMakesOneCallToEachNodeEvenIfSomeShardsHaveNoLeader() throws Exception {
    nodes.exceptions = Map.of("n7", new LeaderReport.Silent());
    repair();
    assertThat(nodes.calls).hasValue(50);
    assertThat(nodes.askedShards).isEmpty();
  }

  @Test
  void theRepairLoopAsksOnlyForShardsWithWrongVotersOrAnOlderLeader() throws Exception {
    nodes.exceptions = Map.of("n7", new LeaderReport.Unsupported());
    nodes.lacksAVoter = Set.of(123);
    repair();
    assertThat(nodes.askedShards)
        .isEqualTo(Sets.union(ledBy(States.member("n7", "")), Set.of(123)));
  }

  @Test
  void quotasTakeOneCallToEachNode() throws Exception {
    assertThat(counted(STATE)).isEqualTo(new KeyspaceSize(5_000, 500));
    assertThat(nodes.calls).hasValue(50);
  }

  @Test
  void quotasAreCountedShardByShardWhileOldNodesRun() throws Exception {
    assertThat(counted(STATE.withFeatureLevel(Feature.LARGE_DATA.level())))
        .isEqualTo(new KeyspaceSize(5_000, 500));
    assertThat(nodes.askedShards).hasSize(500);
  }

  @Test
  void aQuotaCountsEachShardOnceAndNoCountThatIsOutdated() {
    ClusterState two = States.even(3, 2);
    Arc arc = two.sharding().arcOf(1);
    Duration age = Duration.ofSeconds(1);
    var first = new ControlPlaneClient.Count(1, 0, two.sharding().arcOf(0), ONE_KEY, true, age);
    var missing = new KeyspaceQuotas.Sum(ONE_KEY, false);
    Map.of(
            first,
            missing,
            new ControlPlaneClient.Count(1, 1, Arc.ALL, ONE_KEY, true, age),
            missing,
            new ControlPlaneClient.Count(1, 2, arc, ONE_KEY, true, age),
            missing,
            new ControlPlaneClient.Count(1, 1, arc, ONE_KEY, true, age.plus(age)),
            missing,
            new ControlPlaneClient.Count(1, 1, arc, KeyspaceSize.NONE, false, age),
            missing,
            new ControlPlaneClient.Count(1, 1, arc, KeyspaceSize.NONE, true, age),
            new KeyspaceQuotas.Sum(ONE_KEY, true))
        .forEach((second, sum) ->
            assertThat(KeyspaceQuotas.Sum.of(two, List.of(first, second), age)).isEqualTo(sum));
  }

  @Test
  void aCountFromBeforeALongGapIsNotBelieved() throws Exception {
    var time = new ManualTime();
    try (var fixture = new NodeWithoutShards(root)) {
      var quotas = new KeyspaceQuotas(fixture.serving().meta(), nodes, time);
      quotas.check(STATE);
      time.pass(Duration.ofMinutes(11));
      nodes.age = Duration.ofMinutes(10);

      quotas.check(STATE);

      assertThat(quotas.lastSize(STATE.keyspaces().getFirst())).hasValue(KeyspaceSize.NONE);
    }
  }

  private void repair() throws Exception {
    try (var fixture = new NodeWithoutShards(root)) {
      mover(fixture).repair(STATE);
    }
  }

  private KeyspaceSize counted(ClusterState state) throws Exception {
    try (var fixture = new NodeWithoutShards(root)) {
      KeyspaceQuotas quotas = mover(fixture).quotas();
      quotas.check(state);
      return quotas.lastSize(state.keyspaces().getFirst()).orElseThrow();
    }
  }

  private ClusterController mover(NodeWithoutShards fixture) throws Exception {
    return new ClusterController(
        fixture.serving().meta(),
        STATE,
        nodes,
        () -> Instant.EPOCH,
        Timing.PRODUCTION,
        ClusterController.Seam.NONE);
  }

  private FileSystem countingFiles() {
    var disk = new DiskFileSystem();
    return (FileSystem)
        Proxy.newProxyInstance(
            FileSystem.class.getClassLoader(),
            new Class<?>[] {FileSystem.class},
            (_, method, arguments) -> {
              fileOperations.incrementAndGet();
              return method.invoke(disk, arguments);
            });
  }

  private static Set<Integer> ledBy(Member node) {
    return STATE.shardsOf(node.storeId()).stream()
        .filter(shard -> leads(node, shard))
        .collect(Collectors.toSet());
  }

  private static boolean leads(Member node, int shard) {
    return STATE.storesOf(shard).getFirst().equals(node.storeId());
  }

  private static final class ManualTime implements Time {
    private long nanos;

    @Override
    public long nanos() {
      return nanos;
    }

    @Override
    public void pass(Duration duration) {
      nanos += duration.toNanos();
    }
  }

  private static final class Nodes extends NodeReconcilerTest.Asked {
    final AtomicInteger calls = new AtomicInteger();
    final Set<Integer> askedShards = ConcurrentHashMap.newKeySet();
    Map<String, LeaderReport> exceptions = Map.of();
    Duration age = Duration.ZERO;
    Set<Integer> lacksAVoter = Set.of();

    private GroupReport confirmed(int shard) {
      List<String> voters =
          STATE.storesOf(shard).stream()
              .limit(lacksAVoter.contains(shard) ? 2 : 3)
              .map(store -> RaftIds.peerId(STATE, store))
              .toList();
      return new GroupReport.Confirmed(
          voters, false, voters, OptionalLong.of(1), OptionalLong.empty());
    }

    @Override
    public GroupReport group(Member at, int shard) {
      calls.incrementAndGet();
      askedShards.add(shard);
      return leads(at, shard) ? confirmed(shard) : new GroupReport.Unconfirmed("it follows");
    }

    @Override
    public LeaderReport groups(Member at) {
      calls.incrementAndGet();
      var groups = ledBy(at).stream().collect(Collectors.toMap(shard -> shard, this::confirmed));
      return exceptions.getOrDefault(
          at.name(), new LeaderReport.Answered(groups, new NodeLoad(0, 2, 0, Map.of())));
    }

    @Override
    public List<ControlPlaneClient.Count> counts(Member at, List<Integer> keyspaceIds) {
      calls.incrementAndGet();
      return ledBy(at).stream()
          .filter(shard -> shard != ClusterState.META)
          .map(shard ->
              new ControlPlaneClient.Count(
                  1, shard, STATE.sharding().arcOf(shard), ONE_KEY, true, age))
          .toList();
    }

    @Override
    public Optional<KeyspaceSize> count(Member at, int shard, Arc arc, int keyspaceId) {
      calls.incrementAndGet();
      return Optional.of(ONE_KEY);
    }
  }
}
