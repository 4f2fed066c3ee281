package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.v1.Change;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplayTest extends WithFakeCluster {
  @Test
  void eachMomentHasTheWritesUpToItFromTheLastBackupBeforeIt() throws Exception {
    put("a", "1");
    String first = backUp();
    put("b", "2");
    Instant between = now();
    cluster.write("default", "a", null);
    ship();
    String second = backUp();
    put("c", "3");
    ship();

    assertThat(restored(of(first))).containsOnlyKeys("a");
    assertThat(restored(at(between.minusMillis(1)))).containsOnlyKeys("a");
    assertThat(restored(at(between))).containsOnlyKeys("a", "b");
    assertThat(restored(of(second))).containsOnlyKeys("b");
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("b", "c");
    try (var early = replay(at(between));
        var late = replay(Replay.Moment.LATEST)) {
      assertThat(List.of(early.backupId(), late.backupId())).containsExactly(first, second);
    }
  }

  @Test
  void aMomentOutsideOfTheRepositoryIsRefused() throws Exception {
    Instant early = now();
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("found no backup");
    String backup = backUp();
    ship();
    Instant end = repository.logEnd().orElseThrow();
    replay(at(end)).close();
    assertThatThrownBy(() -> replay(at(end.plusMillis(1)))).hasMessageEndingWith("--to " + end);
    assertThatThrownBy(() -> replay(at(early))).hasMessageContaining("from before");
    assertThatThrownBy(() -> replay(new Replay.Moment(backup, early)))
        .hasMessageContaining("from before");
    assertThatThrownBy(() -> replay(of("typo"))).hasMessageContaining("has no backup 'typo'");
  }

  @Test
  void aLostSegmentEndsWhatCanBeRestored() throws Exception {
    backUp();
    for (String key : List.of("a", "b", "c")) {
      put(key, "1");
      ship();
    }
    bucket.delete(repository.log().get(1).toString());
    Instant end = Instant.ofEpochMilli(repository.log().getFirst().completeAtMs() - 1);
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageEndingWith("--to " + end);
  }

  @Test
  void aShardThatDiffersFromItsDigestIsRefusedAndLeavesNoScratch() throws Exception {
    String empty = backUp();
    put("a", "1");
    String name = Repository.BACKUPS + backUp();
    var other = Manifest.parseFrom(repository.read(Repository.BACKUPS + empty)).getDigests(0);
    repository.write(
        name,
        Manifest.parseFrom(repository.read(name)).toBuilder()
            .setDigests(0, other)
            .build()
            .toByteArray());
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining("differs");
    assertThat(Inventory.of(repository).backups())
        .map(Inventory.Entry::isSound)
        .containsExactly(true, false);
    try (var scratches = Files.list(directory)) {
      assertThat(scratches).as("only the disk of the cluster").hasSize(1);
    }
  }

  @Test
  void anOlderBackupAndTheLogStandInForADamagedOneButNotForVerify() throws Exception {
    String older = backUp();
    put("a", "1");
    ship();
    backUp();
    put("b", "2");
    ship();
    bucket.delete(bucket.list("tables/").getLast());
    try (var replay = replay(Replay.Moment.LATEST)) {
      assertThat(replay.backupId()).isEqualTo(older);
    }
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("a", "b");
    assertThatThrownBy(() -> verify(Replay.Moment.LATEST)).hasMessageContaining("missing");
  }

  @Test
  void aMissingNewestManifestIsNoticedAlsoAfterAPruneUntilTheNextBackup() throws Exception {
    backUp();
    put("a", "1");
    String lost = backUp();
    bucket.delete(Repository.BACKUPS + lost);
    Retention.keep(repository, 1, Duration.ZERO, warnings::add);
    assertThatThrownBy(() -> replay(Replay.Moment.LATEST)).hasMessageContaining(lost);
    backUp();
    assertThat(Retention.keep(repository, 1, Duration.ZERO, warnings::add)).contains(lost);
    assertThat(bucket.objects.keySet()).noneMatch(name -> name.contains(lost));
  }

  @Test
  void aBackupThatSharesTheTablesOfAMismatchIsInDoubtUntilTheyAreReplaced() throws Exception {
    cluster.digestsOnRequest = true;
    put("a", "1");
    String first = backUp();
    put("b", "2");
    String incremental = backUp();
    var wrong = repository.manifest(Repository.BACKUPS + first).orElseThrow().toBuilder();
    repository.write(
        Repository.BACKUPS + first, wrong.setDigests(0, ByteString.EMPTY).build().toByteArray());
    assertThatThrownBy(() -> verify(of(first))).hasMessageContaining("differs");
    try (var replay = Replay.verified(repository, of(incremental), directory, _ -> {})) {
      assertThat(replay.lacks()).singleElement().asString().contains("may be wrong");
    }
    try (var replay = replay(of(backUp()))) {
      assertThat(replay.backup.getCheckpoints(0).getDigestAfterVersion()).isZero();
      assertThat(replay.lacks()).isEmpty();
    }
  }

  @Test
  void leasedKeysAndValuesThatHaveExpiredSinceAreLeftOut() throws Exception {
    backUp();
    cluster.write("default", "lock", "1", Change.newBuilder().setLeased(true));
    cluster.write("default", "freed", "1", Change.newBuilder().setLeased(true));
    put("freed", "2");
    cluster.write("default", "short", "1", Change.newBuilder().setExpiresAtMs(nowMs.get() + 100));
    cluster.write("default", "long", "1", Change.newBuilder().setExpiresAtMs(nowMs.get() + 900));
    ship();
    nowMs.addAndGet(500);
    assertThat(restored(Replay.Moment.LATEST)).containsOnlyKeys("freed", "long");
  }

  @Test
  void aMomentHasTheKeyspacesOfItsTime() throws Exception {
    cluster.create(FakeCluster.named("dropped"));
    backUp();
    cluster.drop("dropped");
    cluster.create(FakeCluster.available("unsaved"));
    nowMs.addAndGet(61_000);
    ship();
    cluster.create(FakeCluster.named("early"));
    cluster.write("early", "a", "1");
    Instant moment = now();
    cluster.create(FakeCluster.named("late"));
    cluster.write("late", "a", "1");
    ship();
    try (var replay = replay(at(moment))) {
      assertThat(replay.keyspaces).containsOnlyKeys("default", "early", "unsaved");
      assertThat(replay.leftOut()).containsExactly("unsaved");
      assertThat(replay.lacks())
          .hasSize(2)
          .anyMatch(lack -> lack.contains("keyspace late"))
          .anyMatch(lack -> lack.contains("AVAILABLE keyspaces: unsaved"));
    }
  }

  @Test
  void aWriteNamesItsMoment() throws Exception {
    backUp();
    put("a", "right");
    long version = cluster.version();
    put("a", "wrong");
    nowMs.decrementAndGet();
    put("a", "in the same millisecond");
    ship();
    assertThat(restored(at(new KeyVersion("a", version).timeIn(repository))))
        .containsEntry("a", "right");
    assertThatThrownBy(() -> new KeyVersion("a", version + 1).timeIn(repository))
        .hasMessageContaining("in the same millisecond");
    assertThatThrownBy(() -> new KeyVersion("b", version).timeIn(repository))
        .hasMessageContaining("has no write");
  }
}
