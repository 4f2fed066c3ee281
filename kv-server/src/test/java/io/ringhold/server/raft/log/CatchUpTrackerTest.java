package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

class CatchUpTrackerTest {
  private final CatchUpTracker tracker = new CatchUpTracker();

  @Test
  void aReplicaCountsWhileItAdvancesAlsoBesideOneThatIsAway() {
    assertThat(slowestOf(900, 10)).isEqualTo(10);
    assertThat(slowestOf(910, 10, 300)).as("a third has joined").isEqualTo(300);
    assertThat(slowestOf(920, 10, 400)).isEqualTo(400);
    assertThat(slowestOf(930, 10, 400)).as("the third has stopped").isEqualTo(930);
    assertThat(slowestOf(930, 10, 400)).isEqualTo(Long.MAX_VALUE);
  }

  private long slowestOf(long... commitIndexes) {
    return tracker.slowestAdvancing(
        IntStream.range(0, commitIndexes.length)
            .mapToObj(i ->
                ProtoUtils.toCommitInfoProto(
                    RaftPeer.newBuilder().setId("n" + i).build(), commitIndexes[i]))
            .toList());
  }
}
