package io.ringhold.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TableCacheTest {
  private static final Path DIRECTORY = Path.of("/shard");
  private static final int TABLES = 20;
  private static final int KEYS = 50;
  private static final long NO_LIMIT = Long.MAX_VALUE;

  private final MemoryFileSystem files = new MemoryFileSystem();

  @Test
  void onlySoManyFilesStayOpenAndOpeningOneAgainReadsNothing() throws IOException {
    var tables = tables(directory(3, NO_LIMIT), 0);
    getFromAll(tables);
    assertThat(files.openFiles()).isEqualTo(3);
    var all = tables.stream().map(table -> reopened(table, directory(NO_LIMIT, NO_LIMIT))).toList();
    getFromAll(all);
    assertThat(getFromAll(tables)).isEqualTo(getFromAll(all));
    all.forEach(Table::release);
    tables.forEach(Table::release);
    assertThat(files.openFiles()).isZero();
  }

  @Test
  void aCachedBlockIsReadWithoutItsFile() throws IOException {
    var tables = tables(directory(1, NO_LIMIT), 1 << 20);
    getFromAll(tables);
    long operations = files.operations();
    getFromAll(tables);
    assertThat(files.operations()).isEqualTo(operations);
  }

  @Test
  void theHeapLimitClosesTheTablesThatAreNotUsed() throws IOException {
    var tables = tables(directory(NO_LIMIT, 5_000), 1 << 20);
    var hot = tables.removeFirst();
    // The first eviction finds all tables used.
    getFromAll(tables);
    get(hot, 0);
    for (var cold : tables) {
      get(cold, 0);
      long operations = files.operations();
      get(hot, 0);
      assertThat(files.operations()).as("the table in use was read again").isEqualTo(operations);
    }
    assertThat(tables.stream().filter(table -> table.isCached(key(0)))).hasSizeBetween(2, 5);
  }

  @Test
  void aCursorGoesOnAfterItsTableWasEvicted() throws IOException {
    var tables = tables(directory(1, 1), 1 << 20);
    var cursor = tables.removeFirst().cursor(Span.all());
    for (int i = 0; i < KEYS; i++) {
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.copyOfKey()).isEqualTo(key(i));
      get(tables.get(i % tables.size()), i);
    }
    assertThat(cursor.next()).isFalse();
    assertThat(files.openFiles()).isOne();
  }

  @Test
  void aTableOfAClosedShardIsReadUnlessItsFileIsGoneOrAnother() throws IOException {
    var directory = directory(1, NO_LIMIT);
    var tables = tables(directory, 0);
    getFromAll(tables);
    directory.leave();
    files.delete(tables.get(1).path());
    files.delete(tables.get(2).path());
    var _ = write(directory, 2, new TableId(9, 9));
    get(tables.get(0), 0);
    assertThatExceptionOfType(TableGoneException.class).isThrownBy(() -> get(tables.get(1), 0));
    assertThatExceptionOfType(TableGoneException.class).isThrownBy(() -> get(tables.get(2), 0));
    tables.forEach(Table::release);
    assertThat(files.openFiles()).isZero();
  }

  @Test
  void aFileOfAnOpenShardThatIsGoneOrAnotherIsDamage() throws IOException {
    var directory = directory(1, NO_LIMIT);
    var tables = tables(directory, 0);
    getFromAll(tables);
    files.delete(tables.get(1).path());
    files.delete(tables.get(2).path());
    var _ = write(directory, 2, new TableId(9, 9));
    assertThatExceptionOfType(CorruptFileException.class).isThrownBy(() -> get(tables.get(1), 0));
    assertThatExceptionOfType(CorruptFileException.class).isThrownBy(() -> get(tables.get(2), 0));
  }

  @Test
  void aCursorOpensNoFileOfAReleasedTable() throws IOException {
    var table = tables(directory(1, NO_LIMIT), 0).getLast();
    var cursor = table.cursor(Span.all());
    table.release();
    assertThatExceptionOfType(TableGoneException.class)
        .isThrownBy(() -> {
          while (cursor.next()) {
            assertThat(files.openFiles()).isZero();
          }
        });
  }

  /// It runs on the real disk, where reading a closed file fails.
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void readersThatEvictEachOthersTablesReadThemAll(@TempDir Path root) throws Exception {
    var directory = new TableDirectory(new DiskFileSystem(), root, new TableCache(1, 1));
    var tables = tables(directory, 2_000).subList(0, 4);
    try (var threads = Executors.newCachedThreadPool()) {
      var readers = IntStream.range(0, 4).mapToObj(seed -> reader(tables, seed)).toList();
      for (var reader : threads.invokeAll(readers)) {
        assertThat(reader.get()).isTrue();
      }
    }
    tables.forEach(Table::release);
  }

  private static Callable<Boolean> reader(List<Table> tables, int seed) {
    var random = new Random(seed);
    return () -> {
      for (int i = 0; i < 5_000; i++) {
        get(tables.get(random.nextInt(tables.size())), random.nextInt(KEYS));
      }
      return true;
    };
  }

  /// Returns the bytes that were read from the disk.
  private long getFromAll(List<Table> tables) throws IOException {
    long before = files.bytesRead();
    for (var table : tables) {
      get(table, 0);
    }
    return files.bytesRead() - before;
  }

  private static void get(Table table, int number) throws IOException {
    byte[] key = key(number);
    var found = new Entry();
    assertThat(table.get(key, Keys.hash(key, 0, key.length), found)).isTrue();
    assertThat(found.sequence()).isEqualTo(table.info().number() + 1);
  }

  private TableDirectory directory(long filesMax, long heapBytesMax) {
    return new TableDirectory(files, DIRECTORY, new TableCache(filesMax, heapBytesMax));
  }

  private static List<Table> tables(TableDirectory directory, long cacheBytes) throws IOException {
    directory.files().createDirectories(directory.path());
    var cache = new BlockCache(cacheBytes);
    var tables = new ArrayList<Table>();
    for (int number = 0; number < TABLES; number++) {
      tables.add(new Table(directory, write(directory, number, new TableId(1, number)), cache));
      tables.getLast().retain();
    }
    return tables;
  }

  private static Table reopened(Table table, TableDirectory directory) {
    var again = new Table(directory, table.info(), new BlockCache(0));
    again.retain();
    return again;
  }

  private static TableInfo write(TableDirectory directory, int number, TableId id)
      throws IOException {
    FileSystem disk = directory.files();
    try (var writer = new TableWriter(disk, directory.path(), number, id, 50, false)) {
      var entry = new Entry();
      for (int i = 0; i < KEYS; i++) {
        entry.at(Entry.put(number + 1L), key(i), 0, Integer.BYTES, key(i), 0, 0);
        writer.add(entry);
      }
      return writer.finish(0);
    }
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
