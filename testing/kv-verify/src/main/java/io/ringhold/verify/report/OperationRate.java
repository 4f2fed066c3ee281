package io.ringhold.verify.report;

import io.ringhold.verify.history.Operation;
import io.ringhold.verify.nemesis.FaultLog;
import java.util.List;

/// Computes how many operations each client of a run has made in a second.
public final class OperationRate {
  /// A run with fewer operations per second and client is inconclusive. The limit is low, as a slow
  /// cluster is not wrong: one that shares two processors with Kubernetes reaches about three.
  public static final int MIN = 1;

  /// The share of a run that is left, at least, when the time with all nodes down is subtracted.
  private static final double COUNTED_SHARE_MIN = 0.25;

  private OperationRate() {}

  /// Returns the operations per second and client. The time in which crashes kept all nodes down is
  /// subtracted, up to three quarters of the run, because clients can only wait then.
  public static double of(List<Operation> history, List<FaultLog.Event> faults, int clients) {
    long begin = history.stream().mapToLong(Operation::startNanos).min().orElse(0);
    long end = history.stream().mapToLong(Operation::endNanos).max().orElse(0);
    long nanosDown =
        faults.stream()
            .filter(FaultLog.Event::crashesAllNodes)
            .mapToLong(fault -> Math.max(0, Math.min(fault.endNanos(), end) - fault.beginNanos()))
            .sum();
    double secondsInAll = (end - begin) / 1e9;
    double seconds = Math.max(secondsInAll - nanosDown / 1e9, COUNTED_SHARE_MIN * secondsInAll);
    return history.size() / Math.max(1e-3, seconds) / clients;
  }
}
