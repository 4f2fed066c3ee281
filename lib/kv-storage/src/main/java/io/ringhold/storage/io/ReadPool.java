package io.ringhold.storage.io;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/// Makes the file reads of virtual threads on a bounded pool of I/O threads (ADR 50).
///
/// A virtual thread keeps its carrier while it reads a file, so a few slow reads would stop all
/// requests. Here it parks instead. The hand-off costs more than a read from the page cache, so a
/// thread reads by itself as long as reads are quick. Platform threads always do.
public final class ReadPool {
  /// The most pooled reads in progress in a refusable [ReadMode]. Other reads have a separate limit
  /// of this size, so that a flood of requests does not delay the prefetches for the Raft log.
  public static final int SLOTS = 64;

  /// The most refusable reads that are queued or in progress. A volume with 3,000 operations a
  /// second needs 0.7 s for them.
  public static final int IN_FLIGHT_MAX = 2_048;

  /// A pooled read takes one slot, plus one for each this many bytes. That bounds their memory.
  private static final int BYTES_PER_SLOT = 256 << 10;

  /// A read that takes this long has waited for the disk. One from the page cache takes a few µs.
  private static final long SLOW_NANOS = Duration.ofMillis(1).toNanos() / 4;

  /// Each slow read extends the time in which virtual threads use the pool by this many times its
  /// duration, to at most 1 s from now. So slow reads block carriers about 1/50 of the time.
  private static final int POOLED_TIME_FACTOR = 50;

  private static final long POOLED_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  interface Read<T> {
    T make() throws IOException;
  }

  private final LongSupplier nanos;
  private final Runnable beforeWait;
  private final ThreadPoolExecutor threads;
  private final Semaphore carriers;
  private final Semaphore refusableQueue = new Semaphore(IN_FLIGHT_MAX);
  private final Semaphore refusableSlots = new Semaphore(SLOTS, true);
  private final Semaphore otherSlots = new Semaphore(SLOTS, true);
  private final AtomicLong readsPooledUntilNanos;
  private final AtomicLong opensPooledUntilNanos;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final LongAdder waits = new LongAdder();
  private final LongAdder waitNanos = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /// Creates a pool. It needs no closing, because its threads end when they are idle.
  ///
  /// @param carriersMax the most virtual threads that read by themselves at once. If it is less
  ///   than the number of carriers, a disk that stalls without warning does not block them all
  /// @param beforeWait runs on a virtual thread that is about to park for a read
  public ReadPool(int carriersMax, LongSupplier nanos, Runnable beforeWait) {
    this.nanos = nanos;
    this.beforeWait = beforeWait;
    carriers = new Semaphore(carriersMax);
    readsPooledUntilNanos = new AtomicLong(nanos.getAsLong());
    opensPooledUntilNanos = new AtomicLong(nanos.getAsLong());
    var factory =
        Thread.ofPlatform()
            .daemon()
            .name("ringhold-read")
            .inheritInheritableThreadLocals(false)
            .factory();
    threads =
        new ThreadPoolExecutor(
            2 * SLOTS, 2 * SLOTS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
    threads.allowCoreThreadTimeOut(true);
  }

  /// Returns a view of the file system whose files are opened and read through this pool.
  public FileSystem over(FileSystem files) {
    return new PooledFileSystem(files, this);
  }

  public ReadStats stats() {
    return new ReadStats(waits.sum(), waitNanos.sum(), inFlight.get(), refused.sum());
  }

  /// Opens a file, on this thread or in the pool. Opens are timed apart from reads, because a large
  /// node opens a file for most gets, and that is usually quick even while reads wait for the disk.
  <T> T open(Read<T> open) throws IOException {
    return run(0, open, opensPooledUntilNanos);
  }

  /// Runs a file read of `bytes` bytes, on this thread or in the pool. An interrupt does not end
  /// the read, and stays set.
  <T> T read(int bytes, Read<T> read) throws IOException {
    return run(bytes, read, readsPooledUntilNanos);
  }

  private <T> T run(int bytes, Read<T> read, AtomicLong pooledUntilNanos) throws IOException {
    if (!Thread.currentThread().isVirtual()) {
      return read.make();
    }
    long askedAtNanos = nanos.getAsLong();
    Read<T> timed = () -> timed(read, askedAtNanos, pooledUntilNanos);
    if (askedAtNanos - pooledUntilNanos.get() >= 0 && carriers.tryAcquire()) {
      try {
        return timed.make();
      } finally {
        carriers.release();
      }
    }
    if (!ReadMode.REFUSABLE.isCurrent() && !ReadMode.REFUSABLE_GET.isCurrent()) {
      return pooled(otherSlots, bytes, timed);
    }
    if (!refusableQueue.tryAcquire()) {
      refused.increment();
      throw new ReadRefusedException(IN_FLIGHT_MAX + " reads wait for the disk");
    }
    try {
      return pooled(refusableSlots, bytes, timed);
    } finally {
      refusableQueue.release();
    }
  }

  private <T> T pooled(Semaphore slots, int bytes, Read<T> read) throws IOException {
    beforeWait.run();
    int taken = Math.min(SLOTS, 1 + bytes / BYTES_PER_SLOT);
    inFlight.incrementAndGet();
    slots.acquireUninterruptibly(taken);
    try {
      var result = new CompletableFuture<T>();
      threads.execute(() -> {
        try {
          result.complete(read.make());
        } catch (IOException | RuntimeException | Error e) {
          result.completeExceptionally(e);
        }
      });
      return result.join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    } finally {
      // The reader frees the slots, so that results cannot pile up while the carriers are busy.
      slots.release(taken);
      inFlight.decrementAndGet();
    }
  }

  private <T> T timed(Read<T> read, long askedAtNanos, AtomicLong pooledUntilNanos)
      throws IOException {
    long beganAtNanos = nanos.getAsLong();
    T result = read.make();
    long now = nanos.getAsLong();
    long took = now - beganAtNanos;
    if (took >= SLOW_NANOS) {
      waits.increment();
      waitNanos.add(now - askedAtNanos);
      pooledUntilNanos.updateAndGet(until ->
          now + Math.min(POOLED_NANOS_MAX, Math.max(0, until - now) + POOLED_TIME_FACTOR * took));
    }
    return result;
  }
}
