package io.ringhold.server.raft.replica;

import com.google.common.util.concurrent.RateLimiter;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.ShardStateMachine;
import io.ringhold.server.time.Timing;
import io.ringhold.server.transfer.CheckpointDescriptor;
import io.ringhold.server.transfer.CheckpointFetch;
import io.ringhold.server.transfer.CheckpointStaging;
import io.ringhold.server.transfer.CheckpointStaging.Log;
import io.ringhold.server.transfer.CopySpace;
import io.ringhold.server.transfer.RestoreUploads;
import io.ringhold.server.transfer.TransferProgress;
import io.ringhold.storage.LogPosition;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Replaces the state of an open replica that cannot go on from the log: with a checkpoint of
/// another node, or with the tables that a restore has uploaded.
final class ReplicaCatchUp implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ReplicaTransfers.class.getName());

  /// The `noticeTerm` of a download that no InstallSnapshot request began. Real terms are higher.
  private static final long NO_NOTICE = 0;

  private final CheckpointDownloads downloads;
  private final IntFunction<RestoreUploads> uploadsOfShard;
  private final Consumer<Replica> flush;
  private final FetchUrgency urgency;
  private final Timing timing;
  private final RateLimiter oneWarningAMinute = RateLimiter.create(1.0 / 60);
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();

  /// The replicas whose state is being replaced. A second copy would use the same directory.
  private final Set<Replica> outdated = ConcurrentHashMap.newKeySet();

  ReplicaCatchUp(
      CheckpointDownloads downloads,
      IntFunction<RestoreUploads> uploadsOfShard,
      Consumer<Replica> flush,
      FetchUrgency urgency,
      Timing timing) {
    this.downloads = downloads;
    this.uploadsOfShard = uploadsOfShard;
    this.flush = flush;
    this.urgency = urgency;
    this.timing = timing;
  }

  /// Handles a leader's notice that its log begins at `firstIndex`. If the replica has applied all
  /// entries before that, `answer` gets null and the replica is flushed. Ratis then tells the
  /// leader by itself. Otherwise its state is replaced in the background, which closes and reopens
  /// it, so `answer` is left incomplete. If that fails, `answer` fails and Ratis tries again.
  void catchUp(
      Replica replica, String leader, long firstIndex, CompletableFuture<TermIndex> answer) {
    // A halted replica does not flush, and a leader that sends notices sends no entries.
    long firstOfUse =
        replica.stateMachine().halt() instanceof ShardStateMachine.Halt halt
            ? Math.max(firstIndex, halt.position().index() + 1)
            : firstIndex;
    if (replica.appliedIndex() + 1 >= firstOfUse) {
      answer.complete(null);
      Thread.startVirtualThread(() -> flush.accept(replica));
      return;
    }
    long noticeTerm = replica.term();
    start(
        replica,
        () -> {
          try {
            if (!outdated.add(replica)) {
              throw new IOException(
                  "the tables of a restore or of an earlier copy are dealt with first");
            }
            try {
              catchUpOnce(replica, leader, firstOfUse, noticeTerm);
            } finally {
              outdated.remove(replica);
            }
          } catch (InterruptedException e) {
            // Without an answer, a replica that is still open would take no entry any more.
            answer.completeExceptionally(e);
          } catch (IOException | RuntimeException e) {
            tryLater(replica, e, answer);
          }
        });
  }

  private void start(Replica replica, Runnable work) {
    Thread thread =
        Thread.ofVirtual()
            .name("catch-up-" + replica.shard())
            .unstarted(() -> {
              try {
                work.run();
              } finally {
                running.remove(Thread.currentThread());
              }
            });
    running.add(thread);
    thread.start();
  }

  /// Deletes a partly downloaded checkpoint if the replica has applied its log that far meanwhile.
  void dropNeedlessCopy(Replica replica) throws IOException {
    if (replica.incarnation().isOpen()
        && !outdated.contains(replica)
        && downloads.staging(replica.shard()).partialCopy()
            instanceof CheckpointStaging.PartialCopy copy
        && copy.index() <= replica.appliedIndex()
        && outdated.add(replica)) {
      try {
        downloads.abandon(replica.shard());
      } finally {
        outdated.remove(replica);
      }
    }
  }

  /// If a replica has stopped at a restore's log entry, installs the restored tables and reopens
  /// it, in the background. If this try fails, [ReplicaTransfers#poll] makes the next.
  void resume(Replica replica) {
    if (replica.stateMachine().halt() instanceof ShardStateMachine.Halt halt
        && replica.incarnation().isOpen()
        && outdated.add(replica)) {
      start(
          replica,
          () -> {
            try {
              installUpload(replica, halt);
            } catch (InterruptedException _) {
              // The node stops, and comes to the same log entry after its start.
            } catch (IOException | RuntimeException e) {
              LOG.log(
                  Level.WARNING,
                  "shard={0} the tables of a restore are not installed here yet, trying again: {1}",
                  replica.shard(),
                  Causes.message(e));
            } finally {
              outdated.remove(replica);
            }
          });
    }
  }

  /// Installs a restore's uploaded tables, or if they are missing, copies a random other replica.
  private void installUpload(Replica replica, ShardStateMachine.Halt halt)
      throws IOException, InterruptedException {
    RestoreUploads uploads = uploadsOfShard.apply(replica.shard());
    if (uploads.has(halt.version())) {
      LOG.log(Level.INFO, "shard={0} installs the tables of a restore", replica.shard());
      replica
          .incarnation()
          .install(() -> uploads.commit(halt.version(), halt.position(), halt.attachment()));
      return;
    }
    uploads.giveUp(halt.version());
    List<String> others =
        Stream.concat(
                Stream.ofNullable(replica.leader()),
                replica.view().voters().stream().map(ShardGroup::nodeOf))
            .filter(node -> !node.equals(replica.view().node()))
            .toList();
    if (others.isEmpty()) {
      throw new IOException("it knows no other replica to fetch them from");
    }
    String source = others.get(ThreadLocalRandom.current().nextInt(others.size()));
    catchUpOnce(replica, source, halt.position().index() + 1, NO_NOTICE);
  }

  private void catchUpOnce(Replica replica, String leader, long firstIndex, long noticeTerm)
      throws IOException, InterruptedException {
    LOG.log(
        Level.INFO,
        "shard={0} is at log index {1,number,#}, and cannot use the log before {3,number,#}: fetching the state of node={2}",
        replica.shard(),
        replica.appliedIndex(),
        leader,
        firstIndex);
    replica.stats().lagTimer().reset();
    long before = downloads.bytesReceived();
    CheckpointDownloads.Download download =
        downloads.fetch(
            new CheckpointFetch.Wanted(
                leader, replica.shard(), replica.group().id(), firstIndex - 1),
            replica.store(),
            () -> priority(replica, firstIndex, noticeTerm),
            TransferProgress.NONE);
    requireVoters(replica, download.state(), noticeTerm);
    install(replica, download);
    LOG.log(
        Level.INFO,
        "shard={0} installed the state of node={1} at log index {2,number,#}, {3,number,#} bytes received",
        replica.shard(),
        download.node(),
        download.state().position().index(),
        downloads.bytesReceived() - before);
  }

  private FetchQueue.Priority priority(Replica replica, long firstIndex, long noticeTerm)
      throws IOException {
    if (noticeTerm != NO_NOTICE && replica.term() != noticeTerm) {
      return FetchQueue.Priority.OBSOLETE;
    }
    return urgency.isUrgent(replica.view(), Set.of(replica.view().node()), firstIndex - 1)
        ? FetchQueue.Priority.URGENT
        : FetchQueue.Priority.NORMAL;
  }

  /// Fails unless the replica knows the voters as of the fetched state, because one that missed a
  /// change could win an election among the old voters. It knows them if its own log is committed
  /// that far, or if the state's term is at most `noticeTerm` and its source (leader or not) names
  /// no other voters than the replica has. After a failure, the next try reuses the fetched files.
  ///
  /// @param noticeTerm the term of the leader's InstallSnapshot request, which carries the voters
  private static void requireVoters(Replica replica, CheckpointDescriptor state, long noticeTerm)
      throws IOException {
    RaftServer.Division division = replica.view().division();
    LogPosition position = state.position();
    boolean isLogged = position.index() <= division.getRaftLog().getLastCommittedIndex();
    boolean isTold =
        position.term() <= noticeTerm
            && (state.voters().isEmpty()
                || state.voters().equals(RaftVoters.text(division.getRaftConf())));
    if (!isLogged && !isTold) {
      throw new IOException(
          "no leader has told it yet who votes at log index %d".formatted(position.index()));
    }
  }

  /// Replaces the replica's state with a download. The group is closed for that, and opens on the
  /// new state as after a restart, so that nothing of the old state remains in memory.
  ///
  /// The log is kept if it holds the checkpoint's last entry, because later entries may have been
  /// acknowledged; otherwise all of it goes (Raft, section 7). Ratis appends nothing during a
  /// snapshot installation, but may finish an earlier append, so the log is checked again after the
  /// close.
  private void install(Replica replica, CheckpointDownloads.Download download) throws IOException {
    LogPosition position = download.state().position();
    RaftServer.Division division = replica.view().division();
    RaftLog log = division.getRaftLog();
    // A copy that never had a vote has an empty log, which begins after its tables.
    TermIndex last = log.getLastEntryTermIndex();
    long end = last == null ? log.getFlushIndex() : last.getIndex();
    TermIndex inItsPlace = log.getTermIndex(position.index());
    boolean keepLog = inItsPlace != null && inItsPlace.getTerm() == position.term();
    if (!keepLog) {
      replica.stateMachine().keepVoters(division.getRaftConf());
    }
    replica
        .incarnation()
        .install(() -> {
          boolean grew = log.getFlushIndex() > end;
          boolean newer = position.index() > replica.store().durable().index();
          if (newer && (keepLog || !grew)) {
            commit(download, keepLog ? Log.KEEP : Log.DISCARD);
          }
        });
  }

  /// Marks a download as the new state. A failure is only logged, as the old state is still intact.
  private void commit(CheckpointDownloads.Download download, Log log) {
    try {
      downloads.commit(download, log, true);
    } catch (IOException e) {
      LOG.log(
          Level.WARNING, "a state that was fetched could not be committed: {0}", Causes.message(e));
    }
  }

  /// Logs a failed download, sleeps, and fails `answer`, upon which Ratis retries without delay.
  private void tryLater(Replica replica, Exception why, CompletableFuture<TermIndex> answer) {
    // A lack of room lasts until somebody acts, and `kv health` shows it for each shard.
    boolean isRepeated = why instanceof CopySpace.NoRoom && !oneWarningAMinute.tryAcquire();
    LOG.log(
        isRepeated ? Level.DEBUG : Level.WARNING,
        "shard={0} its state could not be fetched, trying again: {1}",
        replica.shard(),
        Causes.message(why));
    try {
      Thread.sleep(timing.replicaPeriod());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    answer.completeExceptionally(why);
  }

  @Override
  public void close() {
    running.forEach(Thread::interrupt);
  }
}
