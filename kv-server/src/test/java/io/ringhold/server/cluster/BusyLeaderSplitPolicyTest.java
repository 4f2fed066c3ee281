package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BusyLeaderSplitPolicyTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final BusyLeaderSplitPolicy rule = new BusyLeaderSplitPolicy();
  private final LoadMinute.Sampler sampler = new LoadMinute.Sampler(MINUTE);
  private final Map<String, Long> busyNanos = new HashMap<>();
  private ClusterState state = States.even(6, 2);
  private long minute;
  private int leaderPercent = 90;
  private int followerPercent = 40;
  private long writesPerSecond = 10_000;
  private long writesPerEntry = 100;
  private long readsPerSecond;
  private boolean oneKey;
  private boolean fit = true;

  @Test
  void aShardIsSplitAfterTenBusyMinutesInARowAndAnotherNodeLeadsOneHalf() {
    assertThat(shardsAfter(10)).isEqualTo(2);
    leaderPercent = 60;
    assertThat(shardsAfter(1)).isEqualTo(2);
    leaderPercent = 90;
    assertThat(shardsAfter(9)).isEqualTo(2);
    assertThat(shardsAfter(1)).isEqualTo(3);
    assertThat(state.placement()).map(List::getFirst).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"4, 2", "5, 2", "6, 2", "7, 3", "9, 3", "12, 4"})
  void splittingEndsWhenEveryNodeLeads(int nodes, int shards) {
    state = States.even(nodes, shards);
    assertThat(shardsAfter(100)).as("%s", state.placement()).isEqualTo(nodes);
    assertThat(state.placement()).map(List::getFirst).doesNotHaveDuplicates();
  }

  @Test
  void manyReadsCountLikeFullEntries() {
    writesPerSecond = 0;
    readsPerSecond = 20_000;
    assertThat(shardsAfter(11)).isEqualTo(3);
  }

  @Test
  void aGapInTheReportsStartsTheTenMinutesAgain() {
    assertThat(shardsAfter(10)).isEqualTo(2);
    minute += 2;
    leaderPercent = 300;
    assertThat(shardsAfter(10)).isEqualTo(2);
  }

  @Test
  void aSplitThatWouldNotHelpIsNotMade() {
    Map.<String, Consumer<BusyLeaderSplitPolicyTest>>of(
            "one hot key", test -> test.oneKey = true,
            "thin entries", test -> test.writesPerEntry = 20,
            "busy with something else", test -> test.writesPerSecond = 100,
            "busy followers", test -> test.followerPercent = 80,
            "a replica is away", test -> test.fit = false,
            "three nodes", test -> test.state = States.even(3, 2),
            "paused", test -> test.state = test.state.withMoves(MoveQueue.NONE.withPaused(true)))
        .forEach((why, change) -> {
          var test = new BusyLeaderSplitPolicyTest();
          change.accept(test);
          assertThat(test.shardsAfter(30)).as(why).isEqualTo(2);
        });
  }

  private int shardsAfter(int minutes) {
    for (int i = 0; i < minutes; i++) {
      minute++;
      var loads =
          state.members().stream()
              .map(Member::storeId)
              .collect(Collectors.toMap(store -> store, this::load));
      rule.observe(state, sampler.add(loads, minute * MINUTE.toNanos()).orElseThrow());
      rule.split(state, _ -> fit)
          .ifPresent(next -> state = Objects.requireNonNull(next.split()).done(next, 0));
    }
    return state.shards();
  }

  private NodeLoad load(String store) {
    Map<Integer, NodeLoad.Shard> led = new HashMap<>();
    long writes = minute * 60 * writesPerSecond;
    for (int shard = 0; shard < state.shards(); shard++) {
      if (state.storesOf(shard).getFirst().equals(store)) {
        var border =
            oneKey
                ? OptionalLong.empty()
                : OptionalLong.of(state.sharding().arcOf(shard).behind(1, 2));
        led.put(shard, new NodeLoad.Shard(writes / writesPerEntry, writes, readsPerSecond, border));
      }
    }
    long used = MINUTE.toNanos() * (led.isEmpty() ? followerPercent : leaderPercent) / 100;
    return new NodeLoad(busyNanos.merge(store, used, Long::sum), 2, 0, led);
  }
}
