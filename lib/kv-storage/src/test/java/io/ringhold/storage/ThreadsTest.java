package io.ringhold.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Background work on several threads. What must run side by side waits for each other.
@Timeout(60)
class ThreadsTest {
  private static final int KEYS = 300;
  private static final EngineOptions TWO =
      new EngineOptions(1 << 20, 1 << 20, 0, 200, 1_000, 2, 1 << 20, Duration.ofMillis(1), 2, 0);

  private final MemoryFileSystem files = new MemoryFileSystem();
  private final Set<Thread> met = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> meeting = new CompletableFuture<>();
  private final Semaphore done = new Semaphore(0);

  @Test
  void twoShardsAreFlushedSideBySide() throws InterruptedException {
    var listener =
        new EngineListener() {
          @Override
          public void flushed(String shard, LogPosition position, long bytes, Duration took) {
            meet();
            done.release();
          }
        };
    try (var engine = Engine.open(files, Model.ROOT, TWO, listener)) {
      List.of("a", "b").forEach(name -> engine.openShard(name).rotate(Bytes.EMPTY));
      done.acquire(2);
      assertThat(meeting).isCompletedWithValue(true);
    }
  }

  @Test
  void twoThreadsShareTheMergeOfOneShard() throws InterruptedException {
    var listener =
        new EngineListener() {
          @Override
          public void compacted(String shard, int level, long bytes, Duration took) {
            done.release();
          }
        };
    // The picker asks too, but of deletes.
    CompactionFilter kept =
        _ ->
            entry -> {
              if (!entry.tombstone()) {
                meet();
              }
              return true;
            };
    leaveAMergeIn("s");
    try (var engine = Engine.open(files, Model.ROOT, TWO, listener);
        var shard = engine.openShard("s", kept)) {
      done.acquire();
      assertThat(meeting).isCompletedWithValue(true);
      for (int i = 0; i < KEYS; i++) {
        assertThat(requireNonNull(shard.get(key(i))).value()).isEqualTo(Bytes.utf8("new"));
      }
    }
  }

  @Test
  void aMergeDoesNotCountOnTheRoomThatAnotherOneNeeds() {
    leaveAMergeIn("s");
    var turns = new BackgroundInTurns(new Random(1));
    try (var engine = Engine.open(files, Model.ROOT, TWO, EngineListener.NONE, () -> turns);
        var shard = engine.openShard("s")) {
      files.setFreeBytes(2 << 20);
      engine.mergingBytes().addAndGet(1 << 20);
      turns.round();
      assertThat(shard.stats().compactions()).isZero();
      engine.mergingBytes().addAndGet(-(1 << 20));
      turns.round();
      assertThat(shard.stats().compactions()).isPositive();
      assertThat(engine.mergingBytes()).hasValue(0);
    }
  }

  @Test
  void workThatIsAskedForWhileItRunsFollowsOnce() {
    Queue<Runnable> pool = new ArrayDeque<>();
    Queue<Runnable> steps = new ArrayDeque<>();
    var work = new SerialTask((run, _) -> pool.add(run), () -> steps.remove().run());
    var followed = new AtomicBoolean();
    steps.add(() -> {
      work.ask(Duration.ZERO);
      work.ask(Duration.ZERO);
      assertThat(pool).isEmpty();
    });
    steps.add(() -> followed.set(true));
    work.ask(Duration.ZERO);
    pool.remove().run();
    pool.remove().run();
    assertThat(followed).isTrue();
    assertThat(pool).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "1,128,1,32,24",
    "2,384,1,32,24",
    "2,512,1,32,32",
    "64,512,2,32,32",
    "8,4096,4,928,64"
  })
  void threadsAndMemoryFollowTheNode(
      int processors, long heapMib, int threads, long cacheMib, long memtableMib) {
    var options = EngineOptions.forNode(processors, heapMib << 20, 0);
    assertThat(options.threads()).isEqualTo(threads);
    assertThat(options.blockCacheBytes()).isEqualTo(cacheMib << 20);
    assertThat(options.memtableBytesMax()).isEqualTo(memtableMib << 20);
  }

  private void meet() {
    met.add(Thread.currentThread());
    if (met.size() == 2) {
      meeting.complete(true);
    }
    meeting.completeOnTimeout(false, 30, TimeUnit.SECONDS).join();
  }

  /// Many old tables in the last level, and two in level 0 that have all keys anew.
  private void leaveAMergeIn(String name) {
    var turns = new BackgroundInTurns(new Random(1));
    var neverMerges =
        new EngineOptions(1 << 20, 1 << 20, 0, 200, 1_000, 99, 1 << 20, Duration.ZERO);
    for (var options : List.of(TWO, neverMerges)) {
      try (var engine = Engine.open(files, Model.ROOT, options, EngineListener.NONE, () -> turns);
          var shard = engine.openShard(name)) {
        var value = Bytes.utf8(options.equals(TWO) ? "old" : "new");
        for (int half = 0; half < 2; half++) {
          for (int i = half; i < KEYS; i += 2) {
            shard.write(new WriteBatch().put(key(i), value));
          }
          shard.flush(Bytes.EMPTY);
        }
        turns.runAll();
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }
}
