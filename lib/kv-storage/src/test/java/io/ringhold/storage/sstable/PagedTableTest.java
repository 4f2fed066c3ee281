package io.ringhold.storage.sstable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tables with a block for each key, so that their indexes have many pages.
class PagedTableTest {
  private static final Path DIRECTORY = Path.of("/data");

  private final MemoryFileSystem files = new MemoryFileSystem();

  /// With few letters, keys are prefixes of each other, hold zeros and share their heads.
  @ParameterizedTest
  @CsvSource({"1,2,0", "64,2,0", "65,256,20000", "128,3,1000000", "700,2,20000"})
  void aTableIsASortedSetWhateverIsInTheCache(int count, int letters, int cacheBytes)
      throws IOException {
    var random = new Random(count);
    var keys = new TreeSet<Bytes>();
    while (keys.size() < count) {
      keys.add(anyKey(random, letters));
    }
    var table = write(keys, new BlockCache(cacheBytes));
    var probes = new ArrayList<>(keys);
    probes.addAll(List.of(Bytes.utf8("pre"), Bytes.utf8("z")));
    IntStream.range(0, 50).forEach(_ -> probes.add(anyKey(random, letters)));
    for (var probe : probes) {
      assertThat(has(table, probe)).isEqualTo(keys.contains(probe));
      assertThat(firstTwo(table, new Span(probe.array(), null, Span.Way.ASCENDING)))
          .isEqualTo(keys.tailSet(probe).stream().limit(2).toList());
      assertThat(firstTwo(table, new Span(new byte[0], probe.array(), Span.Way.DESCENDING)))
          .isEqualTo(keys.headSet(probe, false).reversed().stream().limit(2).toList());
    }
  }

  @Test
  void aGetReadsAFewPagesOfAnIndexAndAFilterThatAreLargerThanTheCache() throws IOException {
    var cache = new BlockCache(30_000);
    var keys = numbered(30_000);
    var table = write(keys, cache);
    assertThat(footer(table).filterBytes()).isGreaterThan(30_000);
    assertThat(bytesToGet(table, keys.getFirst())).as("the first").isGreaterThan(1_000_000);
    assertThat(bytesToGet(table, keys.getFirst())).as("from the cache").isZero();
    for (int i = 1; i < keys.size(); i += 97) {
      assertThat(bytesToGet(table, keys.get(i))).isLessThan(15_000);
      assertThat(cache.bytes()).isLessThanOrEqualTo(30_000);
    }
    assertThat(bytesToGet(table, keys.get(500))).as("its page has left").isGreaterThan(1_900);
  }

  @Test
  void getsThatKeepFindingTheirKeysReadNoFilterUntilOneIsAbsent() throws IOException {
    var keys = numbered(30_000);
    var table = write(keys, new BlockCache(0));
    var key = keys.get(500);
    getAll(table, keys.subList(0, 4));
    long withoutFilter = bytesToGet(table, key);
    assertThat(has(table, absentAfter(key))).isFalse();
    assertThat(bytesToGet(table, key)).isGreaterThan(withoutFilter + 8_000);
  }

  private static Bytes absentAfter(Bytes key) {
    return key.concat(Bytes.utf8("x"));
  }

  @Test
  void aKeyInACachedBlockNeedsNoFilter() throws IOException {
    var keys = numbered(3);
    var table = write(keys, new BlockCache(100_000));
    assertThat(firstTwo(table, Span.all())).hasSize(2);
    assertThat(bytesToGet(table, keys.getFirst())).isZero();
    assertThat(bytesToGet(table, keys.getLast())).isPositive();
  }

  @Test
  void aPageThatWasUsedAgainOutlastsAScanOfAllOthers() throws IOException {
    var keys = numbered(5_000);
    var table = write(keys, new BlockCache(100_000));
    bytesToSeek(table, keys.get(0));
    bytesToSeek(table, keys.get(10));
    var scan = table.cursor(new Span(keys.get(100).array(), null, Span.Way.ASCENDING));
    for (var key : keys.subList(100, keys.size())) {
      assertThat(scan.next() && scan.compareKey(key.array()) == 0).isTrue();
    }
    assertThat(bytesToSeek(table, keys.get(20))).as("blocks alone").isLessThan(1_000);
    assertThat(bytesToSeek(table, keys.get(200))).as("a page, too").isGreaterThan(1_900);
  }

  @Test
  void aLongScanReadsManyBlocksAtOnce() throws IOException {
    var keys = numbered(5_000);
    var scan = write(keys, new BlockCache(0)).cursor(Span.all());
    long before = files.reads();
    for (var key : keys) {
      assertThat(scan.next() && scan.compareKey(key.array()) == 0).isTrue();
    }
    assertThat(files.reads() - before).isLessThan(keys.size() / 10);
  }

  private long bytesToSeek(Table table, Bytes key) throws IOException {
    long before = files.bytesRead();
    assertThat(firstTwo(table, new Span(key.array(), null, Span.Way.ASCENDING))).startsWith(key);
    return files.bytesRead() - before;
  }

  @Test
  void pagesLeaveTheCacheWithTheirTable() throws IOException {
    var cache = new BlockCache(100_000);
    var keys = numbered(200);
    var table = write(keys, cache);
    table.retain();
    getAll(table, keys);
    assertThat(cache.bytes()).isPositive();
    table.release();
    assertThat(cache.bytes()).isZero();
  }

  /// A wrong fingerprint or first key would hide a key without any error.
  @Test
  void damageAfterTheTableWasOpenedIsNoticedInEachKindOfPage() throws IOException {
    var keys = numbered(200);
    var table = write(keys, new BlockCache(0));
    getAll(table, keys);
    var footer = footer(table);
    byte[] intact = files.bytes(table.path());
    long fingerprint = footer.filterAt() + 100;
    long head = footer.indexAt() + 1_000;
    long row = footer.propertiesAt() - 10;
    for (long at : new long[] {fingerprint, head, row}) {
      byte[] damaged = intact.clone();
      damaged[(int) at] ^= 1;
      // After an absent key, the next get reads the filter.
      assertThat(has(table, absentAfter(keys.getFirst()))).isFalse();
      files.overwrite(table.path(), damaged);
      assertThatThrownBy(() -> getAll(table, keys))
          .isInstanceOf(CorruptFileException.class)
          .hasMessageContaining("checksum of a page");
      files.overwrite(table.path(), intact);
      getAll(table, keys);
    }
  }

  private long bytesToGet(Table table, Bytes key) throws IOException {
    long before = files.bytesRead();
    assertThat(has(table, key)).isTrue();
    return files.bytesRead() - before;
  }

  private static void getAll(Table table, List<Bytes> keys) throws IOException {
    for (var key : keys) {
      assertThat(has(table, key)).isTrue();
    }
  }

  private static boolean has(Table table, Bytes key) throws IOException {
    return table.get(key.array(), Keys.hash(key.array(), 0, key.length()), new Entry());
  }

  private static List<Bytes> firstTwo(Table table, Span span) throws IOException {
    var found = new ArrayList<Bytes>();
    var cursor = table.cursor(span);
    while (found.size() < 2 && cursor.next()) {
      found.add(Bytes.wrap(cursor.copyOfKey()));
    }
    return found;
  }

  private Footer footer(Table table) throws IOException {
    byte[] bytes = files.bytes(table.path());
    int at = bytes.length - Footer.BYTES;
    return Footer.read(table.path(), Arrays.copyOfRange(bytes, at, bytes.length), at);
  }

  private Table write(Collection<Bytes> keys, BlockCache cache) throws IOException {
    files.createDirectories(DIRECTORY);
    try (var writer = new TableWriter(files, DIRECTORY, 1, new TableId(1, 2), 1, false)) {
      var entry = new Entry();
      for (var key : keys) {
        entry.at(Entry.put(1), key.array(), 0, key.length(), key.array(), 0, 0);
        writer.add(entry);
      }
      return new Table(
          new TableDirectory(files, DIRECTORY, TableCache.unbounded()), writer.finish(0), cache);
    }
  }

  private static List<Bytes> numbered(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(i).array()))
        .toList();
  }

  /// Some begin with so many zeros that their length takes two bytes in the index.
  private static Bytes anyKey(Random random, int letters) {
    int zeros = random.nextInt(4) == 0 ? 130 : 0;
    byte[] key = new byte[zeros + random.nextInt(20)];
    for (int i = zeros; i < key.length; i++) {
      key[i] = (byte) random.nextInt(letters);
    }
    return Bytes.utf8("prefix").concat(Bytes.wrap(key));
  }
}
