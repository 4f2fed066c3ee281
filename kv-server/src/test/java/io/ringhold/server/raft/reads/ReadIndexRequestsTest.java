package io.ringhold.server.raft.reads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringhold.server.raft.Caller;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// Reads of a follower that ask the leader for its newest index.
class ReadIndexRequestsTest {
  private final BlockingQueue<Asked> questions = new LinkedBlockingQueue<>();
  private volatile long committed = 1;

  /// The leader has been asked and has named an index, but is not heard yet.
  private record Asked(long index, CompletableFuture<Long> answer) {
    void isHeard() {
      answer.complete(index);
    }
  }

  /// Waits as long as a test wants.
  private static final class FutureWithoutTimeout<T> extends CompletableFuture<T> {
    @Override
    public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
      return this;
    }
  }

  private CompletableFuture<Long> askLeader() {
    Asked asked = new Asked(committed, new FutureWithoutTimeout<>());
    questions.add(asked);
    return asked.answer();
  }

  private Asked next() throws InterruptedException {
    return Objects.requireNonNull(
        questions.poll(Caller.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS), "nobody asks");
  }

  private static long get(CompletableFuture<Long> read) throws Exception {
    return read.get(Caller.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Test
  void oneQuestionServesAllReadsThatWait() throws Exception {
    var batcher = new ReadIndexRequests(this::askLeader);
    CompletableFuture<Long> first = batcher.ask();
    Asked underWay = next();
    List<CompletableFuture<Long>> waiting = List.of(batcher.ask(), batcher.ask(), batcher.ask());
    committed = 2;
    underWay.isHeard();
    assertThat(get(first)).isEqualTo(1);
    next().isHeard();
    for (CompletableFuture<Long> read : waiting) {
      assertThat(get(read)).isEqualTo(2);
    }
    assertThat(questions).isEmpty();
  }

  @Test
  void aQuestionThatFailsFailsItsReadsAndNoOthers() throws Exception {
    var batcher = new ReadIndexRequests(this::askLeader);
    CompletableFuture<Long> first = batcher.ask();
    Asked lost = next();
    CompletableFuture<Long> second = batcher.ask();
    lost.answer().completeExceptionally(new IOException("cut"));
    next().isHeard();
    assertThat(first).failsWithin(Caller.TIMEOUT).withThrowableOfType(ExecutionException.class);
    assertThat(get(second)).isEqualTo(1);
  }

  @Test
  void aQuestionThatCannotBeAskedEndsNoOthers() throws Exception {
    var able = new AtomicBoolean();
    var batcher =
        new ReadIndexRequests(() -> {
          if (!able.getAndSet(true)) {
            throw new IllegalStateException("no such node");
          }
          return askLeader();
        });
    assertThat(batcher.ask()).failsWithin(Caller.TIMEOUT);
    CompletableFuture<Long> second = batcher.ask();
    next().isHeard();
    assertThat(get(second)).isEqualTo(1);
  }

  @Test
  void aReadNeverJoinsAQuestionThatWasAsked() throws Exception {
    assertThat(readAfterAWrite(this::askLeader)).isEqualTo(2);
  }

  @Test
  void aReadThatJoinsAQuestionThatWasAskedIsCaughtMissingAWrite() throws Exception {
    var underWay = new AtomicReference<CompletableFuture<Long>>();
    assertThat(
            readAfterAWrite(
                () -> underWay.updateAndGet(joined -> joined == null ? askLeader() : joined)))
        .isEqualTo(1);
  }

  /// The leader answers a first read, and its answer is slow to arrive. Meanwhile a write is
  /// answered, and then a second read begins.
  private long readAfterAWrite(Supplier<CompletableFuture<Long>> asking) throws Exception {
    var batcher = new ReadIndexRequests(asking);
    CompletableFuture<Long> first = batcher.ask();
    Asked slow = next();
    committed = 2;
    CompletableFuture<Long> second = batcher.ask();
    slow.isHeard();
    assertThat(get(first)).isEqualTo(1);
    await().atMost(Caller.TIMEOUT).until(() -> second.isDone() || !questions.isEmpty());
    if (questions.poll() instanceof Asked fresh) {
      fresh.isHeard();
    }
    return get(second);
  }
}
