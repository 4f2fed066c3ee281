package io.ringhold.server.raft.reads;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadBatchTest {
  private static final Refusal DEPOSED = Refusal.of(Refusal.Reason.NO_LEADER, "deposed");
  private static final ReadBatch.Check PASSES = () -> completedFuture(null);
  private static final ReadBatch.Check REFUSES =
      () -> CompletableFuture.<@Nullable Refusal>completedFuture(DEPOSED);

  private final ReadBatch batch = new ReadBatch();
  private final Deadline ample = Deadline.in(Duration.ofHours(1));

  @Test
  void aCheckHoldsForItsOwnBatchAndReplicaOnly() {
    assertThat(batch.once("a", ample, PASSES)).isCompletedWithValue(null);

    assertThat(batch.once("a", ample, REFUSES)).isCompletedWithValue(null);
    assertThat(batch.once("b", ample, REFUSES)).isCompletedWithValue(DEPOSED);
    assertThat(new ReadBatch().once("a", ample, REFUSES)).isCompletedWithValue(DEPOSED);
  }

  @Test
  void readsThatWaitOrFollowShareARefusal() {
    assertThat(ofAReadThatWaitsFor(ample)).isCompletedWithValue(DEPOSED);
    assertThat(batch.once("a", ample, PASSES)).isCompletedWithValue(DEPOSED);
    assertThat(batch.once("b", ample, PASSES)).isCompletedWithValue(null);
  }

  @Test
  void aReadDoesNotFailByTheDeadlineOfAnother() {
    assertThat(ofAReadThatWaitsFor(Deadline.in(Duration.ZERO))).isCompletedWithValue(null);
    assertThat(batch.once("a", ample, PASSES)).isCompletedWithValue(null);
  }

  @Test
  void readsShareAThreadOnlyWithinTheirBatchAndUpToALimit() {
    List<CompletableFuture<Thread>> threads = new ArrayList<>();
    BatchingScope.of(() -> {
      for (int i = 0; i < 100; i++) {
        threads.add(CompletableFuture.supplyAsync(Thread::currentThread, batch.executor()));
      }
      threads.add(CompletableFuture.supplyAsync(Thread::currentThread, new ReadBatch().executor()));
    });
    assertThat(threads.stream().map(CompletableFuture::join).distinct())
        .hasSize(3)
        .doesNotContain(Thread.currentThread());
  }

  @Test
  void aReadDoesNotWaitForOneWithMuchMoreTime() {
    assertThat(ofAReadThatWaitsFor(Deadline.in(Duration.ofDays(1)))).isCompletedWithValue(null);
  }

  /// Returns the result of a read whose own check would pass, after that of the first has refused.
  private CompletableFuture<@Nullable Refusal> ofAReadThatWaitsFor(Deadline ofFirst) {
    var check = new CompletableFuture<@Nullable Refusal>();
    var first = batch.once("a", ofFirst, () -> check);
    var second = batch.once("a", ample, PASSES);
    check.complete(DEPOSED);
    assertThat(first).isCompletedWithValue(DEPOSED);
    return second;
  }

  @Test
  void aFailedCheckProvesNothing() {
    var _ =
        batch.once(
            "a",
            ample,
            () -> CompletableFuture.<@Nullable Refusal>failedFuture(new InterruptedException()));

    assertThat(batch.once("a", ample, PASSES)).isCompletedExceptionally();
  }
}
