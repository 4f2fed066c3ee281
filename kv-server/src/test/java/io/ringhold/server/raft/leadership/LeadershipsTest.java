package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.group.ReplicaReport.PeerProgress;
import io.ringhold.server.raft.group.Seat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipsTest {
  private static final long COMMITTED = 1_000;
  private static final Duration PROMPT = Duration.ofSeconds(1);
  private static final List<PeerProgress> FOLLOWERS =
      List.of(
          new PeerProgress("far", COMMITTED - Seat.NEAR - 1, 0),
          new PeerProgress("near", COMMITTED - Seat.NEAR, 10),
          new PeerProgress("silent", COMMITTED, PROMPT.toMillis()));

  @Test
  void aFollowerThatIsFarBehindDoesNotTakeOver() {
    assertThat(Leaderships.successors(FOLLOWERS, COMMITTED, Seat.NEAR, PROMPT))
        .containsExactly("near");
  }

  @Test
  void whenAnybodyWillDoItComesLast() {
    assertThat(Leaderships.successors(FOLLOWERS, COMMITTED, Long.MAX_VALUE, PROMPT))
        .containsExactly("near", "far");
  }
}
