package io.ringhold.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReadPoolTest {
  private static final long SLOW_NANOS = Duration.ofMillis(4).toNanos();

  private final AtomicLong now = new AtomicLong();
  private final Semaphore parking = new Semaphore(0);
  private final Semaphore begun = new Semaphore(0);
  private final Semaphore disk = new Semaphore(0);
  private final ReadPool pool = new ReadPool(1, now::get, parking::release);

  @AfterEach
  void endAllReads() {
    disk.release(1 << 20);
  }

  @Test
  void readsGoToThePoolOnlyForAWhileAfterASlowOne() throws Exception {
    assertThat(isPooled()).isFalse();

    slowRead();
    for (int quick = 0; quick < 100; quick++) {
      assertThat(isPooled()).isTrue();
    }
    assertThat(pool.stats()).isEqualTo(new ReadStats(1, SLOW_NANOS, 0, 0));

    now.addAndGet(Duration.ofSeconds(1).toNanos());
    assertThat(isPooled()).isFalse();
  }

  @Test
  void opensGoToThePoolAfterASlowOpenButNotAfterASlowRead() throws Exception {
    Callable<Object> isOpenPooled = () -> pool.open(() -> !Thread.currentThread().isVirtual());
    slowRead();
    assertThat(start(isOpenPooled).get()).isEqualTo(false);

    start(() -> pool.open(() -> now.addAndGet(SLOW_NANOS))).get();
    assertThat(start(isOpenPooled).get()).isEqualTo(true);
  }

  @Test
  void aPlatformThreadReadsByItself() throws Exception {
    slowRead();

    assertThat(pool.read(1, Thread::currentThread)).isSameAs(Thread.currentThread());
  }

  @Test
  void aDiskThatStallsWithoutWarningBlocksOnlyOneCarrier() throws Exception {
    var _ = start(() -> stalledRead(1));
    begun.acquire();

    assertThat(isPooled()).isTrue();
  }

  @Test
  void aFullQueueRefusesOnlyRefusableReads() throws Exception {
    slowRead();
    var queued = each(ReadPool.IN_FLIGHT_MAX, _ -> start(() -> refusable(() -> stalledRead(1))));
    parking.acquire(ReadPool.IN_FLIGHT_MAX);
    begun.acquire(ReadPool.SLOTS);

    assertThat(start(() -> refusable(() -> stalledRead(1))).get())
        .isInstanceOf(ReadRefusedException.class);
    assertThat(isPooled()).isTrue();
    assertThat(begun.availablePermits()).isZero();

    endAllReads();
    for (var read : queued) {
      assertThat(read.get()).isEqualTo("data");
    }
    assertThat(start(() -> refusable(() -> stalledRead(1))).get()).isEqualTo("data");
    assertThat(pool.stats()).isEqualTo(new ReadStats(1, SLOW_NANOS, 0, 1));
  }

  @Test
  void aReadThatIsLargerThanAllSlotsIsMade() throws Exception {
    slowRead();
    endAllReads();

    assertThat(start(() -> stalledRead(Integer.MAX_VALUE)).get()).isEqualTo("data");
  }

  @Test
  void anInterruptedReaderGetsItsDataAndKeepsTheInterrupt() throws Exception {
    slowRead();
    endAllReads();

    var read =
        start(() -> {
          Thread.currentThread().interrupt();
          return List.of(stalledRead(1), Thread.interrupted());
        });

    assertThat(read.get()).isEqualTo(List.of("data", true));
  }

  @Test
  void theReaderGetsTheErrorOfTheDisk() throws Exception {
    slowRead();
    var error = new EOFException();
    ReadPool.Read<String> failing =
        () -> {
          throw error;
        };

    assertThatThrownBy(start(() -> pool.read(1, failing))::get).cause().isSameAs(error);
    assertThat(pool.stats().inFlight()).isZero();
  }

  private void slowRead() throws Exception {
    start(() -> pool.read(1, () -> now.addAndGet(SLOW_NANOS))).get();
  }

  private boolean isPooled() throws Exception {
    return !start(() -> pool.read(1, Thread::currentThread)).get().isVirtual();
  }

  private String stalledRead(int bytes) throws IOException {
    return pool.read(
        bytes,
        () -> {
          begun.release();
          disk.acquireUninterruptibly();
          return "data";
        });
  }

  /// Returns the result of the read, or its error.
  private static Object refusable(ReadPool.Read<?> read) {
    return ReadMode.REFUSABLE.call(() -> {
      try {
        return read.make();
      } catch (IOException e) {
        return e;
      }
    });
  }

  private static <T> Future<T> start(Callable<T> work) {
    var task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  private static <T> List<T> each(int count, IntFunction<T> one) {
    return IntStream.range(0, count).mapToObj(one).toList();
  }
}
