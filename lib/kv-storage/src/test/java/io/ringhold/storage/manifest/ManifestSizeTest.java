package io.ringhold.storage.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestSizeTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final int ATTACHMENT_BYTES = 500_000;

  /// A file is read into one array.
  @Test
  void anEditThatWouldBeTooMuchForAFileBeginsANewOne() throws IOException {
    var files = new MemoryFileSystem();
    files.createDirectories(DIRECTORY);
    try (var manifest = Manifest.create(files, DIRECTORY, LiveTables.none())) {
      for (int i = 1; i <= 10; i++) {
        var state = new DurableState(1, i, 0, 0, new byte[ATTACHMENT_BYTES]);
        manifest.commit(new VersionEdit(state, List.of(), List.of()));
        assertThat(files.bytes(DIRECTORY.resolve(manifest.fileName())))
            .hasSizeLessThan(FILE_BYTES_MAX);
      }
    }
    try (var manifest = Manifest.open(files, DIRECTORY)) {
      assertThat(manifest.live().state().index()).isEqualTo(10);
    }
  }
}
