package io.ringhold.verify.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Trims a history whose recording process was killed. It lacks the writes that were in flight,
/// though others may have read them, and the checkers would blame the store for that.
public final class TruncatedHistory {
  /// Twice the deadline of a write. A client that was silent for longer has no write under way.
  private static final long WRITE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

  private TruncatedHistory() {}

  /// The history as it stood at the last moment before which no missing write can have begun.
  ///
  /// @param all the recorded operations, in the order of the file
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

  /// Returns the earliest start of a missing write: a client begins one when its last has ended.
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
