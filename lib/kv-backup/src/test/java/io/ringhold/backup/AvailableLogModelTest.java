package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.api.backup.v1.Segment;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Writes at random while two processes follow and backups run, loses segments and positions, and
/// compares restores with the history of each key.
class AvailableLogModelTest extends WithAvailableLog {
  private static final int SEEDS = 8;
  private static final List<String> KEYS = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();

  private int complete;
  private int incomplete;

  @Test
  void aCompleteRestoreHasEachKeyAsItWasWithinTheDelay() throws Exception {
    runAll(_ -> {});
    assertThat(complete).isGreaterThan(3 * SEEDS);
    assertThat(incomplete).isPositive();
  }

  @Test
  void takingPartsFromAfterTheMomentIsCaught() {
    assertCaught(ScanPart.Builder::clearReadAtMs);
  }

  @Test
  void overlookingMissingPartsIsCaught() {
    assertCaught(part -> part.setPreviousUntilMs(Math.min(part.getPreviousUntilMs(), 1)));
  }

  private void assertCaught(Consumer<ScanPart.Builder> flaw) {
    assertThatThrownBy(() -> runAll(flaw))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("with seed");
  }

  private void runAll(Consumer<ScanPart.Builder> flaw) throws Exception {
    for (int seed = 0; seed < SEEDS; seed++) {
      stopNode();
      startNode();
      var random = new SplittableRandom(seed);
      List<Manifest> backups = history(random);
      log.replaceAll(segment -> {
        Segment.Builder flawed = segment.toBuilder();
        flawed.getAvailableBuilder().getPartsBuilderList().forEach(flaw);
        return flawed.build();
      });
      for (int count = 0; count < 8; count++) {
        long atMs = random.nextLong(backups.getFirst().getTakenAtMs(), nowMs.get());
        var earlier = backups.stream().filter(backup -> backup.getTakenAtMs() <= atMs).toList();
        check(seed, earlier.get(random.nextInt(earlier.size())), atMs);
      }
    }
  }

  /// Returns the backups.
  private List<Manifest> history(SplittableRandom random) throws Exception {
    Runnable write =
        () -> {
          String key = KEYS.get(random.nextInt(KEYS.size()));
          node.write(key, random.nextInt(3) == 0 ? null : "v" + nowMs.get());
          nowMs.addAndGet(random.nextInt(1_500));
        };
    node.beforeCall =
        () -> {
          if (node.hasCarts && random.nextInt(3) == 0) {
            write.run();
          }
        };
    node.hasCarts = random.nextBoolean();
    List<Manifest> backups = new ArrayList<>(List.of(copy()));
    node.hasCarts = true;
    AvailableLog[] followers = {followerAfter(backups.getFirst()), follower()};
    for (int step = 0; step < 60; step++) {
      int action = random.nextInt(100);
      int one = random.nextInt(4) / 3;
      if (action < 25) {
        write.run();
      } else if (action < 75) {
        nowMs.addAndGet(PAUSE_MS);
        node.lacksReplicas = random.nextInt(10) == 0;
        follow(followers[one]);
        node.lacksReplicas = false;
      } else if (action < 83) {
        var late = followers[one].read(node.cluster());
        write.run();
        follow(followers[1 - one]);
        store(followers[one], late);
      } else if (action < 88) {
        backups.add(copy((_, _) -> follow(followers[one])));
      } else if (action < 93) {
        followers[one] = follower();
      } else if (action < 96) {
        nowMs.addAndGet(DELAY_MS);
      } else if (action < 99 && !log.isEmpty()) {
        log.remove(random.nextInt(log.size()));
      } else {
        node.forgottenAtMs = nowMs.get();
      }
    }
    return backups;
  }

  private void check(int seed, Manifest backup, long atMs) throws Exception {
    Restored restored = restore(backup, atMs);
    complete += restored.isComplete() ? 1 : 0;
    incomplete += restored.isComplete() ? 0 : 1;
    long fromMs = restored.isComplete() ? restored.completeAtMs() : 0;
    for (String key : KEYS) {
      assertThat(restored.keys().get(key))
          .as("%s at %d with seed %d", key, atMs, seed)
          .isIn(node.values(key, fromMs, atMs));
    }
  }
}
