package io.ringhold.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ringhold.storage.compaction.TableOutput;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.memtable.Memtable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each number in a table that is narrower than what it counts, up to its limit and one further.
class LimitsTest {
  private static final Path DIRECTORY = Path.of("/data");
  private static final int COUNT_MAX = 0xffff;
  private static final byte[] NOTHING = new byte[0];

  @Test
  void aBlockHoldsAsManyEntriesAsItCanCountAndRefusesTheNext() {
    var builder = new BlockBuilder(false);
    for (int i = 0; i < COUNT_MAX; i++) {
      assertThat(builder.isFull()).isFalse();
      builder.add(key(i), NOTHING);
    }
    assertThat(builder.isFull()).isTrue();
    assertThatIllegalStateException().isThrownBy(() -> builder.add(key(COUNT_MAX), NOTHING));
    var block = block(builder);
    assertThat(block.count()).isEqualTo(COUNT_MAX);
    assertThat(block.key(COUNT_MAX - 1)).isEqualTo(key(COUNT_MAX - 1));
  }

  /// A row of a key up to eight bytes has ten bytes, and one more for a length of 128 and more.
  @ParameterizedTest
  @ValueSource(ints = {0xffff, 0x10000})
  void aRowIsFoundWhereverItBegins(int offset) {
    var builder = new BlockBuilder(false);
    builder.add(key(1), new byte[offset - 12]);
    builder.add(key(2), key(3));
    var block = block(builder);
    assertThat(block.row(1) - block.row(0)).isEqualTo(offset);
    assertThat(block.lowerBound(key(2))).isEqualTo(1);
    assertThat(block.key(1)).isEqualTo(key(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {COUNT_MAX, COUNT_MAX + 1, COUNT_MAX + 20})
  void keysMayShareMoreThanTheLongestPrefix(int shared) {
    var builder = new BlockBuilder(false);
    byte[] first = Arrays.copyOf(NOTHING, shared);
    byte[] second = Arrays.copyOf(first, shared + 1);
    builder.add(first, NOTHING);
    builder.add(second, NOTHING);
    var block = block(builder);
    assertThat(block.prefixLength()).isEqualTo(COUNT_MAX);
    assertThat(block.key(0)).isEqualTo(first);
    assertThat(block.key(1)).isEqualTo(second);
    assertThat(block.lowerBound(second)).isEqualTo(1);
  }

  @Test
  void aTableHoldsAsManyBlocksAsItsIndexCanCountAndRefusesTheNext() throws IOException {
    var files = new MemoryFileSystem();
    files.createDirectories(DIRECTORY);
    var entry = new Entry();
    try (var writer = new TableWriter(files, DIRECTORY, 1, TableId.random(), 1, true);
        var next = new TableWriter(files, DIRECTORY, 2, TableId.random(), 1, true)) {
      for (int i = 0; i < COUNT_MAX; i++) {
        assertThat(writer.isFull()).isFalse();
        entry.at(Entry.put(i + 1), key(i), 0, Integer.BYTES, NOTHING, 0, 0);
        writer.add(entry);
        next.add(entry);
      }
      assertThat(writer.isFull()).isTrue();
      var info = writer.finish(0);
      try (var table =
          OpenTable.open(files, DIRECTORY.resolve(info.fileName()), info, new BlockCache(0))) {
        assertThat(table.index().blocks()).isEqualTo(COUNT_MAX);
        assertThat(table.block(COUNT_MAX - 1, CachePolicy.ONCE).key(0))
            .isEqualTo(key(COUNT_MAX - 1));
      }
      entry.at(Entry.put(COUNT_MAX + 1), key(COUNT_MAX), 0, Integer.BYTES, NOTHING, 0, 0);
      assertThatIllegalStateException().isThrownBy(() -> next.add(entry));
    }
  }

  /// Opening reads the whole index, and long keys need more of it than of the data, when that
  /// compresses well.
  @Test
  void aTableEndsInTimeThoughNearlyAllOfItIsIndex() throws IOException {
    int tableBytesMax = 200_000;
    var files = new MemoryFileSystem();
    files.createDirectories(DIRECTORY);
    var memtable = new Memtable();
    for (int i = 0; i < 1_000; i++) {
      byte[] key = new byte[4_000];
      key[0] = (byte) (i >>> 3);
      key[3_999] = (byte) i;
      memtable.put(key, i + 1, NOTHING);
    }
    var numbers = new AtomicLong();
    var output =
        new TableOutput(
            files,
            DIRECTORY,
            () -> 100,
            tableBytesMax,
            numbers::incrementAndGet,
            () -> false,
            _ -> {});
    var tables = output.write(memtable.cursor(Span.all(), Long.MAX_VALUE), List.of(), true, 0);
    assertThat(tables)
        .allSatisfy(table -> assertThat(table.bytes()).isLessThan(2L * tableBytesMax));
    assertThat(tables.stream().mapToLong(table -> table.properties().entries()).sum())
        .isEqualTo(1_000);
  }

  private static Block block(BlockBuilder builder) {
    var out = new ByteWriter();
    builder.finish(out);
    return new Block(out.array(), out.length());
  }

  private static byte[] key(int number) {
    return new byte[] {
      (byte) (number >>> 24), (byte) (number >>> 16), (byte) (number >>> 8), (byte) number
    };
  }
}
