package io.ringhold.cli.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.ClusterState;
import io.ringhold.client.ClusterState.Member;
import io.ringhold.client.ClusterState.MemberState;
import java.util.List;
import org.junit.jupiter.api.Test;

class DrainTest {
  @Test
  void aNodeThatDrainsWithoutAMoveSaysWhatItWaitsFor() {
    List<Member> members =
        List.of(
            member("a", MemberState.ACTIVE),
            member("b", MemberState.DRAINING),
            member("c", MemberState.DRAINING));
    var state =
        new ClusterState(
            "shop",
            "id",
            1,
            1,
            1,
            members,
            List.of(),
            List.of("a", "b"),
            "a",
            List.of(),
            List.of(),
            false,
            2,
            0);
    assertThat(Drain.waits(state, "kv"))
        .containsExactly(
            "b drains, and waits for new moves, which are planned when no other is open",
            "c is drained, and waits for: kv node remove c");
  }

  private static Member member(String node, MemberState state) {
    return new Member(node, "disk-" + node, "", "", "", "1.0", 1, state, 0);
  }
}
