package io.ringhold.server.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReadBatchTest {
  private static final Refusal DEPOSED = Refusal.of(Refusal.Reason.NO_LEADER, "deposed");

  private final ReadBatch batch = new ReadBatch();
  private final Deadline ample = Deadline.in(Duration.ofHours(1));

  @Test
  void aCheckHoldsForItsOwnBatchAndReplicaOnly() throws Exception {
    assertThat(batch.once("a", ample, () -> null)).isNull();

    assertThat(batch.once("a", ample, () -> DEPOSED)).isNull();
    assertThat(batch.once("b", ample, () -> DEPOSED)).isEqualTo(DEPOSED);
    assertThat(new ReadBatch().once("a", ample, () -> DEPOSED)).isEqualTo(DEPOSED);
  }

  @Test
  void readsThatWaitOrFollowShareARefusal() throws Exception {
    assertThat(ofAReadThatWaitsFor(ample)).isEqualTo(DEPOSED);
    assertThat(batch.once("a", ample, () -> null)).isEqualTo(DEPOSED);
    assertThat(batch.once("b", ample, () -> null)).isNull();
  }

  @Test
  void aReadDoesNotFailByTheDeadlineOfAnother() throws Exception {
    assertThat(ofAReadThatWaitsFor(Deadline.in(Duration.ZERO))).isNull();
    assertThat(batch.once("a", ample, () -> null)).isNull();
  }

  @Test
  void readsShareAThreadOnlyWithinTheirShardAndDeadlineAndUpToALimit() {
    List<CompletableFuture<Thread>> threads = new ArrayList<>();
    BatchingScope.of(() -> {
      for (int i = 0; i < 100; i++) {
        threads.add(
            CompletableFuture.supplyAsync(
                Thread::currentThread,
                batch.executor(
                    i % 3,
                    new ReadLevel.Linearizable(),
                    Deadline.in(Duration.ofMillis(i == 0 ? 900 : 9_999)))));
      }
    });
    assertThat(threads.stream().map(CompletableFuture::join).distinct())
        .hasSize(7)
        .doesNotContain(Thread.currentThread());
  }

  @Test
  void aReadDoesNotWaitForOneWithMuchMoreTime() throws Exception {
    assertThat(ofAReadThatWaitsFor(Deadline.in(Duration.ofDays(1)))).isNull();
  }

  private @Nullable Refusal ofAReadThatWaitsFor(Deadline ofFirst) throws Exception {
    var second = new FutureTask<>(() -> batch.once("a", ample, () -> null));
    ReadBatch.Check refusing =
        () -> {
          Thread thread = Thread.startVirtualThread(second);
          while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          return DEPOSED;
        };
    assertThat(batch.once("a", ofFirst, refusing)).isEqualTo(DEPOSED);
    return second.get();
  }

  @Test
  void anInterruptedCheckProvesNothing() throws Exception {
    ReadBatch.Check interrupted =
        () -> {
          throw new InterruptedException();
        };
    assertThatThrownBy(() -> batch.once("a", ample, interrupted))
        .isInstanceOf(InterruptedException.class);

    assertThat(batch.once("a", ample, () -> DEPOSED)).isEqualTo(DEPOSED);
  }
}
