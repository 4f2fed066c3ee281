package io.ringhold.server.raft.recovery;

import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.server.transfer.RestoreUploads;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/// Temporary, hard-linked copies of a disk's replicas, each with its whole log applied. The
/// replicas keep their state, so a dry run does the same work as a recovery.
public final class ReplayedCopies implements AutoCloseable {
  private static final String DIRECTORY = "recovery/replayed";
  private static final Pattern STORE_NAME = Pattern.compile("meta|shard-(\\d+)");
  private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf(64 << 20);

  private final Path root;
  private final Path directory;
  private final Engine engine;

  public ReplayedCopies(Path root) throws IOException {
    this.root = root;
    this.directory = root.resolve(DIRECTORY);
    deleteLeftovers(root);
    this.engine = engineIn(directory);
  }

  /// Deletes the copies that a killed process has left, whose links would keep old tables on disk.
  public static void deleteLeftovers(Path root) throws IOException {
    DirectoryTrees.delete(root.resolve(DIRECTORY));
  }

  /// Opens an engine that takes little memory beside the node's own.
  public static Engine engineIn(Path directory) {
    return Engine.open(
        new DiskFileSystem(),
        directory,
        EngineOptions.defaults().withoutCache(),
        EngineListener.NONE);
  }

  /// Copies a running replica and applies its whole log. Each split in the log adds another copy.
  public List<ShardCopy> add(Replica replica) throws IOException {
    RaftServer.Division division = replica.view().division();
    RaftLog log = division.getRaftLog();
    try (var replay = new LogReplay(engine, directory, replica.shard(), replica.store())) {
      RaftConfiguration voters = division.getRaftConf();
      // The initial voters are in no file of the log, and a closed replica must report the same.
      if (voters.getLogEntryIndex() != RaftLog.INVALID_LOG_INDEX) {
        replay.noteVoters(LogProtoUtils.toLogEntryProto(voters, null, voters.getLogEntryIndex()));
      }
      long end = log.getNextIndex();
      for (long index = replay.nextIndex(); index < end; index++) {
        LogEntryProto entry = log.get(index);
        if (entry == null) {
          throw new IOException("its log was cut meanwhile");
        }
        replay.apply(entry);
      }
      return replay.finish();
    }
  }

  /// Copies a closed replica and applies its whole log, after the repairs that opening would make.
  ///
  /// @param stores the engine of the node's replicas
  public List<ShardCopy> add(Engine stores, ShardGroup group) throws IOException {
    String name = ShardGroup.storeName(group.shard());
    LogDirectories logs = LogDirectories.under(root);
    logs.park(group.id());
    new RestoreUploads(root.resolve("uploads").resolve(name)).finish(stores, name);
    new CheckpointStaging(root.resolve("transfers").resolve(name))
        .finish(stores, name, () -> logs.discardEntries(group.id()));
    if (!stores.shardExists(name)) {
      return List.of();
    }
    logs.serve(group.id());
    try (Shard original = stores.openShard(name, new ShardCompactionFilter(group.shard()));
        var replay = new LogReplay(engine, directory, group.shard(), original)) {
      var _ = logs.repairTail(group.id(), replay.nextIndex() - 1);
      logs.votersFile(group.id()).repair();
      replay.noteVoters(logs.votersFile(group.id()).read());
      for (Path file : logs.segmentFiles(group.id())) {
        LogSegment.readSegmentFile(
            file.toFile(),
            LogSegmentPath.matchLogSegment(file).getStartEnd(),
            ENTRY_BYTES_MAX,
            CorruptionPolicy.EXCEPTION,
            null,
            replay::apply);
      }
      return replay.finish();
    }
  }

  /// Returns the shards with files on this disk, including those that the node has not listed yet.
  public static Set<Integer> shardsOnDisk(Path root) throws IOException {
    Set<Integer> shards = new TreeSet<>();
    for (String parent : List.of("shards", "transfers", "uploads")) {
      for (Path child : DirectoryTrees.children(Files.createDirectories(root.resolve(parent)))) {
        Matcher name = STORE_NAME.matcher(child.getFileName().toString());
        if (name.matches()) {
          shards.add(name.group(1) == null ? ShardGroup.META : Integer.parseInt(name.group(1)));
        }
      }
    }
    return shards;
  }

  /// Opens the store of a copy. The caller must close it.
  public Shard open(ShardCopy copy) {
    return engine.openShard(copy.name(), new ShardCompactionFilter(copy.shard()));
  }

  @Override
  public void close() throws IOException {
    engine.close();
    DirectoryTrees.delete(directory);
  }
}
