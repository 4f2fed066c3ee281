package io.ringhold.server.raft.replica;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.server.cluster.ReplicaCopy;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.CheckpointDescriptor;
import io.ringhold.server.transfer.CheckpointFetch;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.server.transfer.CheckpointStaging.Log;
import io.ringhold.server.transfer.CopySpace;
import io.ringhold.server.transfer.SourceChoice;
import io.ringhold.server.transfer.TransferProgress;
import io.ringhold.storage.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Runs the attempts of this node to download checkpoints. It decides when an attempt begins and
/// which node it asks, and cleans up after a copy that does not fit.
final class CheckpointDownloads {
  /// After a download did not fit the disk, its source is asked again only when there is room, or
  /// after this multiple of the attempt's time, because each request makes it read all its tables.
  private static final int PAUSE_FACTOR = 20;

  /// A checkpoint that lies complete in the staging directory, and that its source still keeps.
  record Download(int shard, String node, CheckpointDescriptor state) {}

  /// A copy that did not fit. Its size is not asked for again until the deadline `trusted`.
  private record Shortage(CopySpace.Need need, Deadline trusted) {}

  private final ReplicaTransfers.Options options;
  private final Timing timing;
  private final LongAdder bytesReceived = new LongAdder();
  private final CopyTracker copies = new CopyTracker(System::nanoTime);
  private final CheckpointFetch fetch;
  private final FetchQueue queue;
  private final SourceChoice sources;
  private final Map<Integer, Shortage> shortages = new ConcurrentHashMap<>();

  private final Map<Integer, Thread> fetching = new ConcurrentHashMap<>();

  CheckpointDownloads(ReplicaTransfers.Options options, Timing timing) {
    this.options = options;
    this.timing = timing;
    this.fetch = new CheckpointFetch(options.source(), options.space(), bytesReceived);
    this.queue = new FetchQueue(timing.replicaPeriod());
    this.sources = new SourceChoice(options.bytesPerSecond(), System::nanoTime);
  }

  CheckpointStaging staging(int shard) {
    return new CheckpointStaging(
        options.root().resolve("transfers").resolve(ShardGroup.storeName(shard)));
  }

  List<ReplicaCopy> copies() {
    return copies.copies();
  }

  long bytesReceived() {
    return bytesReceived.sum();
  }

  /// Makes one attempt to download a shard. All attempts of a shard use one directory, so an
  /// earlier one that still runs, for a replica that has closed since, is interrupted.
  ///
  /// @param fresh what to ask for unless an earlier attempt can be continued
  /// @param local the store of the replica, if there is one
  Download fetch(
      CheckpointFetch.Wanted fresh,
      @Nullable Shard local,
      FetchQueue.Waiter waiter,
      TransferProgress progress)
      throws IOException, InterruptedException {
    int shard = fresh.shard();
    Thread earlier = fetching.put(shard, Thread.currentThread());
    try {
      if (earlier != null) {
        earlier.interrupt();
        // This waits even if interrupted, because the next attempt waits only for this one.
        Uninterruptibles.joinUninterruptibly(earlier);
      }
      return attempt(fresh, local, waiter, progress);
    } finally {
      fetching.remove(shard, Thread.currentThread());
    }
  }

  private Download attempt(
      CheckpointFetch.Wanted fresh,
      @Nullable Shard local,
      FetchQueue.Waiter waiter,
      TransferProgress progress)
      throws IOException, InterruptedException {
    int shard = fresh.shard();
    boolean isUrgent = waiter.priority() == FetchQueue.Priority.URGENT;
    // The reserve is there to keep shards available, and the meta group is small.
    boolean mayUseReserve = isUrgent || shard == ShardGroup.META;
    CheckpointFetch.Wanted wanted = sources.choose(fresh, staging(shard).partialCopy(), isUrgent);
    try (CopyTracker.Attempt attempt = copies.begin(shard, wanted.node())) {
      try {
        if (shortages.get(shard) instanceof Shortage(var need, var trusted) && !trusted.isOver()) {
          options.space().require(need, mayUseReserve);
        }
        shortages.remove(shard);
        try (var _ = queue.await(waiter)) {
          return download(
              wanted,
              local,
              mayUseReserve,
              (done, total) -> {
                attempt.at(done, total);
                progress.at(done, total);
              });
        }
      } catch (IOException e) {
        attempt.failed(Causes.message(e));
        throw e;
      }
    }
  }

  private Download download(
      CheckpointFetch.Wanted wanted,
      @Nullable Shard local,
      boolean mayUseReserve,
      TransferProgress progress)
      throws IOException, InterruptedException {
    int shard = wanted.shard();
    boolean goesOn = staging(shard).partialCopy() != null;
    long beganAtNanos = System.nanoTime();
    try {
      return new Download(
          shard, wanted.node(), fetch.run(wanted, staging(shard), local, mayUseReserve, progress));
    } catch (CopySpace.NoRoom e) {
      Duration pause = Duration.ofNanos(PAUSE_FACTOR * (System.nanoTime() - beganAtNanos));
      // What has arrived is kept while only other copies are in the way, because those end.
      if (!goesOn || !options.space().fitsAlone(e.need().bytesMissing(), mayUseReserve)) {
        abandon(shard);
      }
      shortages.put(shard, new Shortage(e.need(), Deadline.in(pause.plus(timing.repairPeriod()))));
      throw e;
    }
  }

  /// Durably marks a download as the shard's new state, and lets its source free the checkpoint.
  /// `log` says whether the Raft log is kept, and `votes` whether the replica has a stored vote.
  void commit(Download download, Log log, boolean votes) throws IOException {
    staging(download.shard()).commit(download.state().position(), log, votes);
    // The replica is closed meanwhile, and must not wait for another node.
    Thread.startVirtualThread(() -> options.source().close(download.node(), download.state().id()));
  }

  /// Deletes a partial copy, and lets its source free the checkpoint and the log after it.
  void abandon(int shard) throws IOException {
    shortages.remove(shard);
    CheckpointStaging staging = staging(shard);
    try {
      if (staging.partialCopy() instanceof CheckpointStaging.PartialCopy copy) {
        fetch.release(copy);
      }
    } catch (IOException _) {
      // Unreadable files must be deleted too. The source gives its checkpoint up by itself.
    }
    staging.clear();
  }

  /// Whether a download fits the disk only if this outdated replica is deleted first. It is false
  /// while other downloads run here, because each may free space by replacing its own replica.
  boolean fitsOnlyInPlaceOf(Replica replica) {
    CopySpace space = options.space();
    if (!(shortages.get(replica.shard()) instanceof Shortage(var need, var trusted))
        || trusted.isOver()
        || space.isClaimed()
        || space.fitsAlone(need.bytesMissing(), false)) {
      return false;
    }
    Path store = options.root().resolve("shards").resolve(ShardGroup.storeName(replica.shard()));
    long freed = CopySpace.freedByDeleting(store) + replica.stats().report().logBytes();
    return space.fitsAlone(need.bytesTotal() - freed, false);
  }
}
