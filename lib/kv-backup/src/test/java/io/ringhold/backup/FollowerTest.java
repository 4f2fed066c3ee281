package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FollowerTest extends WithFakeCluster {
  private Follower follower;

  @BeforeEach
  void begin() throws Exception {
    put("a", "1");
    follower = new Follower(cluster.options(), repository, new BackupRate.Fixed(0), warnings::add);
  }

  @AfterEach
  void end() {
    follower.close();
  }

  private void restart() throws Exception {
    end();
    follower = new Follower(cluster.options(), repository, new BackupRate.Fixed(0), warnings::add);
  }

  /// Uploads, lets the follower make a backup, and uploads again. Returns the problem that is left.
  private @Nullable String turn() throws Exception {
    nowMs.addAndGet(15_000);
    follower.upload();
    follower.ensureBackup(_ -> {});
    return follower.upload().problem();
  }

  @Test
  void theFirstLogGetsABackupAndARestartNoOther() throws Exception {
    assertThat(follower.upload().problem()).isNotNull();
    follower.upload();
    assertThat(cluster.archivedAtMs).isEqualTo(1);
    assertThat(turn()).isNull();
    put("b", "2");
    restart();
    assertThat(turn()).isNull();
    assertThat(backups()).hasSize(1);
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void afterAGapNothingLooksHealthyUntilThereIsABackup() throws Exception {
    turn();
    follower.upload();
    put("in the gap", "1");
    cluster.forgetHistory();
    long gapAtMs = nowMs.get();
    bucket.refuse("PUT tables/");
    assertThat(turn()).contains("gap", "has failed", "refused");
    restart();
    assertThat(turn()).contains("gap");
    assertThat(cluster.archivedAtMs).isBetween(1L, gapAtMs);
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("has a gap");

    bucket.acceptAll();
    assertThat(turn()).isNull();
    put("b", "2");
    turn();
    assertThat(cluster.archivedAtMs).isGreaterThan(gapAtMs);
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "in the gap", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"log/", "backups/", "tables/", "parts/"})
  void aLostObjectIsNoticedWithinAMinute(String folder) throws Exception {
    turn();
    put("b", "2");
    turn();
    bucket.delete(bucket.list(folder).getLast());
    nowMs.addAndGet(60_000);
    assertThat(turn()).isNull();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void aRepositoryThatCannotBeCheckedIsNotCalledRestorable() throws Exception {
    assertThat(turn()).isNull();
    bucket.refuse("LIST backups/");
    assertThat(turn()).contains("refused");
    bucket.acceptAll();
    assertThat(turn()).isNull();
  }

  @Test
  void aBackupFromBeforeTheUpgradeIsReplacedOnceTheLogHasAvailableKeyspaces() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    assertThat(turn()).contains("older release");
    turn();
    assertThat(backups()).hasSize(1);
    var upgraded = new LogShipper.Shipped(now(), 0, false, 1, null);
    assertThat(LogBase.of(repository).problem(upgraded)).contains("before the upgrade");
  }

  @Test
  void aDamagedLastSegmentStopsNothing() throws Exception {
    turn();
    put("b", "2");
    follower.upload();
    bucket.content(bucket.list("log/").getLast())[20] ^= 1;
    restart();
    put("c", "3");
    follower.upload();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void whatVerifyFindsInTheLogLeadsToABackup() throws Exception {
    turn();
    put("b", "2");
    follower.upload();
    String damaged = bucket.list("log/").getLast();
    bucket.content(damaged)[20] ^= 1;
    assertThat(turn()).isNull();
    assertThatThrownBy(() -> verify(Replay.Moment.LATEST)).hasMessageContaining(damaged);
    assertThat(turn()).isNull();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
  }

  @Test
  void aLogOfAnOlderReleaseIsContinuedAndGetsABackup() throws Exception {
    turn();
    for (SegmentName name : repository.log()) {
      var old = repository.segment(name).toBuilder().clearUnbrokenFromMs().clearCatalogs();
      repository.write(name.toString(), old.build().toByteArray());
    }
    put("b", "2");
    Instant moment = now();
    restart();
    assertThat(turn()).isNull();
    assertThat(backups()).hasSize(2);
    assertThat(restored(at(moment))).containsOnlyKeys("a", "b");
  }

  @Test
  void aBackupOfAnotherProcessIsAwaitedUnlessThatHasDied() throws Exception {
    var other = new UnfinishedBackup(repository);
    other.nextId();
    try (var _ = other.begin()) {
      bucket.refuse("PUT active/");
      assertThat(turn()).contains("no backup");
      nowMs.addAndGet(30_000);
      assertThat(turn()).isNull();
    }
  }

  @Test
  void aBackupThatAnotherProcessBeginsTakesOver() throws Exception {
    var other = new UnfinishedBackup(repository);
    other.nextId();
    List<UnfinishedBackup.Attempt> begun = new ArrayList<>();
    bucket.once("PUT running/", () -> begun.add(other.begin()));
    assertThat(turn()).contains("no backup");
    begun.getFirst().close();
    assertThat(warnings).last().asString().contains("leaving the backup to another process");
  }
}
