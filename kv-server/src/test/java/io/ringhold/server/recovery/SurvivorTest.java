package io.ringhold.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.ring.Arc;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.disk.DiskGuard;
import io.ringhold.server.edge.NodeWithoutShards;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.RecoveredShard;
import io.ringhold.storage.Shard;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SurvivorTest {
  private static final String STORE = ShardGroup.storeName(0);

  private final Path root;
  @AutoClose private final NodeWithoutShards node;
  private final ServingNode serving;

  SurvivorTest(@TempDir Path root) throws Exception {
    this.root = root;
    node = new NodeWithoutShards(root);
    serving = node.serving();
    ReplicaManifest.under(root).join(0);
    RecoveryFiles.of(root, "id").store(new RecoveryFiles.Stop("plan", Set.of()));
    try (Shard store = serving.raft().engine().openShard(STORE)) {
      RecoveredShard.begin(store, 0, Arc.ALL, 1);
    }
  }

  private DiskReport report(long reserveBytes) throws Exception {
    return new Survivor(
            root,
            serving.view(),
            serving.raft(),
            ReplicaManifest.under(root),
            new DiskGuard(root, reserveBytes, 0),
            InstantSource.system(),
            _ -> {})
        .report();
  }

  @Test
  void aFullDiskRefusesTheReport() throws Exception {
    assertThatThrownBy(() -> report(Long.MAX_VALUE)).hasMessageContaining("MiB free");
    assertThat(report(0).copies()).hasSize(1);
  }

  @Test
  void anErrorThatProvesNoDamageRefusesTheReport() throws Exception {
    Files.createDirectories(root.resolve("transfers/" + STORE + "/commit"));
    assertThatThrownBy(() -> report(0)).hasMessageContaining("may be intact");
  }

  @Test
  void aCorruptReplicaIsUnusable() throws Exception {
    for (Path file : DirectoryTrees.children(root.resolve("shards/" + STORE))) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length / 2] ^= 1;
      Files.write(file, bytes);
    }
    assertThat(report(0).unusable()).containsOnlyKeys(0);
  }

  @Test
  void aHeldReplicaWithoutTablesIsUnusable() throws Exception {
    DirectoryTrees.delete(root.resolve("shards/" + STORE));
    assertThat(report(0).unusable()).containsOnlyKeys(0);
  }
}
