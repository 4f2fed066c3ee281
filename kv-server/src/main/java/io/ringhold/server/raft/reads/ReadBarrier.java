package io.ringhold.server.raft.reads;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.log.AppliedIndex;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Holds a read back until the replica has applied enough of its log for the requested [ReadLevel].
public final class ReadBarrier {
  /// How long a read waits for a slightly lagging follower, which then refuses and names the
  /// leader.
  private static final Duration BEHIND_MAX = Duration.ofMillis(100);

  private final RaftMemberView view;
  private final AppliedIndex applied;
  private final TermConfirmation confirmation;
  private final RaftPeerClient peers;
  private final ReadIndexRequests leaderIndex = new ReadIndexRequests(this::askLeader);
  private volatile ReadPoint newestReadPoint = new ReadPoint(-1, Long.MIN_VALUE);

  /// A read index and when the round that confirmed it began, on the monotonic clock.
  private record ReadPoint(long index, long beganAtNanos) {}

  /// Tells this replica's checks in a [ReadBatch] from those of other replicas and other levels.
  private record CheckKey(ReadBarrier barrier, ReadLevel level) {}

  public ReadBarrier(
      RaftMemberView view,
      AppliedIndex applied,
      TermConfirmation confirmation,
      RaftPeerClient peers) {
    this.view = view;
    this.applied = applied;
    this.confirmation = confirmation;
    this.peers = peers;
  }

  /// Waits until the replica may serve the read. Returns null then, or else the refusal.
  public @Nullable Refusal await(ReadLevel level, ReadBatch batch, Deadline deadline)
      throws InterruptedException {
    CompletableFuture<@Nullable Refusal> fresh = whenFresh(level, batch, deadline);
    // The end of this thread's BatchingScope would begin the round, but only after this wait.
    confirmation.beginRoundIfIdle();
    CompletableFuture<Optional<Refusal>> refusal = fresh.thenApply(Optional::ofNullable);
    return BlockingTask.await(refusal).orElse(null);
  }

  /// Completes with null when the replica may serve the read, or else with the refusal. It does not
  /// block, and neither may what depends on the result.
  public CompletableFuture<@Nullable Refusal> whenFresh(
      ReadLevel level, ReadBatch batch, Deadline deadline) {
    return switch (level) {
      case ReadLevel.Linearizable() ->
          batch.once(new CheckKey(this, level), deadline, () -> whenConfirmed(deadline));
      case ReadLevel.Leader() ->
          batch.once(new CheckKey(this, level), deadline, () -> whenLeaderHasApplied(deadline));
      case ReadLevel.Session(var receipt) -> {
        if (applied.get() < receipt.index() && view.follows()) {
          // A leader that is asked for a read index sends its entries and its commit index at once.
          var _ = leaderIndex.ask();
        }
        yield whenApplied(receipt.index(), deadline);
      }
      case ReadLevel.Bounded(var age) -> whenWithin(age, deadline);
      case ReadLevel.Stale() -> completedFuture(view.problem() == null ? null : view.unavailable());
    };
  }

  private CompletableFuture<@Nullable Refusal> whenLeaderHasApplied(Deadline deadline) {
    return switch (view.leadership()) {
      case LeadershipStatus.Claim claim -> whenApplied(claim.readIndex(), deadline);
      case LeadershipStatus.NotLeading(var refusal) -> completedFuture(refusal);
    };
  }

  /// Gets a read index, from the leader or by confirming its own leadership. Completes with null
  /// once that is applied, or with a refusal.
  private CompletableFuture<@Nullable Refusal> whenConfirmed(Deadline deadline) {
    if (!view.follows()) {
      return whenConfirmedAsLeader(deadline);
    }
    long beganAtNanos = System.nanoTime();
    return CoarseTimeouts.SYSTEM
        .within(deadline, leaderIndex.ask())
        .thenApply(OptionalLong::of)
        .exceptionally(_ -> OptionalLong.empty())
        .thenCompose(answer -> {
          if (answer.isEmpty()) {
            return completedWith(unconfirmedByLeader());
          }
          long index = answer.getAsLong();
          newestReadPoint = new ReadPoint(index, beganAtNanos);
          // A follower that is behind refuses, and says who leads.
          return ifSoonApplied(index, deadline, () -> whenConfirmedAsLeader(deadline));
        });
  }

  private Refusal unconfirmedByLeader() {
    return Refusal.of(
        Refusal.Reason.NO_LEADER,
        "the leader of shard %d did not confirm to node %s in time that it leads; the read was not served"
            .formatted(view.shard(), view.node()));
  }

  private CompletableFuture<Long> askLeader() {
    String leader = view.leaderId();
    return leader == null
        ? CompletableFuture.failedFuture(new IOException("no leader"))
        : peers.readIndex(leader, view.shard());
  }

  /// Like [#ifApplied], but waits at most [#BEHIND_MAX], and not at all if the replica is closed or
  /// far behind.
  private CompletableFuture<@Nullable Refusal> ifSoonApplied(
      long index, Deadline deadline, ReadBatch.Check otherwise) {
    if (view.problem() != null || index - applied.get() > RaftMemberView.NEAR) {
      return otherwise.begin();
    }
    long nanos = Math.min(BEHIND_MAX.toNanos(), deadline.remainingNanos());
    return ifApplied(index, Deadline.in(Duration.ofNanos(nanos)), otherwise);
  }

  private CompletableFuture<@Nullable Refusal> whenConfirmedAsLeader(Deadline deadline) {
    long beganAtNanos = System.nanoTime();
    return confirmation
        .ask(view, deadline)
        .thenCompose(answer ->
            switch (answer) {
              case ReadIndexResult.Denied(var refusal) -> completedFuture(refusal);
              case ReadIndexResult.Confirmed(var readIndex) -> {
                newestReadPoint = new ReadPoint(readIndex, beganAtNanos);
                yield whenApplied(readIndex, deadline);
              }
            });
  }

  /// Completes with null once the last confirmed read index is applied. It gets a new index if that
  /// one is older than `age` or is not applied soon, and then may complete with a refusal.
  private CompletableFuture<@Nullable Refusal> whenWithin(Duration age, Deadline deadline) {
    ReadPoint point = newestReadPoint;
    boolean isYoung =
        point.index() >= 0
            && Duration.ofNanos(System.nanoTime() - point.beganAtNanos()).compareTo(age) <= 0;
    return isYoung
        ? ifSoonApplied(point.index(), deadline, () -> whenConfirmed(deadline))
        : whenConfirmed(deadline);
  }

  private CompletableFuture<@Nullable Refusal> whenApplied(long index, Deadline deadline) {
    return view.problem() != null
        ? completedWith(view.unavailable())
        : ifApplied(index, deadline, () -> completedWith(notApplied(index)));
  }

  /// Completes with null if the index is applied by the deadline, and else as `otherwise` does. A
  /// wait has a thread of its own, so a shard that is late holds up the reads of no other.
  private CompletableFuture<@Nullable Refusal> ifApplied(
      long index, Deadline deadline, ReadBatch.Check otherwise) {
    if (applied.get() >= index) {
      return completedWith(null);
    }
    CompletableFuture<Boolean> wait =
        BlockingTask.begin(
            () -> completedFuture(applied.await(index, deadline)),
            task -> Thread.startVirtualThread(() -> BatchingScope.of(task)));
    return wait.thenCompose(isApplied -> isApplied ? completedWith(null) : otherwise.begin());
  }

  private static CompletableFuture<@Nullable Refusal> completedWith(@Nullable Refusal refusal) {
    return CompletableFuture.<@Nullable Refusal>completedFuture(refusal);
  }

  private Refusal notApplied(long index) {
    return Refusal.of(
        Refusal.Reason.DEADLINE,
        "the replica of shard %d on node %s has applied %d and did not reach %d in time; the read was not served"
            .formatted(view.shard(), view.node(), applied.get(), index));
  }
}
