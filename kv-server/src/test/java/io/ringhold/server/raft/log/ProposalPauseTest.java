package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProposalPauseTest {
  private static final long LONGEST = 300_000_000;

  private final ProposalPause hold = new ProposalPause(0);

  @Test
  void itLastsUntilTheLastHolderHasLeftAndRestsAsLong() {
    hold.join("a", Duration.ofNanos(LONGEST), 10);
    hold.join("b", Duration.ofNanos(LONGEST), 20);
    hold.leave("a", 30);
    assertThat(hold.left(30)).isPositive();
    hold.leave("b", 40);
    assertThat(hold.left(40)).isZero();
    assertThat(hold.rest(40)).isEqualTo(30);
    assertThat(hold.rest(70)).isZero();
  }

  @Test
  void holdersThatNeverLeaveDoNotProlongIt() {
    hold.join("a", Duration.ofNanos(LONGEST), 0);
    hold.join("b", Duration.ofNanos(LONGEST), LONGEST - 1);
    assertThat(hold.left(LONGEST)).isZero();
    assertThat(hold.rest(LONGEST)).isEqualTo(LONGEST);

    hold.join("c", Duration.ofNanos(LONGEST), 2 * LONGEST);
    hold.leave("a", 2 * LONGEST + 1);
    assertThat(hold.left(2 * LONGEST + 1)).isPositive();
    hold.leave("c", 2 * LONGEST + 2);
    assertThat(hold.left(2 * LONGEST + 2)).isZero();
  }

  @Test
  void aHolderShortensOnlyItsOwnTime() {
    hold.join("snapshot", Duration.ofNanos(3_000), 0);
    hold.join("handover", Duration.ofNanos(1_000), 0);
    hold.shorten("snapshot", Duration.ofNanos(300), 100);

    assertThat(hold.left(100)).isEqualTo(900);
  }

  @Test
  void aHolderThatLeavesTakesItsLongerTimeAlong() {
    hold.join("handover", Duration.ofNanos(1_000), 0);
    hold.join("snapshot", Duration.ofNanos(300), 0);
    hold.leave("handover", 100);

    assertThat(hold.left(100)).isEqualTo(200);
  }

  @Test
  void aPauseThatIsShortenedTooLateEndsNowAndIsFollowedByItsWholeRest() {
    hold.join("snapshot", Duration.ofNanos(3_000), 0);
    hold.shorten("snapshot", Duration.ofNanos(300), 500);

    assertThat(hold.left(500)).isZero();
    assertThat(hold.rest(500)).isEqualTo(500);
  }

  @Test
  void aHolderThatNeedsLongerGetsItsTimeFromTheBeginning() {
    hold.join("snapshot", Duration.ofNanos(300), 0);
    hold.join("handover", Duration.ofNanos(1_000), 200);
    hold.join("snapshot", Duration.ofNanos(300), 400);

    assertThat(hold.left(400)).isEqualTo(600);
  }
}
