package io.ringhold.storage;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/// The thread pools for flushes, compactions and scrubs. Each is FIFO, which is fair among shards.
final class BackgroundThreads implements BackgroundScheduler {
  private final ScheduledThreadPoolExecutor flushes;
  private final ScheduledThreadPoolExecutor compactions;
  private final ScheduledThreadPoolExecutor scrubs = worker("ringhold-scrub", 1);

  BackgroundThreads(int threads) {
    flushes = worker("ringhold-flush", threads);
    compactions = worker("ringhold-compaction", threads);
  }

  @Override
  public void flush(Runnable work, Duration delay) {
    start(flushes, work, delay);
  }

  @Override
  public void compact(Runnable work, Duration delay) {
    start(compactions, work, delay);
  }

  @Override
  public void scrub(Runnable work, Duration delay) {
    start(scrubs, work, delay);
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // callers loop
  public void await(Condition changed) {
    changed.awaitUninterruptibly();
  }

  @Override
  public void close() {
    flushes.close();
    compactions.close();
    scrubs.close();
  }

  private static void start(ScheduledThreadPoolExecutor worker, Runnable work, Duration delay) {
    // The work reports its own failures, so there is nothing to learn from the future.
    var _ = worker.schedule(work, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static ScheduledThreadPoolExecutor worker(String name, int count) {
    var threads = Thread.ofPlatform().daemon().name(name).factory();
    var worker =
        new ScheduledThreadPoolExecutor(count, threads, new ThreadPoolExecutor.DiscardPolicy());
    worker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return worker;
  }
}
