package io.ringhold.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.fixtures.Seeds;
import io.ringhold.fixtures.Soak;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("smoke")
class LeaderKillIT {
  private static final int WRITERS = Soak.or(24, 64);
  private static final int OPERATIONS_EACH = 80;
  private static final byte[] COUNTER = "counter".getBytes(UTF_8);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void killingTheBusiestLeaderUnderLoadLosesNoAcknowledgedWriteAndDoublesNone() throws Exception {
    long seed = Seeds.next("LeaderKillIT");
    ProcessCluster cluster = clusters.three(Soak.or(4, 12));
    var log = new AcknowledgedWrites();
    try (var client = cluster.client();
        var writers = new CheckingWriters(client, log)) {
      writers.start(WRITERS, OPERATIONS_EACH, seed);
      awaitAcknowledged(log, 0.15);
      ServerProcess victim = cluster.busiestLeader(client);
      victim.kill();
      awaitAcknowledged(log, 0.45);
      victim.start();
      writers.join();
      cluster.awaitReady();
      System.out.printf(
          "LeaderKillIT: %s killed and started again; %d acknowledged, %d refused, %d unknown; longest pause %s%n",
          victim.name(), log.acknowledged(), log.refused(), log.unknown(), log.longestPause());
      var found = writers.everything();
      assertThat(log.contradictions(found)).isEmpty();
      var replicas = ReplicaComparison.of(cluster);
      assertThat(replicas.differences()).isEmpty();
      assertThat(replicas.entries()).isEqualTo(found.size());
    }
  }

  /// `EditsTest` has the negative control.
  @Test
  void eightClientsThatAddOneAThousandTimesReachExactlyEightThousand() throws Exception {
    ProcessCluster cluster = clusters.three(1);
    Set<Long> numbers = ConcurrentHashMap.newKeySet();
    try (var client = cluster.client();
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      FeatureLevel.awaitCommon(client);
      var counters =
          Stream.generate(() -> threads.submit(() -> count(cluster, numbers))).limit(8).toList();
      await().atMost(Duration.ofSeconds(60)).until(() -> numbers.size() >= 500);
      cluster.busiestLeader(client).kill();
      assertThat(numbers.size()).as("increments before the kill").isLessThan(8_000);
      for (var counter : counters) {
        counter.get();
      }

      assertThat(numbers).as("each increment got a number of its own").hasSize(8_000);
      assertThat(client.get("", COUNTER, ReadLevel.LINEARIZABLE).entry().orElseThrow().value())
          .asString(UTF_8)
          .isEqualTo("8000");
    }
  }

  private static void count(ProcessCluster cluster, Set<Long> numbers) {
    try (KvClient client = cluster.client()) {
      for (int i = 0; i < 1_000; i++) {
        numbers.add(client.increment("", COUNTER, 1).number());
      }
    }
  }

  private static void awaitAcknowledged(AcknowledgedWrites log, double share) {
    long goal = (long) (share * WRITERS * OPERATIONS_EACH);
    await().atMost(Duration.ofSeconds(60)).until(() -> log.acknowledged() >= goal);
  }
}
