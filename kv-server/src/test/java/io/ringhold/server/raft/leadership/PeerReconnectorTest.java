package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.time.Timing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PeerReconnectorTest {
  private final AtomicLong nanos = new AtomicLong(1);
  private final List<String> renewed = new ArrayList<>();
  private final PeerReconnector peers =
      new PeerReconnector(renewed::add, Timing.PRODUCTION, nanos::get);

  private void passSeconds(long seconds) {
    nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
  }

  @Test
  void aPeerThatAnswersEachSecondKeepsItsConnection() {
    for (int i = 0; i < 5; i++) {
      passSeconds(1);
      peers.heard("node-1@disk");
    }
    assertThat(renewed).isEmpty();
  }

  @Test
  void aPeerThatWasSilentGetsANewOne() {
    peers.heard("node-1@disk");
    passSeconds(3);
    peers.heard("node-1@disk");
    assertThat(renewed).containsExactly("node-1@disk");
  }

  @Test
  void aRaftAnswerDoesNotEndASilence() {
    peers.heard("node-1@disk");
    passSeconds(4);
    peers.followed("node-1@disk", 0);
    assertThat(renewed).isEmpty();

    peers.heard("node-1@disk");

    assertThat(renewed).containsExactly("node-1@disk");
  }

  /// Else the two could elect no leader for as long as it had been down.
  @Test
  void aPeerThatWasDownWhenThisNodeStartedGetsANewOne() {
    passSeconds(20);
    peers.heard("node-1@disk");
    assertThat(renewed).containsExactly("node-1@disk");
  }
}
