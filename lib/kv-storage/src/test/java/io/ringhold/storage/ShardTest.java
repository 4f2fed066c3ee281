package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.io.DiskFileSystem;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardTest {
  private static final Bytes NOTE = Bytes.utf8("note");
  private static final int COLLECTIONS_MAX = 20;

  @TempDir Path root;

  @Test
  void whatIsFlushedIsThereAfterAReopenAndWhatIsNotIsGone() {
    try (var engine = open();
        var shard = engine.openShard("s")) {
      assertThat(shard.write(new WriteBatch().put(key("a"), key("1")).put(key("b"), key("2"))))
          .isEqualTo(1);
      shard.advance(new LogPosition(3, 7, 1000));
      shard.flush(NOTE);
      assertThat(shard.durable()).isEqualTo(new LogPosition(3, 7, 1000));
      shard.write(new WriteBatch().delete(key("a")));
      shard.advance(new LogPosition(3, 8, 1001));
      assertThat(shard.get(key("a"))).isNull();
    }
    try (var engine = open();
        var shard = engine.openShard("s")) {
      assertThat(shard.attachment()).isEqualTo(NOTE);
      assertThat(shard.applied()).isEqualTo(new LogPosition(3, 7, 1000));
      assertThat(shard.lastSequence()).isEqualTo(2);
      assertThat(shard.get(key("a"))).isEqualTo(new Versioned(key("1"), 1));
      assertThat(scan(shard, Direction.REVERSE)).containsExactly("b=2@2", "a=1@1");
    }
  }

  @Test
  void readersOfAnOldSnapshotDoNotSeeLaterWrites() {
    try (var engine = open();
        var shard = engine.openShard("s")) {
      shard.write(new WriteBatch().put(key("k"), key("old")));
      try (var snapshot = shard.snapshot()) {
        shard.write(new WriteBatch().put(key("k"), key("new")));
        shard.flush(Bytes.EMPTY);
        assertThat(snapshot.get(key("k"))).isEqualTo(new Versioned(key("old"), 1));
        assertThat(shard.get(key("k"))).isEqualTo(new Versioned(key("new"), 2));
      }
    }
  }

  @Test
  void aSecondEngineOnTheSameDirectoryIsRefused() {
    try (var engine = open()) {
      assertThat(engine.shardExists("s")).isFalse();
      assertThatThrownBy(this::open).isInstanceOf(StorageException.Locked.class);
    }
    open().close();
  }

  @Test
  void aFlushWithoutWritesMakesThePositionDurable() {
    try (var engine = open();
        var shard = engine.openShard("s")) {
      shard.advance(new LogPosition(1, 1, 5));
      shard.flush(NOTE);
    }
    try (var engine = open();
        var shard = engine.openShard("s")) {
      assertThat(shard.durable()).isEqualTo(new LogPosition(1, 1, 5));
      assertThat(shard.attachment()).isEqualTo(NOTE);
    }
  }

  @Test
  void aCheckpointOpensEqual() {
    try (var engine = open();
        var shard = engine.openShard("s")) {
      shard.write(new WriteBatch().put(key("a"), key("1")));
      shard.advance(new LogPosition(1, 1, 5));
      shard.flush(NOTE);
      shard.checkpoint(root.resolve("copy"));
      shard.write(new WriteBatch().put(key("a"), key("2")));
      shard.flush(Bytes.EMPTY);
      try (var copy = engine.openShard("copy")) {
        assertThat(scan(copy, Direction.FORWARD)).containsExactly("a=1@1");
        assertThat(copy.attachment()).isEqualTo(NOTE);
        assertThat(copy.durable()).isEqualTo(new LogPosition(1, 1, 5));
      }
    }
  }

  @Test
  void aDroppedShardIsGone() {
    try (var engine = open()) {
      engine.openShard("s").flush(Bytes.EMPTY);
      engine.dropShard("s");
      assertThat(engine.shardExists("s")).isFalse();
      assertThat(engine.openShard("s").durable()).isEqualTo(LogPosition.ZERO);
    }
  }

  /// Both have files of the same names.
  @Test
  void aSnapshotOfAReplacedShardDeletesNothingOfTheOneInItsPlace() {
    var background = new BackgroundInTurns(new Random(1));
    try (var engine =
        Engine.open(
            new DiskFileSystem(), root, Model.TINY, EngineListener.NONE, () -> background)) {
      var old = engine.openShard("s");
      old.write(new WriteBatch().put(key("k"), key("old")));
      old.flush(Bytes.EMPTY);
      try (var snapshot = old.snapshot()) {
        for (int i = 0; i < Model.TINY.levelZeroTablesMax(); i++) {
          old.write(new WriteBatch().put(key("k"), key("newer")));
          old.flush(Bytes.EMPTY);
        }
        background.runAll();
        try (var other = engine.openShard("other")) {
          other.write(new WriteBatch().put(key("k"), key("installed")));
          other.flush(Bytes.EMPTY);
          other.checkpoint(root.resolve("incoming"));
        }
        engine.replaceShard("s", root.resolve("incoming"));
        assertThat(snapshot.get(key("k"))).isEqualTo(new Versioned(key("old"), 1));
      }
      try (var installed = engine.openShard("s")) {
        assertThat(installed.get(key("k"))).isEqualTo(new Versioned(key("installed"), 1));
      }
    }
  }

  @Test
  void aSnapshotWhoseTablesWentWithTheirShardSaysSoAndNamesNoDamage() {
    try (var engine = open()) {
      var shard = engine.openShard("s");
      shard.write(new WriteBatch().put(key("k"), key("v")));
      shard.flush(Bytes.EMPTY);
      try (var snapshot = shard.snapshot()) {
        engine.dropShard("s");
        assertThatThrownBy(() -> snapshot.get(key("k")))
            .isInstanceOf(StorageException.Closed.class);
        var other = engine.openShard("s");
        other.write(new WriteBatch().put(key("k"), key("other")));
        other.flush(Bytes.EMPTY);
        assertThatThrownBy(() -> snapshot.get(key("k")))
            .isInstanceOf(StorageException.Closed.class);
      }
    }
  }

  /// Its number is free again when the shard is opened for the second time.
  @Test
  void aSnapshotFromBeforeAReopenDeletesNothingThatWasWrittenSince() {
    var background = new BackgroundInTurns(new Random(1));
    try (var engine =
        Engine.open(
            new DiskFileSystem(), root, Model.TINY, EngineListener.NONE, () -> background)) {
      var shard = engine.openShard("s");
      shard.write(new WriteBatch().put(key("k"), key("old")));
      shard.flush(Bytes.EMPTY);
      try (var _ = shard.snapshot()) {
        shard.write(new WriteBatch().delete(key("k")));
        shard.flush(Bytes.EMPTY);
        background.runAll();
        assertThat(tables(shard)).as("nothing is left of the key").isZero();
        for (int i = 0; i < 2; i++) {
          shard.close();
          shard = engine.openShard("s");
        }
        shard.write(new WriteBatch().put(key("k"), key("new")));
        shard.flush(Bytes.EMPTY);
      }
      assertThat(shard.get(key("k"))).isEqualTo(new Versioned(key("new"), 3));
    }
  }

  /// Whoever reads without a pause holds the view in force, and nothing else.
  @Test
  void aFlushedMemtableLeavesTheHeap() {
    var background = new BackgroundInTurns(new Random(1));
    try (var engine =
            Engine.open(
                new DiskFileSystem(),
                root,
                EngineOptions.defaults(),
                EngineListener.NONE,
                () -> background);
        var shard = engine.openShard("s")) {
      shard.write(new WriteBatch().put(key("k"), key("v")));
      shard.rotate(Bytes.EMPTY);
      var flushed = new WeakReference<>(Objects.requireNonNull(shard.oldestSealed()).memtable());
      background.runAll();
      assertThat(shard.oldestSealed()).isNull();
      for (int i = 0; i < COLLECTIONS_MAX && flushed.get() != null; i++) {
        System.gc();
      }
      assertThat(flushed.get()).isNull();
      assertThat(shard.get(key("k"))).isNotNull();
    }
  }

  private static int tables(Shard shard) {
    return shard.stats().levels().stream().mapToInt(ShardStats.Level::tables).sum();
  }

  private Engine open() {
    return Engine.open(new DiskFileSystem(), root, EngineOptions.defaults(), EngineListener.NONE);
  }

  private static Bytes key(String text) {
    return Bytes.utf8(text);
  }

  private static List<String> scan(Shard shard, Direction direction) {
    var found = new ArrayList<String>();
    try (var snapshot = shard.snapshot();
        var cursor = snapshot.scan(KeyRange.all(), direction)) {
      while (cursor.next()) {
        found.add(cursor.key() + "=" + cursor.value() + "@" + cursor.version());
      }
    }
    return found;
  }
}
