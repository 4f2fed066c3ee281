package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFilesTest {
  @Test
  void aCopySharesOnlyTheTables(@TempDir Path from, @TempDir Path to) throws IOException {
    Path table = Files.writeString(from.resolve("000001.sst"), "table");
    Path manifest = Files.writeString(from.resolve("MANIFEST-000002"), "manifest");
    ClusterFiles.copy(from, to);
    assertThat(Files.isSameFile(table, to.resolve("000001.sst"))).isTrue();
    assertThat(Files.isSameFile(manifest, to.resolve("MANIFEST-000002"))).isFalse();
  }

  @Test
  void aCheckpointAndTheServersLogAddNothingToTheSize(@TempDir Path cluster) throws IOException {
    Path log = Files.createDirectories(cluster.resolve("node-0/log"));
    Files.writeString(log.resolve("server.log"), "started");
    Path table = Files.writeString(cluster.resolve("node-0/000001.sst"), "table");
    Files.createLink(cluster.resolve("node-0/checkpoint.sst"), table);
    assertThat(ClusterFiles.bytes(cluster, 0)).isEqualTo(5);
  }
}
