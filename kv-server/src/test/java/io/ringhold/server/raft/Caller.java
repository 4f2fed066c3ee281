package io.ringhold.server.raft;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// A thread that blocks in a call, and what the call answers.
public record Caller<T>(Thread thread, FutureTask<T> answer) {
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  public static <T> Caller<T> of(Callable<T> call) {
    FutureTask<T> answer = new FutureTask<>(call);
    return new Caller<>(Thread.ofVirtual().start(answer), answer);
  }

  public T get() throws Exception {
    return answer.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  public static void awaitAllBlocked(List<? extends Caller<?>> callers) {
    await()
        .atMost(TIMEOUT)
        .until(() -> callers.stream().allMatch(caller -> isBlocked(caller.thread())));
  }

  /// Waits for an answer; a thread that only waits for a lock does not count.
  private static boolean isBlocked(Thread thread) {
    return thread.getState() == Thread.State.TIMED_WAITING
        || LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker;
  }
}
