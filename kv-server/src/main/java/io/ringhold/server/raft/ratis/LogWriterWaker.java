package io.ringhold.server.raft.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;

/// Wakes Ratis' log writer thread when its log closes. In Ratis 3.3.0 that thread checks only once
/// a second, so a replica that reopens would be unavailable for that long.
record LogWriterWaker(RaftLogBase log) {
  private static final Duration POLL = Duration.ofMillis(10);
  private static final long POLLS_MAX = Duration.ofSeconds(1).dividedBy(POLL);
  private static final Field WRITER;
  private static final Method PURGE;
  private static final Object NO_FILES;

  static {
    try {
      var files = Class.forName(SegmentedRaftLog.class.getName() + "Cache$TruncationSegments");
      var constructor = files.getDeclaredConstructors()[0];
      WRITER = SegmentedRaftLog.class.getDeclaredField("fileLogWorker");
      PURGE = WRITER.getType().getDeclaredMethod("purge", files);
      AccessibleObject.setAccessible(new AccessibleObject[] {constructor, WRITER, PURGE}, true);
      NO_FILES = constructor.newInstance("wake", null, List.of());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the log of Ratis has changed", e);
    }
  }

  /// Keeps waking the group's log writer while the thread `closer` closes the group.
  static void wakeFor(RaftServer.Division group, Thread closer) {
    try {
      var log = (RaftLogBase) group.getRaftLog();
      for (int poll = 0; poll < POLLS_MAX && !closer.join(POLL); poll++) {
        if (!log.isOpened()) {
          new LogWriterWaker(log).wake();
        }
      }
    } catch (IllegalStateException _) {
      // The group has failed to open its log, so it has no writer.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Wakes the writer with a task that deletes no files. An interrupt could break a write, and a
  /// closed log has no public way to its writer.
  void wake() {
    try {
      PURGE.invoke(WRITER.get(log), NO_FILES);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the log of Ratis has changed", e);
    }
  }
}
