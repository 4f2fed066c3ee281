package io.ringhold.server.raft.replica;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.raft.clock.LeaderClock;
import io.ringhold.server.raft.clock.MedianTime;
import io.ringhold.server.raft.group.GroupReport;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.reads.ReadBarrier;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.raft.reads.ReadIndexResult;
import io.ringhold.server.raft.reads.TermConfirmation;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.storage.CacheProbe;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.Versioned;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Serves the reads of one Raft replica. A read waits until the state is as fresh as its
/// [ReadLevel] asks, and takes locks and expiry into account.
public final class ReplicaReader {
  private final Replica replica;
  private final ReadBarrier barrier;
  private final TermConfirmation confirmation;
  private final LeaderClock clock;
  private final LockWaits waits;
  private final ContentionQueues contention;
  private final RequestRateSampler sampler;

  ReplicaReader(
      Replica replica,
      ReadBarrier barrier,
      TermConfirmation confirmation,
      LeaderClock clock,
      LockWaits waits,
      ContentionQueues contention,
      RequestRateSampler sampler) {
    this.replica = replica;
    this.barrier = barrier;
    this.confirmation = confirmation;
    this.clock = clock;
    this.waits = waits;
    this.contention = contention;
    this.sampler = sampler;
  }

  /// Starts a read. A get takes no thread until the replica is fresh enough. The linearizable and
  /// leader gets of a batch then run one after another on a shared thread, but one that waits for
  /// the disk holds up no other. A query that is not a get blocks the calling thread.
  CompletableFuture<QueryResult> read(
      Query query, ReadLevel level, ReadBatch batch, Deadline deadline, BooleanSupplier hasGone) {
    if (hasGone.getAsBoolean()) {
      return completedFuture(new QueryResult.Refused(Refusal.ABANDONED));
    }
    if (!(query instanceof Query.Get)) {
      return BlockingTask.beginHere(
          () -> answerOrRefuse(barrier.await(level, batch, deadline), query, level, deadline));
    }
    Executor thread =
        level instanceof ReadLevel.Linearizable || level instanceof ReadLevel.Leader
            ? batch.executor()
            : Thread::startVirtualThread;
    return barrier
        .whenFresh(level, batch, deadline)
        .thenComposeAsync(
            refusal ->
                answerOrRefuse(
                    hasGone.getAsBoolean() ? Refusal.ABANDONED : refusal, query, level, deadline),
            thread);
  }

  private CompletableFuture<QueryResult> answerOrRefuse(
      @Nullable Refusal refusal, Query query, ReadLevel level, Deadline deadline) {
    if (refusal != null) {
      return completedFuture(new QueryResult.Refused(refusal));
    }
    sampler.count(query);
    return switch (level) {
      case ReadLevel.Linearizable _ -> answerAsOfNow(query, deadline);
      case ReadLevel.Leader _ ->
          answerAsOfNow(query, deadline).thenApply(answer -> markIfContested(query, answer));
      case ReadLevel.Session _, ReadLevel.Bounded _, ReadLevel.Stale _ ->
          completedFuture(query.readMode().call(() -> answer(query)));
    };
  }

  private boolean isSurelyUnexpired(QueryResult found) {
    return found.expiresAtMs() == Versioned.NEVER
        || (replica.view().leadership() instanceof LeadershipStatus.Claim claim
            && clock.isKnown(claim)
            && clock.now().latestMs() < found.expiresAtMs());
  }

  /// Returns a key's value as this replica has it, which may be out of date.
  public Optional<Versioned> peek(Bytes key) {
    return answer(new Query.Get(key)) instanceof QueryResult.Value found
        ? Optional.ofNullable(found.value())
        : Optional.empty();
  }

  /// Whether [#peek] can answer for this key without the disk.
  public boolean isCached(Bytes key) {
    return !CacheProbe.misses(() -> replica.store().get(key));
  }

  /// Waits until the state is as fresh as the level asks. Returns why that failed, or null.
  public @Nullable Refusal awaitFresh(ReadLevel level, Deadline deadline)
      throws InterruptedException {
    return barrier.await(level, new ReadBatch(), deadline);
  }

  /// Returns a read index for a follower once a majority confirms this leader, or else a denial.
  public CompletableFuture<ReadIndexResult> confirmation() {
    return confirmation
        .ask(replica.view())
        .thenApply(answer -> {
          if (answer instanceof ReadIndexResult.Confirmed(var readIndex)) {
            replica.stateMachine().appenders().tell(readIndex);
          }
          return answer;
        });
  }

  /// Reports on the Raft group, after a majority has confirmed that this node still leads it.
  public GroupReport confirmedGroup(Deadline deadline) throws InterruptedException {
    return confirmation.confirm(replica.view(), deadline)
            instanceof ReadIndexResult.Denied(var refusal)
        ? new GroupReport.Unconfirmed(refusal.message())
        : replica.view().report(replica.bytes(), replica.machine().fence());
  }

  private QueryResult markIfContested(Query query, QueryResult answer) {
    return answer instanceof QueryResult.Value found && contention.isContested(query.range().from())
        ? new QueryResult.Value(found.receipt(), found.value(), true)
        : answer;
  }

  /// Reads once freshness is confirmed. A new thread takes over to await a lock or check an expiry.
  private CompletableFuture<QueryResult> answerAsOfNow(Query query, Deadline deadline) {
    if (replica.machine().wouldReadsWait()) {
      BatchingScope.continueOnAnotherThread(); // The reads behind this one may be of other shards.
    }
    QueryResult first;
    try {
      first = replica.machine().answerUnlessLocked(query, null);
    } catch (StorageException e) {
      return completedFuture(new QueryResult.Refused(unreadable(e)));
    }
    if (!(first instanceof QueryResult.Locked) && isSurelyUnexpired(first)) {
      return completedFuture(first);
    }
    return BlockingTask.fork(() -> {
      QueryResult answer =
          first instanceof QueryResult.Locked ? answerInTurn(query, deadline) : first;
      return answer.expiresAtMs() == Versioned.NEVER ? answer : atThisTime(query, answer, deadline);
    });
  }

  private QueryResult answerInTurn(Query query, Deadline deadline) throws InterruptedException {
    try {
      return waits.read(replica, query, deadline);
    } catch (StorageException e) {
      return new QueryResult.Refused(unreadable(e));
    }
  }

  private QueryResult atThisTime(Query query, QueryResult logged, Deadline deadline)
      throws InterruptedException {
    if (replica.awaitTime(deadline) instanceof Refusal refusal) {
      return new QueryResult.Refused(refusal);
    }
    MedianTime now = clock.now();
    QueryResult answer =
        now.earliestMs() < logged.expiresAtMs() ? logged : answerLater(query, deadline);
    // What is still there by the earliest time may have expired by the latest.
    return answer.expiresAtMs() < now.latestMs() - MedianTime.TOLERANCE_MS
        ? new QueryResult.Refused(Refusal.clocksDiffer(replica.shard(), now.doubtMs()))
        : answer;
  }

  /// Reads again after writing an empty log entry, so that due values expire by the log's time.
  /// Expiring them by this node's clock could show a value again that an earlier leader, whose
  /// clock is ahead, had reported as expired.
  private QueryResult answerLater(Query query, Deadline deadline) throws InterruptedException {
    return switch (replica.write(Command.Write.NOTHING, deadline)) {
      case Outcome.Written _ -> answerInTurn(query, deadline);
      case Outcome.Refused(var refusal) -> new QueryResult.Refused(refusal);
      default -> new QueryResult.Refused(replica.view().noLeader());
    };
  }

  private QueryResult answer(Query query) {
    try {
      return replica.machine().answerWeakly(query);
    } catch (StorageException e) {
      return new QueryResult.Refused(unreadable(e));
    }
  }

  /// Returns the refusal for a failed read of the store. An error of the disk closes the replica.
  Refusal unreadable(StorageException cause) {
    if (cause instanceof StorageException.ReadRefused) {
      return Refusal.of(
          Refusal.Reason.OVERLOADED,
          "on node %s, %s, which is its limit; nothing was done. Try again later, or give the node more memory or a faster disk"
              .formatted(replica.view().node(), cause.getMessage()));
    }
    replica.stateMachine().unreadable(cause);
    return replica.view().unavailable();
  }
}
