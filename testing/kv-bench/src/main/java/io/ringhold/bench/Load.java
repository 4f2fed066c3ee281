package io.ringhold.bench;

import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// One timed run of a closed loop against a store.
record Load(Subject subject, Cell cell, Records records) {
  Figures run(Duration warmUp, Duration measured) throws InterruptedException, ExecutionException {
    var loop = subject.startLoad(cell, records);
    try {
      Thread.sleep(warmUp);
      var switchesBefore = Switches.of(subject.pids());
      List<OptionalLong> cpuBefore = cpuMicrosOfEachServer();
      long begun = System.nanoTime();
      loop.measure();
      Thread.sleep(measured);
      loop.stop();
      long took = System.nanoTime() - begun;
      long[] cpu = used(cpuBefore, cpuMicrosOfEachServer());
      OptionalLong switches = Switches.of(subject.pids()).since(switchesBefore);
      return figures(loop.tally(), took, cpu, switches);
    } finally {
      loop.stop();
    }
  }

  private List<OptionalLong> cpuMicrosOfEachServer() {
    return subject.pids().stream().map(pid -> CpuTime.of(List.of(pid))).toList();
  }

  /// Returns the time that each server has used, or nothing if that is unknown for any of them.
  private static long[] used(List<OptionalLong> before, List<OptionalLong> after) {
    return before.contains(OptionalLong.empty()) || after.contains(OptionalLong.empty())
        ? new long[0]
        : IntStream.range(0, before.size())
            .mapToLong(i -> after.get(i).getAsLong() - before.get(i).getAsLong())
            .toArray();
  }

  private static Figures figures(
      Tally all, long tookNanos, long[] cpuMicros, OptionalLong switches) {
    long count = all.nanos.getTotalCount();
    return new Figures(
        count * 1e9 / tookNanos,
        all.nanos.getValueAtPercentile(50) / 1e3,
        all.nanos.getValueAtPercentile(99) / 1e3,
        each(LongStream.of(cpuMicros).reduce(Long::sum), count),
        each(LongStream.of(cpuMicros).max(), count),
        each(switches, count),
        all.errors);
  }

  private static OptionalDouble each(OptionalLong total, long operations) {
    return total.isEmpty() || operations == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) total.getAsLong() / operations);
  }
}
