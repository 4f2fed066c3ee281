package io.ringhold.server.raft.reads;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.LeadershipView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.raft.group.RaftVoters;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.CoarseTimeouts;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The leader's side of ReadIndex: before a linearizable read, it proves that this node still leads
/// the shard by asking a majority for their terms.
///
/// For a read that arrives at the leader of term T: take the commit index r, then ask the other
/// voters for their current term. If a majority (this node included) answers a term of at most T,
/// and this node still leads in T, then no later leader had committed anything when the read began:
/// a later leader has the votes of a majority in a higher term, one of which is among those who
/// answered. The read is served once r is applied.
///
/// One round asks for all shards that wait, with one call per peer node. A read never joins a round
/// that was already sent: the answers must have been given after it began.
///
/// A round first asks only the majority that confirmed the shard last time. It asks the other
/// voters when that majority is late. The next round begins then, or as soon as this one is
/// confirmed. It has no thread: a round is begun by the read that finds none under way, or by
/// whoever ends the one before.
public final class TermConfirmation {
  public static final Duration LATE_AFTER = Duration.ofMillis(10);

  private static final int ROUNDS_PER_CHOICE = 64;

  private record Asked(LeadershipView leader, CompletableFuture<ReadIndexResult> answer) {}

  private final String self;
  private final RaftPeerClient peers;
  private final List<Asked> waiting = new ArrayList<>();
  private final Duration lateAfter;
  private final Map<Integer, Set<String>> lastMajorities = new ConcurrentHashMap<>();
  private final Map<String, TermRequests> callsByVoter = new HashMap<>();
  private boolean isUnderWay;
  private long rounds;

  public TermConfirmation(String self, RaftPeerClient peers, Duration lateAfter) {
    this.lateAfter = lateAfter;
    this.self = self;
    this.peers = peers;
  }

  /// Returns a read index once a majority, asked after this call, confirms the leader; or a denial.
  /// The round begins when the caller's [BatchingScope] ends, so it serves all shards of a message.
  public CompletableFuture<ReadIndexResult> ask(LeadershipView leader) {
    Asked asked = new Asked(leader, new CompletableFuture<>());
    synchronized (waiting) {
      waiting.add(asked);
    }
    BatchingScope.atEndOrNow(this::beginRoundIfIdle);
    return asked.answer();
  }

  /// Does the same as [#ask(LeadershipView)], but denies the read when the deadline passes.
  CompletableFuture<ReadIndexResult> ask(LeadershipView leader, Deadline deadline) {
    return CoarseTimeouts.SYSTEM
        .within(deadline, ask(leader))
        .exceptionally(_ ->
            denied(
                "no majority confirmed in time that this node leads shard %d"
                    .formatted(leader.shard())));
  }

  /// Blocks until a majority, asked after this call, confirms the leader, or that has failed.
  public ReadIndexResult confirm(LeadershipView leader, Deadline deadline)
      throws InterruptedException {
    CompletableFuture<ReadIndexResult> answer = ask(leader, deadline);
    beginRoundIfIdle();
    return BlockingTask.await(answer);
  }

  /// Begins a round for the waiting reads, unless one is under way, whose end begins the next.
  void beginRoundIfIdle() {
    synchronized (waiting) {
      if (isUnderWay || waiting.isEmpty()) {
        return;
      }
      isUnderWay = true;
    }
    runRounds(nextRound());
  }

  private void runRounds(List<Asked> round) {
    if (round.isEmpty()) {
      return;
    }
    CompletableFuture<?> over = startOrDeny(round);
    if (!over.isDone()) {
      var _ = over.thenRun(() -> runRounds(nextRound()));
      return;
    }
    List<Asked> next = nextRound();
    if (!next.isEmpty()) {
      // Rounds that ask nobody could keep this thread from its own read for ever.
      var _ = CompletableFuture.runAsync(() -> runRounds(next));
    }
  }

  private List<Asked> nextRound() {
    synchronized (waiting) {
      List<Asked> round = List.copyOf(waiting);
      waiting.clear();
      isUnderWay = !round.isEmpty();
      return round;
    }
  }

  /// Starts a ReadIndex round. If that throws, its reads are denied, so later rounds still run.
  private CompletableFuture<?> startOrDeny(List<Asked> round) {
    return CompletableFuture.completedFuture(round)
        .thenCompose(this::start)
        .exceptionally(e -> {
          for (Asked asked : round) {
            String why =
                "the leadership of shard %d could not be confirmed: %s"
                    .formatted(asked.leader().shard(), Causes.message(e));
            asked.answer().complete(denied(why));
          }
          return null;
        });
  }

  /// Starts a ReadIndex round with the last majority. The future completes when all reads are
  /// answered, or after `lateAfter`, when the other voters are asked too.
  private CompletableFuture<Void> start(List<Asked> round) {
    List<Ballot> ballots = ballots(round);
    rounds++;
    BatchingScope.of(() -> ballots.forEach(ballot -> ballot.heard(self)));
    CompletableFuture<?> first = ask(ballots, Ballot::isAskedFirst);
    var answers = ballots.stream().map(ballot -> ballot.answered).toArray(CompletableFuture[]::new);
    return CoarseTimeouts.SYSTEM
        .within(Deadline.in(lateAfter), CompletableFuture.allOf(answers))
        .exceptionally(_ -> {
          List<Ballot> open = ballots.stream().filter(ballot -> !ballot.answered.isDone()).toList();
          CompletableFuture<?> others = ask(open, (ballot, voter) -> !ballot.isAskedFirst(voter));
          var _ =
              CompletableFuture.allOf(first, others)
                  .whenComplete((_, _) -> open.forEach(Ballot::close));
          return null;
        });
  }

  /// Returns a ballot for each shard of these reads that this node leads. Denies the other reads.
  private List<Ballot> ballots(List<Asked> round) {
    List<Ballot> ballots = new ArrayList<>();
    round.stream()
        .collect(Collectors.groupingBy(Asked::leader))
        .forEach((leader, reads) -> {
          switch (leader.leadership()) {
            case LeadershipStatus.Claim claim -> ballots.add(new Ballot(leader, claim, reads));
            case LeadershipStatus.NotLeading(var refusal) ->
                reads.forEach(read -> read.answer().complete(new ReadIndexResult.Denied(refusal)));
          }
        });
    return ballots;
  }

  /// Asks the selected voters for their terms. The future completes when all calls have ended.
  private CompletableFuture<?> ask(List<Ballot> ballots, BiPredicate<Ballot, String> isAsked) {
    Map<String, List<Ballot>> byVoter = new HashMap<>();
    for (Ballot ballot : ballots) {
      ballot
          .voters()
          .filter(voter -> !voter.equals(self) && isAsked.test(ballot, voter))
          .forEach(voter -> byVoter.computeIfAbsent(voter, _ -> new ArrayList<>()).add(ballot));
    }
    List<CompletableFuture<?>> calls = new ArrayList<>();
    byVoter.forEach((voter, asking) -> calls.add(call(voter, asking)));
    return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> call(String voter, List<Ballot> ballots) {
    int[] shards = ballots.stream().mapToInt(ballot -> ballot.leader.shard()).toArray();
    return callsByVoter
        .computeIfAbsent(voter, _ -> new TermRequests(peers, voter))
        .terms(shards)
        .thenAccept(terms -> BatchingScope.of(() -> count(voter, terms, ballots)));
  }

  private static void count(String voter, long[] terms, List<Ballot> ballots) {
    for (int i = 0; i < ballots.size(); i++) {
      // Nodes of older builds say 0 until they have read how they voted.
      if (terms[i] > 0 && terms[i] <= ballots.get(i).claim.term()) {
        ballots.get(i).heard(voter);
      }
    }
  }

  /// Collects the voters that have confirmed one shard's leader in one round.
  private final class Ballot {
    final LeadershipView leader;
    final LeadershipStatus.Claim claim;
    final CompletableFuture<Void> answered = new CompletableFuture<>();
    private final List<Asked> asked;
    private final @Nullable Set<String> lastMajority;
    private final Set<String> heard = ConcurrentHashMap.newKeySet();

    Ballot(LeadershipView leader, LeadershipStatus.Claim claim, List<Asked> asked) {
      this.leader = leader;
      this.claim = claim;
      this.asked = asked;
      // Now and then all are asked: another majority may have become the quickest.
      boolean asksAll = rounds % ROUNDS_PER_CHOICE == 0;
      this.lastMajority = asksAll ? null : lastMajorities.get(leader.shard());
    }

    boolean isAskedFirst(String voter) {
      return lastMajority == null || lastMajority.contains(voter);
    }

    Stream<String> voters() {
      return claim.voters().stream().flatMap(Set::stream).distinct();
    }

    void heard(String voter) {
      heard.add(voter);
      if (!answered.isDone()
          && RaftVoters.majorityIn(claim.voters(), heard)
          && leader.stillLeads(claim.term())) {
        lastMajorities.put(leader.shard(), Set.copyOf(heard));
        answer(new ReadIndexResult.Confirmed(claim.readIndex()));
      }
    }

    void close() {
      answer(
          denied(
              "this node cannot reach a majority of shard %d to confirm that it still leads it; the read was not served"
                  .formatted(leader.shard())));
    }

    private void answer(ReadIndexResult confirmation) {
      asked.forEach(read -> read.answer().complete(confirmation));
      answered.complete(null);
    }
  }

  private static ReadIndexResult denied(String message) {
    return new ReadIndexResult.Denied(Refusal.of(Refusal.Reason.NO_LEADER, message));
  }
}
