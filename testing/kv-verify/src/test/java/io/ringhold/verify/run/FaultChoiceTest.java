package io.ringhold.verify.run;

import static io.ringhold.verify.nemesis.FaultKind.CLOCK;
import static io.ringhold.verify.nemesis.FaultKind.KILL;
import static io.ringhold.verify.nemesis.FaultKind.LOSS;
import static io.ringhold.verify.nemesis.FaultKind.PARTITION;
import static io.ringhold.verify.nemesis.FaultKind.PAUSE;
import static io.ringhold.verify.nemesis.FaultKind.REOPEN;
import static io.ringhold.verify.nemesis.FaultKind.SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.verify.nemesis.FaultPrerequisite;
import io.ringhold.verify.report.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FaultChoiceTest {
  private static FaultChoice choice(boolean met, String... words) {
    return FaultChoice.of(
        List.of(words),
        List.of(
            new FaultPrerequisite(Set.of(PARTITION, LOSS, SLOW, REOPEN), "no root", () -> met),
            new FaultPrerequisite(Set.of(CLOCK), "no library", () -> met)));
  }

  @Test
  void whereAllIsPossibleNothingIsLeftOut() {
    assertThat(choice(true))
        .isEqualTo(FaultChoice.exactly(Set.of(KILL, PAUSE, PARTITION, LOSS, SLOW)));
  }

  @Test
  void whoNamesNoKindGetsThePossibleOnesAndIsToldOfTheRest() {
    assertThat(choice(false))
        .isEqualTo(
            new FaultChoice(
                Set.of(KILL, PAUSE), List.of("partition, loss, slow: no root"), List.of()));
  }

  @Test
  void allMeansAllThatIsPossibleAndSplitsNoShard() {
    FaultChoice all = choice(false, "all");
    assertThat(all.words())
        .isEqualTo("kill, power, pause, wipe, setback, membership, disk, sessions, overload");
    assertThat(all.leftOut())
        .containsExactly("partition, loss, slow, reopen: no root", "clock: no library");
  }

  @Test
  void aKindThatIsNamedStaysThoughItIsImpossible() {
    assertThat(choice(false, "kill", "loss"))
        .isEqualTo(new FaultChoice(Set.of(KILL, LOSS), List.of(), List.of("loss: no root")));
    FaultChoice both = choice(false, "all", "loss");
    assertThat(both.kinds()).contains(LOSS).doesNotContain(SLOW);
    assertThat(both.leftOut()).contains("partition, slow, reopen: no root");
  }

  @Test
  void noneIsNone() {
    assertThat(choice(false, "none")).isEqualTo(FaultChoice.exactly(Set.of()));
  }

  @Test
  void oneNodeCanOnlyBeKilled() {
    FaultChoice alone = FaultChoice.of(List.of(), FaultPrerequisite.here(1));
    assertThat(alone.kinds()).containsExactly(KILL);
    assertThat(alone.leftOut()).hasSize(2);
  }

  @Test
  void anAvailableRunNamesWhatWasLeftOutAndIsOk() {
    AvailableRun.Result result = availableWithKillAndPause(choice(false));
    assertThat(result.verdict()).isEqualTo(Verdict.OK);
    assertThat(result.lines(1)).contains("left out: partition, loss, slow: no root");
    assertThat(result.json().toString())
        .contains("\"faults_left_out\":[\"partition, loss, slow: no root\"]");
  }

  @Test
  void anAvailableRunWithoutAKindThatWasNamedIsVoid() {
    AvailableRun.Result result = availableWithKillAndPause(choice(false, "kill", "loss"));
    assertThat(result.verdict()).isEqualTo(Verdict.VOID);
    assertThat(result.lines(1)).contains("void: no fault of the kind loss took place");
  }

  private static AvailableRun.Result availableWithKillAndPause(FaultChoice asked) {
    return new AvailableRun.Result(
        100, 0, 10, 1, Duration.ZERO, asked, Map.of("kill", 1L, "pause", 1L), List.of(), List.of());
  }
}
