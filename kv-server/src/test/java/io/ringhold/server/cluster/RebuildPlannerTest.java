package io.ringhold.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.cluster.NextMoveStep.Group;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildPlannerTest {
  /// Each letter is a disk. `a` leads, and `c` asks.
  @ParameterizedTest
  @CsvSource({
    "abc, b, false, true",
    "abcde, bd, false, true",
    "abc, '', false, false",
    "ac, '', false, false",
    "abcde, b, false, false",
    "abc, bc, false, false",
    "abc, b, true, false"
  })
  void aReplicaCanBeSparedOnlyIfItLagsAndAMajorityIsCurrent(
      String voters, String inReach, boolean changing, boolean canSpare) {
    var group =
        new Group.Led(
            "a",
            disks(voters),
            changing,
            disks(inReach),
            OptionalLong.empty(),
            OptionalLong.empty());
    assertThat(RebuildPlanner.canSpare("c", group)).isEqualTo(canSpare);
  }

  private static List<String> disks(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }
}
