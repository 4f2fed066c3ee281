package io.ringhold.storage.io;

/// Says what a thread's reads of tables do when the block cache lacks their data. A thread that has
/// chosen no mode reads in [#WAITING].
public enum ReadMode {
  /// A read that misses the block cache is refused, and touches no file. It suits an event loop.
  CACHE_ONLY,
  /// A read that misses the cache waits for the disk, or is refused if the [ReadPool] is full.
  REFUSABLE,
  /// Like [#REFUSABLE], for a get whose result is used at once. A prefetch needs its data block to
  /// stay in the cache, and such a get does not. So a full cache admits the block only on its
  /// second miss.
  REFUSABLE_GET,
  /// The read is never refused, and does not queue behind refusable ones. It is for work that must
  /// not fail and whose amount is bounded, such as the prefetch for a log entry.
  WAITING;

  private static final ScopedValue<ReadMode> CURRENT = ScopedValue.newInstance();

  /// Calls `reads` on this thread with this mode in effect, and returns its result.
  public <T, X extends Throwable> T call(ScopedValue.CallableOp<T, X> reads) throws X {
    return ScopedValue.where(CURRENT, this).call(reads);
  }

  public void run(Runnable reads) {
    ScopedValue.where(CURRENT, this).run(reads);
  }

  public boolean isCurrent() {
    return CURRENT.isBound() && CURRENT.get() == this;
  }

  /// Throws if this thread may only read the cache. Call it before anything that waits for a file.
  public static void requireDiskAccess() throws ReadRefusedException {
    if (CACHE_ONLY.isCurrent()) {
      throw new ReadRefusedException("the data is not in the block cache");
    }
  }
}
