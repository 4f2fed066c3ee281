package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.ReplicaReport.PeerProgress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipTransferTest {
  private static final long COMMITTED = 1_000;
  private static final Duration PROMPT = Duration.ofSeconds(1);
  private static final List<PeerProgress> FOLLOWERS =
      List.of(
          new PeerProgress("far", COMMITTED - RaftMemberView.NEAR - 1, 0),
          new PeerProgress("near", COMMITTED - RaftMemberView.NEAR, 10),
          new PeerProgress("silent", COMMITTED, PROMPT.toMillis()));

  @Test
  void aFollowerThatIsFarBehindDoesNotTakeOver() {
    assertThat(LeadershipTransfer.successors(FOLLOWERS, COMMITTED, RaftMemberView.NEAR, PROMPT))
        .containsExactly("near");
  }

  @Test
  void whenAnybodyWillDoItComesLast() {
    assertThat(LeadershipTransfer.successors(FOLLOWERS, COMMITTED, Long.MAX_VALUE, PROMPT))
        .containsExactly("near", "far");
  }
}
