package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A thread may be interrupted whatever it does with the engine: that harms neither it nor others.
class InterruptTest {
  private static final int WRITERS = 3;
  private static final int WRITES = 400;

  /// Small segments and memtables, so that the writers begin many.
  private static final LocalStoreOptions OPTIONS =
      new LocalStoreOptions(
          new EngineOptions(8_000, 64_000, 0, 200, 4_000, 2, 8_000, Duration.ofMillis(1)),
          4_000,
          Duration.ofMillis(1));

  @TempDir Path root;

  @AfterEach
  void takeTheFlagDown() {
    var _ = Thread.interrupted();
  }

  @Test
  void anInterruptedWriterStopsNobody() throws Exception {
    try (var store = open()) {
      Thread.currentThread().interrupt();
      write(store, "mine");
      assertThat(Thread.interrupted()).isTrue();
      var next = new FutureTask<>(() -> write(store, "yours"), true);
      Thread.ofPlatform().start(next);
      assertThat(next.get()).isTrue();
      assertThat(store.get(Bytes.utf8("mine"))).isNotNull();
    }
  }

  @Test
  void whatIsWrittenUnderAStormOfInterruptsIsThereAfterAReopen() throws Exception {
    try (var store = open()) {
      var ends = new ArrayList<FutureTask<Boolean>>();
      var threads = new ArrayList<Thread>();
      for (int writer = 0; writer < WRITERS; writer++) {
        int who = writer;
        var task = new FutureTask<>(() -> writeAll(store, who), true);
        ends.add(task);
        threads.add(Thread.ofPlatform().start(task));
      }
      while (!ends.stream().allMatch(FutureTask::isDone)) {
        threads.forEach(Thread::interrupt);
        LockSupport.parkNanos(10_000);
      }
      for (var end : ends) {
        assertThat(end.get()).isTrue();
      }
    }
    try (var again = open()) {
      for (int writer = 0; writer < WRITERS; writer++) {
        for (int i = 0; i < WRITES; i++) {
          assertThat(again.get(Bytes.utf8(writer + "-" + i))).isNotNull();
        }
      }
    }
  }

  @Test
  void anInterruptedThreadOpensFlushesCopiesAndDropsAShard() {
    Thread.currentThread().interrupt();
    try (var engine =
            Engine.open(new DiskFileSystem(), root, OPTIONS.engine(), EngineListener.NONE);
        var shard = engine.openShard("s")) {
      shard.write(new WriteBatch().put(Bytes.utf8("k"), Bytes.utf8("v")));
      shard.flush(Bytes.EMPTY);
      shard.checkpoint(root.resolve("copy"));
      engine.replaceShard("t", root.resolve("copy"));
      try (var copy = engine.openShard("t")) {
        assertThat(copy.get(Bytes.utf8("k"))).isNotNull();
      }
      engine.dropShard("t");
    }
    assertThat(Thread.interrupted()).isTrue();
  }

  private static void writeAll(LocalStore store, int writer) {
    for (int i = 0; i < WRITES; i++) {
      write(store, writer + "-" + i);
    }
  }

  private static void write(LocalStore store, String key) {
    store.write(new WriteBatch().put(Bytes.utf8(key), Bytes.utf8("v")), Durability.SYNC);
  }

  private LocalStore open() {
    return LocalStore.open(
        new DiskFileSystem(), root, OPTIONS, EngineListener.NONE, InstantSource.system());
  }
}
