package io.ringhold.verify.nemesis;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Records when `kv verify` itself stands still. Its clients then get no answers, however well the
/// cluster works.
public final class ProcessStallRecorder implements AutoCloseable {
  /// The process name in the events that report stalls of the test's own JVM, not of a node.
  public static final String PROCESS = "kv verify";

  private static final Duration PERIOD = Duration.ofMillis(100);
  private static final Duration STALL_MIN = Duration.ofMillis(500);

  private final List<ProcessEvent> stalls = new CopyOnWriteArrayList<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("process-stalls").unstarted(this::watch);

  private ProcessStallRecorder() {}

  public static ProcessStallRecorder start() {
    var recorder = new ProcessStallRecorder();
    recorder.thread.start();
    return recorder;
  }

  private void watch() {
    try {
      while (true) {
        long due = System.nanoTime() + PERIOD.toNanos();
        Thread.sleep(PERIOD);
        long now = System.nanoTime();
        if (now - due >= STALL_MIN.toNanos()) {
          stalls.add(new ProcessEvent.Stalled(PROCESS, due, now));
        }
      }
    } catch (InterruptedException _) {
      // The run is over.
    }
  }

  public List<ProcessEvent> stalls() {
    return List.copyOf(stalls);
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
