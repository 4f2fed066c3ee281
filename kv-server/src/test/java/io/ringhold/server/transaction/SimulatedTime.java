package io.ringhold.server.transaction;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/// A fake clock that runs all tasks and timers on the test's thread, so that every run is the same.
final class SimulatedTime implements Time {
  /// A loop that retries without a pause must reach its deadline, too.
  private static final Duration PER_READING = Duration.ofMillis(10);

  private record Event(long atNanos, long number, FutureTask<?> task) {}

  private final Queue<Event> events =
      new PriorityQueue<>(
          Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
  private final CompletableFuture<Boolean> hasEvents = new CompletableFuture<>();
  private long scheduled;
  private long nanos;
  private long readingsUntilJump;
  private Duration jump = Duration.ZERO;

  @Override
  public synchronized long nanos() {
    nanos += PER_READING.toNanos();
    if (--readingsUntilJump == 0) {
      nanos += jump.toNanos();
    }
    return nanos;
  }

  @Override
  public synchronized void pass(Duration pause) {
    nanos += pause.toNanos();
  }

  @Override
  public void execute(Runnable task) {
    var _ = schedule(0, task);
  }

  @Override
  public synchronized Future<?> schedule(long delayNanos, Runnable task) {
    var event = new Event(nanos + delayNanos, scheduled++, new FutureTask<>(task, true));
    events.add(event);
    hasEvents.complete(true);
    return event.task();
  }

  /// Lets time pass just before a later reading of the clock. The next reading is number 1.
  synchronized void jumpAt(int reading, Duration by) {
    readingsUntilJump = reading;
    jump = by;
  }

  synchronized boolean isJumpAhead() {
    return readingsUntilJump > 0;
  }

  /// Runs all events, also those of the resolvers that outlive a call, and returns its result.
  <T> T run(CompletableFuture<T> call) throws InterruptedException {
    BlockingTask.await(CompletableFuture.anyOf(hasEvents, call));
    synchronized (this) {
      for (Event next = events.poll(); next != null; next = events.poll()) {
        if (!next.task().isCancelled()) {
          nanos = Math.max(nanos, next.atNanos());
          next.task().run();
        }
      }
    }
    return BlockingTask.await(call);
  }
}
