package io.ringhold.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Stops a benchmark's server processes and deletes their data when it ends, also by Ctrl-C.
final class Servers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Path directory;
  private final Set<ProcessHandle> processes = new CopyOnWriteArraySet<>();
  private final AtomicBoolean cleaned = new AtomicBoolean();

  /// Makes a new directory below the given one.
  Servers(Path parent) throws IOException {
    Files.createDirectories(parent);
    directory = Files.createTempDirectory(parent, "run-");
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "bench-clean"));
  }

  Path directory() {
    return directory;
  }

  void add(ProcessHandle process) {
    processes.add(process);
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
    try (var files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException | UncheckedIOException e) {
      System.err.println("bench: " + directory + " could not be removed: " + e.getMessage());
    }
  }
}
