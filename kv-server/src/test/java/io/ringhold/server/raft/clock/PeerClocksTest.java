package io.ringhold.server.raft.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.TestCluster;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.TxnId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PeerClocksTest {
  private static final long NOW_MS = Duration.ofDays(20_000).toMillis();
  private static final Instant NOW = Instant.ofEpochMilli(NOW_MS);
  private static final long SLACK_MS = Duration.ofMinutes(5).toMillis();

  /// While a replica is being replaced its shard may have two voters. If one's clock is days
  /// behind, values would be seen for days after their time.
  @Test
  void theClocksOfNeighboursCountWhenThereAreTwoVoters() {
    var others = Map.of("wrong", NOW_MS - Duration.ofDays(3).toMillis(), "right", NOW_MS);
    try (var clocks =
        new PeerClocks(
            new Clocks(others), () -> NOW, TestCluster.TIMING, others::keySet, _ -> {})) {
      clocks.start();
      await()
          .atMost(TestCluster.TIMEOUT)
          .untilAsserted(() ->
              assertThat(clocks.time(List.of("wrong"), 0).earliestMs())
                  .isBetween(NOW_MS - SLACK_MS, NOW_MS + SLACK_MS));
    }
  }

  @Test
  void ofTwoClocksTheEarlierOneCounts() {
    var others = Map.of("wrong", NOW_MS - Duration.ofDays(3).toMillis());
    try (var clocks =
        new PeerClocks(new Clocks(others), () -> NOW, TestCluster.TIMING, Set::of, _ -> {})) {
      clocks.ask(others.keySet(), _ -> {}).join();
      assertThat(clocks.time(others.keySet(), 0).earliestMs()).isLessThan(NOW_MS - SLACK_MS);
    }
  }

  /// Never more than one clock is wrong, but this node has heard two say the same wrong time.
  @Test
  void theWrongClockOfASilentNodeIsForgotten() {
    long wrongMs = NOW_MS + Duration.ofDays(3).toMillis();
    var others = new ConcurrentHashMap<>(Map.of("first", wrongMs, "second", NOW_MS));
    Set<String> both = Set.copyOf(others.keySet());
    var answers = new AtomicInteger();
    try (var clocks =
        new PeerClocks(
            new Clocks(others),
            () -> NOW,
            TestCluster.TIMING,
            () -> both,
            _ -> answers.incrementAndGet())) {
      clocks.ask(both, _ -> {}).join();
      others.remove("first");
      clocks.start();
      await().atMost(TestCluster.TIMEOUT).until(() -> answers.get() > 1);
      others.put("second", wrongMs);
      await()
          .atMost(TestCluster.TIMEOUT)
          .until(() -> clocks.time(both, 0).latestMs() > NOW_MS + SLACK_MS);
      assertThat(clocks.time(both, 0).earliestMs()).isLessThan(NOW_MS + SLACK_MS);
    }
  }

  /// Never more than one clock is wrong, but the last readings of two are.
  @Test
  void aClockThatGoesWrongJustAfterAnotherWasCorrectedDoesNotMoveTheTime() {
    long wrongMs = NOW_MS + Duration.ofDays(3).toMillis();
    var others = new ConcurrentHashMap<>(Map.of("first", wrongMs, "second", NOW_MS));
    Set<String> both = Set.copyOf(others.keySet());
    try (var clocks =
        new PeerClocks(new Clocks(others), () -> NOW, TestCluster.TIMING, () -> both, _ -> {})) {
      clocks.poll();
      others.remove("first");
      others.put("second", wrongMs);
      clocks.ask(both, _ -> {}).join();
      for (int polls = 0; polls < 3; polls++) {
        MedianTime time = clocks.time(both, 0);
        assertThat(time.earliestMs()).isLessThan(NOW_MS + SLACK_MS);
        assertThat(time.latestMs()).as("the median").isGreaterThan(NOW_MS + SLACK_MS);
        clocks.poll();
      }
      others.put("first", NOW_MS);
      clocks.poll();
      assertThat(clocks.time(both, 0).latestMs()).isLessThan(NOW_MS + SLACK_MS);
    }
  }

  /// The only voter of a shard has just started, and has not looked at its neighbours yet.
  @Test
  void aLeaderWithFewVotersAsksItsNeighbours() throws InterruptedException {
    var others = Map.of("first", NOW_MS, "second", NOW_MS);
    InstantSource wrong = () -> NOW.plus(Duration.ofDays(3));
    try (var clocks =
        new PeerClocks(new Clocks(others), wrong, TestCluster.TIMING, others::keySet, _ -> {})) {
      LeaderClock clock = leaderClock(clocks);
      var claim = new LeadershipStatus.Claim(1, 0, List.of(Set.of("self")));
      assertThat(clock.await(claim, Deadline.in(TestCluster.TIMEOUT))).isTrue();
      assertThat(clock.stamp(List.of()).timestampMs()).isLessThan(NOW_MS + SLACK_MS);
    }
  }

  @Test
  void aStartingLeaderWhoseClockIsBehindWaitsUntilTheMedianIsConfirmed()
      throws InterruptedException {
    var others = Map.of("first", NOW_MS, "second", NOW_MS);
    InstantSource wrong = () -> NOW.minus(Duration.ofDays(3));
    try (var clocks =
        new PeerClocks(new Clocks(others), wrong, TestCluster.TIMING, others::keySet, _ -> {})) {
      LeaderClock clock = leaderClock(clocks);
      var claim = new LeadershipStatus.Claim(1, 0, List.of(Set.of("self", "first", "second")));

      for (int polls = 0; polls < 2; polls++) {
        assertThat(clock.await(claim, Deadline.in(Duration.ZERO))).isFalse();
        clocks.poll();
      }

      assertThat(clock.await(claim, Deadline.in(Duration.ZERO))).isTrue();
      assertThat(clock.stamp(List.of()).timestampMs()).isGreaterThan(NOW_MS - SLACK_MS);
    }
  }

  @Test
  void aStartingLeaderThatHearsTwoDifferentClocksDoesNotWait() throws InterruptedException {
    var others = Map.of("wrong", NOW_MS - Duration.ofDays(3).toMillis());
    try (var clocks =
        new PeerClocks(
            new Clocks(others), () -> NOW, TestCluster.TIMING, others::keySet, _ -> {})) {
      LeaderClock clock = leaderClock(clocks);
      var claim = new LeadershipStatus.Claim(1, 0, List.of(Set.of("self", "wrong", "silent")));

      assertThat(clock.await(claim, Deadline.in(Duration.ZERO))).isTrue();
      assertThat(clock.now().doubtMs()).isPositive();
    }
  }

  @Test
  void idempotencyKeysAreLoggedOnlyOnceAllNodesCanReadThem() {
    Bytes id = Bytes.wrap(new byte[RequestIdentity.CLIENT_ID_BYTES]);
    var keyed = new RequestIdentity(id, 1, 1, NOW_MS, new RequestIdentity.Key(id, false));
    var plain = new RequestIdentity(id, 1, 1, NOW_MS);
    try (var clocks =
        new PeerClocks(new Clocks(Map.of()), () -> NOW, TestCluster.TIMING, Set::of, _ -> {})) {
      var stopwatch = new EntryStopwatch(() -> 0, () -> 0);
      var older = new LeaderClock("self", clocks, () -> 0, stopwatch, one -> one.isOnAt(12));

      assertThat(older.stamp(writesOf(keyed)).commands()).isEqualTo(writesOf(plain));
      assertThat(leaderClock(clocks).stamp(writesOf(keyed)).commands()).isEqualTo(writesOf(keyed));
    }
  }

  private static List<Command> writesOf(RequestIdentity identity) {
    var write = new Command.Write(identity, List.of());
    return List.of(write, new Command.Queued(new TxnId(0, Bytes.EMPTY, 0), write));
  }

  private static LeaderClock leaderClock(PeerClocks clocks) {
    return new LeaderClock(
        "self", clocks, () -> 0, new EntryStopwatch(() -> 0, () -> 0), _ -> true);
  }

  /// Clocks that stand still.
  private record Clocks(Map<String, Long> millis) implements RaftPeerClient {
    @Override
    public CompletableFuture<OptionalLong> clock(String peerId) {
      return millis.get(peerId) instanceof Long ms
          ? CompletableFuture.completedFuture(OptionalLong.of(ms))
          : CompletableFuture.failedFuture(new IOException("down"));
    }

    @Override
    public CompletableFuture<long[]> terms(String peerId, int[] shards) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> readIndex(String leaderId, int shard) {
      throw new UnsupportedOperationException();
    }
  }
}
