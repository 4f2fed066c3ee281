package io.ringhold.bench;

import java.time.Duration;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;

/// One timed run of a closed loop against a store.
record Load(Subject subject, Cell cell, Records records) {
  Figures run(Duration warmUp, Duration measured) throws InterruptedException, ExecutionException {
    var loop = subject.startLoad(cell, records);
    try {
      Thread.sleep(warmUp);
      var switchesBefore = Switches.of(subject.pids());
      OptionalLong cpuBefore = CpuTime.of(subject.pids());
      long begun = System.nanoTime();
      loop.measure();
      Thread.sleep(measured);
      loop.stop();
      long took = System.nanoTime() - begun;
      OptionalLong cpuAfter = CpuTime.of(subject.pids());
      OptionalLong cpu =
          cpuBefore.isEmpty() || cpuAfter.isEmpty()
              ? OptionalLong.empty()
              : OptionalLong.of(cpuAfter.getAsLong() - cpuBefore.getAsLong());
      OptionalLong switches = Switches.of(subject.pids()).since(switchesBefore);
      return figures(loop.tally(), took, cpu, switches);
    } finally {
      loop.stop();
    }
  }

  private static Figures figures(
      Tally all, long tookNanos, OptionalLong cpuMicros, OptionalLong switches) {
    long count = all.nanos.getTotalCount();
    return new Figures(
        count * 1e9 / tookNanos,
        all.nanos.getValueAtPercentile(50) / 1e3,
        all.nanos.getValueAtPercentile(99) / 1e3,
        each(cpuMicros, count),
        each(switches, count),
        all.errors);
  }

  private static OptionalDouble each(OptionalLong total, long operations) {
    return total.isEmpty() || operations == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) total.getAsLong() / operations);
  }
}
