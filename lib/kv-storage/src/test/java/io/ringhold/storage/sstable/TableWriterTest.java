package io.ringhold.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each value fills a block, and is either noise or zeros.
@Tag("slow")
class TableWriterTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final int BLOCKS = 200;

  /// More than all the rest of a table, so that its size counts the raw blocks.
  private static final int VALUE_BYTES = 200_000;

  @Test
  void compressionResumesSoonAfterALongRunOfNoise() throws IOException {
    assertThat(rawBlocks(block -> block < 100)).isBetween(101L, 116L);
  }

  @Test
  void shortRunsOfNoiseCostNoCompression() throws IOException {
    assertThat(rawBlocks(block -> block % 20 < 15)).isEqualTo(150);
  }

  private static long rawBlocks(IntPredicate isNoise) throws IOException {
    var files = new MemoryFileSystem();
    files.createDirectories(DIRECTORY);
    var random = new Random(1);
    try (var writer = new TableWriter(files, DIRECTORY, 1, new TableId(1, 2), 1, true)) {
      var entry = new Entry();
      for (int block = 0; block < BLOCKS; block++) {
        byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(block).array();
        var value = new byte[VALUE_BYTES];
        if (isNoise.test(block)) {
          random.nextBytes(value);
        }
        entry.at(Entry.put(1), key, 0, key.length, value, 0, value.length);
        writer.add(entry);
      }
      return writer.finish(0).bytes() / VALUE_BYTES;
    }
  }
}
