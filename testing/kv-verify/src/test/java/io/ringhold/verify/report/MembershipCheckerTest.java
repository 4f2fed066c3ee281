package io.ringhold.verify.report;

import static io.ringhold.verify.report.States.member;
import static io.ringhold.verify.report.States.members;
import static io.ringhold.verify.report.States.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.Member;
import io.ringhold.client.ClusterState.MemberState;
import io.ringhold.client.Move;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.PlacementRecorder.StateSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each state is seen for the first time at 10, 20, ... and for the last time 5 later.
class MembershipCheckerTest {
  private static final List<String> ABC = List.of("a", "b", "c");

  private static List<String> changes(List<FaultLog.Event> faults, ClusterState... states) {
    List<StateSample> samples =
        IntStream.range(0, states.length)
            .mapToObj(i -> new StateSample(states[i], 10 + 10 * i, 15 + 10 * i))
            .toList();
    return MembershipChecker.in(samples, faults).stream().map(Violation::message).toList();
  }

  private static FaultLog.Event fault(String kind, Set<String> members, long begin, long end) {
    return new FaultLog.Event(kind, "f", "", members, begin, end, false);
  }

  private static ClusterState with(long epoch, Member... more) {
    List<Member> members = new ArrayList<>(members());
    for (Member member : more) {
      members.removeIf(other -> other.storeId().equals(member.storeId()));
      members.add(member);
    }
    return state(epoch, members, ABC, List.of());
  }

  @Test
  void aNodeThatIsKilledStaysAMember() {
    var kill = fault("kill", Set.of(), 11, 40);
    assertThat(changes(List.of(kill), state(1), state(2))).isEmpty();
    assertThat(changes(List.of(kill), state(1), with(2, member("b", "b1", MemberState.REMOVED))))
        .containsExactly("disk b1 of b went from ACTIVE to REMOVED, and nobody had asked for it");
  }

  @Test
  void onlyTheNodeThatAFaultIsAboutMayJoinLeaveOrGetAnotherDisk() {
    ClusterState joined = with(2, member("d", "d1", MemberState.ACTIVE));
    assertThat(changes(List.of(fault("membership", Set.of("d"), 14, 17)), state(1), joined))
        .isEmpty();
    assertThat(changes(List.of(fault("membership", Set.of("c"), 14, 17)), state(1), joined))
        .singleElement()
        .asString()
        .startsWith("disk d1 of d went from REMOVED to ACTIVE");
    assertThat(
            changes(
                List.of(fault("wipe", Set.of("a"), 14, 30)),
                state(1),
                with(2, member("a", "a2", MemberState.WAITING)),
                with(
                    3,
                    member("a", "a1", MemberState.REMOVED),
                    member("a", "a2", MemberState.ACTIVE))))
        .isEmpty();
  }

  @Test
  void aFaultThatWasOverBeforeIsNoExcuseUnlessItFailed() {
    ClusterState joined = with(2, member("d", "d1", MemberState.ACTIVE));
    var over = fault("membership", Set.of("d"), 2, 14);
    assertThat(changes(List.of(over), state(1), joined)).hasSize(1);
    var failed = new FaultLog.Event("membership", "f", "", Set.of("d"), 2, 14, true);
    assertThat(changes(List.of(failed), state(1), joined)).isEmpty();
  }

  @Test
  void aShardChangesItsVotersOnlyWhenReplicasAreToMove() {
    ClusterState moved = state(2, members(), List.of("a", "b", "d"), List.of());
    assertThat(changes(List.of(fault("pause", Set.of(), 11, 40)), state(1), moved))
        .hasSize(3)
        .contains("shard 0 went from [a, b, c] to [a, b, d], and nobody had asked for it");
    assertThat(changes(List.of(fault("membership", Set.of(), 11, 40)), state(1), moved)).isEmpty();
  }

  @Test
  void aDamagedReplicaIsMadeAnewByItself() {
    List<Move> rebuilt =
        IntStream.range(0, 3)
            .mapToObj(shard ->
                new Move(1, shard, "c", null, Move.Phase.DONE, "", "rebuild on c", 0, 0, 0, 0))
            .toList();
    assertThat(
            changes(List.of(), state(1), state(2, members(), List.of("a", "b"), rebuilt), state(3)))
        .as("the move is forgotten too early in the last state")
        .hasSize(3);
    assertThat(
            changes(
                List.of(),
                state(1),
                state(2, members(), List.of("a", "b"), rebuilt),
                state(3, members(), ABC, rebuilt)))
        .isEmpty();
  }

  @Test
  void theEpochNeverGoesBack() {
    assertThat(changes(List.of(), state(7), state(5), state(7)))
        .containsExactly("epoch 5 was answered as the newest one after epoch 7");
  }
}
