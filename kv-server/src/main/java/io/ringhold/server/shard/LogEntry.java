package io.ringhold.server.shard;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The commands that one entry of a shard's log carries, and the shard's time when its leader
/// proposed them.
///
/// @param limitsAnswers whether the answers that the shard remembers are limited in bytes from here
///   on. Older builds have no such limit, so a leader sets this once none of them is left
/// @param clocks null while a node of the cluster could not read them
/// @param hasRulesOfLevel12 whether all values that transactions look up count towards what the
///   entry may read, and claims stop only prepares. Nodes of older builds count only the values
///   that are returned or edited, and let claims stop all writes
public record LogEntry(
    long timestampMs,
    List<Command> commands,
    boolean limitsAnswers,
    @Nullable Clocks clocks,
    boolean hasRulesOfLevel12) {
  public LogEntry {
    if (hasRulesOfLevel12 && clocks == null) {
      throw new IllegalArgumentException("no format has the rules of level 12 without clocks");
    }
    if (clocks != null && !limitsAnswers) {
      throw new IllegalArgumentException("no format has clocks without the limit of answers");
    }
    commands = List.copyOf(commands);
  }

  public LogEntry(
      long timestampMs, List<Command> commands, boolean limitsAnswers, @Nullable Clocks clocks) {
    this(timestampMs, commands, limitsAnswers, clocks, false);
  }

  public LogEntry(long timestampMs, List<Command> commands, boolean limitsAnswers) {
    this(timestampMs, commands, limitsAnswers, null);
  }

  /// What the leader knows of the time, besides the timestamp (ADR 24).
  ///
  /// @param doubtMs how much later the true time may be, when clocks differ and none has a majority
  /// @param elapsedMs a lower bound of the time since the last entry was proposed, by a monotonic
  ///   clock
  /// @param term the term in which that was measured. If the entry is logged in a later one,
  ///   entries of other leaders may have come in between
  public record Clocks(long doubtMs, long elapsedMs, long term) {}
}
