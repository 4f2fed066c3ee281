package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.AppendFile;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.io.NoSpaceException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ClosingTest {
  private static final int SPINS_MAX = 2_000;
  private static final int ROUNDS = 30_000;
  private static final Bytes KEY = Bytes.utf8("k");

  /// Opening asks for a compaction, which looks at the shard while it is closed.
  @Test
  void aShardThatIsOnlyClosedHasNotFailed() {
    var failures = new Failures();
    try (var engine =
        Engine.open(new MemoryFileSystem(), Model.ROOT, EngineOptions.defaults(), failures)) {
      for (int i = 0; i < ROUNDS; i++) {
        var shard = engine.openShard("s");
        // Until the other thread looks, more or less.
        for (int spins = i % SPINS_MAX; spins > 0; spins--) {
          Thread.onSpinWait();
        }
        shard.close();
      }
    }
    assertThat(failures.all).isEmpty();
  }

  /// Or what the first one deletes at the end may be of the shard that was put in its place.
  @Test
  void aShardThatOneThreadClosesIsNotDeletedByAnotherBeforeThatHasEnded() throws Exception {
    var flushed = new CountDownLatch(1);
    var goesOn = new CountDownLatch(1);
    var listener =
        new EngineListener() {
          @Override
          public void flushed(String shard, LogPosition position, long bytes, Duration took) {
            flushed.countDown();
            try {
              goesOn.await();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          }
        };
    try (var engine =
        Engine.open(new MemoryFileSystem(), Model.ROOT, EngineOptions.defaults(), listener)) {
      var shard = engine.openShard("s");
      shard.rotate(Bytes.EMPTY);
      flushed.await();
      var closes = waiting(shard::close);
      var drops = waiting(() -> engine.dropShard("s"));
      boolean dropped = !engine.shardExists("s");
      goesOn.countDown();
      closes.join();
      drops.join();
      assertThat(dropped).as("deleted while it was being closed").isFalse();
      assertThat(engine.shardExists("s")).isFalse();
    }
  }

  /// A thread that waits for another one, or has ended.
  private static Thread waiting(Runnable work) {
    var thread = Thread.ofPlatform().start(work);
    while (thread.getState() != Thread.State.WAITING
        && thread.getState() != Thread.State.TERMINATED) {
      Thread.onSpinWait();
    }
    return thread;
  }

  @Test
  void aShardThatFailsWhileItIsClosedStaysClosed() {
    var shard = shardWhere(closing -> closing.fail(broken()), Shard::close);
    assertThatExceptionOfType(StorageException.Closed.class).isThrownBy(() -> shard.get(KEY));
    assertThatExceptionOfType(StorageException.Closed.class).isThrownBy(shard::snapshot);
  }

  @Test
  void aShardWhoseDiskIsFullWhileItFailsStaysFailed() {
    var shard =
        shardWhere(failing -> failing.diskIsFull(full()), failing -> failing.fail(broken()));
    assertThatExceptionOfType(StorageException.Failed.class)
        .isThrownBy(() -> shard.write(new WriteBatch()));
  }

  /// The files of the one that takes its place may have the same names.
  @Test
  void aShardIsNotReplacedWhileACheckpointIsMadeOfIt() throws InterruptedException {
    var disk = new MemoryFileSystem();
    var atNextLink = new AtomicReference<Runnable>(() -> {});
    var files =
        (FileSystem)
            Proxy.newProxyInstance(
                ClosingTest.class.getClassLoader(),
                new Class<?>[] {FileSystem.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("link")) {
                    atNextLink.getAndSet(() -> {}).run();
                  }
                  return method.invoke(disk, arguments);
                });
    try (var engine =
        Engine.open(files, Model.ROOT, EngineOptions.defaults(), EngineListener.NONE)) {
      withOneValue(engine, "new").checkpoint(Model.ROOT.resolve("next"));
      var old = withOneValue(engine, "old");
      var replaces =
          Thread.ofPlatform()
              .unstarted(() -> engine.replaceShard("old", Model.ROOT.resolve("next")));
      atNextLink.set(() -> {
        replaces.start();
        while (replaces.isAlive() && replaces.getState() != Thread.State.WAITING) {
          Thread.onSpinWait();
        }
      });
      old.checkpoint(Model.ROOT.resolve("copy"));
      replaces.join();
      assertThat(engine.openShard("copy").get(KEY)).isEqualTo(new Versioned(Bytes.utf8("old"), 1));
      assertThat(engine.openShard("old").get(KEY)).isEqualTo(new Versioned(Bytes.utf8("new"), 1));
    }
  }

  @Test
  void aShardThatFailsToCloseKeepsNeitherTheOthersNorTheDirectoryOpen() {
    var disk = new MemoryFileSystem();
    var broken = new AtomicBoolean();
    var files =
        (FileSystem)
            Proxy.newProxyInstance(
                ClosingTest.class.getClassLoader(),
                new Class<?>[] {FileSystem.class},
                (_, method, arguments) -> {
                  var result = method.invoke(disk, arguments);
                  return method.getName().equals("create")
                      ? closing((AppendFile) result, broken)
                      : result;
                });
    var engine = Engine.open(files, Model.ROOT, EngineOptions.defaults(), EngineListener.NONE);
    var shards = List.of(withOneValue(engine, "a"), withOneValue(engine, "b"));
    broken.set(true);
    assertThatExceptionOfType(StorageException.Failed.class)
        .isThrownBy(engine::close)
        .satisfies(e -> assertThat(e.getSuppressed()).hasSize(1));
    assertThat(shards).noneMatch(Shard::isOpen);
    Engine.open(disk, Model.ROOT, EngineOptions.defaults(), EngineListener.NONE).close();
  }

  private static AppendFile closing(AppendFile file, AtomicBoolean broken) {
    return new AppendFile() {
      @Override
      public void write(byte[] bytes, int length) throws IOException {
        file.write(bytes, length);
      }

      @Override
      public void sync() throws IOException {
        file.sync();
      }

      @Override
      public void close() throws IOException {
        file.close();
        if (broken.get()) {
          throw new IOException("injected");
        }
      }
    };
  }

  private static Shard withOneValue(Engine engine, String name) {
    var shard = engine.openShard(name);
    shard.write(new WriteBatch().put(KEY, Bytes.utf8(name)));
    shard.flush(Bytes.EMPTY);
    return shard;
  }

  private static StorageException broken() {
    return new StorageException.Failed("injected", null);
  }

  private static StorageException.DiskFull full() {
    return new StorageException.DiskFull(new NoSpaceException("injected"));
  }

  /// A shard with a table, of which one thread was about to report something when another one got
  /// hold of its lock and ended it.
  private static Shard shardWhere(Consumer<Shard> report, Consumer<Shard> end) {
    var background = new Meeting();
    var engine =
        Engine.open(
            new MemoryFileSystem(), Model.ROOT, Model.TINY, EngineListener.NONE, () -> background);
    var shard = engine.openShard("s");
    shard.write(new WriteBatch().put(KEY, KEY));
    shard.flush(Bytes.EMPTY);
    var reporter = Thread.ofPlatform().unstarted(() -> report.accept(shard));
    background.underLock =
        () -> {
          reporter.start();
          while (reporter.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
          end.accept(shard);
        };
    assertThatExceptionOfType(StorageException.class).isThrownBy(() -> shard.flush(Bytes.EMPTY));
    assertThatCode(reporter::join).doesNotThrowAnyException();
    return shard;
  }

  /// Does the work of those who wait for it, but for the one time that something else happens.
  private static final class Meeting implements BackgroundScheduler {
    private final BackgroundInTurns turns = new BackgroundInTurns(new Random(1));
    private @Nullable Runnable underLock;

    @Override
    public void flush(Runnable work, Duration delay) {
      turns.flush(work, delay);
    }

    @Override
    public void compact(Runnable work, Duration delay) {
      turns.compact(work, delay);
    }

    @Override
    public void scrub(Runnable work, Duration delay) {
      turns.scrub(work, delay);
    }

    @Override
    public void await(Condition changed) {
      if (underLock == null) {
        turns.await(changed);
      } else {
        underLock.run();
      }
    }

    @Override
    public void close() {
      turns.close();
    }
  }
}
