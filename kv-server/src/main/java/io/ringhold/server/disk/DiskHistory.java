package io.ringhold.server.disk;

import java.util.ArrayList;
import java.util.List;

/// The progress marks that a disk has written, which reveal a rollback to an older copy. A copy
/// lacks all later marks however long it runs, because each node start begins a run with a new
/// number. With a single counter, a copy could count past it before it meets another node.
///
/// @param horizon runs up to this number are forgotten, and all their marks count as reached
/// @param runs the last mark of each later run, oldest first
public record DiskHistory(long horizon, List<Mark> runs) {
  public static final DiskHistory EMPTY = new DiskHistory(0, List.of());

  static final int RUNS_MAX = 100;

  /// One point in the life of a disk.
  ///
  /// @param run identifies one start of the node
  /// @param tick rises while the node runs
  public record Mark(long run, long tick) {}

  public DiskHistory {
    runs = List.copyOf(runs);
  }

  public boolean contains(Mark mark) {
    return mark.run() <= horizon
        || runs.stream().anyMatch(last -> last.run() == mark.run() && last.tick() >= mark.tick());
  }

  long lastRun() {
    return runs.isEmpty() ? horizon : runs.getLast().run();
  }

  /// Returns a copy with the tick of `run` (one start of the node) raised by one; a new run gets 1.
  DiskHistory advancedIn(long run) {
    List<Mark> next = new ArrayList<>(runs);
    long tick = run == lastRun() ? next.removeLast().tick() : 0;
    next.add(new Mark(run, tick + 1));
    return new DiskHistory(next.size() > RUNS_MAX ? next.removeFirst().run() : horizon, next);
  }
}
