package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class AppendEntriesSequencerTest {
  private final List<String> written = new ArrayList<>();
  private final List<CompletableFuture<AppendEntriesReplyProto>> disk = new ArrayList<>();
  private final List<CompletableFuture<AppendEntriesReplyProto>> replies = new ArrayList<>();
  private final List<Long> commits = new ArrayList<>();
  private long term = 1;
  private final AppendEntriesSequencer appends =
      new AppendEntriesSequencer(
          request -> {
            written.add(
                request.getEntriesList().stream().map(entry -> "" + entry.getIndex()).toList()
                    + "");
            commits.add(request.getLeaderCommit());
            disk.add(new CompletableFuture<>());
            return disk.getLast();
          },
          Duration.ZERO);

  @Test
  void entriesThatFollowEachOtherAreHandedOverAtOnce() {
    append(1, 2);
    append(3, 3);
    append(4, 6);
    assertThat(written).containsExactly("[1, 2]", "[3]", "[4, 5, 6]");
  }

  @Test
  void entriesThatAreBeingWrittenWaitAndThoseBehindThemToo() {
    append(1, 1);
    append(2, 2);
    append(2, 3);
    append(4, 4);
    assertThat(written).containsExactly("[1]", "[2]");

    ends(0);
    assertThat(written).hasSize(2);
    ends(1);
    assertThat(written).containsExactly("[1]", "[2]", "[2, 3]", "[4]");
    assertThat(replies.get(2)).isNotDone();
    ends(2);
    assertThat(replies.get(2)).isDone();
  }

  @Test
  void heartbeatsNeverWait() {
    append(1, 1);
    append(1, 2);
    append(1, 0);
    assertThat(written).containsExactly("[1]", "[]");
  }

  @Test
  void afterAFailureTheNextOnesAreHandedOver() {
    append(1, 1);
    append(1, 2);
    disk.getFirst().completeExceptionally(new IOException("the disk is broken"));
    assertThat(written).containsExactly("[1]", "[1, 2]");
    assertThat(replies.getLast()).isNotDone();
  }

  /// A new leader may have cut the log.
  @Test
  void whatWasWrittenEarlierIsNoReasonToWait() {
    append(1, 9);
    ends(0);
    append(4, 4);
    append(5, 5);
    assertThat(written).containsExactly("[1, 2, 3, 4, 5, 6, 7, 8, 9]", "[4]", "[5]");
  }

  /// Whoever has the confirmation counts the entries, also when the disk was slow and a connection
  /// broke meanwhile.
  @Test
  void aReplicaHasWhatItConfirms(@TempDir Path root) throws Exception {
    CompletableFuture<Boolean> slowDisk = new CompletableFuture<>();
    CodeInjectionForTesting.put("SegmentedRaftLogWorker.runWorker", (_, _, _) -> slowDisk.join());
    try (TestCluster cluster =
            new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      leader.append(0, 0);
      leader.append(1, 1);
      leader.append(1, 2);
      slowDisk.complete(true);
      assertThat(leader.confirmed()).isEqualTo(0);
      assertThat(leader.confirmed()).isEqualTo(1);
      assertThat(leader.confirmed()).isEqualTo(2);
      assertThat(cluster.replica("node-0").view().division().getRaftLog().getNextIndex())
          .isEqualTo(3);
    } finally {
      CodeInjectionForTesting.remove("SegmentedRaftLogWorker.runWorker");
    }
  }

  /// Replies leave in order, so an append without a reply would block all that the leader sends to
  /// the reopened replica on the same stream.
  @Test
  void anAppendThatIsQueuedWhenTheGroupClosesEndsItsStream(@TempDir Path root) throws Exception {
    CompletableFuture<Boolean> slowDisk = new CompletableFuture<>();
    CodeInjectionForTesting.put("SegmentedRaftLogWorker.runWorker", (_, _, _) -> slowDisk.join());
    try (TestCluster cluster =
            new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      RaftServer.Division group = cluster.replica("node-0").view().division();
      var log = (RaftLogBase) group.getRaftLog();
      leader.append(0, 0);
      await().until(() -> log.getNextIndex() == 1);

      Thread closing = Thread.ofPlatform().start(group::close);
      await().until(() -> !log.isOpened());
      slowDisk.complete(true);
      closing.join();

      assertThat(leader.failure).succeedsWithin(Duration.ofSeconds(20));
    } finally {
      slowDisk.complete(true);
      CodeInjectionForTesting.remove("SegmentedRaftLogWorker.runWorker");
    }
  }

  @Test
  void appendsThatWaitAtTheCloseDoNotReachTheReopenedGroup() {
    append(1, 1);
    append(1, 2);

    appends.close();
    append(3, 3);

    assertThat(written).containsExactly("[1]");
    assertThat(replies).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  /// Else the old leader acknowledges a write that the new one lacks.
  @Test
  void aReplicaDoesNotVoteForALogThatLacksWhatItWillConfirm(@TempDir Path root) throws Exception {
    assertThat(votesWhileItWrites(root, true)).isFalse();
  }

  @Test
  void aVoteThatDoesNotWaitIsCaught(@TempDir Path root) throws Exception {
    assertThat(votesWhileItWrites(root, false)).isTrue();
  }

  /// Entry 1 has passed the check of its term, and waits for the sync of entry 0. A candidate that
  /// has only entry 0 asks for the vote. In the end entry 1 is confirmed.
  private static boolean votesWhileItWrites(Path root, boolean guarded) throws Exception {
    CompletableFuture<Boolean> slowDisk = new CompletableFuture<>();
    CodeInjectionForTesting.put("SegmentedRaftLogWorker.runWorker", (_, _, _) -> slowDisk.join());
    try (TestCluster cluster =
            new TestCluster(root, TestCluster.Weakness.none(), List.of("node-0"));
        var leader = new FakeLeader(cluster, "node-0")) {
      leader.append(0, 0);
      leader.append(1, 1);
      leader.awaitArrival();
      var candidacy = leader.candidacy(0);
      boolean granted =
          guarded
              ? leader.isGranted(candidacy)
              : cluster.server("node-0").requestVote(candidacy).getServerReply().getSuccess();
      slowDisk.complete(true);
      assertThat(leader.confirmed()).isEqualTo(0);
      assertThat(leader.confirmed()).isEqualTo(1);
      assertThat(leader.isGranted(leader.candidacy(1))).isTrue();
      return granted;
    } finally {
      slowDisk.complete(true);
      CodeInjectionForTesting.remove("SegmentedRaftLogWorker.runWorker");
    }
  }

  @Test
  void entriesWaitForAVote() throws IOException {
    var _ =
        appends.between(() -> {
          append(1, 1);
          assertThat(written).isEmpty();
          return "granted";
        });
    assertThat(written).containsExactly("[1]");
  }

  /// Entry 5 may be about to replace the one that the new leader builds on.
  @Test
  void entriesOfAnotherLeaderWait() {
    append(5, 5);
    term++;
    append(6, 6);
    assertThat(written).containsExactly("[5]");
    ends(0);
    assertThat(written).containsExactly("[5]", "[6]");
  }

  /// The log may still have an entry there that is about to be replaced.
  @Test
  void aHeartbeatCommitsNothingWhileEntriesAreWritten() {
    append(5, 5);
    append(6, 5);
    ends(0);
    append(6, 5);
    assertThat(commits).containsExactly(4L, -1L, 5L);
  }

  /// The entry behind them may be one of a leader that was deposed at once.
  @Test
  void aRequestWithoutAPreviousEntryCommitsOnlyItsOwn() {
    send(request(0, -1).clearPreviousLog().setLeaderCommit(9));
    send(request(0, 2).clearPreviousLog().setLeaderCommit(9));
    assertThat(commits).containsExactly(-1L, 2L);
  }

  @ParameterizedTest
  @CsvSource({"20, 31", "30, 31", "40, 40"})
  void aMismatchNeverAsksForCommittedEntries(long askedByRatis, long asked) {
    send(request(askedByRatis + 1, askedByRatis + 1).clearEntries());
    disk.getFirst()
        .complete(
            AppendEntriesReplyProto.newBuilder()
                .setResult(AppendEntriesReplyProto.AppendResult.INCONSISTENCY)
                .setFollowerCommit(30)
                .setNextIndex(askedByRatis)
                .build());

    assertThat(replies.getFirst().join().getNextIndex()).isEqualTo(asked);
  }

  private void append(long first, long last) {
    send(request(first, last));
  }

  private void send(AppendEntriesRequestProto.Builder request) {
    replies.add(appends.append(request.build()));
  }

  private AppendEntriesRequestProto.Builder request(long first, long last) {
    return AppendEntriesRequestProto.newBuilder()
        .setLeaderTerm(term)
        .setLeaderCommit(first - 1)
        .setPreviousLog(TermIndexProto.newBuilder().setIndex(first - 1))
        .addAllEntries(
            LongStream.rangeClosed(first, last)
                .mapToObj(index -> LogEntryProto.newBuilder().setIndex(index).build())
                .toList());
  }

  private void ends(int request) {
    disk.get(request).complete(AppendEntriesReplyProto.getDefaultInstance());
  }
}
