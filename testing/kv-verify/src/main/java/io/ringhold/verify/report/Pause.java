package io.ringhold.verify.report;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A long time in which a shard gave no answer although a majority was in reach, split into what it
/// waited for.
///
/// @param writes whether it answered no write, rather than no read
/// @param begin counted from the beginning of the run
/// @param parts in the order of time, without gaps
public record Pause(int shard, boolean writes, Duration begin, List<Part> parts) {
  public Pause {
    parts = List.copyOf(parts);
  }

  /// What a shard can wait for. `docs/reference/verify-checks.md` gives the evidence for each.
  enum Cause {
    START,
    FAILURE_DETECTION,
    ELECTION,
    CONNECTION,
    FIRST_COMMIT,
    COMMIT,
    REPLAY,
    HANDOVER,
    SPLIT,
    ADMISSION,
    WRITE_QUEUE,
    PROCESS_STALL,
    UNEXPLAINED;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /// @param nodes the nodes that the shard waited for, sorted by name
  record Part(Cause cause, List<String> nodes, Duration length) {
    Part plus(Part other) {
      return new Part(
          cause,
          Stream.concat(nodes.stream(), other.nodes.stream()).distinct().sorted().toList(),
          length.plus(other.length));
    }

    private String inWords() {
      String where = nodes.isEmpty() ? "" : " (" + String.join(", ", nodes) + ")";
      return cause.word() + where + " " + seconds(length);
    }
  }

  Duration length() {
    return parts.stream().map(Part::length).reduce(Duration.ZERO, Duration::plus);
  }

  String headline() {
    return "shard %d answered no %s for %s, from %s after the beginning"
        .formatted(shard, writes ? "write" : "read", seconds(length()), seconds(begin));
  }

  /// Describes the pause in one line, with the total time of each cause, as causes can alternate.
  public String inWords() {
    Map<Cause, Part> sums = new LinkedHashMap<>();
    parts.forEach(part -> sums.merge(part.cause(), part, Part::plus));
    return sums.values().stream()
        .map(Part::inWords)
        .collect(Collectors.joining(", ", headline() + ": ", ""));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
  }
}
