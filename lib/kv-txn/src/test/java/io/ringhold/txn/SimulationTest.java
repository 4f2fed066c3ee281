package io.ringhold.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories with faults. `-Dringhold.seed=N` is the seed of the first, and
/// `-Dringhold.histories=N` their number.
@Tag("slow")
class SimulationTest {
  private static final long SEED = Long.getLong("ringhold.seed", System.nanoTime());
  private static final int HISTORIES =
      Integer.getInteger("ringhold.histories", Boolean.getBoolean("ringhold.soak") ? 100_000 : 400);

  @Test
  void noHistoryBreaksAPromise() {
    System.out.println("SimulationTest: -Dringhold.seed=" + SEED);
    var tally = new Tally();
    forSeeds(HISTORIES, seed -> History.withFaults(seed, Flaw.NONE, tally));
    System.out.println(HISTORIES + " histories: " + tally.counts());
    if (HISTORIES >= 400) {
      assertThat(tally.counts()).containsOnlyKeys(Tally.Event.values());
    }
  }

  @Test
  void inACrowdNobodyIsStuckOrStarves() {
    forSeeds(Math.ceilDiv(HISTORIES, 1_000), seed -> History.inACrowd(seed, Flaw.NONE));
  }

  @Test
  void valuesThatExpireBreakNoPromise() {
    forSeeds(Math.ceilDiv(HISTORIES, 20), seed -> History.amongFleetingValues(seed, Flaw.NONE));
  }

  /// So a seed repeats its history, and replicas agree whenever each of them was restarted, and
  /// whenever its store drops a row.
  @Test
  void aParticipantThatIsMadeAnewAfterEachEntryDoesTheSame() {
    forSeeds(
        Math.ceilDiv(HISTORIES, 20),
        seed -> assertThat(story(seed, Flaw.ANOTHER_REPLICA)).isEqualTo(story(seed, Flaw.NONE)));
  }

  private static String story(long seed, Flaw flaw) {
    return History.withFaults(seed, flaw, new Tally()).requests().toString();
  }

  private static void forSeeds(int count, LongConsumer history) {
    LongStream.range(SEED, SEED + count)
        .parallel()
        .forEach(seed -> {
          try {
            history.accept(seed);
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("with -Dringhold.seed=" + seed + ": " + e.getMessage(), e);
          }
        });
  }
}
