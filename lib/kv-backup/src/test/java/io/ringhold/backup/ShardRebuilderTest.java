package io.ringhold.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.client.KvClient;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShardRebuilderTest extends WithFakeCluster {
  @Test
  void aPartialRestoreReadsOnlyItsTables() throws Exception {
    put("a1", "old");
    put("a2", "deleted");
    backUp();
    put("a1", "new");
    put("a3", "new"); // a table of which half is deletes would be merged at once
    cluster.write("default", "a2", null);
    backUp();
    List<String> needed = bucket.list("tables/");
    put("b", "other");
    String backup = backUp();
    bucket.objects.keySet().removeIf(name -> name.startsWith("tables/") && !needed.contains(name));

    restore(of(backup), new Restore.Selection("default", "copy", "a", false), cluster);

    assertThat(cluster.content("copy")).isEqualTo(Map.of("a1", "new", "a3", "new"));
    assertThatThrownBy(
            () -> restore(of(backup), new Restore.Selection("default", null, "b", true), cluster))
        .hasMessageContaining("is missing");
    assertThat(cluster.content("default")).containsKey("b");
  }

  @Test
  void largeShardsAreRebuiltTwoAtATime() throws Exception {
    String backup = backUpFiveLargeShards();
    var selection = new Restore.Selection("default", "copy", "a", false);
    List<Long> inScratch = new ArrayList<>();

    try (var replay = Replay.of(repository, of(backup), selection, directory, _ -> {});
        var client = KvClient.connect(cluster.options())) {
      replay.rebuilder.forEach(_ -> {
        try (var stores = Files.list(replay.scratch.directory.resolve("shards"))) {
          inScratch.add(stores.filter(Files::isDirectory).count());
        }
      });
      assertThat(Restore.run(replay, selection, client, _ -> {}, warnings::add)).isEqualTo(40);
    }

    assertThat(inScratch).containsExactly(2L, 2L, 1L);
    assertThat(cluster.content("copy")).hasSize(40);
  }

  @Test
  void eachOfManyLargeShardsIsDownloadedOnce() throws Exception {
    String backup = backUpFiveLargeShards();
    List<String> downloads = new CopyOnWriteArrayList<>();
    bucket.hook =
        request ->
            Stream.of(request).filter(one -> one.startsWith("GET tables/")).forEach(downloads::add);
    restore(of(backup), new Restore.Selection("default", "copy", "a", false), cluster);
    assertThat(cluster.content("copy")).hasSize(40);
    assertThat(downloads).as("all five have the same one table").hasSize(5);
  }

  @Test
  void aMissingTableOfLargeShardsIsNoticedBeforeAnythingIsWritten() throws Exception {
    String backup = backUpFiveLargeShards();
    bucket.objects.keySet().removeIf(name -> name.startsWith("tables/"));
    assertThatThrownBy(() ->
            restore(of(backup), new Restore.Selection("default", "copy", "a", false), cluster))
        .hasMessageContaining("is missing");
    assertThat(cluster.keyspaces()).containsExactly("default");
  }

  @Test
  void replaceFetchesAllOfABackupThatItCannotProtectBeforeItDeletes() throws Exception {
    cluster.create(FakeCluster.available("carts"));
    cluster.write("carts", "ada", "saved");
    String backup = backUpFiveLargeShards();
    cluster.write("carts", "ada", null);
    bucket.hook =
        request -> {
          if (request.startsWith("PUT") || cluster.keyspaces().size() > 2) {
            throw new IOException("read only, and gone once the restore has made its marker");
          }
        };

    restore(of(backup), new Restore.Selection(null, null, "a", true), cluster);

    assertThat(cluster.content("default")).hasSize(41);
    assertThat(cluster.content("carts")).containsOnlyKeys("ada");
  }

  private String backUpFiveLargeShards() throws Exception {
    IntStream.range(0, 40).forEach(key -> put("a" + key, "saved"));
    backUp();
    put("b", "in a table that is spared, so that no digest is compared");
    String backup = backUp();
    divide(backup, Sharding.equal(5));
    return backup;
  }

  /// As if the shard had just been split, and each of its files were larger than any disk.
  private void divide(String backup, Sharding shards) throws IOException {
    Manifest whole = Manifest.parseFrom(repository.read(Repository.BACKUPS + backup));
    Segment changes = Segment.parseFrom(repository.read(whole.getSegments(0)));
    bucket.tableBytes = (1L << 50) + Encryption.OVERHEAD;
    var divided = whole.toBuilder().clearCheckpoints().clearDigests();
    var pages = changes.toBuilder().clearPages();
    for (int shard = 0; shard < shards.shards(); shard++) {
      Arc arc = shards.arcOf(shard);
      var part = whole.getCheckpoints(0).toBuilder();
      part.getArcBuilder().setShard(shard).setStart(arc.start()).setEnd(arc.end());
      for (var file : part.getFilesBuilderList()) {
        repository.write(
            ObjectNames.of(backup, part.build(), file.setBytes(1L << 50).build()),
            repository.read(ObjectNames.of(backup, whole.getCheckpoints(0), file.build())));
      }
      divided.addCheckpoints(part).addDigests(whole.getDigests(0));
      pages.addPages(changes.getPages(0).toBuilder().setArc(part.getArc()));
    }
    repository.write(whole.getSegments(0), pages.build().toByteArray());
    repository.write(Repository.BACKUPS + backup, divided.build().toByteArray());
  }
}
