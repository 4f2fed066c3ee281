package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.Move;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CatchUpTimeoutsTest {
  private final CatchUpTimeouts laggards = new CatchUpTimeouts(Duration.ofNanos(10));

  @Test
  void aNewVoterHasSomeTimeToBecomeCurrent() {
    assertThat(judge(1, 100, "b")).isInstanceOf(Replica.Open.class);
    assertThat(judge(1, 109, "b")).isInstanceOf(Replica.Open.class);
    assertThat(judge(1, 110, "b")).isInstanceOf(Replica.Failed.class);
  }

  @Test
  void theTimeBeginsAgainAfterItWasCurrentAndWithAnotherMove() {
    var _ = judge(1, 100, "b");
    var _ = judge(1, 105, "b", "d");
    assertThat(judge(1, 200, "b")).isInstanceOf(Replica.Open.class);
    assertThat(judge(2, 300, "b")).isInstanceOf(Replica.Open.class);
  }

  private Replica judge(long move, long nowNanos, String... current) {
    return laggards.judge(
        new Move(move, 0, "c", "d", Move.Phase.SWAPPING, 1, "", 0, 0),
        new Group.Led(
            "a",
            List.of("a", "b", "c", "d"),
            false,
            List.of(current),
            OptionalLong.empty(),
            OptionalLong.empty()),
        nowNanos);
  }
}
