package io.ringhold.server.transfer;

import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// Downloads a checkpoint (Raft snapshot) from another node, skipping tables that are here already.
///
/// @param bytesReceived counts what came over the network
public record CheckpointFetch(CheckpointSource source, CopySpace space, LongAdder bytesReceived) {
  /// @param indexMin the log index that the checkpoint must reach
  public record Wanted(String node, int shard, UUID group, long indexMin) {}

  /// Downloads a checkpoint into the staging directory, and returns when it is verified and
  /// durable. After an interrupt or an error, the files that have arrived stay for the next try.
  /// The source keeps the checkpoint until the caller closes it there.
  ///
  /// @param local the replica's current store, whose tables are reused where they are identical
  /// @throws CopySpace.NoRoom if the copy does not fit, before any file is fetched
  public CheckpointDescriptor run(
      Wanted wanted,
      CheckpointStaging staging,
      @Nullable Shard local,
      boolean mayUseReserve,
      TransferProgress progress)
      throws IOException, InterruptedException {
    CheckpointDescriptor remote =
        source.open(wanted.node(), wanted.shard(), wanted.group(), wanted.indexMin());
    if (remote.position().index() < wanted.indexMin()) {
      throw new IOException(
          "node %s gave log index %d of shard %d, and %d is needed"
              .formatted(
                  wanted.node(), remote.position().index(), wanted.shard(), wanted.indexMin()));
    }
    CheckpointStaging.PartialCopy earlier = staging.partialCopy();
    if (earlier != null && !earlier.checkpoint().equals(remote.id())) {
      release(earlier);
    }
    staging.begin(wanted.node(), remote);
    try {
      List<CheckpointFile> missing = missing(remote, staging, local);
      var need =
          new CopySpace.Need(
              missing.stream().mapToLong(CheckpointFile::bytes).sum(), remote.bytes());
      try (CopySpace.Claim claim = space.claim(need, mayUseReserve)) {
        long[] done = {need.bytesTotal() - need.bytesMissing()};
        progress.at(done[0], need.bytesTotal());
        for (CheckpointFile file : missing) {
          claim.requireRoomFor(file);
          bring(
              wanted.node(),
              remote,
              file,
              staging,
              bytes -> {
                claim.written(bytes);
                done[0] += bytes;
                progress.at(Math.min(done[0], need.bytesTotal()), need.bytesTotal());
              });
        }
      }
      staging.assemble(remote);
    } catch (ClosedByInterruptException _) {
      Thread.interrupted();
      throw new InterruptedException();
    }
    return remote;
  }

  /// Tells the source to drop an abandoned copy's checkpoint, without waiting: it may be down.
  public void release(CheckpointStaging.PartialCopy copy) {
    Thread.startVirtualThread(() -> source.close(copy.node(), copy.checkpoint()));
  }

  /// Returns the files to download: those not yet staged, after linking in identical local tables.
  private static List<CheckpointFile> missing(
      CheckpointDescriptor remote, CheckpointStaging staging, @Nullable Shard local)
      throws IOException {
    Path own = staging.root().resolve("own");
    DirectoryTrees.delete(own);
    try {
      Map<UUID, Path> ownTables = local == null ? Map.of() : tablesOf(local, own);
      List<CheckpointFile> missing = new ArrayList<>();
      for (CheckpointFile file : remote.files()) {
        if (staging.has(file)) {
          continue;
        }
        Path same = file.table() == null ? null : ownTables.get(file.table());
        if (same != null && file.isWhole(same)) {
          staging.link(file, same);
        } else {
          missing.add(file);
        }
      }
      return missing;
    } finally {
      DirectoryTrees.delete(own);
    }
  }

  /// Returns the store's tables by id, hard-linked into `checkpoint` so no compaction deletes them.
  private static Map<UUID, Path> tablesOf(Shard local, Path checkpoint) {
    local.checkpoint(checkpoint);
    Map<UUID, Path> tables = new HashMap<>();
    for (Checkpoint.File file : Checkpoint.read(new DiskFileSystem(), checkpoint).files()) {
      if (file.table() != null) {
        tables.put(file.table(), checkpoint.resolve(file.name()));
      }
    }
    return tables;
  }

  private void bring(
      String node,
      CheckpointDescriptor remote,
      CheckpointFile file,
      CheckpointStaging staging,
      IntConsumer onBytes)
      throws IOException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    staging.receive(
        file,
        out ->
            source.read(
                node,
                remote.id(),
                file.name(),
                piece -> {
                  out.write(piece);
                  bytesReceived.add(piece.length);
                  onBytes.accept(piece.length);
                }));
  }
}
