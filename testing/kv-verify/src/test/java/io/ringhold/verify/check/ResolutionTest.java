package io.ringhold.verify.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.TruncatedHistory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResolutionTest {
  private static final String UNKNOWN = "1-2 #1/1 put k a -> unknown";

  /// The attempts that begin at 900 ms are the resolver's.
  private static List<Operation> history(String... lines) {
    return TextHistory.of(List.of(lines)).stream()
        .map(one ->
            new Operation(
                one.startNanos() == 900_000_000 ? Operation.RESOLVER : one.process(),
                one.request(),
                one.action(),
                one.startNanos(),
                one.endNanos(),
                one.outcome()))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "applied at first, 2, 1, b:2, true",
    "applied by the resolution, 1, 2, a:2, true",
    "applied at first and forgotten, 2, refused, b:2, true",
    "applied twice, 2, 3, a:3, false",
    "resolved and lost, 1, 2, b:1, false"
  })
  void anAnswerCountsFromTheFirstAttempt(
      String story, String next, String answer, String read, boolean isRight) {
    var check =
        HistoryCheck.of(
            history(
                UNKNOWN,
                "3-4 put k b -> " + next,
                "900-901 #1/1 put k a -> " + answer,
                "902-903 get k -> " + read));
    assertThat(check.violations().isEmpty()).as(story).isEqualTo(isRight);
  }

  @Test
  void resolvedWritesThatNobodyHasReadCostTheSearchNothing() {
    var merged = RetryChecker.merge(history(UNKNOWN, "900-901 #1/1 put k a -> 1")).merged();
    var key = HistoryByKey.of(merged, ProvenanceChecker.of(merged)).keys().firstEntry().getValue();
    assertThat(RegisterModel.steps(key.accesses())).isEmpty();
  }

  @Test
  void theAttemptsOfABatchAreOneWriteAcrossSplits() {
    var history =
        history("1-2 #1/1 batch k a, l b -> unknown", "900-901 #1/1 batch k a, l b -> 1 2");
    assertThat(HistoryCheck.acrossSplits(history).violations()).isEmpty();
  }

  @Test
  void aResolutionDoesNotExcuseAWriteThatWasAppliedAfterItWasGivenUp() {
    var history =
        history(
            UNKNOWN,
            "3-4 #2 put l b -> unknown",
            "5-6 #2 put l c -> 1",
            "7-8 #2 put l d -> 3",
            "900-901 #1/1 put k a -> 4");
    assertThat(HistoryCheck.of(history).byChecker()).containsKey("versions");
  }

  @Test
  void aNewSessionDoesNotGiveUpTheRequestsOfTheOldOne() {
    var history = new ArrayList<>(history(UNKNOWN, "98-99 put k z -> 18"));
    for (int i = 1; i <= 16; i++) {
      Operation put = history("%d-%d put k v%d -> %d".formatted(3 * i, 3 * i + 1, i, i)).getFirst();
      history.add(
          new Operation(
              1, "1:" + i, put.action(), put.startNanos(), put.endNanos(), put.outcome()));
    }
    assertThat(HistoryCheck.of(history).violations()).isEmpty();
  }

  @Test
  void aHistoryThatWasCutOffEndsBeforeItsResolutions() {
    var history = history(UNKNOWN, "900-20000 #1/1 put k a -> 1");
    assertThat(TruncatedHistory.whole(history)).containsExactly(history.getFirst());
  }
}
