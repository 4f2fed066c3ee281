package io.ringhold.server.raft.clock;

import io.ringhold.server.cluster.Feature;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.time.Deadline;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The time that the leader of a shard stamps log entries with.
///
/// A shard's time decides which requests are too old to be judged and which values have expired,
/// and it never runs backwards. So it must not depend on one clock: the voters' clocks are asked
/// when a leadership begins, and again when this node's own clock has jumped.
public final class LeaderClock {
  /// If this node's wall clock jumps by more than this, the voters' clocks are read again.
  private static final long JUMP_MS = 1_000;

  /// How long to wait for the clocks of all voters before a majority is enough. More clocks are
  /// better, but a machine that has just failed does not answer.
  private static final long ALL_ANSWER_MS_MAX = 250;

  private static final long DOUBT_POLL_MS = 20;

  /// While leases exist, an idle leader logs the elapsed time at least this often. A restart of the
  /// leader loses the unlogged time, and so can prolong a lease by this much.
  static final long UNWRITTEN_MS_MAX = 5_000;

  private final String self;
  private final PeerClocks clocks;
  private final LongSupplier loggedMs;
  private final EntryStopwatch stopwatch;
  private final Predicate<Feature> allowed;
  private final ReentrantLock asking = new ReentrantLock();
  private volatile Asked asked = new Asked(-1, List.of(), Set.of(), 0);

  /// @param aheadOfSteadyMs this node's wall clock minus its monotonic clock when it asked
  private record Asked(
      long term, List<Set<String>> voters, Set<String> others, long aheadOfSteadyMs) {}

  /// @param loggedMs the time of the last entry that was applied
  public LeaderClock(
      String self,
      PeerClocks clocks,
      LongSupplier loggedMs,
      EntryStopwatch stopwatch,
      Predicate<Feature> allowed) {
    this.loggedMs = loggedMs;
    this.stopwatch = stopwatch;
    this.allowed = allowed;
    this.self = self;
    this.clocks = clocks;
  }

  /// Reads the clocks of a majority of the voters, and returns false if that fails. It returns at
  /// once if that was done for this term and these voters, and the own clock has not jumped since.
  /// On a starting node it may also wait for the median to be confirmed, or until the deadline.
  public boolean await(LeadershipStatus.Claim claim, Deadline deadline)
      throws InterruptedException {
    if (isKnown(claim)) {
      return true;
    }
    if (!asking.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    try {
      return isKnown(claim) || ask(claim, deadline);
    } finally {
      asking.unlock();
    }
  }

  public boolean isKnown(LeadershipStatus.Claim claim) {
    Asked last = asked;
    return last.term() == claim.term()
        && last.voters().equals(claim.voters())
        && Math.abs(clocks.aheadOfSteadyMs() - last.aheadOfSteadyMs()) <= JUMP_MS;
  }

  private boolean ask(LeadershipStatus.Claim claim, Deadline deadline) throws InterruptedException {
    long aheadOfSteadyMs = clocks.aheadOfSteadyMs();
    Set<String> others =
        claim.voters().stream().flatMap(Set::stream).collect(Collectors.toCollection(HashSet::new));
    others.remove(self);
    if (others.size() < 2) {
      // The voters are too few to outvote a wrong clock, so the node's neighbours are asked too.
      others.addAll(clocks.neighbours());
    }
    Set<String> heard = ConcurrentHashMap.newKeySet();
    heard.add(self);
    CompletableFuture<Boolean> majority = new CompletableFuture<>();
    CompletableFuture<Void> all =
        clocks.ask(
            others,
            peer -> {
              heard.add(peer);
              if (RaftVoters.majorityIn(claim.voters(), heard)) {
                majority.complete(true);
              }
            });
    all.copy().completeOnTimeout(null, ALL_ANSWER_MS_MAX, TimeUnit.MILLISECONDS).join();
    CompletableFuture.anyOf(majority, all).join();
    if (!RaftVoters.majorityIn(claim.voters(), heard)) {
      return false;
    }
    // If only this node's clock is behind, waiting for the confirmation spares clients a refusal.
    while (clocks.isInDoubtAtStart(others, loggedMs.getAsLong())) {
      if (deadline.isOver()) {
        return false;
      }
      Thread.sleep(DOUBT_POLL_MS);
    }
    asked = new Asked(claim.term(), claim.voters(), others, aheadOfSteadyMs);
    return true;
  }

  public MedianTime now() {
    return clocks.time(asked.others(), loggedMs.getAsLong());
  }

  /// Whether the leader must write a log entry now: to expire the lease that ends at `leaseEndMs`,
  /// or to record the elapsed time, which a restart of the leader would lose.
  public boolean needsEntry(long leaseEndMs) {
    if (!allowed.test(Feature.CLOCKS_IN_ENTRIES)) {
      return leaseEndMs <= now().earliestMs();
    }
    return stopwatch.elapsedMs(asked.term())
        >= Math.min(UNWRITTEN_MS_MAX, leaseEndMs - loggedMs.getAsLong());
  }

  /// Builds the next log entry from these commands, stamped with the median of the nodes' clocks.
  public LogEntry stamp(List<Command> gathered) {
    List<Command> commands =
        allowed.test(Feature.IDEMPOTENCY_KEYS)
            ? gathered
            : gathered.stream().map(Command::withoutIdempotencyKey).toList();
    MedianTime now = now();
    long term = asked.term();
    var known = new LogEntry.Clocks(now.doubtMs(), stopwatch.lap(term), term);
    return allowed.test(Feature.CLOCKS_IN_ENTRIES)
        ? new LogEntry(
            now.earliestMs(), commands, true, known, allowed.test(Feature.COUNTED_CHECKS))
        : new LogEntry(now.earliestMs(), commands, allowed.test(Feature.LIMITED_ANSWERS));
  }
}
