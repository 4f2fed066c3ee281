package io.ringhold.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// A server process, identified by its process id and its start time. The system reuses process
/// ids, and we must never kill another program that got the same one.
///
/// @param startedAtMillis the wall-clock start time, which on Linux shifts when the clock is set
/// @param started the id of the machine's boot and the ticks from then to the start, which nobody
///   can set; empty on other systems, and in files from before it was written down
record NodeProcess(long pid, long startedAtMillis, String started) {
  private static final long TOLERANCE_MILLIS = 2_000;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /// The index of the process state among the fields of `/proc/PID/stat` after the program's name.
  private static final int STATE = 0;

  private static final int START_TICKS = 19;

  static NodeProcess of(ProcessHandle handle) {
    return new NodeProcess(handle.pid(), startedAtMillis(handle), started(handle.pid()));
  }

  private Optional<ProcessHandle> handle() {
    return ProcessHandle.of(pid)
        .filter(ProcessHandle::isAlive)
        .filter(this::isSame)
        .filter(_ -> !isZombie());
  }

  private boolean isSame(ProcessHandle handle) {
    return started.isEmpty()
        ? Math.abs(startedAtMillis(handle) - startedAtMillis) <= TOLERANCE_MILLIS
        : started.equals(started(pid));
  }

  private static long startedAtMillis(ProcessHandle handle) {
    return handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
  }

  private static String started(long pid) {
    try {
      String boot = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
      return boot + "/" + stat(pid)[START_TICKS];
    } catch (IOException e) {
      return ""; // no Linux, or gone meanwhile
    }
  }

  private static String[] stat(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
    return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
  }

  /// Whether the process has ended, but its parent has not collected it yet. Java says that such a
  /// process is alive. In some containers nobody ever collects it.
  private boolean isZombie() {
    try {
      return stat(pid)[STATE].equals("Z");
    } catch (IOException e) {
      return false; // no Linux, or gone meanwhile
    }
  }

  boolean isAlive() {
    return handle().isPresent();
  }

  /// Asks the server to exit with SIGTERM.
  void terminate() {
    handle().ifPresent(ProcessHandle::destroy);
  }

  /// Ends the server at once, by SIGKILL.
  void kill() {
    handle().ifPresent(ProcessHandle::destroyForcibly);
  }

  boolean awaitEnd(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (isAlive()) {
      if (System.nanoTime() > deadline) {
        return false;
      }
      Thread.sleep(POLL_INTERVAL);
    }
    return true;
  }

  /// Returns how long the process has run, or zero if it is gone. It asks the system for the start
  /// time, because [#startedAtMillis] is off if the clock was set since.
  Duration uptime() {
    return handle()
        .flatMap(handle -> handle.info().startInstant())
        .map(start -> Duration.between(start, Instant.now()))
        .orElse(Duration.ZERO);
  }

  /// Returns the resident memory of the process; empty if the system does not report it.
  Optional<Long> residentBytes() {
    try (var lines = Files.lines(Path.of("/proc", Long.toString(pid), "status"))) {
      return lines
          .filter(line -> line.startsWith("VmRSS:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
