package io.ringhold.available;

import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/// Simulated time and chance. One thread runs all events, so a seed repeats a history exactly.
final class World {
  private record Event(long time, long order, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return time != other.time ? Long.compare(time, other.time) : Long.compare(order, other.order);
    }
  }

  final SplittableRandom random;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long now;
  private long order;

  World(long seed) {
    random = new SplittableRandom(seed);
  }

  long now() {
    return now;
  }

  void after(long delayMs, Runnable action) {
    events.add(new Event(now + delayMs, order++, action));
  }

  void run(long durationMs) {
    long end = now + durationMs;
    while (events.peek() instanceof Event next && next.time() <= end) {
      now = events.remove().time();
      next.action().run();
    }
    now = end;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  int between(int least, int most) {
    return random.nextInt(least, most + 1);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
