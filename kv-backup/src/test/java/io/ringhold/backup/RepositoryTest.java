package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepositoryTest {
  private static final String KEY = "k".repeat(32);

  private Bucket bucket;
  private Repository repository;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    bucket = new DirectoryBucket(directory.resolve("new"));
    repository = new Repository(bucket, KEY);
    repository.claimFor("one");
  }

  @Test
  void anotherKeyOrClusterIsRefused() {
    assertThatThrownBy(() -> new Repository(bucket, KEY + "x")).hasMessageContaining("not the key");
    assertThatThrownBy(() -> repository.claimFor("two")).hasMessageContaining("another cluster");
  }

  @Test
  void nobodyCanReadChangeOrRenameAnObject() throws IOException {
    repository.write("a", "canary".getBytes(UTF_8));
    byte[] sealed = bucket.get("a").orElseThrow();
    assertThat(new String(sealed, ISO_8859_1)).doesNotContain("canary");
    bucket.put("b", sealed);
    assertThatThrownBy(() -> repository.read("b")).hasMessageContaining("damaged");
    for (int i = 0; i < sealed.length; i++) {
      byte[] flipped = sealed.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(sealed, i))) {
        bucket.put("a", damaged);
        assertThatThrownBy(() -> repository.read("a")).hasMessageContaining("damaged");
      }
    }
  }

  @Test
  void retentionKeepsWhatCompleteAndRunningBackupsNeed() throws IOException {
    backup(Repository.BACKUPS, 10, "old", "shared", "reused");
    backup(Repository.BACKUPS, 20, "shared");
    backup(Repository.RUNNING, 5, "abandoned");
    backup(Repository.RUNNING, System.currentTimeMillis(), "reused");
    for (long newest : List.of(19L, 20L)) {
      repository.write(new SegmentName(newest, newest, 1, "w").toString(), new byte[0]);
    }

    bucket.put("tables/foreign.csv", new byte[0]);
    bucket.put("backups/.DS_Store", new byte[0]);
    assertThat(Retention.keep(repository, 1)).containsExactly(id(10));
    assertThat(bucket.list("tables/"))
        .containsExactlyInAnyOrder(
            "tables/" + id("shared"), "tables/" + id("reused"), "tables/foreign.csv");
    assertThat(repository.log()).map(SegmentName::newestAtMs).containsExactly(20L);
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
