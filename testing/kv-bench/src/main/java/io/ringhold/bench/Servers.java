package io.ringhold.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Stops a benchmark's server processes and deletes their data when it ends, also by Ctrl-C.
final class Servers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int COMPILING_SECONDS_MAX = 60;

  private final Path directory;
  private final Set<ProcessHandle> processes = new CopyOnWriteArraySet<>();
  private final AtomicBoolean cleaned = new AtomicBoolean();

  /// Creates a data directory under `parent`, and a shutdown hook that cleans up after the run.
  Servers(Path parent) throws IOException {
    Files.createDirectories(parent);
    directory = Files.createTempDirectory(parent, "run-");
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "bench-clean"));
  }

  Path directory() {
    return directory;
  }

  /// Links the logs of all nodes into a directory that [#close] keeps, and says where that is.
  void keepLogs() {
    Path logs = directory.resolveSibling(directory.getFileName() + "-logs");
    try (var clusters = Files.list(directory)) {
      Files.createDirectories(logs);
      for (Path cluster : clusters.toList()) {
        ClusterFiles.keepLogs(cluster, logs);
      }
      System.err.println("bench: the logs of the nodes that it started are in " + logs);
    } catch (IOException e) {
      System.err.println("bench: the logs of the nodes could not be kept: " + e.getMessage());
    }
  }

  void add(ProcessHandle process) {
    processes.add(process);
  }

  /// Waits, for at most 60 s, until the JIT compilers of the servers and of this JVM are idle.
  void awaitIdleCompilers() throws InterruptedException {
    List<Long> pids =
        processes.stream().filter(ProcessHandle::isAlive).map(ProcessHandle::pid).toList();
    for (int second = 0; second < COMPILING_SECONDS_MAX; second++) {
      long before = CpuTime.ofCompilers(pids);
      Thread.sleep(Duration.ofSeconds(1));
      // The sum falls when a compiler thread ends, and then says nothing about the other threads.
      long micros = CpuTime.ofCompilers(pids) - before;
      if (micros >= 0 && micros / 1e6 < Rounds.COMPILING_MAX) {
        return;
      }
    }
    System.err.println("bench: idle servers still compile; the next figure may be too slow");
  }

  @Override
  public void close() {
    if (cleaned.getAndSet(true)) {
      return;
    }
    processes.forEach(ProcessHandle::destroy);
    var ends = processes.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new);
    try {
      CompletableFuture.allOf(ends).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      processes.forEach(ProcessHandle::destroyForcibly);
    } catch (Exception e) {
      System.err.println("bench: waiting for the servers to end: " + e);
    }
    try {
      ClusterFiles.delete(directory);
    } catch (IOException | UncheckedIOException e) {
      System.err.println("bench: " + directory + " could not be removed: " + e.getMessage());
    }
  }
}
