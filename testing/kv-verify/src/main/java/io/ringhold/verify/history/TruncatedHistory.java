package io.ringhold.verify.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Trims a history whose recording process was killed. It lacks the writes that were in flight,
/// though others may have read them, and the checkers would blame the store for that.
public final class TruncatedHistory {
  /// Twice a write's deadline. A client silent for longer is assumed to have no write in flight.
  private static final long WRITE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private TruncatedHistory() {}

  /// Cuts a history, given in file order, at the earliest time at which an unrecorded write may
  /// have begun. Writes that were in flight at that time get an unknown outcome.
  public static List<Operation> whole(List<Operation> all) {
    // Nothing tells which resolutions are missing, so the history ends before the first.
    List<Operation> recorded = all.stream().takeWhile(one -> !one.isResolution()).toList();
    long moment = lastWholeMoment(recorded);
    List<Operation> whole = new ArrayList<>();
    for (Operation operation : recorded) {
      if (operation.endNanos() <= moment) {
        whole.add(operation);
      } else if (operation.startNanos() <= moment && operation.mayHaveWritten()) {
        whole.add(
            new Operation(
                operation.process(),
                operation.request(),
                operation.action(),
                operation.startNanos(),
                operation.endNanos(),
                new Outcome.Unknown("CUT_OFF")));
      }
    }
    return whole;
  }

  /// Returns the earliest time at which an unrecorded write may have begun: the earliest end among
  /// the last operations of the clients that were still active.
  private static long lastWholeMoment(List<Operation> recorded) {
    Map<Integer, Long> lastEnds = new HashMap<>();
    recorded.forEach(done -> lastEnds.merge(done.process(), done.endNanos(), Math::max));
    long cut = lastEnds.values().stream().mapToLong(end -> end).max().orElse(0);
    long moment =
        lastEnds.values().stream()
            .mapToLong(end -> end)
            .filter(end -> cut - end <= WRITE_NANOS_MAX)
            .min()
            .orElse(0);
    // A batch over several shards has a line for each, of which some may be missing.
    return !recorded.isEmpty() && recorded.getLast().action() instanceof Action.Batch
        ? Math.min(moment, recorded.getLast().startNanos())
        : moment;
  }
}
