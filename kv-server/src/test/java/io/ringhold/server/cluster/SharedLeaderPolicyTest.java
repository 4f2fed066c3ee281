package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SharedLeaderPolicyTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final SharedLeaderPolicy policy = new SharedLeaderPolicy();
  private final LoadMinute.Sampler sampler = new LoadMinute.Sampler(MINUTE);
  private final Map<String, Long> busyNanos = new HashMap<>();
  private final Map<String, Long> diskWaitNanos = new HashMap<>();
  private final List<Long> changedInMinutes = new ArrayList<>();
  private ClusterState state = States.even(3, 12);
  private long minute;
  private long writesPerSecond = 100;
  private long readsPerSecond;
  private int processors = 2;

  /// The mean number of reads that wait for a disk, in the whole cluster.
  private double diskReads;

  private Set<String> silent = Set.of();

  /// The processor time of a node that leads all shards, and of one that leads none.
  private double leaderShare = 0.5;

  private double followerShare = 0.25;

  @Test
  void shardsOnTheSameNodesGetOneLeaderAfterAMinuteOfLoadAndKeepIt() {
    ClusterState before = state;

    assertThat(leadersAfter(1)).hasSize(3);
    assertThat(leadersAfter(1)).hasSize(1);
    assertThat(state.epoch()).isEqualTo(before.epoch() + 1);
    assertThat(state.placement().stream().map(Set::copyOf))
        .containsExactlyElementsOf(before.placement().stream().map(Set::copyOf).toList());

    writesPerSecond = 0;
    assertThat(leadersAfter(100)).hasSize(1);
    assertThat(state.epoch()).as("raised once more for clients").isEqualTo(before.epoch() + 2);
  }

  @Test
  void slowNodesGetOneLeaderAtALowRate() {
    writesPerSecond = 25;
    assertThat(leadersAfter(2)).hasSize(1);
  }

  @Test
  void readsCountAsLoadToo() {
    writesPerSecond = 0;
    readsPerSecond = 100;
    assertThat(leadersAfter(2)).hasSize(1);
  }

  @Test
  void leadersStaySpreadWhereOneWouldNotHelp() {
    Map.<String, Consumer<SharedLeaderPolicyTest>>of(
            "few requests", test -> test.writesPerSecond = 20,
            "nearly idle nodes",
                test -> {
                  test.leaderShare = 0.15;
                  test.followerShare = 0.06;
                },
            "busy nodes", test -> test.leaderShare = 0.75,
            "several busy processors of many", test -> test.processors = 32,
            "reads wait for the disks", test -> test.diskReads = 0.4,
            "older builds", test -> test.processors = 0,
            "a node does not report", test -> test.silent = Set.of(States.disk("n1")),
            "a move is open", test -> test.state = States.withMove(test.state, "n0", "n0"),
            "paused", test -> test.state = test.state.withMoves(MoveQueue.NONE.withPaused(true)))
        .forEach((why, change) -> {
          var test = new SharedLeaderPolicyTest();
          change.accept(test);
          assertThat(test.leadersAfter(30)).as(why).hasSize(3);
        });
  }

  @Test
  void aLeaderThatLacksProcessorTimeSpreadsTheShardsEvenlyWhileTheLoadLasts() {
    assertThat(leadersAfter(2)).hasSize(1);
    leaderShare = 0.72;
    followerShare = 0.36;

    assertThat(leadersAfter(1).values()).containsExactly(4L, 4L, 4L);
    assertThat(leadersAfter(3_000)).hasSize(3);
    assertThat(changedInMinutes).hasSize(2);
  }

  @Test
  void anOverloadedLeaderIsRelievedWhateverElseIsGoingOn() {
    Map.<String, Consumer<SharedLeaderPolicyTest>>of(
            "it waits for its disk",
            test -> {
              test.leaderShare = 0.1;
              test.diskReads = 2;
            },
            "it uses three of many processors",
            test -> {
              test.leaderShare = 0.1;
              test.processors = 32;
            },
            "a follower is down",
            test -> test.silent = Set.of(test.state.storesOf(0).getLast()),
            "paused",
            test -> test.state = test.state.withMoves(MoveQueue.NONE.withPaused(true)),
            "a split has given one shard another leader",
            test -> {
              ClusterState splitting = Split.half(test.state, 0);
              test.state = Objects.requireNonNull(splitting.split()).done(splitting, 0);
            })
        .forEach((why, change) -> {
          var test = new SharedLeaderPolicyTest();
          assertThat(test.leadersAfter(2)).hasSize(1);
          test.leaderShare = 0.9;
          change.accept(test);
          assertThat(test.leadersAfter(1).values())
              .as(why)
              .allMatch(shards -> shards >= 4)
              .hasSize(3);
        });
  }

  @Test
  void aLoadThatOnlySeemsToFitOneLeaderIsTriedThereEverMoreRarely() {
    leaderShare = 0.9;
    followerShare = 0.05;

    leadersAfter(300);

    assertThat(changedInMinutes).containsExactly(2L, 3L, 33L, 34L, 94L, 95L, 215L, 216L);
  }

  @Test
  void onlyNodesThatHoldNoOtherShardsGetOneLeader() {
    writesPerSecond = 1_000;
    state =
        States.of(
            2,
            List.of("a", "b", "c", "d", "e"),
            List.of(
                List.of("a", "b"),
                List.of("b", "a"),
                List.of("c", "d"),
                List.of("d", "c"),
                List.of("e", "d")));
    assertThat(leadersAfter(5).keySet())
        .containsExactlyInAnyOrder("disk-a", "disk-c", "disk-d", "disk-e");
  }

  /// Returns the number of shards of each preferred leader.
  private Map<String, Long> leadersAfter(int minutes) {
    for (int i = 0; i < minutes; i++) {
      minute++;
      Map<String, NodeLoad> loads =
          state.members().stream()
              .map(Member::storeId)
              .filter(store -> !silent.contains(store))
              .collect(Collectors.toMap(store -> store, this::load));
      policy
          .decide(state, sampler.add(loads, minute * MINUTE.toNanos()).orElseThrow())
          .ifPresent(change -> {
            if (!change.next().placement().equals(state.placement())) {
              changedInMinutes.add(minute);
            }
            state = change.next();
          });
    }
    return state.placement().stream()
        .collect(Collectors.groupingBy(List::getFirst, Collectors.counting()));
  }

  private NodeLoad load(String store) {
    Map<Integer, NodeLoad.Shard> led = new HashMap<>();
    long writes = minute * 60 * writesPerSecond;
    for (int shard = 0; shard < state.shards(); shard++) {
      if (state.storesOf(shard).getFirst().equals(store)) {
        led.put(shard, new NodeLoad.Shard(writes, writes, readsPerSecond, OptionalLong.empty()));
      }
    }
    double share = followerShare + (leaderShare - followerShare) * led.size() / state.shards();
    double reads = diskReads * led.size() / state.shards();
    return new NodeLoad(
        busyNanos.merge(store, (long) (share * MINUTE.toNanos()), Long::sum),
        processors,
        diskWaitNanos.merge(store, (long) (reads * MINUTE.toNanos()), Long::sum),
        led);
  }
}
