package io.ringhold.server.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceMonitorTest {
  private static final long BALLAST_BYTES = 32L << 20;

  @TempDir Path root;
  private final AtomicInteger reliefs = new AtomicInteger();

  @Test
  void withRoomTheBallastIsThereAndNothingElseHappens() throws IOException {
    DiskGuard guard = new DiskGuard(root, 1, 0);
    poll(guard);
    assertThat(guard.level()).isEqualTo(DiskGuard.Level.ENOUGH);
    assertThat(root.resolve("ballast")).hasSize(BALLAST_BYTES);
    assertThat(reliefs).hasValue(0);
  }

  /// Without marks every disk has room enough; each try would fill it up, under the Raft log.
  @Test
  void aGuardWithoutMarksTakesNoRoom() throws IOException {
    poll(new DiskGuard(root, new Disk(BALLAST_BYTES), 0, 0));
    assertThat(root.resolve("ballast")).doesNotExist();
  }

  @Test
  void atTheCriticalMarkItIsGivenUpOnceWithTheLeaderships() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    DiskGuard guard = new DiskGuard(root, Long.MAX_VALUE / 2, 0);
    assertThat(guard.level()).isEqualTo(DiskGuard.Level.CRITICAL);
    poll(guard);
    assertThat(root.resolve("ballast")).doesNotExist();
    assertThat(reliefs).hasValue(1);
  }

  @Test
  void aSmallDiskGetsItsBallastUnlessThatWouldUseUpItsReserve() throws IOException {
    poll(new DiskGuard(root, new Disk(300L << 20), 256L << 20, 0));
    assertThat(root).isEmptyDirectory();

    poll(new DiskGuard(root, new Disk(500L << 20), 256L << 20, 0));
    assertThat(root.resolve("ballast")).hasSize(BALLAST_BYTES);
    assertThat(root.resolve("ballast-start")).hasSize(Ballast.START_BYTES);
  }

  @Test
  void aStartGivesUpAsMuchBallastAsItNeeds() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    new DiskGuard(root, new Disk(300L << 20), 256L << 20, 0).makeRoomToStart();
    assertThat(root.toFile().list()).containsExactlyInAnyOrder("ballast", "ballast-start");

    new DiskGuard(root, new Disk(100L << 20), 256L << 20, 0).makeRoomToStart();
    assertThat(root.toFile().list()).containsExactly("ballast-start");
  }

  @Test
  void aDiskThatFillsUnderARunningNodeKeepsRoomForTheNextStart() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    var full = new DiskGuard(root, new Disk(0), 256L << 20, 0);
    poll(full);
    assertThat(root.toFile().list()).containsExactly("ballast-start");

    full.makeRoomToStart();
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void whatTheBallastFreesIsNotForWrites() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    DiskGuard full = new DiskGuard(root, new Disk(1_000), 900, 0);
    assertThat(full.refusal("node-0", DiskUse.GROWS)).isNull();
    full.ballast().release();
    assertThat(full.refusal("node-0", DiskUse.GROWS)).isNotNull();
  }

  @Test
  void writesStopFirstAndDeletesLast() throws IOException {
    assertThat(admitted(300L << 20)).containsExactly(DiskUse.values());
    assertThat(admitted(200L << 20)).containsExactly(DiskUse.TEMPORARY, DiskUse.FREES);
    assertThat(admitted(BALLAST_BYTES)).containsExactly(DiskUse.FREES);
    assertThat(admitted(16L << 20)).isEmpty();
  }

  @Test
  void theBallastOfANodeWithLargeMemtablesHoldsAFlush() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    poll(new DiskGuard(root, 1, 64L << 20));

    assertThat(root.resolve("ballast")).hasSize(72L << 20);
    assertThat(
            new DiskGuard(root, new Disk(63L << 20), 256L << 20, 64L << 20).admits(DiskUse.FREES))
        .isFalse();
  }

  private Stream<DiskUse> admitted(long free) throws IOException {
    var guard = new DiskGuard(root, new Disk(free), 256L << 20, 0);
    return Stream.of(DiskUse.values()).filter(use -> guard.refusal("node-0", use) == null);
  }

  @Test
  void belowFourTimesTheCriticalMarkItIsLow() throws IOException {
    poll(new DiskGuard(root, 1, 0));
    assertThat(new DiskGuard(root, new Disk(399), 100, 0).level()).isEqualTo(DiskGuard.Level.LOW);
    assertThat(new DiskGuard(root, new Disk(400), 100, 0).level())
        .isEqualTo(DiskGuard.Level.ENOUGH);
    assertThat(new DiskGuard(root, new Disk(99), 100, 0).level())
        .isEqualTo(DiskGuard.Level.CRITICAL);
  }

  @Test
  void writesLearnOfRoomFromTheWatchEvenWhileItsReliefHangs() throws IOException {
    var disk = new Disk(0);
    var guard = new DiskGuard(root, disk, BALLAST_BYTES, 0);
    var relief = new Semaphore(0);
    try (var watch = new DiskSpaceMonitor(guard, relief::acquireUninterruptibly)) {
      watch.start();
      await().until(relief::hasQueuedThreads);
      assertThat(guard.hadRoom()).isFalse();
      disk.free = 2 * BALLAST_BYTES;
      await().until(guard::hadRoom);
    } finally {
      relief.release();
    }
  }

  private static final class Disk extends FileStore {
    private volatile long free;

    Disk(long free) {
      this.free = free;
    }

    @Override
    public long getUsableSpace() {
      return free;
    }

    @Override
    public String name() {
      return "disk";
    }

    @Override
    public String type() {
      return "disk";
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public long getTotalSpace() {
      return free;
    }

    @Override
    public long getUnallocatedSpace() {
      return free;
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
      return false;
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
      return false;
    }

    @Override
    public <V extends FileStoreAttributeView> @Nullable V getFileStoreAttributeView(Class<V> type) {
      return null;
    }

    @Override
    public Object getAttribute(String attribute) {
      throw new UnsupportedOperationException(attribute);
    }
  }

  private void poll(DiskGuard guard) {
    try (DiskSpaceMonitor watch = new DiskSpaceMonitor(guard, reliefs::incrementAndGet)) {
      watch.poll();
    }
  }
}
