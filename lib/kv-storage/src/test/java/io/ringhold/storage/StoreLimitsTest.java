package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/// What could be written, but not be read into an array again, is refused before it is written.
class StoreLimitsTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final long GIB = 1 << 30;

  @Test
  void aBatchThatIsTooLargeIsRefusedAndTheStoreGoesOn() {
    var large = Bytes.wrap(new byte[1 << 20]);
    var batch = new WriteBatch();
    for (int i = 0; i < 1 << 10; i++) {
      batch.put(KEY, large);
    }
    try (var store =
        LocalStore.open(
            new MemoryFileSystem(),
            StoreModel.ROOT,
            new LocalStoreOptions(Model.TINY, 8_000, Duration.ofHours(1)),
            EngineListener.NONE,
            InstantSource.system())) {
      assertThatIllegalArgumentException().isThrownBy(() -> store.write(batch, Durability.SYNC));
      store.write(new WriteBatch().put(KEY, KEY), Durability.SYNC);
      assertThat(store.get(KEY)).isEqualTo(new Versioned(KEY, 1));
    }
  }

  @Test
  void segmentsThatAreTooLargeAreRefused() {
    assertThat(new LocalStoreOptions(Model.TINY, GIB, Duration.ZERO)).isNotNull();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new LocalStoreOptions(Model.TINY, GIB + 1, Duration.ZERO));
  }

  @Test
  void blocksAndTablesThatAreTooLargeAreRefused() {
    assertThat(options(64 << 10, GIB)).isNotNull();
    assertThatIllegalArgumentException().isThrownBy(() -> options((64 << 10) + 1, GIB));
    assertThatIllegalArgumentException().isThrownBy(() -> options(64 << 10, GIB + 1));
  }

  private static EngineOptions options(int blockBytesMin, long tableBytesMax) {
    return new EngineOptions(1, 1, 0, blockBytesMin, tableBytesMax, 2, 1, Duration.ofMillis(1));
  }
}
