package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.v1.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The time of the shards stands an hour ahead, as it does after wrong clocks were corrected.
@Timeout(60)
@Tag("slow")
class ClockErrorTest extends WithFakeCluster {
  @BeforeEach
  void jump() throws Exception {
    backUp();
    transact("before");
    ship();
    cluster.timeMinMs = nowMs.get() + Duration.ofHours(1).toMillis();
  }

  private void transact(String key) {
    cluster.write("default", key, "1", Change.newBuilder().setTransaction(key));
  }

  private String backUpWhileTimePasses() throws Exception {
    return Backup.create(
            cluster.options(), repository, new BackupRate.Fixed(0), _ -> nowMs.addAndGet(31_000))
        .id();
  }

  @Test
  void aBackupEndsAndUploadsNothingWhileItWaits() {
    bucket.refuse("PUT parts/");
    assertThatThrownBy(this::backUpWhileTimePasses)
        .isInstanceOf(BackupException.class)
        .hasMessageContaining("s ahead. Correct the clocks");
    assertThat(bucket.objects.keySet()).filteredOn(name -> name.startsWith("backups/")).hasSize(1);
  }

  @Test
  void aBackupWaitsOutASmallError() throws Exception {
    cluster.timeMinMs = nowMs.get() + 20_000;
    put("a", "1");
    assertThat(restored(of(backUpWhileTimePasses()))).containsOnlyKeys("before", "a");
  }

  @Test
  void aDefaultRestoreHasAllWritesAndKeyspacesOfTheLog() throws Exception {
    cluster.shards = 3;
    put("a", "1");
    ship();
    cluster.create(FakeCluster.named("new"));
    put("b", "1");
    cluster.write(
        "default", "short", "1", Change.newBuilder().setExpiresAtMs(nowMs.get() + 60_000));
    ship();

    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("before", "a", "b", "short");
    try (var replay = replay(Replay.Moment.LATEST)) {
      assertThat(replay.keyspaces).containsKey("new");
      assertThat(replay.lacks()).isEmpty();
    }
  }

  /// This is the negative control: the last moment lacks the write.
  @Test
  void aRestoreToATimeSaysThatItLacksWrites() throws Exception {
    put("a", "1");
    ship();
    Replay.Moment last = at(repository.logEnd().orElseThrow());
    assertThat(restored(last)).containsOnlyKeys("before");
    try (var replay = replay(last)) {
      assertThat(replay.lacks()).singleElement().asString().contains("time of a shard was ahead");
    }
  }

  @Test
  void aRepeatedRestoreEndsWhereTheFirstDid() throws Exception {
    transact("a");
    ship();
    try (var first = replay(Replay.Moment.LATEST)) {
      cluster.write("default", "a", null);
      ship();
      var again = new Replay.Moment(first.backupId(), null, first.to());
      assertThat(restored(again)).containsOnlyKeys("before", "a");
      try (var second = replay(again)) {
        assertThat(RestoreMarker.of(second, Restore.Selection.ALL))
            .isEqualTo(RestoreMarker.of(first, Restore.Selection.ALL));
      }
    }
  }

  @Test
  void transactionsThatMayBeSplitAreRestoredOnlyOnRequest() throws Exception {
    cluster.shards = 3;
    transact("a");
    ship();
    ship();
    String last = repository.log().getLast().toString();

    assertThatThrownBy(() -> replay(Replay.Moment.LATEST))
        .hasMessageContainingAll(
            "--to " + last, "--to " + Instant.ofEpochMilli(cluster.timeMinMs - 1));
    var all = new Replay.Moment(null, null, last);
    assertThat(restored(all)).containsOnlyKeys("before", "a");
    try (var replay = replay(all)) {
      assertThat(replay.maySplitTransactions()).isTrue();
    }

    nowMs.set(cluster.timeMinMs);
    ship();
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("before", "a");
  }

  @Test
  void aLogThatMayEndInsideABatchIsRestoredOnlyOnRequest() throws Exception {
    put("{tag}a", "1");
    ship();
    SegmentName last = repository.log().getLast();
    var full = repository.segment(last).toBuilder();
    full.getPagesBuilderList().getLast().setMore(true);
    repository.write(last.toString(), full.build().toByteArray());

    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("--to " + last);
  }

  @Test
  void theSegmentsOfTheBackupCanSplitATransactionOrBatchToo() throws Exception {
    cluster.shards = 3;
    ship();
    SegmentName last = repository.log().getLast();
    var moment = new Replay.Moment(null, null, last.toString());
    RestorePoint whole = RestorePoint.of(repository, moment);
    assertThat(whole.maySplitTransactions()).isFalse();

    var transaction = repository.segment(last).toBuilder();
    var batch = transaction.clone();
    transaction
        .getPagesBuilder(0)
        .addChangesBuilder()
        .setTransaction("t")
        .setWrittenAtMs(cluster.timeMinMs);
    batch.getPagesBuilder(0).setMore(true);
    for (var own : List.of(transaction, batch)) {
      repository.write(whole.backup().getSegmentsList().getLast(), own.build().toByteArray());
      assertThat(RestorePoint.of(repository, moment).maySplitTransactions()).isTrue();
    }
  }

  @Test
  void aGapIsNoticedAlthoughTheTimeStandsStill() throws Exception {
    for (int i = 0; i < 3; i++) {
      put("a" + i, "1");
      ship();
    }
    String lost = repository.log().reversed().get(1).toString();
    bucket.delete(lost);
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("has a gap");
    assertThatThrownBy(() -> replay(new Replay.Moment(null, null, lost)))
        .hasMessageContaining("has no segment");
  }

  @Test
  void theShipperReportsNoFutureTimeToTheAlert() throws Exception {
    try (var follower =
        new Follower(cluster.options(), repository, new BackupRate.Fixed(0), warnings::add)) {
      for (int i = 0; i < 3; i++) {
        follower.upload();
        follower.ensureBackup(_ -> {});
      }
    }
    assertThat(cluster.archivedAtMs).isBetween(nowMs.get() - 100, nowMs.get());
  }
}
