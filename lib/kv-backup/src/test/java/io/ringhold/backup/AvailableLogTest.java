package io.ringhold.backup;

import static io.ringhold.backup.FakeAvailableNode.CARTS;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AvailableLogTest extends WithAvailableLog {
  private static void assertComplete(Restored restored, Map<String, String> keys) {
    assertThat(restored.isComplete()).as("complete").isTrue();
    assertThat(restored.keys()).isEqualTo(keys);
  }

  private void waitBeyondTheDelay() {
    nowMs.addAndGet(DELAY_MS + 1_000);
  }

  @Test
  void aMomentHasTheEarlierChangesInKeyOrderAndNoLaterOne() throws Exception {
    List.of("b", "c", "d").forEach(key -> node.write(key, "old"));
    Manifest backup = copy();
    var follower = followerAfter(backup);
    waitBeyondTheDelay();
    node.write("c", null);
    node.write("a", "new");
    var read = follow(follower);
    long beforeMistake = nowMs.get();
    node.write("b", "mistake");
    follow(follower);

    assertThat(read.changes().getParts(0).getEntriesCount()).isEqualTo(2);
    Restored restored = restore(backup, beforeMistake);
    assertThat(restored.isComplete()).isTrue();
    assertThat(restored.keys())
        .containsExactly(entry("a", "new"), entry("b", "old"), entry("d", "old"));
    assertThat(restore(backup).keys()).containsEntry("b", "mistake");
  }

  @Test
  void withoutALogOnlyTheDelayAfterABackupIsComplete() throws Exception {
    node.write("a", "1");
    Manifest backup = copy();

    assertComplete(restore(backup, backup.getTakenAtMs() + DELAY_MS), Map.of("a", "1"));
    Restored later = restore(backup, backup.getTakenAtMs() + DELAY_MS + 1_000);
    assertThat(later.isComplete()).isFalse();
    assertThat(later.keys()).containsOnlyKeys("a");
  }

  @Test
  void aBackupHasWhatChangedDuringItsLongScan() throws Exception {
    List.of("a", "c", "e", "g").forEach(key -> node.write(key, "old"));
    int[] calls = {0};
    node.beforeCall =
        () -> {
          if (++calls[0] == 5) { // The first keys have been copied.
            node.write("a", null);
            node.write("c", "new");
            waitBeyondTheDelay();
          }
        };
    Manifest backup = copy();

    assertThat(SavedAvailable.lacks(backup, CARTS)).isFalse();
    assertComplete(
        restore(backup, backup.getTakenAtMs()), Map.of("c", "new", "e", "old", "g", "old"));
  }

  @Test
  void slowCheckpointsLeaveABackupCompleteOnlyIfItCatchesUp() throws Exception {
    Step slow =
        (_, manifest) -> {
          node.write("a", "1");
          waitBeyondTheDelay();
          manifest.setTakenAtMs(nowMs.get());
        };
    Manifest stale = copy(slow);
    Manifest fresh =
        copy((copy, manifest) -> {
          slow.run(copy, manifest);
          copy.catchUp();
          node.write("b", "2");
        });

    assertThat(SavedAvailable.lacks(stale, CARTS)).isTrue();
    assertThat(restore(stale, stale.getTakenAtMs()).isComplete()).isFalse();
    assertThat(SavedAvailable.lacks(fresh, CARTS)).isFalse();
    assertComplete(restore(fresh, fresh.getTakenAtMs()), Map.of("a", "1"));
  }

  @Test
  void aBackupHasWhatTheLogReadBetweenItsScanAndItsMoment() throws Exception {
    var follower = followerAfter(copy());
    Manifest backup =
        copy((_, _) -> {
          node.write("a", "1");
          follow(follower);
        });
    waitBeyondTheDelay();
    follow(follower);

    assertComplete(restore(backup), Map.of("a", "1"));
  }

  @Test
  void anIdleKeyspaceIsCompleteEvenWhileFollowWasStopped() throws Exception {
    node.write("a", "1");
    Manifest backup = copy();
    follow(followerAfter(backup));
    waitBeyondTheDelay();
    long stopped = nowMs.get();
    follow(follower());
    log.removeFirst();

    assertComplete(restore(backup, stopped), Map.of("a", "1"));
  }

  @Test
  void aLostSegmentMakesLaterMomentsIncomplete() throws Exception {
    Manifest backup = copy();
    var follower = followerAfter(backup);
    for (String key : List.of("a", "b", "c")) {
      node.write(key, "1");
      follow(follower);
      waitBeyondTheDelay();
    }
    follow(follower);
    assertThat(restore(backup).isComplete()).isTrue();
    log.remove(1);

    Restored restored = restore(backup);
    assertThat(restored.isComplete()).isFalse();
    assertThat(restored.completeAtMs()).isLessThan(log.getFirst().getKeyspacesAtMs());
    assertThat(restored.keys()).containsOnlyKeys("a", "c");
  }

  @Test
  void theOlderValueOfASecondFollowDoesNotWinByItsLaterUpload() throws Exception {
    Manifest backup = copy();
    var fast = followerAfter(backup);
    var slow = followerAfter(backup);
    node.write("a", "old");
    var late = slow.read(node.cluster());
    node.write("a", "new");
    follow(fast);
    store(slow, late);
    waitBeyondTheDelay();
    follow(fast);

    assertComplete(restore(backup), Map.of("a", "new"));
  }

  @Test
  void aNodeWhoseClockIsALittleBehindLosesNoWrite() throws Exception {
    Manifest backup = copy();
    var follower = followerAfter(backup);
    nowMs.addAndGet(-3_000);
    node.write("a", "1");
    AvailableLog.Read early = follower.read(node.cluster());
    nowMs.addAndGet(10_000);
    store(follower, early);
    node.write("b", "2");
    follow(follower);
    assertComplete(restore(backup), Map.of("a", "1", "b", "2"));
  }

  @Test
  void theWritesAfterClocksWereSetBackAreRestored() throws Exception {
    Manifest backup = copy();
    var follower = followerAfter(backup);
    nowMs.addAndGet(3_600_000);
    node.write("a", "1");
    follow(follower);
    nowMs.addAndGet(-3_500_000);
    node.write("b", "2");
    follow(follower);
    assertThat(restore(backup, Long.MAX_VALUE).keys()).containsOnlyKeys("a", "b");
  }

  @Test
  void aNewKeyspaceNeedsNoBackup() throws Exception {
    node.hasCarts = false;
    Manifest backup = copy();
    var follower = followerAfter(backup);
    waitBeyondTheDelay();
    follow(follower);
    node.hasCarts = true;
    node.write("a", "1");
    assertComplete(restore(backup), Map.of());

    waitBeyondTheDelay();
    assertThat(restore(backup).exists()).isFalse();
    assertThat(follow(follower).hasGap()).isFalse();
    assertComplete(restore(backup), Map.of("a", "1"));
  }

  @Test
  void theLogWaitsForReplicasAndSaysSo() throws Exception {
    Manifest backup = copy();
    var follower = followerAfter(backup);
    node.write("a", "1");
    node.lacksReplicas = true;
    waitBeyondTheDelay();
    assertThat(follow(follower).problem()).contains("carts", "too few of its replicas");
    assertThat(restore(backup).isComplete()).isFalse();

    node.lacksReplicas = false;
    var read = follow(follower());
    assertThat(read.problem()).isNull();
    assertThat(read.hasGap()).isFalse();
    assertComplete(restore(backup), Map.of("a", "1"));
  }

  @Test
  void aLostPositionAsksForOneBackupWhichTheLogContinues() throws Exception {
    Manifest old = copy();
    var follower = followerAfter(old);
    node.write("a", "1");
    node.forgottenAtMs = nowMs.get();
    assertThat(follow(follower).hasGap()).isTrue();
    assertThat(follow(follower).hasGap()).isFalse();
    Manifest backup = copy();
    waitBeyondTheDelay();
    node.write("b", "2");
    follow(follower);

    assertThat(restore(old).isComplete()).isFalse();
    assertComplete(restore(backup), Map.of("a", "1", "b", "2"));
  }

  @Test
  void afterALogOfAnOlderReleaseItAsksForABackupOnceTheNodesAreUpgraded() throws Exception {
    log.add(segment().build());
    var follower = follower();
    node.lacksMethod = true;
    var before = follow(follower);
    node.lacksMethod = false;

    assertThat(before.problem()).contains("older release");
    assertThat(before.hasGap()).isFalse();
    assertThat(follow(follower).hasGap()).isTrue();
    assertThat(follow(follower).hasGap()).isFalse();
  }

  @Test
  void aBacklogIsSpreadOverSegmentsOfBoundedSize() throws Exception {
    Manifest backup = copy();
    var follower = followerAfter(backup);
    for (int i = 0; i < 12; i++) {
      node.write("k" + i, "x".repeat(1 << 20));
    }
    waitBeyondTheDelay();

    var first = follow(follower);
    assertThat(first.more()).isTrue();
    assertThat(first.problem()).contains("behind");
    assertThat(first.changes().getSerializedSize())
        .isLessThan(AvailableLog.SEGMENT_BYTES + (3 << 20));
    assertThat(restore(backup).isComplete()).isFalse();

    assertThat(follow(follower()).more()).isFalse();
    assertThat(restore(backup).keys().keySet()).hasSize(12);
  }

  @Test
  void aSlowCallDoesNotKeepTheOtherShardsFromTheirTurn() throws Exception {
    var follower = followerAfter(copy());
    List.of("a", "b").forEach(key -> node.write(key, "1"));
    node.beforeCall = () -> nowMs.addAndGet(3_000);

    assertThat(follow(follower).changes().getParts(0).getEntriesCount()).isEqualTo(2);
  }

  @Test
  void whileStrongChangesWaitItReadsOnlyBriefly() throws Exception {
    var follower = followerAfter(copy());
    follow(follower);
    Segment.Builder behind = log.getLast().toBuilder();
    behind.getPagesBuilder(0).setMore(true);
    follower.continueAfter(behind.build());
    for (int i = 0; i < 12; i++) {
      node.write("k" + i, "1");
    }
    node.beforeCall = () -> nowMs.addAndGet(100);

    assertThat(follow(follower).changes().getParts(0).getEntriesCount()).isEqualTo(2);
    assertThat(follow(follower).changes().getParts(0).getEntriesCount()).isEqualTo(10);
  }
}
