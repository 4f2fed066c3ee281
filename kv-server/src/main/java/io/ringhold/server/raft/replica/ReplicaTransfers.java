package io.ringhold.server.raft.replica;

import io.ringhold.server.cluster.ReplicaCopy;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.server.time.Time;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.BackupDigest;
import io.ringhold.server.transfer.BackupSpaceLimit;
import io.ringhold.server.transfer.CheckpointFetch;
import io.ringhold.server.transfer.CheckpointProvider;
import io.ringhold.server.transfer.CheckpointSource;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.server.transfer.CheckpointStaging.Log;
import io.ringhold.server.transfer.CopySpace;
import io.ringhold.server.transfer.ReplicaBackup;
import io.ringhold.server.transfer.RestoreUploads;
import io.ringhold.server.transfer.TransferProgress;
import io.ringhold.server.transfer.TransferRateLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Sends and receives checkpoints (Raft snapshots) for replicas that are new, or further behind
/// than the leader's log reaches. [CheckpointDownloads] fetches them, and [ReplicaCatchUp] puts
/// them in the place of an open replica's state.
public final class ReplicaTransfers implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ReplicaTransfers.class.getName());

  /// @param root the node's data directory
  /// @param source the client that reads checkpoints from other nodes
  /// @param bytesPerSecond what this node may send, all transfers together; 0 means no limit
  /// @param space the room on this node's disk
  public record Options(
      Path root, CheckpointSource source, LongSupplier bytesPerSecond, CopySpace space) {}

  private final Path root;
  private final IntFunction<@Nullable Replica> replicas;
  private final Consumer<Replica> flush;
  private final Timing timing;
  private final FetchUrgency urgency;
  private final CheckpointDownloads downloads;
  private final ReplicaCatchUp catchUps;
  private final CheckpointProvider checkpoints;
  private final BackupSpaceLimit backupSpace;

  /// A platform thread, because measuring a disk that hangs would block a virtual thread's carrier.
  private final PeriodicRunner backupSpaceTimer =
      new PeriodicRunner(Thread.ofPlatform().daemon().name("backup-space"));

  public ReplicaTransfers(
      Options options,
      IntFunction<@Nullable Replica> replicas,
      Consumer<Replica> flush,
      RaftPeerClient peers,
      Timing timing,
      LongSupplier nanos,
      CheckpointProvider.Maker maker)
      throws IOException {
    this.root = options.root();
    this.replicas = replicas;
    this.flush = flush;
    this.timing = timing;
    this.urgency = new FetchUrgency(peers);
    this.downloads = new CheckpointDownloads(options, timing);
    this.catchUps = new ReplicaCatchUp(downloads, this::uploads, flush, urgency, timing);
    this.checkpoints =
        new CheckpointProvider(
            root.resolve("checkpoints"),
            new TransferRateLimiter(options.bytesPerSecond(), Time.SYSTEM),
            options.space(),
            this::isCutPast,
            nanos,
            maker);
    this.backupSpace = new BackupSpaceLimit(options.space());
    backupSpaceTimer.every(BackupSpaceLimit.POLL_EVERY, backupSpace::poll);
  }

  CheckpointStaging staging(int shard) {
    return downloads.staging(shard);
  }

  public RestoreUploads uploads(int shard) {
    return new RestoreUploads(root.resolve("uploads").resolve(ShardGroup.storeName(shard)));
  }

  public CheckpointProvider checkpoints() {
    return checkpoints;
  }

  public BackupSpaceLimit backupSpace() {
    return backupSpace;
  }

  /// Returns the progress of the shard downloads that this node runs, or is about to retry.
  public List<ReplicaCopy> copies() {
    return downloads.copies();
  }

  public long bytesReceived() {
    return downloads.bytesReceived();
  }

  /// Returns the id of a checkpoint for node `reader` to download, reusing one that is new enough.
  /// A new one holds everything that this replica has applied, including the memtable.
  ///
  /// @param indexMin the log index that the checkpoint must reach, or the call fails
  public String open(int shard, UUID group, long indexMin, String reader) throws IOException {
    Replica replica = replicas.apply(shard);
    if (replica == null || replica.problem() != null || !replica.group().id().equals(group)) {
      throw notServed(shard);
    }
    String storeName = ShardGroup.storeName(shard);
    String existing = checkpoints.existing(storeName, indexMin, reader);
    if (existing != null) {
      return existing;
    }
    if (replica.appliedIndex() < indexMin) {
      throw new IOException(
          "this replica of shard %d is at log index %d and %d was asked for"
              .formatted(shard, replica.appliedIndex(), indexMin));
    }
    return checkpoints.open(storeName, group, replica.store(), () -> flush.accept(replica), reader);
  }

  /// Returns a shard's voters as text. Call it after [#open], so they are as new as the checkpoint.
  public String voters(int shard) throws IOException {
    if (replicas.apply(shard) instanceof Replica replica) {
      return RaftVoters.text(replica.view().division().getRaftConf());
    }
    throw notServed(shard);
  }

  private static IOException notServed(int shard) {
    return new IOException("no replica of shard %d is served here".formatted(shard));
  }

  /// Flushes the replica, makes a checkpoint of it for a backup to read, and returns its id.
  public String openForBackup(Replica replica, String reader) throws IOException {
    return checkpoints.openForBackup(replica.store(), () -> flush.accept(replica), reader);
  }

  /// Returns the backup that consists of the replica's checkpoint `id` and of `digest`.
  public ReplicaBackup backup(Replica replica, String id, BackupDigest digest) throws IOException {
    return new ReplicaBackup(
        replica.shard(),
        replica.store(),
        checkpoints,
        id,
        digest,
        replica.stateMachine()::unreadable);
  }

  /// Whether a shard's Raft log is truncated past this index. False while its replica is closed.
  private boolean isCutPast(String store, long index) {
    return replicas.apply(ShardGroup.shardOf(store)) instanceof Replica replica
        && replica.problem() == null
        && replica.view().divisionOrNull() instanceof RaftServer.Division division
        && division.getRaftLog().getStartIndex() > index;
  }

  /// Downloads a shard that this node does not have, and durably marks the copy as ready to open.
  ///
  /// @param votes whether this disk still stores a Raft term and vote from an earlier replica
  public void fetch(ShardGroup group, String leader, boolean votes, TransferProgress progress)
      throws IOException, InterruptedException {
    try {
      var wanted = new CheckpointFetch.Wanted(leader, group.shard(), group.id(), 0);
      CheckpointDownloads.Download download =
          downloads.fetch(wanted, null, () -> FetchQueue.Priority.NORMAL, progress);
      downloads.commit(download, Log.DISCARD, votes);
    } catch (IOException e) {
      // The caller tries again at once, and the source may be away for minutes.
      Thread.sleep(timing.replicaPeriod());
      throw e;
    }
  }

  /// Whether the state that a replica needs fits on the disk only if the replica is deleted first.
  public boolean fitsOnlyInPlaceOf(Replica replica) {
    return downloads.fitsOnlyInPlaceOf(replica);
  }

  /// Deletes all that was fetched of a shard, and lets the source free its checkpoint.
  void dropStaging(int shard) throws IOException {
    downloads.abandon(shard);
    staging(shard).drop();
  }

  ReplicaCatchUp catchUps() {
    return catchUps;
  }

  /// Lifts a checkpoint's rate limit while the shard has no majority without the nodes fetching it.
  private void prioritize(Replica replica, CheckpointProvider.InUse checkpoint) {
    try {
      checkpoints.setUrgent(
          checkpoint.id(),
          urgency.isUrgent(replica.view(), checkpoint.readers(), checkpoint.index()));
    } catch (IOException _) {
      // The replica or the checkpoint has been closed meanwhile.
    }
  }

  /// Lifts or restores the rate limit of checkpoints being sent, retries installing a restore's
  /// tables, and deletes obsolete downloads and uploads. It runs periodically for each replica.
  public void poll(Replica replica) {
    for (CheckpointProvider.InUse checkpoint :
        checkpoints.inUse(ShardGroup.storeName(replica.shard()))) {
      Thread.startVirtualThread(() -> prioritize(replica, checkpoint));
    }
    catchUps.resume(replica);
    try {
      catchUps.dropNeedlessCopy(replica);
      uploads(replica.shard()).dropBefore(replica.lastVersion());
    } catch (IOException | UncheckedIOException e) {
      LOG.log(
          Level.DEBUG, "shard={0} a void copy or upload stays for now: {1}", replica.shard(), e);
    }
  }

  @Override
  public void close() {
    backupSpaceTimer.close();
    catchUps.close();
    checkpoints.close();
  }
}
