package io.ringhold.storage.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.io.MemoryFileSystem.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedManifestTest {
  private static final Path DIRECTORY = Path.of("/data");

  /// Behind a broken frame no edit would be found again.
  @Test
  void itTakesNoEditAfterOneThatFailed() throws IOException {
    var files = new MemoryFileSystem();
    files.createDirectories(DIRECTORY);
    var edit = new VersionEdit(new DurableState(1, 1, 0, 0, new byte[0]), List.of(), List.of());
    try (var manifest = Manifest.create(files, DIRECTORY, LiveTables.none())) {
      files.failAfter(0, Fault.IO_ERROR);
      assertThatIOException().isThrownBy(() -> manifest.commit(edit));
      long operations = files.operations();
      assertThatIOException()
          .isThrownBy(() -> manifest.commit(edit))
          .withMessageContaining("has failed before");
      assertThat(files.operations()).isEqualTo(operations);
    }
  }
}
