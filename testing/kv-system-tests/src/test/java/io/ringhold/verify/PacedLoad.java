package io.ringhold.verify;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;

/// Repeats the steps of some activities at fixed rates, and measures how long they take.
final class PacedLoad implements AutoCloseable {
  private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(0);
  private final Map<String, BlockingQueue<Long>> nanos = new LinkedHashMap<>();
  private final BlockingQueue<AssertionError> failures = new LinkedBlockingQueue<>();
  private final List<Lane> lanes = new ArrayList<>();
  private final long beganNanos = System.nanoTime();

  private record Lane(String name, long periodNanos, AtomicLong turns) {}

  /// @param steps makes the step of a lane, which is called with 0, 1, 2 and so on, one at a time
  void start(String activity, int laneCount, int perSecond, IntFunction<LongConsumer> steps) {
    var taken = new LinkedBlockingQueue<Long>();
    nanos.put(activity, taken);
    threads.setCorePoolSize(lanes.size() + laneCount);
    long period = Duration.ofSeconds(laneCount).toNanos() / perSecond;
    for (int number = 0; number < laneCount; number++) {
      var lane = new Lane(activity + " " + number, period, new AtomicLong());
      lanes.add(lane);
      LongConsumer step = steps.apply(number);
      long offset = ThreadLocalRandom.current().nextLong(period);
      var _ =
          threads.scheduleAtFixedRate(() -> take(lane, step, taken), offset, period, NANOSECONDS);
    }
  }

  private void take(Lane lane, LongConsumer step, BlockingQueue<Long> taken) {
    long began = System.nanoTime();
    try {
      step.accept(lane.turns.get());
      taken.add(System.nanoTime() - began);
      lane.turns.incrementAndGet();
    } catch (RuntimeException | AssertionError e) {
      failures.add(
          new AssertionError("%s failed in turn %s: %s".formatted(lane.name, lane.turns, e), e));
      throw e;
    }
  }

  /// Returns the p99 of each activity, in milliseconds, from now until that time after the start.
  /// The first step that fails ends the wait.
  Map<String, Double> measureUntil(Duration age) throws InterruptedException {
    nanos.values().forEach(BlockingQueue::clear);
    long left = beganNanos + age.toNanos() - System.nanoTime();
    if (failures.poll(left, NANOSECONDS) instanceof AssertionError failure) {
      throw failure;
    }
    var p99 = new LinkedHashMap<String, Double>();
    nanos.forEach((activity, taken) -> p99.put(activity, p99(taken.stream().sorted().toList())));
    return p99;
  }

  private static double p99(List<Long> sorted) {
    return sorted.isEmpty() ? Double.POSITIVE_INFINITY : sorted.get(sorted.size() * 99 / 100) / 1e6;
  }

  long steps() {
    return lanes.stream().mapToLong(lane -> lane.turns.get()).sum();
  }

  /// Lets the running steps end. A load that has fallen behind would hide growth, so it fails.
  void finish(Duration patience) throws InterruptedException {
    long elapsed = System.nanoTime() - beganNanos;
    threads.shutdown();
    assertThat(threads.awaitTermination(patience.toNanos(), NANOSECONDS))
        .withFailMessage(
            "A step still runs after %s. Look for a watch that lost a change.", patience)
        .isTrue();
    assertThat(failures).isEmpty();
    for (Lane lane : lanes) {
      assertThat(lane.turns)
          .as("turns of %s; if the machine was busy, repeat on a quiet one", lane.name)
          .hasValueGreaterThan(elapsed / lane.periodNanos * 9 / 10);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
