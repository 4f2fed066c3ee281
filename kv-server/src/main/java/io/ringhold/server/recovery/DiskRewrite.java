package io.ringhold.server.recovery;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.disk.DataDirectory;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.server.membership.ClusterView;
import io.ringhold.server.membership.RaftIds;
import io.ringhold.server.membership.ReplicaManifest;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.recovery.ReplayedCopies;
import io.ringhold.server.raft.recovery.ShardCopy;
import io.ringhold.server.raft.recovery.SoleVoter;
import io.ringhold.server.shard.RecoveredShard;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.storage.Engine;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;

/// Applies a decided recovery to a closed disk. It builds the new replicas beside the old ones, and
/// then exchanges them by renaming. After a crash, the next start continues.
public final class DiskRewrite {
  private static final List<String> DIRECTORIES =
      List.of("shards", "raft", "raft-parked", "transfers", "uploads");

  private final Path root;
  private final String storeId;
  private final RecoveryFiles files;
  private final RecoveryPlan plan;

  private DiskRewrite(DataDirectory data, RecoveryFiles files, RecoveryPlan plan) {
    this.root = data.root();
    this.storeId = data.storeId();
    this.files = files;
    this.plan = plan;
  }

  /// At startup, deletes temporary copies, and rewrites the disk if a recovery has been decided.
  ///
  /// @throws StartRefused if the cluster was recovered without this disk
  public static void finish(DataDirectory data) throws IOException, StartRefused {
    ReplayedCopies.deleteLeftovers(data.root());
    ClusterView view = ClusterView.under(data.root());
    if (!view.isKnown()) {
      return;
    }
    var files = RecoveryFiles.of(data.root(), view.state().clusterId());
    if (files.supersededBy().orElse(null) instanceof String successor) {
      throw new StartRefused(SupersededCheck.explain(successor));
    }
    if (files.decision().orElse(null) instanceof RecoveryDecision decision) {
      if (decision.reports().stream()
          .anyMatch(disk -> disk.storeId().equals(data.storeId()) && !disk.unusable().isEmpty())) {
        files.keepOldReplicas();
      }
      new DiskRewrite(data, files, decision.plan()).run();
    }
  }

  private void run() throws IOException, StartRefused {
    Path built = files.directory().resolve("new");
    if (!Files.exists(built)) {
      Path part = files.directory().resolve("new.part");
      DirectoryTrees.delete(part);
      build(part);
      rename(part, built);
    }
    new DiskFileSystem().createDirectories(files.oldReplicas());
    for (String name : DIRECTORIES) {
      if (Files.exists(built.resolve(name))) {
        if (Files.exists(root.resolve(name))) {
          rename(root.resolve(name), files.oldReplicas().resolve(name));
        }
        rename(built.resolve(name), root.resolve(name));
      }
    }
    Files.deleteIfExists(root.resolve("roster"));
    // The document comes last, because it ends the recovery on this disk.
    for (String name : List.of("replicas", "cluster")) {
      if (Files.exists(built.resolve(name))) {
        rename(built.resolve(name), root.resolve(name));
      }
    }
  }

  private void build(Path target) throws IOException, StartRefused {
    for (String name : DIRECTORIES) {
      Files.createDirectories(target.resolve(name));
    }
    ReplicaManifest manifest = ReplicaManifest.under(target);
    // A node that gets no shard needs the file too, or its old one would stay.
    manifest.found(List.of());
    for (RecoveryPlan.Source source : plan.sources()) {
      if (source.storeId().equals(storeId)) {
        buildReplica(target, source);
        manifest.join(source.shard());
      }
    }
    ClusterView view = ClusterView.under(target);
    view.offer(plan.after());
    view.keep();
  }

  /// Builds a shard's only replica from the copy that the plan chose. The meta group begins empty.
  private void buildReplica(Path target, RecoveryPlan.Source source) throws IOException {
    int shard = source.shard();
    String name = ShardGroup.storeName(shard);
    ShardCopy copy = shard == ClusterState.META ? null : source.copy();
    if (copy != null) {
      replay(copy, target.resolve("shards").resolve(name));
    }
    int copyOf = copy == null ? shard : copy.shard();
    Sharding sharding = plan.after().sharding();
    Arc arc = shard != ClusterState.META && sharding.wasSplit() ? sharding.arcOf(shard) : Arc.ALL;
    try (Engine engine = ReplayedCopies.engineIn(target.resolve("shards"));
        Shard store = engine.openShard(name, new ShardCompactionFilter(copyOf))) {
      RecoveredShard.begin(store, copyOf, arc, plan.versionFloor());
      SoleVoter.begin(
          target,
          RaftIds.joined(plan.after().clusterId(), shard),
          RaftIds.peer(plan.after(), storeId),
          store.durable());
    }
    files.logStep("built " + name);
  }

  private void replay(ShardCopy planned, Path target) throws IOException {
    try (Engine stores = ReplayedCopies.engineIn(root.resolve("shards"));
        var copies = new ReplayedCopies(root)) {
      if (copies.add(stores, RaftIds.joined(plan.before().clusterId(), planned.shard())).stream()
          .noneMatch(copy ->
              copy.name().equals(planned.name()) && copy.logEnd().equals(planned.logEnd()))) {
        throw new IOException(
            "the files of shard %d have changed since the recovery was decided, and were left as they are. Put them back, or run kv recover without this node"
                .formatted(planned.shard()));
      }
      try (Shard store = copies.open(planned)) {
        store.checkpoint(target);
      }
    }
  }

  private void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryTrees.force(Objects.requireNonNull(to.getParent()));
    DirectoryTrees.force(Objects.requireNonNull(from.getParent()));
    files.logStep("moved " + root.relativize(from));
  }

  /// Deletes the replicas from before a recovery once every shard is assigned to as many nodes as
  /// the replication factor. It keeps them all if the recovery could not use one of them.
  public static void deleteOldReplicas(Path root, ClusterState state) {
    if (state.placement().stream().allMatch(stores -> stores.size() >= state.replication())) {
      try {
        for (RecoveryFiles files : RecoveryFiles.all(root)) {
          if (!files.keepsOldReplicas()) {
            DirectoryTrees.delete(files.oldReplicas());
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
