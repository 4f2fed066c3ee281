package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.MemoryFileSystem;
import java.lang.management.ManagementFactory;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class OpenFilesTest {
  private static final int KEYS = 300;

  private final MemoryFileSystem files = new MemoryFileSystem().withOpenFilesMax(8);
  private final BackgroundInTurns background = new BackgroundInTurns(new Random(1));
  private final Engine engine =
      Engine.open(
          files, Model.ROOT, Model.TINY.withoutCache(), EngineListener.NONE, () -> background);

  @AfterEach
  void close() {
    engine.close();
    assertThat(files.openFiles()).isZero();
  }

  @Test
  void allShardsTogetherKeepAQuarterOfTheLimitOpen() {
    try (var one = filled("a").snapshot();
        var other = filled("b").snapshot()) {
      readAll(one, "a");
      readAll(other, "b");
      assertThat(files.openFiles()).as("two tables, two manifests and the lock").isEqualTo(5);
    }
  }

  @Test
  void aSnapshotOutlivesItsShardButReadsNothingOfOneThatReplacesIt() {
    filled("b").checkpoint(Model.ROOT.resolve("next"));
    var shard = filled("a");
    try (var snapshot = shard.snapshot()) {
      readAll(snapshot, "a");
      shard.close();
      readAll(snapshot, "a");
      engine.replaceShard("a", Model.ROOT.resolve("next"));
      assertThatExceptionOfType(StorageException.Closed.class)
          .isThrownBy(() -> readAll(snapshot, "a"));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theDiskReportsTheLimitOfTheProcess() {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    assertThat(new DiskFileSystem().openFilesMax()).isEqualTo(system.getMaxFileDescriptorCount());
  }

  private Shard filled(String name) {
    var shard = engine.openShard(name);
    for (int i = 0; i < KEYS; i++) {
      shard.write(new WriteBatch().put(key(i), Bytes.utf8(name)));
      if (i % 30 == 29) {
        shard.flush(Bytes.EMPTY);
      }
    }
    background.runAll();
    return shard;
  }

  private static void readAll(Snapshot snapshot, String value) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(snapshot.get(key(i))).isEqualTo(new Versioned(Bytes.utf8(value), i + 1L));
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }
}
