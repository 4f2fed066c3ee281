package io.ringhold.server.available;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.available.Siblings;
import io.ringhold.available.VersionVector;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaRowStoreTest {
  @Test
  void aKeyThatIsOverwrittenStaysInItsLeaf(@TempDir Path root) throws IOException {
    var key = Bytes.utf8("key");
    var later = new Siblings(new VersionVector(1, List.of()), List.of());
    try (var disk = new AvailableStorage(new DiskFileSystem(), root, Runnable::run, _ -> {})) {
      disk.open();
      var rows =
          new ReplicaRowStore(
              disk, Bytes.wrap(new byte[ReplicaRowStore.PREFIX_BYTES]), new RowSizeEstimator());
      rows.put(7, key, Siblings.NONE);
      long withIndex = disk.unsyncedBytes();
      disk.sync();

      rows.overwrite(key, later);

      assertThat(disk.unsyncedBytes()).isPositive().isLessThan(withIndex);
      assertThat(rows.keys(7)).containsExactly(key);
      assertThat(rows.get(key)).isEqualTo(later);
    }
  }
}
