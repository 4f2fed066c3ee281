package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The server processes of a run and its directory, which all go when the run ends, also by Ctrl-C.
final class Servers implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration START = Duration.ofSeconds(30);
  private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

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

  /// @param name for the message when it does not start
  static void awaitWrites(String name, Store store) throws IOException, InterruptedException {
    long giveUp = System.nanoTime() + START.toNanos();
    byte[] probe = new Records(1).key(0);
    // Once for each member.
    for (int answered = 0; answered < RingholdCluster.NODES; ) {
      try {
        store.put(probe, probe);
        answered++;
      } catch (RuntimeException e) {
        if (System.nanoTime() - giveUp > 0) {
          throw new IOException(name + " did not start: " + e.getMessage(), e);
        }
        Thread.sleep(LOOK_AGAIN);
      }
    }
  }

  @Override
  public void close() {
    if (!cleaned.getAndSet(true)) {
      end();
    }
  }

  private void end() {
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
      delete(directory);
    } catch (IOException e) {
      System.err.println("bench: " + directory + " could not be removed: " + e.getMessage());
    }
  }

  private static void delete(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
