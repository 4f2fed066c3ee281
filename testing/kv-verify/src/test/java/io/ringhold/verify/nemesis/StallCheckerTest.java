package io.ringhold.verify.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.ClusterState;
import io.ringhold.client.Move;
import io.ringhold.client.NodeStatus;
import io.ringhold.client.NodeStatus.Role;
import io.ringhold.verify.check.Violation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Node `a` leads a shard and commits ten entries for each sample. Node `b` follows, and a move
/// brings a replica to `c`.
class StallCheckerTest {
  private static final int ENOUGH = 1 + StallChecker.GRACE + StallChecker.LIMIT;
  private static final int LONG = 10 * ENOUGH;

  @Test
  void aMoveThatStandsStillIsCaughtAlthoughItsReplicaKeepsUp() {
    assertThat(stalls(ENOUGH - 1, StallCheckerTest::swapping)).isEmpty();
    assertThat(stalls(ENOUGH, StallCheckerTest::swapping))
        .singleElement()
        .extracting(Violation::message)
        .asString()
        .endsWith("move 19 of shard 0 to c is SWAPPING (why)");
  }

  @Test
  void aStallIsCaughtAcrossAFaultAndAlthoughItEnds() {
    assertThat(
            stalls(
                LONG,
                at ->
                    at == 25
                        ? without("c", swapping(at))
                        : at < 50 ? swapping(at) : sample(at, Move.Phase.DONE)))
        .extracting(Violation::subject)
        .containsExactly("move 19");
  }

  @Test
  void aMoveMayWaitForANodeThatIsHarmedAgainAndAgain() {
    for (String node : List.of("a", "b", "c")) {
      assertThat(
              stalls(
                  LONG,
                  at -> at % StallChecker.GRACE == 0 ? without(node, swapping(at)) : swapping(at)))
          .isEmpty();
    }
  }

  @Test
  void aMoveMayWaitForItsTurnASlowCopyASlowReplicaOrElections() {
    assertThat(stalls(LONG, at -> sample(at, Move.Phase.PLANNED))).isEmpty();
    assertThat(stalls(LONG, at -> copying(at, at / 20))).isEmpty();
    assertThat(stalls(LONG, at -> copying(at, 7))).as("control: no byte arrives").hasSize(1);
    assertThat(stalls(LONG, at -> sample(at, Move.Phase.SWAPPING, node("c", Role.FOLLOWER, 1, at))))
        .isEmpty();
    assertThat(
            stalls(
                LONG,
                at -> sample(at, Move.Phase.SWAPPING, node("a", Role.LEADER, at / 5, 10L * at))))
        .isEmpty();
  }

  @Test
  void aVoterThatStaysBehindIsCaught() {
    assertThat(stalls(LONG, at -> settled(at, node("b", Role.FOLLOWER, 1, 5))))
        .extracting(Violation::subject)
        .containsExactly("shard 0 on b");
  }

  @Test
  void aReplicaMayBeSlowIdleClosedWithoutAVoteOrWithoutItsLeader() {
    assertThat(stalls(LONG, at -> settled(at, node("b", Role.FOLLOWER, 1, at / 20)))).isEmpty();
    assertThat(stalls(LONG, _ -> sample(1, Move.Phase.DONE))).isEmpty();
    assertThat(stalls(LONG, at -> settled(at, node("b", Role.QUARANTINED, 1, 5)))).isEmpty();
    assertThat(stalls(LONG, at -> settled(at, node("c", Role.FOLLOWER, 1, 5)))).isEmpty();
    assertThat(stalls(LONG, at -> without("a", settled(at, node("b", Role.FOLLOWER, 1, 5)))))
        .isEmpty();
  }

  @Test
  void aMachineThatOftenAnswersTooLateRaisesNoAlarm() {
    var stalls = new StallChecker();
    for (int at = 0; at < LONG; at++) {
      stalls.add(swapping(at));
      if (at % StallChecker.GRACE == 0) {
        stalls.skip();
      }
    }
    assertThat(stalls.violations()).isEmpty();
  }

  private static List<Violation> stalls(int samples, IntFunction<StatusSample> sample) {
    var stalls = new StallChecker();
    IntStream.range(0, samples).mapToObj(sample).forEach(stalls::add);
    return stalls.violations();
  }

  private static StatusSample swapping(int at) {
    return sample(at, Move.Phase.SWAPPING);
  }

  private static StatusSample copying(int at, long bytes) {
    return sample(at, Move.Phase.COPYING, bytes, List.of());
  }

  private static StatusSample settled(int at, NodeStatus unusual) {
    return sample(at, Move.Phase.DONE, unusual);
  }

  private static StatusSample without(String node, StatusSample sample) {
    var nodes = new HashMap<>(sample.nodes());
    nodes.remove(node);
    return new StatusSample(sample.state(), nodes);
  }

  private static StatusSample sample(int at, Move.Phase phase, NodeStatus... unusual) {
    return sample(at, phase, 0, List.of(unusual));
  }

  private static StatusSample sample(
      int at, Move.Phase phase, long bytes, List<NodeStatus> unusual) {
    List<String> names = List.of("a", "b", "c");
    Map<String, NodeStatus> nodes = new HashMap<>();
    for (String name : names) {
      nodes.put(name, node(name, name.equals("a") ? Role.LEADER : Role.FOLLOWER, 1, 10L * at));
    }
    unusual.forEach(node -> nodes.put(node.node(), node));
    var members =
        names.stream()
            .map(name ->
                new ClusterState.Member(
                    name, "disk", "", "", "", "", 1, ClusterState.MemberState.ACTIVE, 1))
            .toList();
    var shards = List.of(new ClusterState.Placed(0, List.of("a", "b")));
    var moves = List.of(new Move(19, 0, null, "c", phase, "why", "", bytes, 0, 0, 0));
    return new StatusSample(
        new ClusterState(
            "", "", 1, 1, 3, members, shards, List.of("a"), "a", List.of(), moves, false, 1, 0),
        nodes);
  }

  private static NodeStatus node(String name, Role role, long term, long index) {
    List<String> voters = List.of("a@disk", "b@disk");
    var replica =
        new NodeStatus.Replica(
            0, role, term, "a", index, index, 0, 0, 0, 0, 0, 0, "", List.of(), voters);

    return new NodeStatus(
        "",
        name,
        "disk",
        "",
        true,
        "",
        0,
        0,
        0,
        List.of(replica),
        1,
        "",
        List.of(),
        Map.of(),
        List.of(),
        0,
        null);
  }
}
