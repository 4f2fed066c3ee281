package io.ringhold.server.raft.reads;

import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Shares one ReadIndex check per replica among linearizable reads that came in one message, or in
/// messages that were started together. All of them arrived before the first check began, so a
/// replica that is fresh enough for one is fresh enough for all.
///
/// Not for reads that must see a write of their own call, such as those of a SQL statement.
public final class ReadBatch {
  interface Check {
    /// @return why the replica cannot serve the read; null when it can
    @Nullable Refusal make() throws InterruptedException;
  }

  /// A read checks ReadIndex itself if a shared check may outlast its deadline by more than this.
  private static final long OVERRUN_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /// The most reads that share a thread. If one waits for the disk, the rest move to a new thread.
  private static final int READS_PER_THREAD_MAX = 64;

  private record ThreadKey(int shard, ReadLevel level, long timeLeft, int chunk) {}

  private record Shared(Deadline deadline, CompletableFuture<@Nullable Refusal> result) {}

  private final Map<Object, Shared> byReplica = new ConcurrentHashMap<>();
  private final AtomicInteger reads = new AtomicInteger();

  /// Returns the executor for one more read. Reads share a thread if they have the same shard and
  /// level and about as much time left. Session, bounded and stale reads get a thread each.
  public Executor executor(int shard, ReadLevel level, Deadline deadline) {
    if (!(level instanceof ReadLevel.Linearizable || level instanceof ReadLevel.Leader)) {
      return Thread::startVirtualThread;
    }
    long timeLeft = deadline.remainingNanos() / OVERRUN_NANOS_MAX;
    return BatchingScope.executor(
        new ThreadKey(shard, level, timeLeft, reads.getAndIncrement() / READS_PER_THREAD_MAX));
  }

  /// Runs a replica's ReadIndex check once for all reads of the batch. They share a refusal too, or
  /// the reads of one thread would repeat a failing check one after another.
  @Nullable Refusal once(Object replica, Deadline deadline, Check check)
      throws InterruptedException {
    CompletableFuture<@Nullable Refusal> own = new CompletableFuture<>();
    Shared first = byReplica.putIfAbsent(replica, new Shared(deadline, own));
    if (first != null) {
      if (!first.result().isDone()
          && first.deadline().atNanos() - deadline.atNanos() > OVERRUN_NANOS_MAX) {
        return check.make();
      }
      try {
        return first.result().get();
      } catch (ExecutionException _) {
        return check.make();
      }
    }
    try {
      Refusal refusal = check.make();
      if (refusal != null && deadline.isOver()) {
        byReplica.remove(replica); // A read with more time may still succeed.
        own.completeExceptionally(new TimeoutException());
      }
      own.complete(refusal);
      return refusal;
    } catch (InterruptedException | RuntimeException | Error e) {
      own.completeExceptionally(e);
      throw e;
    }
  }
}
