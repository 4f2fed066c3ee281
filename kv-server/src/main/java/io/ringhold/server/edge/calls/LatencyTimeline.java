package io.ringhold.server.edge.calls;

import io.ringhold.api.admin.v1.Timeline;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/// Ring buffer of latency histograms and error counts for the last hour of client operations, in
/// steps of 10 s. It needs no thread, and at most 320 KiB.
final class LatencyTimeline {
  private static final long STEP_MS = 10_000;
  private static final int STEPS = 360;

  /// The histogram's precision in bits: each doubling of the latency is divided into 8 buckets.
  private static final int FINE_BITS = 3;

  private static final long MICROS_MAX = (1L << 27) - 1;
  private static final int BUCKETS = bucket(MICROS_MAX) + 1;

  private record Step(long number, AtomicIntegerArray buckets, AtomicInteger errors) {}

  private final AtomicReferenceArray<Step> steps = new AtomicReferenceArray<>(STEPS);

  void add(long nowMs, long tookNanos, boolean failed) {
    Step step = step(nowMs / STEP_MS);
    step.buckets().incrementAndGet(bucket(Math.clamp(tookNanos / 1_000, 0, MICROS_MAX)));
    if (failed) {
      step.errors().incrementAndGet();
    }
  }

  private Step step(long number) {
    int place = Math.floorMod(number, STEPS);
    while (true) {
      Step there = steps.get(place);
      if (there != null && there.number() == number) {
        return there;
      }
      steps.compareAndSet(
          place, there, new Step(number, new AtomicIntegerArray(BUCKETS), new AtomicInteger()));
    }
  }

  Timeline timeline(long nowMs) {
    var timeline = Timeline.newBuilder().setNowMs(nowMs).setStepMs(STEP_MS);
    for (long number = nowMs / STEP_MS - STEPS + 1; number <= nowMs / STEP_MS; number++) {
      if (steps.get(Math.floorMod(number, STEPS)) instanceof Step step && step.number() == number) {
        long operations = IntStream.range(0, BUCKETS).mapToLong(step.buckets()::get).sum();
        timeline
            .addStepsBuilder()
            .setBeganAtMs(number * STEP_MS)
            .setOperations(operations)
            .setErrors(step.errors().get())
            .setP50Us(microsAt(step, Math.ceilDiv(operations, 2)))
            .setP99Us(microsAt(step, Math.ceilDiv(operations * 99, 100)));
      }
    }
    return timeline.build();
  }

  private static int bucket(long micros) {
    int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - FINE_BITS);
    return (shift << FINE_BITS) + (int) (micros >> shift);
  }

  /// Returns the latency of the step's `rank`-th fastest operation, as the middle of its bucket.
  private static long microsAt(Step step, long rank) {
    int bucket = 0;
    long seen = step.buckets().get(0);
    while (seen < rank) {
      seen += step.buckets().get(++bucket);
    }
    int shift = Math.max(0, (bucket >> FINE_BITS) - 1);
    long leadingBits = bucket - ((long) shift << FINE_BITS);
    return (leadingBits << shift) + (1L << shift) / 2;
  }
}
