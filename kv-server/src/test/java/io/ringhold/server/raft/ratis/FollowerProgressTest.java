package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.Test;

class FollowerProgressTest {
  private static FollowerProgress at(long confirmed, long nanos) {
    return new FollowerProgress(confirmed, Timestamp.valueOf(nanos));
  }

  @Test
  void ofTwoFollowersTheOneThatIsBehindIsSpare() {
    assertThat(at(6, 1).isSpare(List.of(at(7, 2)), 3)).isTrue();
    assertThat(at(7, 2).isSpare(List.of(at(6, 1)), 3)).isFalse();
  }

  @Test
  void ofTwoThatHaveConfirmedTheSameTheSlowerIsSpare() {
    assertThat(at(7, 2).isSpare(List.of(at(7, 1)), 3)).isTrue();
    assertThat(at(7, 1).isSpare(List.of(at(7, 2)), 3)).isFalse();
  }

  @Test
  void theLeaderAndThoseThatAreNotSpareAreAlwaysAMajority() {
    Random random = new Random(44);
    for (int round = 0; round < 1_000; round++) {
      int voters = random.nextInt(2, 8);
      List<FollowerProgress> followers =
          Stream.generate(() -> at(random.nextInt(3), random.nextInt(3)))
              .limit(voters - 1)
              .toList();
      int needed = 1;
      for (FollowerProgress follower : followers) {
        List<FollowerProgress> others = new ArrayList<>(followers);
        others.remove(follower);
        needed += follower.isSpare(others, voters) ? 0 : 1;
      }
      assertThat(2 * needed).as("%s", followers).isGreaterThan(voters);
    }
  }
}
