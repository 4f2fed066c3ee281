package io.ringhold.backup;

import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Path;

/// The storage engine in which a backup is rebuilt, in a [ScratchDirectory].
final class ScratchEngine implements AutoCloseable {
  final Path directory;
  final Engine engine;
  private final ScratchDirectory scratch;

  ScratchEngine(Path parent) throws IOException {
    scratch = new ScratchDirectory(parent);
    directory = scratch.path;
    engine =
        Engine.open(
            DiskFileSystem.forScratch(),
            directory.resolve("shards"),
            EngineOptions.defaults().withoutCache(), // it is only scanned
            EngineListener.NONE);
  }

  @Override
  public void close() {
    try (scratch) {
      engine.close();
    }
  }
}
