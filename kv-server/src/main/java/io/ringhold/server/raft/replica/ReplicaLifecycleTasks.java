package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.LogDirectories;
import io.ringhold.server.raft.ratis.LogCacheEvictor;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ShardCompactionFilter;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.server.transfer.TransferProgress;
import io.ringhold.storage.Engine;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// The blocking steps of a [ReplicaLifecycle], such as fetching, opening, closing and deleting a
/// replica. They run on one thread at a time for each replica.
///
/// Opening checks that a replica's tables and its Raft log belong together.
public record ReplicaLifecycleTasks(
    Engine engine,
    RaftGroups groups,
    ReplicaTransfers transfers,
    ReplicaDependencies dependencies) {
  private static final Logger LOG = System.getLogger(ReplicaLifecycleTasks.class.getName());

  /// The free disk space that a log needs to be opened and to grow.
  private static final long FREE_BYTES_MIN = 64L << 20;

  private LogDirectories logs() {
    return dependencies.logs();
  }

  Timing timing() {
    return dependencies.timing();
  }

  /// Whether the disk has data to open the replica from: a store, or a finished copy or restore.
  public boolean isOnDisk(ShardGroup group) throws IOException {
    return engine.shardExists(ShardGroup.storeName(group.shard()))
        || transfers.uploads(group.shard()).isCommitted()
        || transfers.staging(group.shard()).isCommitted();
  }

  /// Downloads the shard from another node, unless this disk already has a complete copy of it.
  void fetch(ShardGroup group, String from, TransferProgress progress)
      throws IOException, InterruptedException {
    if (!isOnDisk(group)) {
      transfers.fetch(group, from, logs().hasVotes(group.id()), progress);
    }
  }

  /// Whether this node has ever held the replica. Its term and vote outlast its deletion.
  boolean hasVotes(ShardGroup group) {
    return logs().hasVotes(group.id());
  }

  void splitOff(Command.Split split, long term, Shard store, Bytes attachment) throws IOException {
    CheckpointStaging staging = transfers.staging(split.child());
    if (!staging.isCommitted()) {
      store.flush(attachment);
      staging.take(store);
    }
    logs()
        .begin(
            split.group(),
            term,
            RaftGroups.configuration(term, store.durable().index(), split.voters()));
  }

  /// @param begun gets the replica before its group starts, so that a failure during the replay of
  ///   its log can reach it. It gets null if the opening fails
  void open(
      ShardGroup group, ReplicaLifecycle.Incarnation incarnation, Consumer<@Nullable Replica> begun)
      throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the node stops");
    }
    transfers.checkpoints().dropOtherGroups(ShardGroup.storeName(group.shard()), group.id());
    CheckpointStaging staging = transfers.staging(group.shard());
    Shard store = openStore(group, staging);
    Replica replica = new Replica(dependencies, group, store, incarnation);
    begun.accept(replica);
    try {
      replica.opened(join(group, store, staging));
    } catch (IOException | RuntimeException e) {
      begun.accept(null);
      replica.close();
      store.close();
      if (!(e instanceof RaftGroups.NotClosed)) {
        logs().park(group.id());
      }
      throw e;
    }
  }

  /// Finishes a pending copy or restore, and opens the store. Fails if the log exists without the
  /// tables, or if tables that are neither new nor just installed have no log entries.
  private Shard openStore(ShardGroup group, CheckpointStaging staging) throws IOException {
    String name = ShardGroup.storeName(group.shard());
    transfers.uploads(group.shard()).finish(engine, name);
    staging.finish(engine, name, () -> logs().discardEntries(group.id()));
    boolean entries = logs().hasEntries(group.id());
    boolean votes = logs().hasVotes(group.id());
    if (!engine.shardExists(name) && !entries && group.members().isEmpty()) {
      throw new IOException("it was not copied to its end; copy it again");
    }
    if (!engine.shardExists(name) && (entries || votes)) {
      throw new IOException("its Raft log is there but its tables are not; replace the replica");
    }
    Shard store = engine.openShard(name, new ShardCompactionFilter(group.shard()));
    try {
      requireLog(entries, votes, store, staging);
      return store;
    } catch (IOException | RuntimeException e) {
      // A store that is left open could not be opened again before the node restarts.
      store.close();
      throw e;
    }
  }

  private static void requireLog(
      boolean entries, boolean votes, Shard store, CheckpointStaging staging) throws IOException {
    CheckpointStaging.Installed installed = staging.installed();
    boolean justInstalled =
        installed != null && installed.isAt(store.durable()) && (votes || !installed.votes());
    if (!entries && !store.durable().equals(LogPosition.ZERO) && !justInstalled) {
      throw new IOException("its tables are there but its Raft log is not; replace the replica");
    }
    if (entries) {
      staging.forgetInstalled();
    }
    staging.clearIfStale(store.durable());
  }

  /// Repairs the log and starts the Raft group on it. After a failure the group is removed, or the
  /// shard could not be opened again before the node restarts.
  private RaftServer.Division join(ShardGroup group, Shard store, CheckpointStaging staging)
      throws IOException {
    logs().serve(group.id());
    repairLog(group, store.durable());
    try {
      groups.add(group);
    } catch (IOException e) {
      throw new IOException(
          "its Raft log in %s cannot be opened: %s; replace the replica"
              .formatted(logs().parked().resolve(group.id().toString()), Causes.message(e)));
    }
    RaftGroupId groupId = RaftGroupId.valueOf(group.id());
    try {
      RaftServer.Division division = dependencies.server().getDivision(groupId);
      requireNoGap(division, store.durable());
      // The directories are synced before the replica takes calls, so that a power cut cannot lose
      // a log with entries that it has acknowledged.
      logs().force(group.id());
      CheckpointStaging.Installed installed = staging.installed();
      if (installed != null && !installed.votes()) {
        staging.votes(installed);
      }
      LogCacheEvictor.allowForStoredSegments(division.getRaftLog());
      replayCommitted(group, division);
      return division;
    } catch (IOException | RuntimeException e) {
      RaftGroups.await(groups.beginRemoval(groupId));
      throw e;
    }
  }

  /// Lets Ratis apply, in the background, the entries up to the commit index that was recorded
  /// before the replica closed. No leader replaces such entries, and the record is deleted with the
  /// log. Later entries wait for a leader.
  private void replayCommitted(ShardGroup group, RaftServer.Division division) throws IOException {
    long committed = logs().synced(group.id());
    RaftLog log = division.getRaftLog();
    // Before its first flush a replica has little to replay. It may also need the vote of a founder
    // with an empty log, which Ratis counts only for a candidate without a commit index.
    boolean hasFlushed = log.getLastCommittedIndex() >= 0;
    if (hasFlushed && committed > log.getLastCommittedIndex()) {
      var _ = log.updateCommitIndex(committed, division.getInfo().getCurrentTerm(), false);
    }
  }

  private void repairLog(ShardGroup group, LogPosition durable) throws IOException {
    if (logs().repairVotes(group.id(), durable.term())) {
      LOG.log(
          Level.WARNING,
          "shard={0} its Raft log had lost the term of its last vote, as on a full disk; its next vote will be in a term that nobody has used",
          group.shard());
    }
    long cut = logs().repairTail(group.id(), next(durable) - 1);
    if (cut > 0) {
      LOG.log(
          Level.WARNING,
          "shard={0} its Raft log ended in {1,number,#} bytes of a batch that had not been synced"
              + " when the machine stopped; they were cut",
          group.shard(),
          cut);
    }
    logs().repairVoters(group.id(), next(durable) - 1);
  }

  /// Fails if entries are missing between the tables and the log, which would be lost unnoticed.
  private static void requireNoGap(RaftServer.Division division, LogPosition durable)
      throws IOException {
    long logStart = division.getRaftLog().getStartIndex();
    if (logStart > next(durable)) {
      throw new IOException(
          "its tables end before log index %d and its Raft log begins at %d: the entries between are missing; replace the replica"
              .formatted(next(durable), logStart));
    }
  }

  private static long next(LogPosition durable) {
    return durable.term() == 0 ? 0 : durable.index() + 1;
  }

  /// Closes a replica's Raft group and its store, and moves its log out of Ratis' directory.
  void close(Replica replica) throws IOException {
    // The applying thread may wait in the store for disk space, and the group waits for it.
    Thread.startVirtualThread(replica.store()::close);
    RaftGroups.await(replica.removal(groups));
    logs().park(replica.group().id());
    replica.store().close();
  }

  boolean hasRoom() throws IOException {
    return Files.getFileStore(logs().parked()).getUsableSpace() >= FREE_BYTES_MIN;
  }

  void rewriteLog(ShardGroup group) throws IOException {
    logs().rewriteEntries(group.id());
    LOG.log(Level.INFO, "shard={0} replica is opened again", group.shard());
  }

  /// Deletes all files of the replica except its term and vote; see [ReplicaLifecycle#drop].
  void delete(ShardGroup group) throws IOException {
    logs().park(group.id());
    transfers.uploads(group.shard()).drop();
    transfers.dropStaging(group.shard());
    transfers.checkpoints().drop(ShardGroup.storeName(group.shard()));
    engine.dropShard(ShardGroup.storeName(group.shard()));
    logs().discardAllButVotes(group.id());
  }
}
