package io.ringhold.server.raft.reads;

import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.RaftMemberView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.log.AppliedIndex;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Blocks a read until the replica has applied enough of its log for the requested [ReadLevel].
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
    return switch (level) {
      case ReadLevel.Linearizable() -> batch.once(this, deadline, () -> awaitConfirmed(deadline));
      case ReadLevel.Session(var receipt) -> awaitApplied(receipt.index(), deadline);
      case ReadLevel.Bounded(var age) -> awaitBounded(age, deadline);
      case ReadLevel.Leader() ->
          switch (view.leadership()) {
            case LeadershipStatus.Claim claim -> awaitApplied(claim.readIndex(), deadline);
            case LeadershipStatus.NotLeading(var refusal) -> refusal;
          };
      case ReadLevel.Stale() -> view.problem() == null ? null : view.unavailable();
    };
  }

  /// Gets a read index from the voters or the leader, and waits until it is applied. Returns null
  /// then, or else the refusal.
  private @Nullable Refusal awaitConfirmed(Deadline deadline) throws InterruptedException {
    if (!view.follows()) {
      return awaitOwnConfirmation(deadline);
    }
    long beganAtNanos = System.nanoTime();
    try {
      long index = CoarseTimeouts.SYSTEM.within(deadline, leaderIndex.ask()).get();
      newestReadPoint = new ReadPoint(index, beganAtNanos);
      // A follower that is behind refuses, and says who leads.
      return isSoonApplied(index, deadline) ? null : awaitOwnConfirmation(deadline);
    } catch (ExecutionException _) {
      return Refusal.of(
          Refusal.Reason.NO_LEADER,
          "the leader of shard %d did not confirm to node %s in time that it leads; the read was not served"
              .formatted(view.shard(), view.node()));
    }
  }

  private CompletableFuture<Long> askLeader() {
    String leader = view.leaderId();
    return leader == null
        ? CompletableFuture.failedFuture(new IOException("no leader"))
        : peers.readIndex(leader, view.shard());
  }

  private boolean isSoonApplied(long index, Deadline deadline) throws InterruptedException {
    long nanos = Math.min(BEHIND_MAX.toNanos(), deadline.remainingNanos());
    return view.problem() == null
        && index - applied.get() <= RaftMemberView.NEAR
        && applied.await(index, Deadline.in(Duration.ofNanos(nanos)));
  }

  private @Nullable Refusal awaitOwnConfirmation(Deadline deadline) throws InterruptedException {
    long beganAtNanos = System.nanoTime();
    return switch (confirmation.confirm(view, deadline)) {
      case ReadIndexResult.Denied(var refusal) -> refusal;
      case ReadIndexResult.Confirmed(var readIndex) -> {
        newestReadPoint = new ReadPoint(readIndex, beganAtNanos);
        yield awaitApplied(readIndex, deadline);
      }
    };
  }

  /// Serves a bounded-staleness read from the last confirmed read index if that is at most `age`
  /// old, and otherwise gets a new one. Returns null when the read may go on, or else the refusal.
  private @Nullable Refusal awaitBounded(Duration age, Deadline deadline)
      throws InterruptedException {
    ReadPoint point = newestReadPoint;
    boolean isYoung =
        point.index() >= 0
            && Duration.ofNanos(System.nanoTime() - point.beganAtNanos()).compareTo(age) <= 0;
    return isYoung && isSoonApplied(point.index(), deadline) ? null : awaitConfirmed(deadline);
  }

  private @Nullable Refusal awaitApplied(long index, Deadline deadline)
      throws InterruptedException {
    if (view.problem() != null) {
      return view.unavailable();
    }
    return applied.await(index, deadline)
        ? null
        : Refusal.of(
            Refusal.Reason.DEADLINE,
            "the replica of shard %d on node %s has applied %d and did not reach %d in time; the read was not served"
                .formatted(view.shard(), view.node(), applied.get(), index));
  }
}
