package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.peer.v1.ConfirmTermsResponse;
import io.ringhold.server.transfer.LogHold;
import io.ringhold.server.wire.PeerStatusMessages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeerBacklogsTest {
  private static final ReplicaBacklog BACKLOG =
      new ReplicaBacklog(
          3, List.of(new LogHold(70, Duration.ofSeconds(9)), new LogHold(80, null)), 1_000, 0);

  private Duration now = Duration.ZERO;
  private final PeerBacklogs backlogs = new PeerBacklogs(() -> now.toNanos());

  private Map<String, ReplicaBacklog> after(Duration silence) {
    now = now.plus(silence);
    backlogs.forgetOld();
    return backlogs.of(3, List.of("a", "b"));
  }

  @Test
  void aSilentNodeSoonStopsSlowingTheShardButItsHoldsOutlastARestart() {
    backlogs.note("a", List.of(BACKLOG));
    assertThat(after(PeerBacklogs.FRESH)).isEqualTo(Map.of("a", BACKLOG));

    backlogs.note("a", List.of());
    var holds = List.of(new LogHold(70, null), new LogHold(80, null));
    assertThat(after(Duration.ofMinutes(1)))
        .isEqualTo(
            Map.of(
                "a", new ReplicaBacklog(3, holds, 0, ReplicaBacklog.LOG_BYTES_PER_SECOND_UNTOLD)));

    assertThat(after(PeerBacklogs.HOLDS_KEPT)).isEmpty();
  }

  @Test
  void aNodeThatHasLeftTheShardHoldsNothing() {
    backlogs.note("c", List.of(BACKLOG));

    assertThat(after(Duration.ZERO)).isEmpty();
  }

  @Test
  void aStatusArrivesAsItWasSentAndAnOlderBuildAsksForNothing() {
    var status = new PeerStatus(DiskRoom.ROOM, List.of(BACKLOG));
    var message = ConfirmTermsResponse.newBuilder();
    PeerStatusMessages.write(status, message);

    assertThat(PeerStatusMessages.read(message.build())).isEqualTo(status);
    assertThat(PeerStatusMessages.read(ConfirmTermsResponse.getDefaultInstance()))
        .isEqualTo(PeerStatus.NOTHING);
  }
}
