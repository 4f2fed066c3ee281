package io.ringhold.storage.sstable;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.sstable.PagedFilter.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FuseFilterTest {
  private static final int OTHERS = 100_000;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 10, 100, 1_000, 10_000, 300_000})
  void everyKeyIsFoundAndOfOthersOneIn256(int keys) throws IOException {
    var hashes = hashes("key", keys);
    var written = requireNonNull(FuseFilter.of(hashes, keys)).write().toArray();
    assertThat(found(written, hashes)).isEqualTo(keys);
    assertThat(found(written, hashes("other", OTHERS))).isLessThan(OTHERS / 150);
    assertThat((double) written.length).isLessThan(1.6 * keys + 100);
  }

  @Test
  void aKeyThatIsThereTwiceIsOne() throws IOException {
    var hashes = new long[] {7, 7, 9, 7};
    var filter = requireNonNull(FuseFilter.of(hashes, hashes.length));
    assertThat(found(filter.write().toArray(), new long[] {7, 9})).isEqualTo(2);
  }

  private static int found(byte[] written, long[] hashes) throws IOException {
    var files = new MemoryFileSystem();
    var path = Path.of("/filter");
    files.overwrite(path, written);
    try (var file = files.open(path)) {
      var parts = new PartReader(path, file, new TableId(1, 2));
      var filter = new PagedFilter(parts, 0, written, written.length, new BlockCache(1 << 20));
      int found = 0;
      int differ = 0;
      for (long hash : hashes) {
        boolean maybe = filter.mayContain(hash);
        found += maybe ? 1 : 0;
        differ += filter.askCache(hash) == (maybe ? Answer.MAYBE : Answer.NO) ? 0 : 1;
      }
      assertThat(differ).isZero();
      return found;
    }
  }

  private static long[] hashes(String prefix, int count) {
    return IntStream.range(0, count)
        .mapToLong(i -> {
          byte[] key = (prefix + i).getBytes(StandardCharsets.UTF_8);
          return Keys.hash(key, 0, key.length);
        })
        .toArray();
  }
}
