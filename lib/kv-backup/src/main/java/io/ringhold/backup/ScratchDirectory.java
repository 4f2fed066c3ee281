package io.ringhold.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// A temporary directory that only this user can read. It holds decrypted data, so Ctrl-C deletes
/// it too.
final class ScratchDirectory implements AutoCloseable {
  final Path path;
  private final Thread onExit = new Thread(this::delete);

  ScratchDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, "ringhold-restore-");
    Runtime.getRuntime().addShutdownHook(onExit);
  }

  private void delete() {
    try {
      // After the rename, threads that still write cannot create files in it.
      Path leaving = Files.move(path, Path.of(path + "-leaving"));
      try (Stream<Path> files = Files.walk(leaving)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException _) {
      return; // the process is ending, and the hook deletes it
    }
    delete();
  }
}
