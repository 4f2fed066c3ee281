package io.ringhold.server.raft.log;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.ratis.Appenders;
import io.ringhold.server.raft.ratis.MonotonicVoteFile;
import io.ringhold.server.raft.ratis.Transport;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jspecify.annotations.Nullable;

/// Adapts a [ShardMachine] to the Ratis state machine interface. It passes committed entries on,
/// triggers flushes and reports the durable log position; the rules of commands are not here.
///
/// What Ratis calls a snapshot is the durable state of the shard's store: [#takeSnapshot] tells
/// Ratis how far the flushed tables reach, so that it replays from there after a restart.
public final class ShardStateMachine extends BaseStateMachine
    implements Appenders.Owner, Transport.Closing {
  private static final Logger LOG = System.getLogger(ShardStateMachine.class.getName());

  /// A flush is due when this many bytes were deleted since the last one. Deletes take little
  /// memory, so a quiet shard would otherwise never get the flush that frees the disk.
  private static final long DELETED_BYTES_MAX = 1024 * 1024;

  /// The reply for an entry that this replica skips. Its clients learn that the outcome is unknown.
  private static final Message WITHOUT_OUTCOME = Message.EMPTY;

  private final Shard store;
  private final ShardMachine machine;
  private final AppliedIndex applied;
  private final StateDigests digests;
  private final Consumer<Throwable> onFailure;
  private final CatchUpHandler onBehind;
  private final SplitHandler onSplit;
  private final Runnable onInstall;
  private final LogDirectories logs;
  private final ApplyPrefetcher prefetcher;

  /// Keeps the applying thread and callers of [#publishAside] from writing to the store at once.
  private final ReentrantLock writing = new ReentrantLock();

  private volatile @Nullable SnapshotInfo published;
  private ReplayBacklog backlog = new ReplayBacklog();
  private volatile boolean isElected;
  private volatile boolean isClosing;
  private volatile boolean flushRequested;
  private volatile boolean rotationRequested;
  private volatile long flushedDeletedBytes;
  private volatile long appliedAtNanos = System.nanoTime();
  private final AtomicLong appliedBytes = new AtomicLong();
  private long truncatedIndex = RaftLog.INVALID_LOG_INDEX;
  private final Appenders appenders = new Appenders();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /// Whether an entry could not be applied. The replica then closes and skips all later entries.
  /// Applying must not throw instead: Ratis 3.3.0 would never finish a close that has begun.
  private boolean failed;

  private volatile @Nullable Halt halt;

  /// Where a replica has stopped at a log entry that installs a restore's tables. It skips that
  /// entry and all later ones, and must be opened again on the new state.
  ///
  /// @param version identifies the upload
  public record Halt(long version, LogPosition position, Bytes attachment) {}

  /// Is called when the leader reports that its log begins after this replica's last known entry.
  public interface CatchUpHandler {
    /// Starts to fetch the shard from `leader`, unless all entries before `firstIndex` are applied.
    /// `answer` gets null if no fetch is needed, fails if the fetch fails, and else stays open. It
    /// never gets a position: Ratis would continue the log from there, though it may be longer.
    void catchUp(String leader, long firstIndex, CompletableFuture<TermIndex> answer);
  }

  /// Creates this node's replica of the new shard when this shard is split.
  public interface SplitHandler {
    /// @param term the Raft term in which the split was logged
    /// @param attachment the encoded shard metadata from which the new shard begins
    void make(Command.Split split, long term, Shard store, Bytes attachment) throws IOException;
  }

  public ShardStateMachine(
      Shard store,
      ShardMachine machine,
      AppliedIndex applied,
      StateDigests digests,
      LogDirectories logs,
      Consumer<Throwable> onFailure,
      CatchUpHandler onBehind,
      SplitHandler onSplit,
      Runnable onInstall) {
    this.store = store;
    this.machine = machine;
    this.applied = applied;
    this.digests = digests;
    this.logs = logs;
    this.onFailure = onFailure;
    this.onBehind = onBehind;
    this.onSplit = onSplit;
    this.onInstall = onInstall;
    this.prefetcher =
        new ApplyPrefetcher(machine.lookups(), index -> raftLog().get(index), () -> !isClosing);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
      throws IOException {
    getLifeCycle()
        .startAndTransition(
            () -> {
              super.initialize(server, groupId, storage);
              MonotonicVoteFile.guard(storage);
              publishDurable();
              LogPosition position = store.applied();
              if (position.term() > 0) {
                setLastAppliedTermIndex(TermIndex.valueOf(position.term(), position.index()));
                applied.advanceTo(position.index());
              }
            },
            IOException.class);
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getClientRequest().getMessage() instanceof EntryMessage message) {
      message.markAppended();
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto logEntry = transaction.getLogEntry();
    if (skips()) {
      return CompletableFuture.completedFuture(WITHOUT_OUTCOME);
    }
    if (!isElected && !isClosing) {
      pause(
          WriteBackpressure.followerNanos(store.levelZeroPressure(), logEntry.getSerializedSize()));
    }
    writing.lock();
    try {
      LogEntry entry = prefetchedEntry(transaction, logEntry);
      if (entry.commands().getFirst() instanceof Command.Install install
          && machine.isReplacedBy(install)) {
        haltAt(install, logEntry);
        return CompletableFuture.completedFuture(WITHOUT_OUTCOME);
      }
      boolean isDivided = false;
      if (entry.commands().getFirst() instanceof Command.Split split
          && machine.isDividedBy(split)) {
        onSplit.make(split, logEntry.getTerm(), store, machine.attachment(split));
        isDivided = true;
      }
      appliedAtNanos = System.nanoTime();
      appliedBytes.addAndGet(logEntry.getSerializedSize());
      long versionBefore = store.lastSequence();
      List<Outcome> outcomes = machine.apply(entry, logEntry.getTerm(), logEntry.getIndex());
      updateLastAppliedTermIndex(logEntry.getTerm(), logEntry.getIndex());
      if (outcomes.stream().anyMatch(Outcome.Marked.class::isInstance)) {
        digests.compute(
            logEntry.getIndex(),
            store.snapshot(),
            machine.arc(),
            machine.attachment(),
            this::unreadable);
      }
      // A command that changes nothing takes no version, but is replayed, too.
      long writes = Math.max(entry.commands().size(), store.lastSequence() - versionBefore);
      backlog.add(logEntry.getSerializedSize(), writes, store.applied().timestampMs());
      // Compactions may drop the keys that a split gave away only after a flush.
      if (isDivided || isFlushDue()) {
        rotate();
      }
      // Ratis serves snapshot requests only between backlogs, and the log must shrink during one.
      if (store.durable().index() > publishedIndex()) {
        publishDurable();
      }
      applied.advanceTo(logEntry.getIndex());
      return CompletableFuture.completedFuture(new OutcomesMessage(outcomes));
    } catch (IOException | RuntimeException e) {
      fail(e);
      return CompletableFuture.completedFuture(WITHOUT_OUTCOME);
    } finally {
      writing.unlock();
    }
  }

  /// Turns off a follower's delays between entries, so that Ratis can finish applying and close.
  public void beginToClose() {
    isClosing = true;
  }

  private static void pause(long nanos) {
    if (nanos > 0) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofNanos(nanos));
    }
  }

  private void haltAt(Command.Install install, LogEntryProto entry) {
    var position =
        new LogPosition(entry.getTerm(), entry.getIndex(), store.applied().timestampMs());
    halt = new Halt(install.version(), position, machine.attachment());
    // Otherwise followers would learn of this commit only from the next leader, after an election.
    appenders.tell(entry.getIndex());
    onInstall.run();
  }

  public @Nullable Halt halt() {
    return halt;
  }

  private boolean skips() {
    return failed || halt != null;
  }

  /// Returns when the last entry with commands was applied, or else when this replica opened.
  public long appliedAtNanos() {
    return appliedAtNanos;
  }

  /// Returns the size of all entries that were applied since this replica was opened.
  public long appliedBytes() {
    return appliedBytes.get();
  }

  private void fail(Exception cause) {
    failed = true;
    onFailure.accept(cause);
  }

  /// Returns the entry to apply, after prefetching the data that it will read. An entry that this
  /// replica proposed as the leader is returned at once, as its data was prefetched before that.
  private LogEntry prefetchedEntry(TransactionContext transaction, LogEntryProto logEntry) {
    if (transaction.getClientRequest() != null
        && transaction.getClientRequest().getMessage() instanceof EntryMessage message) {
      return message.entry();
    }
    LogEntry entry =
        LogEntryCodec.decode(
            logEntry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    prefetcher.prefetch(entry, logEntry.getIndex());
    return entry;
  }

  private boolean isFlushDue() {
    return store.wantsRotation()
        || backlog.isTooLarge(store.memtableBytesMax())
        || (backlog.isSlowToReplay() && store.pressure() == 0); // else it could block
  }

  private void rotate() {
    store.rotate(machine.attachment());
    noteFlush();
  }

  private void noteFlush() {
    backlog = new ReplayBacklog();
    flushedDeletedBytes = machine.deletedBytes();
  }

  /// Asks the next [#takeSnapshot] to flush if 1 MiB was deleted since the last flush. True if so.
  public boolean requestFlushOfDeletes() {
    boolean isDue = machine.deletedBytes() - flushedDeletedBytes >= DELETED_BYTES_MAX;
    rotationRequested = isDue;
    return isDue;
  }

  @Override
  public Appenders appenders() {
    return appenders;
  }

  @Override
  public CompletionStage<Void> closed() {
    return closed;
  }

  @Override
  public synchronized void close() {
    closed.complete(null);
  }

  /// Makes the next [#takeSnapshot] or [#publishAside] flush the memtable first.
  public void requestFlush() {
    flushRequested = true;
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    isElected = member.getPeerId().equals(leader);
    Level level = isElected ? Level.INFO : Level.DEBUG;
    LOG.log(level, "shard={0} leader={1}", machine.shard(), ShardGroup.nodeOf(leader.toString()));
    if (isElected) {
      keepOwnVote();
    }
  }

  @Override
  public void notifyLeaderReady() {
    appenders.stopForRemovedVoters();
  }

  /// Makes a new leader's vote for itself durable. This must happen before its first entry is in
  /// the log, or after a power cut it could vote twice in one term.
  private void keepOwnVote() {
    try {
      logs.force(getGroupId().getUuid());
    } catch (IOException e) {
      onFailure.accept(e);
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    if (skips()) {
      return;
    }
    writing.lock();
    try {
      machine.advance(term, index);
      super.notifyTermIndexUpdated(term, index);
      applied.advanceTo(index);
    } catch (RuntimeException e) {
      fail(e);
    } finally {
      writing.unlock();
    }
  }

  /// Flushes if that was requested, and tells Ratis how far the flushed tables reach. It always
  /// returns -1, because Ratis would truncate the log at a real index; [#truncateLog] does that.
  @Override
  public long takeSnapshot() {
    writing.lock();
    try {
      if (!skips()) {
        publish(raftLog());
      }
    } catch (IOException _) {
      // The group is closing.
    } finally {
      writing.unlock();
    }
    return RaftLog.INVALID_LOG_INDEX;
  }

  private RaftLog raftLog() throws IOException {
    return getServer().join().getDivision(getGroupId()).getRaftLog();
  }

  /// Returns the last log index that Ratis knows to be in the flushed tables, or -1.
  public long publishedIndex() {
    return published instanceof SnapshotInfo state ? state.getIndex() : RaftLog.INVALID_LOG_INDEX;
  }

  /// Deletes the log segments that end at or before this index, if the flushed tables reach it. It
  /// does nothing once the group is closing, because a reopened replica may soon own the files.
  public synchronized void truncateLog(RaftServer.Division division, long index)
      throws IOException {
    RaftLog log = division.getRaftLog();
    if (closed.isDone() || halt != null || index <= truncatedIndex || index > publishedIndex()) {
      return;
    }
    RaftConfiguration voters = division.getRaftConf();
    if (voters.getLogEntryIndex() <= index) {
      keepVoters(voters);
    }
    var _ = log.purge(index);
    truncatedIndex = index;
  }

  /// Does the work of [#takeSnapshot] for a replica that is not a voter yet, for which Ratis 3.3.0
  /// never calls it. A leader whose log begins after the flushed tables would otherwise offer it a
  /// snapshot for ever, although it has applied enough. The call does nothing while an entry is
  /// being applied, which may wait for disk space; the leader asks again.
  public void publishAside(RaftLog log) {
    if (writing.tryLock()) {
      try {
        if (!skips()) {
          publish(log);
        }
      } finally {
        writing.unlock();
      }
    }
  }

  private void publish(RaftLog log) {
    if (flushRequested) {
      flushRequested = false;
      flushIfThereIsRoom();
    } else if (rotationRequested && store.pressure() == 0) { // else it could block
      rotate();
    }
    rotationRequested = false;
    publishDurable();
    if (published instanceof SnapshotInfo durable) {
      // From this index Ratis knows that it has nothing to install.
      log.updateSnapshotIndex(durable.getIndex());
    }
  }

  /// Stores the voters before the log loses the entry that names them. Ratis 3.3.0 stores them too,
  /// but ignores a failure, so after a full disk the next start would go back to old voters.
  public synchronized void keepVoters(RaftConfiguration voters) throws IOException {
    logs.keepVoters(getGroupId().getUuid(), voters);
  }

  /// Flushes the store, unless the disk is full: the entries then stay in the log until there is
  /// room. The error is caught because Ratis would close the group.
  private void flushIfThereIsRoom() {
    try {
      store.flush(machine.attachment());
      noteFlush();
    } catch (StorageException.DiskFull e) {
      LOG.log(Level.DEBUG, "shard={0} not flushed: {1}", machine.shard(), e.getMessage());
    }
  }

  private void publishDurable() {
    LogPosition durable = store.durable();
    published =
        durable.term() == 0
            ? null
            : new DurableState(TermIndex.valueOf(durable.term(), durable.index()));
  }

  /// Starts to fetch the shard from the leader, unless all entries before `firstInLog` are applied.
  @Override
  public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(
      RoleInfoProto role, TermIndex firstInLog) {
    CompletableFuture<TermIndex> answer = new CompletableFuture<>();
    String leader = role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8();
    onBehind.catchUp(ShardGroup.nodeOf(leader), firstInLog.getIndex(), answer);
    return answer;
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return published;
  }

  private record DurableState(TermIndex termIndex) implements SnapshotInfo {
    @Override
    public TermIndex getTermIndex() {
      return termIndex;
    }

    @Override
    public List<FileInfo> getFiles() {
      return List.of();
    }
  }

  /// Always fails, because no read goes through Ratis. The base class would never complete the
  /// result on a replica that is behind.
  @Override
  public CompletableFuture<Message> queryStale(Message request, long minIndex) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException("reads do not go through Ratis"));
  }

  @Override
  public CompletableFuture<Message> query(Message request) {
    return queryStale(request, 0);
  }

  /// Fails the replica after a read error of its store, so that a replica with intact data leads.
  public void unreadable(StorageException cause) {
    if (!(cause instanceof StorageException.Closed)) {
      onFailure.accept(cause);
    }
  }

  /// Fails the replica after an I/O error of its log. If it went on, it would vote and acknowledge
  /// with entries that its disk does not have.
  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
    onFailure.accept(cause);
    // A leader's log writer closes the log next, and would wait 3 s for its own thread to end.
    if (failedEntry != null && Thread.currentThread().getName().contains("RaftLogWorker")) {
      Thread.currentThread().interrupt();
    }
  }
}
