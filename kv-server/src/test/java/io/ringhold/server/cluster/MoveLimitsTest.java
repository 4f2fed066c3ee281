package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MoveLimitsTest {
  private static final ClusterState LARGE = States.even(50, 500);

  @Test
  void aNodeOfFiftyIsDrainedWithSixteenMovesAtOnce() {
    ClusterState draining = LARGE.with(LARGE.members().getLast().in(Member.State.DRAINING));
    assertThat(begun(RebalancePlanner.planned(draining, "drain", 0))).hasSize(16);
    assertThat(MoveLimits.atOnce(States.even(8, 3))).isEqualTo(2);
  }

  @Test
  void aNodeReceivesTwoReplicasAtOnceUnlessANumberIsSet() {
    ClusterState state = moving(shard -> !LARGE.isPlaced(shard, "disk-n0"), _ -> "disk-n0");
    assertThat(begun(state)).hasSize(2);
    assertThat(begun(limited(state, 5))).hasSize(5);
    assertThat(begun(limited(limited(state, 5), MoveQueue.AUTOMATIC))).hasSize(2);
  }

  @Test
  void aLeaderSendsTwoReplicasAtOnce() {
    ClusterState state =
        moving(
            shard -> LARGE.storesOf(shard).getFirst().equals("disk-n0"),
            shard ->
                LARGE.members().stream()
                    .map(Member::storeId)
                    .filter(store -> !LARGE.isPlaced(shard, store))
                    .toList()
                    .get(shard % 47));
    assertThat(begun(state)).hasSize(2);
  }

  @Test
  void olderBuildsSeeTwoMovesAtOnceAndTheirNumberStaysFixed() {
    String text = ClusterStateCodec.encode(LARGE);
    assertThat(MoveLimits.atOnce(ClusterStateCodec.decode(text))).isEqualTo(16);
    assertThat(MoveLimits.atOnce(ClusterStateCodec.decode(text.replace("\tautomatic", ""))))
        .isEqualTo(2);
    assertThat(AdminCommands.on(LARGE.withFeatureLevel(11), 0).limit(MoveQueue.AUTOMATIC, null))
        .isInstanceOf(ClusterDecision.Refused.class);
  }

  @Test
  void onlyANewClusterBecomesAutomaticAndNotBeforeItsLevel() {
    ClusterState founded = States.of(1, List.of("a"), List.of(List.of("a")));
    ClusterState older = founded.withFeatureLevel(11);
    int level = Feature.AUTOMATIC_MOVE_LIMIT.level();

    assertThat(ClusterStateCodec.encode(founded)).doesNotContain("automatic");
    assertThat(ClusterStateCodec.encode(older)).doesNotContain("automatic");
    assertThat(founded.withFeatureLevel(level).moves().isAutomatic()).isTrue();
    assertThat(older.withFeatureLevel(level).moves().atOnce()).isEqualTo(2);
    assertThat(limited(founded, 5).withFeatureLevel(level).moves().atOnce()).isEqualTo(5);
  }

  private static ClusterState limited(ClusterState state, int atOnce) {
    return ((ClusterDecision.Accepted) AdminCommands.on(state, 0).limit(atOnce, null)).next();
  }

  private static ClusterState moving(IntPredicate shards, IntFunction<String> to) {
    return LARGE.withPlanned(
        IntStream.range(0, LARGE.shards())
            .filter(shards)
            .limit(20)
            .mapToObj(shard ->
                Move.planned(shard, shard, LARGE.storesOf(shard).getLast(), to.apply(shard), "", 0))
            .toList());
  }

  /// Begins all moves that may begin, and returns them.
  private static List<Move> begun(ClusterState planned) {
    var absent = new NextMoveStep.Replica.Absent();
    var unseen = new NextMoveStep.Observed(new NextMoveStep.Group.Unknown(""), absent, absent);
    ClusterState state = planned;
    for (Move move : planned.moves().open()) {
      if (NextMoveStep.of(state, move, unseen, Set.of(), 0)
          instanceof NextMoveStep.Write(var next)) {
        state = next;
      }
    }
    return state.moves().open().stream().filter(Move::isRunning).toList();
  }
}
