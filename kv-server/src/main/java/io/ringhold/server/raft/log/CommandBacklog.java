package io.ringhold.server.raft.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands of one shard that wait for a log entry, in the order of their arrival. It is not
/// thread-safe.
final class CommandBacklog {
  static final int COMMANDS_PER_ENTRY_MAX = 256;
  static final int COMMANDS_MAX = 4_096;
  static final long BYTES_MAX = 16 * 1024 * 1024;
  private static final int ENTRY_BYTES_TARGET = 512 * 1024;

  /// With this many commands or bytes, an entry's contents cost about as much as the entry itself.
  static final int COMMANDS_WORTH_AN_ENTRY = 32;

  private static final int BYTES_WORTH_AN_ENTRY = 128 * 1024;

  private final ArrayDeque<QueuedCommand> commands = new ArrayDeque<>();
  private long bytes;
  private int awaited;
  private int empty;
  private long firstAwaitedAtNanos;
  private long arrivedAtNanos;
  private long earliestDeadlineNanos;

  boolean isFull() {
    return commands.size() >= COMMANDS_MAX || bytes > BYTES_MAX;
  }

  /// Whether the command joins the next entry even if the backlog is full. Commands that write
  /// nothing do, as they add no work. Otherwise a cluster snapshot would need room in all shards.
  boolean joinsNextEntry(QueuedCommand command) {
    return command.isEmpty() && empty < COMMANDS_PER_ENTRY_MAX;
  }

  void add(QueuedCommand command) {
    firstAwaitedAtNanos = awaited == 0 ? command.sinceNanos() : firstAwaitedAtNanos;
    arrivedAtNanos = command.sinceNanos();
    long deadline = command.deadline().atNanos();
    if (commands.isEmpty() || deadline - earliestDeadlineNanos < 0) {
      earliestDeadlineNanos = deadline;
    }
    commands.add(command);
    count(command, 1);
  }

  private void count(QueuedCommand command, int change) {
    bytes += (long) change * command.bytes();
    awaited += command.isCleanUp() ? 0 : change;
    empty += command.isEmpty() ? change : 0;
  }

  /// Returns the number of commands, without the clean-ups of transactions, which nobody waits for.
  int awaited() {
    return awaited;
  }

  /// Whether somebody waits for a command that is not empty.
  boolean hasWrites() {
    return awaited > empty;
  }

  /// Returns when [#awaited] last rose above 0.
  long firstAwaitedAtNanos() {
    return firstAwaitedAtNanos;
  }

  /// Returns when the newest command came.
  long arrivedAtNanos() {
    return arrivedAtNanos;
  }

  /// Returns the earliest deadline of the commands that came since the backlog was last empty.
  long earliestDeadlineNanos() {
    return earliestDeadlineNanos;
  }

  /// Whether the next entry would gain little or nothing from more commands.
  boolean isWorthAnEntry() {
    return awaited >= COMMANDS_WORTH_AN_ENTRY
        || bytes >= BYTES_WORTH_AN_ENTRY
        || (first() instanceof QueuedCommand first && first.needsOwnEntry());
  }

  @Nullable QueuedCommand first() {
    return commands.peekFirst();
  }

  Stream<QueuedCommand> stream() {
    return commands.stream();
  }

  void removeIf(Predicate<QueuedCommand> condition) {
    commands.removeIf(command -> {
      boolean removes = condition.test(command);
      if (removes) {
        count(command, -1);
      }
      return removes;
    });
  }

  /// Removes and returns the commands of the next entry. Those that `isDropped` accepts on the way
  /// are removed too, so the result may be empty.
  List<QueuedCommand> removeEntry(Predicate<QueuedCommand> isDropped) {
    List<QueuedCommand> entry = new ArrayList<>();
    int entryBytes = 0;
    while (!commands.isEmpty() && fits(entry, entryBytes, commands.getFirst())) {
      QueuedCommand next = commands.removeFirst();
      count(next, -1);
      if (!isDropped.test(next)) {
        entryBytes += next.bytes();
        entry.add(next);
      }
    }
    if (empty > 0 && !entry.getFirst().needsOwnEntry()) {
      removeIf(command -> command.isEmpty() && entry.add(command));
    }
    return entry;
  }

  private static boolean fits(List<QueuedCommand> entry, int entryBytes, QueuedCommand next) {
    return entry.isEmpty()
        || (entry.size() < COMMANDS_PER_ENTRY_MAX
            && entryBytes + next.bytes() <= ENTRY_BYTES_TARGET
            && !next.needsOwnEntry()
            && !entry.getFirst().needsOwnEntry());
  }
}
