package io.ringhold.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A client that reads one shard of the leader `a` and the followers `b` and `c`, in a time of its
/// own.
class ReplicaSelectorTest {
  private static final List<String> REPLICAS = List.of("a", "b", "c");
  private static final int READS = 20_000;

  private final Random random = new Random(7);
  private final ReplicaSelector speeds = new ReplicaSelector(() -> random);
  private long now;

  private interface Node {
    /// How long it takes to answer, by the part of the last reads that it got.
    double micros(double share);
  }

  /// Which part of the reads each node gets, once the client knows them.
  private double[] shares(Node... nodes) {
    var lately = new double[nodes.length];
    var shares = new double[nodes.length];
    for (int i = 0; i < 2 * READS; i++) {
      var replica = speeds.choose(0, REPLICAS, now);
      int node = REPLICAS.indexOf(replica.address());
      for (int j = 0; j < nodes.length; j++) {
        lately[j] = 0.99 * lately[j] + (j == node ? 0.01 : 0);
      }
      now += TimeUnit.MICROSECONDS.toNanos(200);
      replica.took((long) (1_000 * nodes[node].micros(lately[node])), now);
      shares[node] += i < READS ? 0 : 1.0 / READS;
    }
    return shares;
  }

  @Test
  void aLeaderThatIsQuickestGetsNearlyAll() {
    var shares = shares(any -> 300, any -> 500, any -> 500);
    assertThat(shares[0]).isGreaterThan(0.95);
    assertThat(shares[1]).as("it is tried").isPositive();
  }

  @Test
  void followersThatAreOnlyAsQuickGetNearlyNone() {
    assertThat(shares(any -> 500, any -> 500, any -> 500)[0]).isGreaterThan(0.95);
  }

  @Test
  void readsAreSpreadWhenTheLeaderIsTheLimit() {
    Node follower = share -> 500 + 1_000 * share;
    var shares = shares(share -> 300 + 3_000 * share, follower, follower);
    assertThat(shares[0]).isBetween(0.1, 0.4);
    assertThat(shares[1]).isGreaterThan(0.2);
    assertThat(shares[2]).isGreaterThan(0.2);
  }

  @Test
  void aLeaderThatRecoversGetsItsReadsBack() {
    assertThat(shares(any -> 5_000, any -> 500, any -> 500)[0]).isLessThan(0.05);
    assertThat(shares(any -> 300, any -> 500, any -> 500)[0]).isGreaterThan(0.95);
  }

  @Test
  void oneSlowAnswerAfterAnIdleTimeSendsNoReadsToFollowers() {
    shares(any -> 300, any -> 500, any -> 500);
    now += TimeUnit.SECONDS.toNanos(5);
    speeds.choose(0, List.of("a"), now).took(TimeUnit.MILLISECONDS.toNanos(5), now);
    assertThat(IntStream.range(0, 100).mapToObj(any -> speeds.choose(0, REPLICAS, now).address()))
        .filteredOn("a"::equals)
        .hasSizeGreaterThan(95);
  }

  @Test
  void aFollowerThatIsGoneIsTriedByFewReads() {
    assertThat(shares(any -> 300, any -> 500_000, any -> 500)[1]).isLessThan(0.001);
  }

  @Test
  void oneReadAtATimeTriesAFollower() {
    speeds.choose(0, REPLICAS, now).took(1, now);
    assertThat(
            IntStream.range(0, READS)
                .mapToObj(any -> speeds.choose(0, REPLICAS, now).address())
                .filter(address -> !address.equals("a")))
        .as("none of them has been answered")
        .containsExactlyInAnyOrder("b", "c");
  }
}
