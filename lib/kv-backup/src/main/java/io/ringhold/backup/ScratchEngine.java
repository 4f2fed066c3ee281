package io.ringhold.backup;

import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/// The storage engine in which a backup is rebuilt, in a temporary directory that only this user
/// can read. It holds decrypted data, so Ctrl-C deletes it too.
final class ScratchEngine implements AutoCloseable {
  final Path directory;
  final Engine engine;
  private final Thread onExit = new Thread(this::delete);

  ScratchEngine(Path parent) throws IOException {
    directory = Files.createTempDirectory(parent, "ringhold-restore-");
    Runtime.getRuntime().addShutdownHook(onExit);
    engine =
        Engine.open(
            DiskFileSystem.forScratch(),
            directory.resolve("shards"),
            EngineOptions.defaults().withoutCache(), // it is only scanned
            EngineListener.NONE);
  }

  private void delete() {
    try {
      // After the rename, threads that still write cannot create files in it.
      Path leaving = Files.move(directory, Path.of(directory + "-leaving"));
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
    try (engine) {
      Runtime.getRuntime().removeShutdownHook(onExit);
    } catch (IllegalStateException _) {
      return; // the process is ending, and the hook deletes it
    }
    delete();
  }
}
