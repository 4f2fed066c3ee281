package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RetentionTest {
  private final AtomicLong nowMs = new AtomicLong(Duration.ofDays(100).toMillis());
  private final MemoryBucket bucket = new MemoryBucket();
  private final List<String> warnings = new ArrayList<>();
  private Repository repository;

  @BeforeEach
  void open() throws IOException {
    repository = new Repository(bucket, "k".repeat(32), () -> Instant.ofEpochMilli(nowMs.get()));
  }

  private List<String> keep(int newest) throws Exception {
    return Retention.keep(repository, newest, Duration.ZERO, warnings::add);
  }

  @Test
  void whatCompleteAndRunningBackupsNeedIsKept() throws Exception {
    backup(Repository.BACKUPS, 10, "old", "shared", "reused");
    backup(Repository.BACKUPS, 20, "shared");
    backup(Repository.RUNNING, 5, "abandoned");
    backup(Repository.RUNNING, nowMs.get(), "reused");
    segments(21);

    bucket.put("tables/foreign.csv", new byte[0]);
    bucket.put("backups/.DS_Store", new byte[0]);
    assertThat(keep(1)).containsExactly(id(10));
    assertThat(bucket.list("tables/"))
        .containsExactlyInAnyOrder(
            "tables/" + id("shared"), "tables/" + id("reused"), "tables/foreign.csv");
    assertThat(bucket.list("running/")).containsExactly("running/" + id(nowMs.get()));
    assertThat(repository.log()).map(SegmentName::newestAtMs).containsExactly(19L, 20L, 21L);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aBackupThatLacksAKeyspaceDoesNotCount() throws Exception {
    backup(Repository.BACKUPS, 10);
    backup(Repository.BACKUPS, 20);
    var incomplete = Manifest.newBuilder().setId(id(30)).setTakenAtMs(30);
    incomplete.addKeyspaces(FakeCluster.available("carts"));
    repository.write(Repository.BACKUPS + id(30), incomplete.build().toByteArray());
    assertThat(keep(1)).containsExactly(id(10));
  }

  @Test
  void aWindowKeepsTheLastCompleteBackupBeforeIt() throws Exception {
    for (long atMs : List.of(10L, 20L, 40L, 50L)) {
      backup(Repository.BACKUPS, atMs);
    }
    var incomplete = Manifest.newBuilder().setId(id(30)).setTakenAtMs(30);
    incomplete.addKeyspaces(FakeCluster.available("carts"));
    repository.write(Repository.BACKUPS + id(30), incomplete.build().toByteArray());

    assertThat(Retention.keep(repository, 4, Duration.ofMillis(15), warnings::add)).isEmpty();
    assertThat(Retention.keep(repository, 1, Duration.ofMillis(15), warnings::add))
        .containsExactly(id(10));
    assertThat(Retention.keep(repository, 1, Duration.ofMillis(10), warnings::add))
        .containsExactly(id(30), id(20));
  }

  @Test
  void anUnknownIdDeletesNothing() throws Exception {
    backup(Repository.BACKUPS, 10);
    assertThatThrownBy(
            () -> Retention.delete(repository, List.of(id(10), "typo"), false, warnings::add))
        .hasMessageContaining("has no backup 'typo'");
    assertThat(repository.list()).hasSize(1);
  }

  @Test
  void theLastVerifiedBackupStaysWithoutItsLogUntilANewerOneIsVerified() throws Exception {
    backup(Repository.BACKUPS, 10, "old");
    backup(Repository.BACKUPS, 20, "new");
    segments(20);
    repository.mark(Findings.VERIFIED + id(10));
    assertThat(keep(1)).isEmpty();
    assertThat(warnings).singleElement().asString().contains(id(10) + " is kept");
    assertThat(repository.log()).hasSize(2);
    repository.mark(Findings.VERIFIED + id(20));
    assertThat(keep(1)).containsExactly(id(10));
    assertThat(bucket.objects.keySet()).noneMatch(name -> name.contains(id(10)));
  }

  @Test
  void ofTwoPrunesNeitherReliesOnABackupThatTheOtherIsDeleting() throws Exception {
    for (long atMs : List.of(10L, 20L)) {
      backup(Repository.BACKUPS, atMs, "of " + atMs);
      repository.mark(Findings.VERIFIED + id(atMs));
    }
    repository.mark(new PruneMarker(nowMs.get() - 1, id(20)).name());
    assertThat(keep(1)).isEmpty();
    nowMs.addAndGet(Duration.ofDays(1).toMillis());
    assertThat(keep(1)).containsExactly(id(10));
    assertThat(bucket.list("pruning/")).isEmpty();
  }

  @Test
  void theMismatchOfALaterBackupDoesNotCostTheVerifiedOne() throws Exception {
    backup(Repository.BACKUPS, 10, "shared");
    backup(Repository.BACKUPS, 20, "shared", "wrong");
    backup(Repository.BACKUPS, 30, "new");
    repository.mark(Findings.VERIFIED + id(10));
    new Findings(repository)
        .record(
            new DamageException("", Map.of("tables/" + id("shared"), Findings.Kind.MISMATCHED)));
    assertThat(keep(1)).containsExactly(id(20));
  }

  @Test
  void aVerifiedBackupWhoseManifestCannotBeReadForNowKeepsItsTables() throws Exception {
    backup(Repository.BACKUPS, 10, "old");
    backup(Repository.BACKUPS, 20);
    repository.mark(Findings.VERIFIED + id(10));
    bucket.unreadable.add(Repository.BACKUPS + id(10));
    assertThat(keep(1)).isEmpty();
    bucket.unreadable.clear();
    assertThat(Inventory.of(repository).backups()).hasSize(2).allMatch(Inventory.Entry::isSound);
  }

  @Test
  void aBackupThatLacksAnObjectDoesNotCount() throws Exception {
    backup(Repository.BACKUPS, 10, "old");
    backup(Repository.BACKUPS, 20, "lost");
    bucket.delete("tables/" + id("lost"));
    assertThat(keep(1)).isEmpty();
    assertThat(warnings).singleElement().asString().contains(id(20), id("lost"));
  }

  @Test
  void aDamagedMarkerOfARunningBackupSparesAllTables() throws Exception {
    backup(Repository.BACKUPS, 10, "perhaps reused");
    backup(Repository.BACKUPS, 20);
    bucket.put(
        Repository.RUNNING + ObjectNames.newBackupId(repository.clock.instant()), new byte[9]);
    assertThat(keep(1)).containsExactly(id(10));
    assertThat(bucket.list("tables/")).hasSize(1);
    nowMs.addAndGet(Duration.ofDays(2).toMillis());
    keep(1);
    assertThat(bucket.list("tables/")).isEmpty();
  }

  @Test
  void manyDeletesAreUnderWayAtOnce() throws Exception {
    backup(Repository.BACKUPS, 1_000);
    segments(33);
    var together = new CyclicBarrier(32);
    bucket.hook =
        request -> {
          if (request.startsWith("DELETE log/")) {
            together.await();
          }
        };
    keep(1);
    assertThat(repository.log()).hasSize(1);
  }

  @Test
  void aRefusedDeleteIsReportedAndTheNextRunFinishesIt() throws Exception {
    backup(Repository.BACKUPS, 10, "a");
    backup(Repository.BACKUPS, 20);
    bucket.refuse("DELETE tables/");
    assertThatThrownBy(() -> keep(1)).hasMessageContainingAll("are whole", "refused: DELETE");
    bucket.acceptAll();
    keep(1);
    assertThat(bucket.list("tables/")).isEmpty();
    assertThat(bucket.list("pruning/")).isEmpty();
  }

  private void segments(int count) throws IOException {
    for (int newest = 1; newest <= count; newest++) {
      bucket.put(new SegmentName(newest, newest, 1, "w").toString(), new byte[0]);
    }
  }

  private void backup(String folder, long atMs, String... tables) throws IOException {
    var manifest = Manifest.newBuilder().setId(id(atMs)).setTakenAtMs(atMs);
    for (String table : tables) {
      manifest.addCheckpointsBuilder().addFilesBuilder().setTable(id(table));
      repository.write(Repository.TABLES + id(table), new byte[0]);
    }
    repository.write(folder + id(atMs), manifest.build().toByteArray());
  }

  private static String id(Object name) {
    return UUID.nameUUIDFromBytes(name.toString().getBytes(UTF_8)).toString();
  }
}
