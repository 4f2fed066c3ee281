package io.ringhold.server.raft.replica;

import static io.ringhold.server.failure.BlockingTask.await;

import com.google.common.collect.Lists;
import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.Feature;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.clock.EntryStopwatch;
import io.ringhold.server.raft.clock.LeaderClock;
import io.ringhold.server.raft.clock.MedianTime;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.PeerDisks;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.raft.log.AppliedIndex;
import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.raft.log.RatisProposer;
import io.ringhold.server.raft.log.ShardStateMachine;
import io.ringhold.server.raft.log.StateDigests;
import io.ringhold.server.raft.log.WriteBackpressure;
import io.ringhold.server.raft.ratis.ApplyStopper;
import io.ringhold.server.raft.ratis.HandoverStallTracker;
import io.ringhold.server.raft.ratis.RaftGroups;
import io.ringhold.server.raft.reads.ReadBarrier;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.KeyLookups;
import io.ringhold.server.shard.Lookup;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.ParallelReads;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.ReadMode;
import io.ringhold.storage.io.ReadPool;
import io.ringhold.txn.LockHolder;
import io.ringhold.txn.Participant;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// An open Raft replica of one shard: it proposes writes, and serves reads at each [ReadLevel].
public final class Replica implements ShardReplica, LeaseHandover.Leader, LockWaits.Leader {
  private static final Duration PREFETCH_TURN = Duration.ofMillis(5);

  private final ShardGroup group;
  private final RaftMemberView view;
  private final ReplicaLifecycle.Incarnation incarnation;
  private final Shard store;
  private final ShardMachine machine;
  private final KeyspaceUsageTracker counts;
  private final ShardStateMachine stateMachine;
  private final AppliedIndex applied = new AppliedIndex();
  private final StateDigests digests = new StateDigests();
  private final RatisProposer proposer;
  private final LeaderClock clock;
  private final PeerDisks disks;
  private final ReplicaReader reader;
  private final ReplicaStats stats;
  private final RequestRateSampler sampler;
  private final LeaseHandover handover;
  private final LockWaits waits;
  private final ContentionQueues contention = new ContentionQueues(System::nanoTime);
  private final LogTruncator truncator;
  private final FlowControl flowControl;
  private final SnapshotPauseLimit snapshotPause = new SnapshotPauseLimit(System::nanoTime);
  private final GroupCommitQueue commitQueue;
  private final WriteLatencyProbe writeLatency = new WriteLatencyProbe(System::nanoTime);
  private final HandoverStallTracker handoverStall;
  private final ReentrantLock votersChange = new ReentrantLock();

  /// The removal of the Raft group, once begun. Only the thread that closes the replica uses it.
  private @Nullable CompletableFuture<Void> removal;

  Replica(
      ReplicaDependencies common,
      ShardGroup group,
      Shard store,
      ReplicaLifecycle.Incarnation incarnation) {
    this.group = group;
    this.incarnation = incarnation;
    this.store = store;
    this.disks = common.disks();
    this.machine = new ShardMachine(group.shard(), store);
    this.counts =
        new KeyspaceUsageTracker(store, () -> machine.view(null).snapshot(), System::nanoTime);
    store.beforeEachWrite(counts::beforeWrite);
    this.stateMachine =
        new ShardStateMachine(
            store,
            machine,
            applied,
            digests,
            common.logs(),
            incarnation::failed,
            incarnation::behind,
            common.onSplit(),
            incarnation::halted);
    this.view = new RaftMemberView(group, common.self(), common.timing(), incarnation::problem);
    this.handoverStall = new HandoverStallTracker(common.timing().handover());
    this.sampler =
        new RequestRateSampler(
            common.timing().loadPeriod(), System::nanoTime, ThreadLocalRandom::current);
    this.clock =
        new LeaderClock(
            view.peerId(),
            common.clocks(),
            this::appliedAtMs,
            new EntryStopwatch(System::nanoTime, stateMachine::appliedAtNanos),
            // A new leader may not have heard of the feature level with which its predecessor
            // wrote.
            feature ->
                common.allowed().test(feature)
                    || (feature == Feature.IDEMPOTENCY_KEYS && machine.hasHadIdempotencyKeys()));
    this.proposer = new RatisProposer(shard(), view.node(), handoverStall);
    this.handover = new LeaseHandover(machine, common.proposers().apply(proposer), Time.SYSTEM);
    this.waits = new LockWaits(machine, Time.SYSTEM, common.conflicts());
    var barrier = new ReadBarrier(view, applied, common.confirmation(), common.peers());
    this.reader =
        new ReplicaReader(this, barrier, common.confirmation(), clock, waits, contention, sampler);
    this.stats = new ReplicaStats(this, common.logs(), waits, sampler);
    this.truncator = new LogTruncator(this, common);
    this.flowControl = new FlowControl(this, common.backlogs());
    this.commitQueue =
        new GroupCommitQueue(
            shard(),
            commands -> handover.propose(commands, clock::stamp),
            bytes ->
                Math.max(
                    WriteBackpressure.nanos(store.pressure(), bytes),
                    flowControl.pauseNanos(bytes)),
            common.entryIntervalNanos(),
            stateMachine.appenders()::hurry);
  }

  public int shard() {
    return group.shard();
  }

  /// Returns the range of the hash ring whose keys this shard owns.
  public Arc arc() {
    return machine.arc();
  }

  /// Returns the size of the shard's tables, or empty while they hold keys that were split off.
  public OptionalLong bytes() {
    return machine.bytes();
  }

  @Override
  public Outcome write(Command command, Deadline deadline) throws InterruptedException {
    return await(propose(command, deadline, () -> false));
  }

  @Override
  public CompletableFuture<Outcome> propose(
      Command command, Deadline deadline, BooleanSupplier hasGone) {
    return waits.propose(this, command, deadline, hasGone);
  }

  /// Proposes a command, and does not retry it if it meets a lock. The call does not block.
  @Override
  public CompletableFuture<Outcome> proposeOnce(Command command, Deadline deadline) {
    return switch (view.leadership()) {
      case LeadershipStatus.NotLeading(var refusal) -> refuse(refusal);
      case LeadershipStatus.Claim claim when clock.isKnown(claim) ->
          prefetchAndSubmit(command, deadline);
      case LeadershipStatus.Claim _ ->
          BlockingTask.begin(
              () ->
                  awaitTime(deadline) instanceof Refusal refusal
                      ? refuse(refusal)
                      : prefetchAndSubmit(command, deadline),
              Thread::startVirtualThread);
    };
  }

  private CompletableFuture<Outcome> prefetchAndSubmit(Command command, Deadline deadline) {
    List<Lookup> lookups = machine.lookups().of(List.of(command));
    List<Lookup> wanted =
        KeyLookups.areMany(lookups) ? lookups : machine.lookups().misses(lookups, appliedAtMs());
    return wanted.isEmpty() || pressure() >= 1.0
        ? submit(command, deadline)
        : prefetch(wanted, deadline)
            .thenCompose(refusal -> refusal == null ? submit(command, deadline) : refuse(refusal));
  }

  private static CompletableFuture<Outcome> refuse(Refusal refusal) {
    return CompletableFuture.completedFuture(new Outcome.Refused(refusal));
  }

  /// Loads the keys' values into the cache in the background. Yields null, or a refusal on failure.
  public CompletableFuture<@Nullable Refusal> prefetchValues(List<Bytes> keys, Deadline deadline) {
    List<Lookup> values = Lists.transform(keys, key -> new Lookup.Key(key, false, true));
    List<Lookup> misses = machine.lookups().misses(values, appliedAtMs());
    return misses.isEmpty() ? CompletableFuture.completedFuture(null) : prefetch(misses, deadline);
  }

  /// Reads the lookups into the cache on other threads. The result is null, or a refusal if the
  /// disk is overloaded or has failed. Reading stops at the deadline; a retry reads the rest.
  private CompletableFuture<@Nullable Refusal> prefetch(List<Lookup> lookups, Deadline deadline) {
    MedianTime now = clock.now();
    var read = machine.lookups().prefetcher(now.earliestMs(), now.latestMs(), yielding(deadline));
    return ParallelReads.start(
            lookups, ReadPool.SLOTS, lookup -> ReadMode.REFUSABLE.run(() -> read.accept(lookup)))
        .<@Nullable Refusal>handle((_, thrown) -> {
          if (thrown == null) {
            return null;
          }
          if (thrown.getCause() instanceof StorageException cause) {
            return reader.unreadable(cause);
          }
          throw new CompletionException(thrown.getCause());
        });
  }

  /// Returns a check of whether the deadline is still ahead. The check also yields now and then, as
  /// a virtual thread that never blocks would keep its processor from all others.
  @SuppressWarnings("ThreadPriorityCheck") // Only fairness depends on the scheduler.
  private static BooleanSupplier yielding(Deadline deadline) {
    var turnEnd = new AtomicReference<>(Deadline.in(PREFETCH_TURN));
    return () -> {
      if (turnEnd.get().isOver()) {
        Thread.yield();
        turnEnd.set(Deadline.in(PREFETCH_TURN));
      }
      return !deadline.isOver();
    };
  }

  @Override
  public @Nullable Refusal noRoomOnFollowers(DiskUse use) {
    return disks.refusal(shard(), use);
  }

  private CompletableFuture<Outcome> submit(Command command, Deadline deadline) {
    if (pressure() >= 1.0) {
      return refuse(
          Refusal.of(
              Refusal.Reason.OVERLOADED,
              "shard %d flushes more slowly than it is written on node %s; not applied, try again later"
                  .formatted(shard(), view.node())));
    }
    sampler.count(command);
    CompletableFuture<Outcome> outcome = commitQueue.submit(command, deadline);
    writeLatency.submitted(outcome);
    return outcome;
  }

  /// Waits until this leader knows the time from a majority's clocks. Returns null, or a refusal if
  /// it does not lead or the deadline passes.
  @Nullable Refusal awaitTime(Deadline deadline) throws InterruptedException {
    return switch (view.leadership()) {
      case LeadershipStatus.NotLeading(var refusal) -> refusal;
      case LeadershipStatus.Claim claim when !clock.await(claim, deadline) ->
          Refusal.of(
              Refusal.Reason.NO_LEADER,
              "node %s leads shard %d, but could not ask a majority of its voters for the time; nothing was done, try again"
                  .formatted(view.node(), shard()));
      case LeadershipStatus.Claim _ -> null;
    };
  }

  public QueryResult read(Query query, ReadLevel level, Deadline deadline)
      throws InterruptedException {
    return await(read(query, level, new ReadBatch(), deadline, () -> false));
  }

  @Override
  public CompletableFuture<QueryResult> read(
      Query query, ReadLevel level, ReadBatch batch, Deadline deadline, BooleanSupplier hasGone) {
    return reader.read(query, level, batch, deadline, hasGone);
  }

  @Override
  public CompletableFuture<Boolean> take(ContentionRequest turn) {
    return contention.take(turn);
  }

  @Override
  public boolean isLocked(Bytes key, boolean writes) {
    return waits.isLocked(key, writes);
  }

  @Override
  public @Nullable Refusal notLeading() {
    return view.leadership() instanceof LeadershipStatus.NotLeading(var refusal) ? refusal : null;
  }

  @Override
  public Outcome acquire(
      Command.Write write, Deadline wait, Deadline deadline, BooleanSupplier hasGone)
      throws InterruptedException {
    return handover.acquire(this, write, wait, deadline, hasGone);
  }

  @Override
  public boolean isTaken(Bytes key) {
    return leads() && reader.peek(key).isPresent();
  }

  @Override
  public ChangeHistory.Page history(
      ChangeHistory.Query query,
      ChangeHistory.Bounds bounds,
      OptionalInt recorded,
      long nowMs,
      Deadline deadline)
      throws InterruptedException {
    return new LeaderHistoryReader(this, query, deadline).read(bounds, recorded, nowMs);
  }

  /// Whether this replica believes that it is the leader.
  public boolean leads() {
    return view.leadership() instanceof LeadershipStatus.Claim;
  }

  /// Returns the newest Raft term that this replica knows, or -1 if it is not open.
  public long term() {
    return view.term();
  }

  /// Returns the node that leads the shard as far as this replica knows, or null.
  public @Nullable String leader() {
    return view.leader();
  }

  public ReplicaReader reader() {
    return reader;
  }

  public ReplicaStats stats() {
    return stats;
  }

  public LogTruncator truncator() {
    return truncator;
  }

  public FlowControl flowControl() {
    return flowControl;
  }

  public RaftMemberView view() {
    return view;
  }

  /// Records that the Raft group has read its log and its vote. Ratis exposes the group long before
  /// that, with a term of 0.
  void opened(RaftServer.Division group) {
    proposer.opened(group);
    view.opened(group);
  }

  ShardGroup group() {
    return group;
  }

  public ReplicaLifecycle.Incarnation incarnation() {
    return incarnation;
  }

  public ShardStateMachine stateMachine() {
    return stateMachine;
  }

  public List<String> voterStoreIds() {
    return view.voterStoreIds();
  }

  /// Returns the lock that is held during a voter change or a split, for up to a minute. It is not
  /// this object's monitor, because a thread that reports a failure of the replica must not wait.
  ReentrantLock votersChange() {
    return votersChange;
  }

  CompletableFuture<Void> removal(RaftGroups groups) {
    removal = removal == null ? groups.beginRemoval(view.groupId()) : removal;
    return removal;
  }

  public WriteLatencyProbe writeLatency() {
    return writeLatency;
  }

  public HandoverStallTracker handoverStall() {
    return handoverStall;
  }

  public StateDigests.@Nullable Digest digest(long index, Deadline deadline)
      throws InterruptedException {
    return applied.await(index, deadline) ? digests.await(index, deadline) : null;
  }

  /// Returns the version of the newest change in the shard.
  public long lastVersion() {
    return store.lastSequence();
  }

  @Override
  public long appliedAtMs() {
    return store.applied().timestampMs();
  }

  /// Returns when the last entry with commands was applied, on the monotonic clock.
  public long appliedAtNanos() {
    return stateMachine.appliedAtNanos();
  }

  /// Returns how far flushes and compactions are behind, from 0 (not at all) to 1 (writes refused).
  public double pressure() {
    return store.pressure();
  }

  public KeyspaceUsageTracker counts() {
    return counts;
  }

  /// Returns a consistent read view of the store, which the caller must close.
  public Snapshot snapshot() {
    return store.snapshot();
  }

  public Shard store() {
    return store;
  }

  public ShardMachine machine() {
    return machine;
  }

  /// Waits until a condition on the state holds, or the deadline passes.
  @Override
  public void awaitState(BooleanSupplier condition, Deadline deadline) throws InterruptedException {
    for (long seen = applied.get();
        !condition.getAsBoolean() && !deadline.isOver();
        seen = applied.get()) {
      applied.await(seen + 1, deadline);
    }
  }

  /// Fails unless the shard owns this hash range. Call it after taking a snapshot, to see a split.
  public void requireOwner(Arc asked) {
    if (!arc().covers(asked)) {
      throw Errors.refused(machine.split());
    }
  }

  /// While leases exist, writes an empty log entry when one is due to expire or the log has been
  /// idle for a while. Only log entries advance the time by which leases expire.
  public void endDueLeases() throws InterruptedException {
    long endMs = machine.nextLeaseEndMs();
    Deadline deadline = Deadline.in(Duration.ofMillis(250));
    if (endMs != Long.MAX_VALUE && awaitTime(deadline) == null && clock.needsEntry(endMs)) {
      var _ = write(Command.Write.NOTHING, deadline); // the next round tries again
    }
  }

  /// Whether no transaction is under way on this shard.
  public boolean isAtRest() {
    return machine.isAtRest();
  }

  /// Returns the transactions that seem abandoned or block an older one, for the leader to resolve.
  public List<LockHolder> overdue() {
    return machine.ask(Participant::overdue, List.of());
  }

  /// Returns a time such that no past write of this shard is dated later.
  public long writtenAtMs() {
    return machine.writtenAtMs();
  }

  public GroupCommitQueue commitQueue() {
    return commitQueue;
  }

  SnapshotPauseLimit snapshotPause() {
    return snapshotPause;
  }

  public long appliedIndex() {
    return applied.get();
  }

  /// Returns why this instance is closed for good, or null while it serves or is being opened.
  public @Nullable String problem() {
    return incarnation.problem();
  }

  public void close() {
    proposer.closed();
    commitQueue.close();
    stateMachine.beginToClose();
    if (view.divisionOrNull() instanceof RaftServer.Division division) {
      ApplyStopper.stopIfBehind(division);
    }
  }
}
