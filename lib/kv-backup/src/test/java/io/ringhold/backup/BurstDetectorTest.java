package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurstDetectorTest {
  private final List<String> groups = new ArrayList<>();

  private BurstDetector detector(long usual) {
    return new BurstDetector(
        usual,
        group -> groups.add(group.fromMs() + ".." + group.untilMs() + " " + group.changes()));
  }

  private static ChangeGroup slot(long atMs, long changes, String key) {
    return new ChangeGroup(atMs, atMs, changes, changes, Bytes.utf8(key), Bytes.utf8(key));
  }

  @Test
  void aBurstIsCutOutOfSteadyTraffic() {
    BurstDetector bursts = detector(5);
    for (long atMs = 0; atMs <= 10_000; atMs += 100) {
      bursts.add(slot(atMs, atMs == 5_000 || atMs == 5_300 ? 1_000 : 5, "k"));
    }
    bursts.finish();
    assertThat(groups).containsExactly("0..4900 250", "5000..5300 2010", "5400..10000 235");
  }

  @Test
  void aSlowRangeDeleteKeepsItsShortLastBatchButNotTheNextDelete() {
    BurstDetector bursts = detector(1);
    bursts.add(slot(0, 1_000, "a"));
    bursts.add(slot(3_000, 1_000, "b"));
    bursts.add(slot(6_000, 7, "c"));
    bursts.add(slot(7_500, 1, "d"));
    bursts.finish();
    assertThat(groups).containsExactly("0..6000 2007", "7500..7500 1");
  }

  @Test
  void aRangeDeleteThatSpeedsUpStaysOneGroup() {
    BurstDetector bursts = detector(200);
    for (long atMs = 0; atMs <= 9_000; atMs += 100) {
      bursts.add(slot(atMs, atMs == 4_000 ? 4_000 : 200, "%05d".formatted(atMs)));
    }
    bursts.finish();
    assertThat(groups).containsExactly("0..9000 22000");
  }

  @Test
  void thePrefixOfAGroupEndsBeforeHalfACharacter() {
    assertThat(
            ChangeGroup.of(0, Bytes.utf8("p/ä"))
                .plus(ChangeGroup.of(0, Bytes.utf8("p/ö")))
                .prefix())
        .isEqualTo("p/");
  }
}
