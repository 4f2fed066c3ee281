package io.ringhold.server.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.raft.Caller;
import io.ringhold.server.raft.group.LeadershipStatus;
import io.ringhold.server.raft.group.LeadershipView;
import io.ringhold.server.raft.group.RaftPeerClient;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TermConfirmationTest {
  private static final String SELF = "a";
  private static final long TERM = 5;
  private static final long READ_INDEX = 100;

  private final HeldPeers peers = new HeldPeers();
  private TermConfirmation confirmation =
      new TermConfirmation(SELF, peers, TermConfirmation.LATE_AFTER);
  private final FakeLeader leader = new FakeLeader(0, List.of(Set.of(SELF, "b", "c")));

  /// Peers that answer when they are told to.
  private static class HeldPeers implements RaftPeerClient {
    private final Map<String, BlockingQueue<Call>> calls =
        new HashMap<>(
            Map.of(
                "b",
                new LinkedBlockingQueue<>(),
                "c",
                new LinkedBlockingQueue<>(),
                "d",
                new LinkedBlockingQueue<>(),
                "e",
                new LinkedBlockingQueue<>()));

    record Call(List<Integer> shards, CompletableFuture<long[]> answer) {
      void terms(long... terms) {
        answer.complete(terms);
      }

      void fail() {
        answer.completeExceptionally(new IOException("cut"));
      }
    }

    @Override
    public CompletableFuture<long[]> terms(String node, int[] shards) {
      Call call = new Call(Arrays.stream(shards).boxed().toList(), new CompletableFuture<>());
      callsTo(node).add(call);
      return call.answer();
    }

    BlockingQueue<Call> callsTo(String node) {
      return Objects.requireNonNull(calls.get(node));
    }

    Call next(String node) throws InterruptedException {
      return Objects.requireNonNull(
          callsTo(node).poll(Caller.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    }

    @Override
    public CompletableFuture<OptionalLong> clock(String peer) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<Long> readIndex(String to, int shard) {
      throw new UnsupportedOperationException();
    }
  }

  /// Lets a read join the call that is already under way, which a confirmation must never do.
  private static final class JoiningPeers extends HeldPeers {
    private final Map<String, CompletableFuture<long[]>> underWay = new HashMap<>();

    @Override
    public synchronized CompletableFuture<long[]> terms(String node, int[] shards) {
      // The test sees each call, but only the answer to the first is heard.
      CompletableFuture<long[]> own = super.terms(node, shards);
      return underWay.computeIfAbsent(node, _ -> own);
    }
  }

  private static class FakeLeader implements LeadershipView {
    private final int shard;
    volatile LeadershipStatus leadership;
    volatile boolean deposed;

    FakeLeader(int shard, List<Set<String>> voters) {
      this.shard = shard;
      this.leadership = new LeadershipStatus.Claim(TERM, READ_INDEX, voters);
    }

    @Override
    public int shard() {
      return shard;
    }

    @Override
    public LeadershipStatus leadership() {
      return leadership;
    }

    @Override
    public boolean stillLeads(long term) {
      return !deposed && term == TERM;
    }
  }

  @Test
  void theShardsOfOneMessageShareARoundAndAreConfirmedInOneScope() throws Exception {
    var other = new FakeLeader(1, List.of(Set.of(SELF, "b", "c")));
    var threads = new ArrayList<CompletableFuture<Thread>>();
    BatchingScope.of(() -> {
      for (FakeLeader shard : List.of(leader, other)) {
        threads.add(
            confirmation
                .ask(shard)
                .thenApplyAsync(_ -> Thread.currentThread(), BatchingScope.executor("reads")));
      }
    });

    HeldPeers.Call call = peers.next("b");
    assertThat(call.shards()).containsExactlyInAnyOrder(0, 1);
    call.terms(TERM, TERM);
    assertThat(threads.getFirst().get()).isSameAs(threads.getLast().get());
  }

  @Test
  void aReadThatBlocksWithinAScopeDoesNotWaitForTheEndOfIt() {
    var alone = new FakeLeader(0, List.of(Set.of(SELF)));
    BatchingScope.of(() -> {
      BlockingTask<ReadIndexResult> read =
          () -> confirmation.confirm(alone, Deadline.in(Caller.TIMEOUT));
      assertThat(read.runHere()).isCompletedWithValue(new ReadIndexResult.Confirmed(READ_INDEX));
    });
  }

  @Test
  void aMajorityConfirmsThoughAPeerIsSilent() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("b").terms(TERM);
    assertConfirmed(read);
  }

  @Test
  void aPeerInAnOlderTermConfirms() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("c").terms(TERM - 2);
    assertConfirmed(read);
  }

  @Test
  void aMinorityDoesNot() throws Exception {
    Caller<ReadIndexResult> read =
        read(new FakeLeader(0, List.of(Set.of(SELF, "b", "c", "d", "e"))));
    peers.next("b").terms(TERM);
    for (String node : List.of("c", "d", "e")) {
      peers.next(node).fail();
    }
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void halfOfTheVotersAreNoMajority() throws Exception {
    Caller<ReadIndexResult> read = read(new FakeLeader(0, List.of(Set.of(SELF, "b", "c", "d"))));
    peers.next("b").terms(TERM);
    peers.next("c").fail();
    peers.next("d").fail();
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void aPeerInANewerTermDoesNotCount() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("b").terms(TERM + 1);
    peers.next("c").terms(TERM + 1);
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void aPeerThatDoesNotServeTheShardDoesNotCount() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("b").terms(-1);
    peers.next("c").terms(-1);
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  /// It may have voted for another leader, and not have read that yet.
  @Test
  void aPeerOfAnOlderBuildThatReadsItsLogDoesNotCount() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("b").terms(0);
    peers.next("c").terms(0);
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void anAnswerThatIsTooShortDoesNotCount() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    peers.next("b").terms();
    peers.next("c").terms();
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void bothHalvesOfAJointConfigurationMustConfirm() throws Exception {
    var joint = new FakeLeader(0, List.of(Set.of(SELF, "b", "c"), Set.of(SELF, "d", "e")));
    Caller<ReadIndexResult> first = read(joint);
    peers.next("b").terms(TERM);
    peers.next("c").terms(TERM);
    peers.next("d").fail();
    peers.next("e").fail();
    assertDenied(first, Refusal.Reason.NO_LEADER);

    Caller<ReadIndexResult> second = read(joint);
    peers.next("b").terms(TERM);
    peers.next("e").terms(TERM);
    assertConfirmed(second);
  }

  @Test
  void aLeaderThatWasDeposedMeanwhileIsDenied() throws Exception {
    Caller<ReadIndexResult> read = read(leader);
    leader.deposed = true;
    peers.next("b").terms(TERM);
    peers.next("c").terms(TERM);
    assertDenied(read, Refusal.Reason.NO_LEADER);
  }

  @Test
  void whoDoesNotLeadAsksNobody() throws Exception {
    leader.leadership =
        new LeadershipStatus.NotLeading(new Refusal(Refusal.Reason.NOT_LEADER, "b leads", "b"));
    assertDenied(read(leader), Refusal.Reason.NOT_LEADER);
    assertThat(peers.callsTo("b")).isEmpty();
  }

  @Test
  void aShardWithOneVoterNeedsNobody() throws Exception {
    assertConfirmed(read(new FakeLeader(0, List.of(Set.of(SELF)))));
  }

  @Test
  void oneCallAsksForAllShardsThatWait() throws Exception {
    nobodyIsLate();
    HeldPeers.Call first = firstOf(read(leader));
    // A round is under way, so these wait for it to end.
    var waiting =
        List.of(read(leader), read(new FakeLeader(1, List.of(Set.of(SELF, "b")))), read(leader));
    Caller.awaitAllBlocked(waiting);
    assertThat(peers.callsTo("b")).isEmpty();
    first.terms(TERM);
    peers.next("c").terms(TERM);
    HeldPeers.Call together = peers.next("b");
    assertThat(together.shards()).containsExactlyInAnyOrder(0, 1);
    together.terms(TERM, TERM);
    for (Caller<ReadIndexResult> read : waiting) {
      assertConfirmed(read);
    }
  }

  @Test
  void onlyTheLastMajorityIsAskedAndASilentPeerDelaysNoRound() throws Exception {
    nobodyIsLate();
    for (int i = 0; i < 10; i++) {
      Caller<ReadIndexResult> read = read(leader);
      peers.next("b").terms(TERM);
      assertConfirmed(read);
    }
    assertThat(peers.callsTo("c")).hasSize(1);
  }

  @Test
  void theOthersAreAskedWhenTheLastMajorityIsLate() throws Exception {
    Caller<ReadIndexResult> first = read(leader);
    peers.next("b").terms(TERM);
    peers.next("c").fail();
    assertConfirmed(first);

    Caller<ReadIndexResult> second = read(leader);
    peers.next("c").terms(TERM);
    assertConfirmed(second);
  }

  @Test
  void aSlowPeerGetsFewCallsAndLaterQuestionsShareTheNextOne() throws Exception {
    TermRequests calls = new TermRequests(peers, "b");
    var answers = Stream.generate(() -> calls.terms(new int[] {0})).limit(100).toList();
    var waiting = answers.subList(TermRequests.CALLS_MAX, 100);
    assertThat(peers.callsTo("b")).hasSize(TermRequests.CALLS_MAX);

    for (int i = 0; i < TermRequests.CALLS_MAX; i++) {
      peers.next("b").terms(TERM);
    }
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
    peers.next("b").terms(TERM + 1);

    assertThat(waiting).allMatch(answer -> answer.resultNow()[0] == TERM + 1);
    assertThat(peers.callsTo("b")).isEmpty();
  }

  private void nobodyIsLate() {
    confirmation = new TermConfirmation(SELF, peers, Duration.ofDays(1));
  }

  private HeldPeers.Call firstOf(Caller<ReadIndexResult> read) throws InterruptedException {
    Caller.awaitAllBlocked(List.of(read));
    return peers.next("b");
  }

  @Test
  void aRoundThatCannotBeginDeniesItsReadsAndNoOthers() throws Exception {
    Caller<ReadIndexResult> read =
        read(
            new FakeLeader(0, List.of()) {
              @Override
              public LeadershipStatus leadership() {
                throw new IllegalStateException("closed");
              }
            });
    assertDenied(read, Refusal.Reason.NO_LEADER);

    Caller<ReadIndexResult> next = read(leader);
    peers.next("b").terms(TERM);
    assertConfirmed(next);
  }

  @Test
  void aReadIsDeniedWhenItsTimeIsOver() throws Exception {
    assertThat(confirmation.confirm(leader, Deadline.in(Duration.ZERO)))
        .isInstanceOf(ReadIndexResult.Denied.class);
  }

  @Test
  void aReadNeverJoinsARoundThatWasSent() throws Exception {
    assertThat(readAfterAnotherWasElected(peers, confirmation))
        .isInstanceOf(ReadIndexResult.Denied.class);
  }

  @Test
  void aReadThatJoinsASentRoundIsCaughtConfirmingADeposedLeader() throws Exception {
    HeldPeers joining = new JoiningPeers();
    var unsafe = new TermConfirmation(SELF, joining, TermConfirmation.LATE_AFTER);
    assertThat(readAfterAnotherWasElected(joining, unsafe))
        .isInstanceOf(ReadIndexResult.Confirmed.class);
  }

  /// The peers answer a first read, and the answers are slow to arrive. Meanwhile they elect
  /// another leader, of which this node has not heard, and a second read begins.
  private ReadIndexResult readAfterAnotherWasElected(HeldPeers held, TermConfirmation asked)
      throws Exception {
    var _ = Caller.of(() -> asked.confirm(leader, Deadline.in(Caller.TIMEOUT)));
    HeldPeers.Call slow = held.next("b");
    held.next("c");
    Caller<ReadIndexResult> second =
        Caller.of(() -> asked.confirm(leader, Deadline.in(Caller.TIMEOUT)));
    HeldPeers.Call fresh = held.next("b");
    slow.terms(TERM);
    fresh.terms(TERM + 1);
    held.next("c").terms(TERM + 1);
    return second.get();
  }

  private Caller<ReadIndexResult> read(FakeLeader by) {
    return Caller.of(() -> confirmation.confirm(by, Deadline.in(Caller.TIMEOUT)));
  }

  private static void assertConfirmed(Caller<ReadIndexResult> read) throws Exception {
    assertThat(read.get()).isEqualTo(new ReadIndexResult.Confirmed(READ_INDEX));
  }

  private static void assertDenied(Caller<ReadIndexResult> read, Refusal.Reason reason)
      throws Exception {
    assertThat(read.get())
        .isInstanceOfSatisfying(
            ReadIndexResult.Denied.class,
            denied -> assertThat(denied.refusal().reason()).isEqualTo(reason));
  }
}
