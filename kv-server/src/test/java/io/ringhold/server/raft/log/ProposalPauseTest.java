package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProposalPauseTest {
  private static final long LONGEST = 300_000_000;

  private final ProposalPause hold = new ProposalPause(0);

  @Test
  void itLastsUntilTheLastHolderHasLeftAndRestsNineTimesAsLong() {
    hold.join("a", Duration.ofNanos(LONGEST), 10);
    hold.join("b", Duration.ofNanos(LONGEST), 20);
    hold.writeIsWaiting(25);
    hold.leave("a", 30);
    assertThat(hold.left(30)).isPositive();
    hold.leave("b", 40);
    assertThat(hold.left(40)).isZero();
    assertThat(hold.rest(40)).isEqualTo(270);
    assertThat(hold.rest(310)).isZero();
  }

  @Test
  void aPauseThatHasDelayedNoWriteNeedsNoRest() {
    hold.join("a", Duration.ofNanos(LONGEST), 10);
    hold.leave("a", 40);
    hold.writeIsWaiting(41);

    assertThat(hold.rest(41)).isZero();
  }

  @Test
  void aPauseDuringTheRestAddsToIt() {
    hold.join("a", Duration.ofNanos(LONGEST), 0);
    hold.writeIsWaiting(5);
    hold.leave("a", 10);
    hold.join("late", Duration.ofNanos(LONGEST), 20);
    hold.writeIsWaiting(25);
    assertThat(hold.rest(25)).isEqualTo(75);
    hold.leave("late", 30);

    assertThat(30 + hold.rest(30)).as("20 of these were paused").isEqualTo(200);
  }

  @Test
  void aPauseOfSecondsRestsAsLong() {
    Duration longest = Duration.ofSeconds(3);
    hold.join("a", longest, 0);
    hold.writeIsWaiting(0);

    assertThat(hold.rest(longest.toNanos())).isEqualTo(longest.toNanos());
  }

  @Test
  void holdersThatNeverLeaveDoNotProlongIt() {
    hold.join("a", Duration.ofNanos(LONGEST), 0);
    hold.join("b", Duration.ofNanos(LONGEST), LONGEST - 1);
    hold.writeIsWaiting(LONGEST - 1);
    assertThat(hold.left(LONGEST)).isZero();
    assertThat(hold.rest(LONGEST)).isEqualTo(Duration.ofSeconds(1).toNanos());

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
    hold.writeIsWaiting(0);
    hold.shorten("snapshot", Duration.ofNanos(300), 500);

    assertThat(hold.left(500)).isZero();
    assertThat(hold.rest(500)).isEqualTo(4_500);
  }

  @Test
  void aHolderThatNeedsLongerGetsItsTimeFromTheBeginning() {
    hold.join("snapshot", Duration.ofNanos(300), 0);
    hold.join("handover", Duration.ofNanos(1_000), 200);
    hold.join("snapshot", Duration.ofNanos(300), 400);

    assertThat(hold.left(400)).isEqualTo(600);
  }
}
