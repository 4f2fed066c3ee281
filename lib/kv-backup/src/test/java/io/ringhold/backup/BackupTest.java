package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class BackupTest extends WithFakeCluster {
  @BeforeEach
  void fill() {
    put("a", "1");
  }

  @Test
  void aFailedScanIsRepeatedWithinOneBackup() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    cluster.failsScans = true;
    var impatient = cluster.options().withDeadline(Duration.ofSeconds(2));
    var backup =
        Backup.create(
            impatient,
            repository,
            new BackupRate.Fixed(0),
            step -> {
              if (step.contains("could not be read")) {
                cluster.failsScans = false;
              }
            });
    assertThat(backup.leftOut()).isEmpty();
    assertThat(backups()).hasSize(1);
  }

  @Test
  void anAvailableKeyspaceThatIsCreatedMeanwhileIsSaved() throws Exception {
    bucket.once("PUT " + Repository.RUNNING, () -> cluster.create(FakeCluster.available("carts")));
    try (var replay = replay(of(backUp()))) {
      assertThat(replay.keyspaces).containsKey("carts");
      assertThat(replay.leftOut()).isEmpty();
    }
    assertThat(backups()).hasSize(1);
  }

  @Test
  void aFailedBackupIsNotListedAndItsTablesAreReused() throws Exception {
    bucket.refuse("PUT backups/");
    assertThatThrownBy(this::backUp).hasMessageContaining("not finished");
    assertThat(backups()).isEmpty();
    bucket.refuse("PUT tables/");
    assertThat(restored(of(backUp()))).containsOnlyKeys("a");
  }

  @Test
  void retentionDuringABackupSparesTheTablesThatItReuses() throws Exception {
    String old = backUp();
    bucket.once(
        "PUT backups/", () -> Retention.delete(repository, List.of(old), false, warnings::add));
    assertThat(restored(of(backUp()))).containsOnlyKeys("a");
    assertThat(backups()).hasSize(1);
  }

  @Test
  void aBackupWhoseBaseIsDeletedBeforeItIsProtectedUploadsItsOwnTables() throws Exception {
    String old = backUp();
    bucket.once(
        "LIST tables/", () -> Retention.delete(repository, List.of(old), false, warnings::add));
    String id = backUp();
    assertThat(bucket.list("tables/")).isNotEmpty().allMatch(name -> name.contains(id));
    assertThat(restored(of(id))).containsOnlyKeys("a");
  }

  @Test
  void failedAttemptsLeaveOneMarker() {
    bucket.refuse("PUT tables/");
    assertThatThrownBy(this::backUp).hasMessageContaining("not finished");
    assertThat(bucket.objects.keySet())
        .filteredOn(name -> name.matches("(running|active)/.*"))
        .hasSize(1);
  }

  @Test
  void anUnchangedTableIsNotDownloadedAndACopiedOneIsNotUploaded() throws Exception {
    backUp();
    bucket.refuse("GET tables/");
    backUp();
    bucket.objects.replaceAll((_, content) -> content.clone());
    bucket.refuse("PUT tables/");
    assertThat(restored(of(backUp()))).containsOnlyKeys("a");
  }

  @Test
  void aTableThatIsUploadedAgainRepairsTheOlderBackups() throws Exception {
    String old = backUp();
    bucket.content(bucket.list("tables/").getFirst())[20] ^= 1;
    assertThatThrownBy(() -> verify(of(old))).hasMessageContaining("is damaged");
    assertThat(Inventory.of(repository).backups()).noneMatch(Inventory.Entry::isSound);
    backUp();
    assertThat(Inventory.of(repository).backups()).allMatch(Inventory.Entry::isSound);
    assertThat(restored(of(old))).containsOnlyKeys("a");
  }

  @Test
  void aTableThatAnOlderReleaseHasUploadedWithDamageIsNotReused() throws Exception {
    String manifest = Repository.BACKUPS + backUp();
    repository.write(
        manifest, repository.previous().toBuilder().clearStamps().build().toByteArray());
    String table = bucket.list("tables/").getFirst();
    byte[] content = repository.read(table);
    content[3] ^= 1;
    repository.write(table, content);
    assertThat(restored(of(backUp()))).containsOnlyKeys("a");
  }

  @Test
  void anObjectThatChangesDuringTheBackupIsUploadedAgain() throws Exception {
    backUp();
    String table = bucket.list("tables/").getFirst();
    byte[] damaged = bucket.content(table).clone();
    damaged[20] ^= 1;
    var lists = new AtomicInteger();
    bucket.hook =
        request -> {
          if (request.equals("LIST tables/") && lists.incrementAndGet() == 2) {
            bucket.objects.put(table, damaged);
          }
        };
    assertThat(restored(of(backUp()))).containsOnlyKeys("a");
  }

  @Test
  void aBackupThatOutlivesItsMarkerBeginsAgain() throws Exception {
    bucket.once("PUT tables/", () -> nowMs.addAndGet(Duration.ofDays(2).toMillis()));
    assertThat(backUp()).startsWith("20260103");
  }

  @Test
  void aBackupWhoseClaimWasOverwrittenIsNotListed() throws Exception {
    bucket.once("PUT tables/", () -> repository.write("cluster", new byte[1]));
    assertThatThrownBy(this::backUp).hasMessageContaining("belongs to another cluster");
    assertThat(backups()).isEmpty();
  }

  @Test
  void aScanOfHalfRestoredKeysIsRepeatedIfTheRestoreEndsMeanwhile() throws Exception {
    String marker = "restoring-20260101-000000-0000-00000000";
    cluster.create(FakeCluster.named(marker));
    cluster.create(FakeCluster.available("carts"));
    cluster.write("carts", "ada", "1");
    bucket.once(
        "PUT parts/",
        () -> {
          cluster.write("carts", "bob", "1");
          cluster.drop(marker);
        });
    restore(of(backUp()), new Restore.Selection("carts", "copy", "", false), cluster);
    assertThat(cluster.content("copy")).containsOnlyKeys("ada", "bob");
  }

  @Test
  void aDigestCoversWhatIsNewAndOnceAWeekEverything() throws Exception {
    cluster.digestsOnRequest = true;
    backUp();
    put("b", "2");
    nowMs.addAndGet(Duration.ofDays(6).toMillis());
    String incremental = backUp();
    nowMs.addAndGet(Duration.ofDays(1).toMillis());
    backUp();
    assertThat(repository.names(Repository.BACKUPS))
        .map(name ->
            repository.manifest(name).orElseThrow().getCheckpoints(0).getDigestAfterVersion())
        .containsExactly(0L, 1L, 0L);
    assertThat(restored(of(incremental))).containsOnlyKeys("a", "b");
  }
}
