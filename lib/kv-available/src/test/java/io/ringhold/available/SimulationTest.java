package io.ringhold.available;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories with faults. `-Dringhold.seed=N` is the seed of the first, and
/// `-Dringhold.histories=N` their number.
@Tag("slow")
class SimulationTest {
  private static final long SEED = Long.getLong("ringhold.seed", System.nanoTime());
  private static final int HISTORIES =
      Integer.getInteger("ringhold.histories", Boolean.getBoolean("ringhold.soak") ? 10_000 : 700);

  @Test
  void noHistoryBreaksAPromise() {
    System.out.println("SimulationTest: -Dringhold.seed=" + SEED);
    var tally = new Tally();
    for (int i = 0; i < HISTORIES; i++) {
      try {
        new History(SEED + i, Flaw.NONE, tally).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("with -Dringhold.seed=" + (SEED + i) + ": " + e.getMessage(), e);
      }
    }
    System.out.println(HISTORIES + " histories: " + tally.counts());
    if (HISTORIES >= 100) {
      assertThat(tally.counts()).containsOnlyKeys(Tally.Event.values());
    }
  }

  @Test
  void aSeedRepeatsItsHistories() {
    var first = new Tally();
    var second = new Tally();
    for (int seed = 0; seed < 20; seed++) {
      new History(seed, Flaw.NONE, first).run();
      new History(seed, Flaw.NONE, second).run();
    }
    assertThat(second.counts()).isEqualTo(first.counts());
  }

  @Test
  void aHintThatOverwritesANewerVersionIsCaught() {
    assertCaught(Flaw.HINT_OVERWRITES, Oracle.Finding.LOST);
  }

  @Test
  void aTombstoneThatIsDroppedEarlyIsCaught() {
    assertCaught(Flaw.TOMBSTONE_DROPPED_EARLY, Oracle.Finding.BACK);
  }

  @Test
  void wallClockOrderInsteadOfVectorsIsCaught() {
    assertCaught(Flaw.WALL_CLOCK_ORDER, Oracle.Finding.LOST);
  }

  @Test
  void aRepairThatLosesASiblingIsCaught() {
    assertCaught(Flaw.REPAIR_LOSES_A_SIBLING, Oracle.Finding.LOST);
  }

  @Test
  void aReplyBeforeTheSyncIsCaught() {
    assertCaught(Flaw.REPLY_BEFORE_SYNC, Oracle.Finding.LOST);
  }

  @Test
  void aDiskThatIsTrustedAfterItWasSetBackIsCaught() {
    assertCaught(Flaw.DISK_TRUSTED_AT_START, Oracle.Finding.LOST);
  }

  private static void assertCaught(Flaw flaw, Oracle.Finding expected) {
    assertThat(LongStream.range(0, 2000).anyMatch(seed -> finds(seed, flaw, expected))).isTrue();
  }

  private static boolean finds(long seed, Flaw flaw, Oracle.Finding expected) {
    try {
      new History(seed, flaw, new Tally()).run();
      return false;
    } catch (Oracle.Violation violation) {
      return violation.finding == expected;
    } catch (IllegalArgumentException _) {
      return false; // a flaw that reuses a dot can trip the core before the oracle sees anything
    }
  }
}
