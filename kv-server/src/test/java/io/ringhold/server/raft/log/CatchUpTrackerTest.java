package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
  private final CatchUpTracker tracker = new CatchUpTracker();
  private Duration now = Duration.ZERO;
  private Duration interval = Duration.ofMinutes(1);

  @Test
  void aReplicaCountsWhileItAdvancesAlsoBesideOneThatIsAway() {
    assertThat(slowestOf(900, 10)).isEqualTo(10);
    assertThat(slowestOf(910, 10, 300)).as("a third has joined").isEqualTo(300);
    assertThat(slowestOf(920, 10, 400)).isEqualTo(400);
    assertThat(slowestOf(930, 10, 400)).as("the third has stopped").isEqualTo(930);
    assertThat(slowestOf(930, 10, 400)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aReplicaStillCountsIfItHasNotAnsweredBetweenTwoTruncations() {
    interval = Duration.ofSeconds(25);
    assertThat(slowestOf(80_000, 10_000)).isEqualTo(10_000);
    assertThat(slowestOf(80_001, 10_000)).isEqualTo(10_000);
    assertThat(slowestOf(80_002, 10_000)).isEqualTo(10_000);
    assertThat(slowestOf(80_003, 10_000)).as("after 75 s").isEqualTo(80_003);
  }

  private long slowestOf(long... commitIndexes) {
    now = now.plus(interval);
    return tracker.slowestAdvancing(
        IntStream.range(0, commitIndexes.length)
            .mapToObj(i ->
                ProtoUtils.toCommitInfoProto(
                    RaftPeer.newBuilder().setId("n" + i).build(), commitIndexes[i]))
            .toList(),
        now.toNanos());
  }
}
