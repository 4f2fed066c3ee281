package io.ringhold.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.tooling.console.Utf8;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeenKeysTest {
  /// More than the table holds in memory.
  private static final int KEYS = 400_000;

  @TempDir Path scratch;

  @Test
  void everyKeyKeepsItsLineInAFileWithoutAName() throws IOException {
    try (var seen = new SeenKeys(scratch)) {
      assertThat(newKeys(seen)).isEqualTo(KEYS);
      for (int line = 0; line < KEYS; line += 97) {
        assertThat(seen.put(Utf8.bytes("k" + line), KEYS)).isEqualTo(line);
      }
      assertThat(seen.put(Utf8.bytes("k0"), 1)).isEqualTo(KEYS);
      assertThat(scratch).isEmptyDirectory();
    }
  }

  @Test
  void manyKeysNeedTheDirectory() {
    try (var seen = new SeenKeys(scratch.resolve("missing"))) {
      assertThatThrownBy(() -> newKeys(seen)).isInstanceOf(NoSuchFileException.class);
    }
  }

  private static int newKeys(SeenKeys seen) throws IOException {
    int count = 0;
    for (int line = 0; line < KEYS; line++) {
      count += seen.put(Utf8.bytes("k" + line), line) == SeenKeys.NEW ? 1 : 0;
    }
    return count;
  }
}
