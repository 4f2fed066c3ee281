package io.ringhold.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadAheadTest {
  @Test
  void scansAndJumpsReadWhatTheFileHas(@TempDir Path directory) throws IOException {
    var random = new Random(1);
    byte[] content = new byte[5 * ReadAhead.WINDOW_BYTES + 7];
    random.nextBytes(content);
    try (var file =
        DiskFileSystem.forScratch().open(Files.write(directory.resolve("t"), content))) {
      for (int read = 0, at = 0; read < 2_000; read++) {
        if (at == content.length || random.nextInt(40) == 0) {
          at = random.nextInt(content.length);
        }
        int wanted = random.nextInt(random.nextInt(50) == 0 ? 2 * ReadAhead.WINDOW_BYTES : 9_000);
        int end = Math.min(content.length, at + wanted);
        assertThat(file.read(at, end - at)).isEqualTo(Arrays.copyOfRange(content, at, end));
        at = end;
      }
      var _ = file.read(content.length - 9, 4);
      assertThatThrownBy(() -> file.read(content.length - 5, 6)).isInstanceOf(EOFException.class);
    }
  }
}
