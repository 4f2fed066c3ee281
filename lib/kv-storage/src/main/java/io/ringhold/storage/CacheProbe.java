package io.ringhold.storage;

import io.ringhold.storage.io.ReadMode;

/// Tells a thread that must not wait for the disk whether its reads need a prefetch.
public final class CacheProbe {
  private CacheProbe() {}

  /// Makes the reads from the memtables and the block cache, and returns whether they lacked
  /// something. Any other failure counts as no miss, and is left for the real read to report.
  public static boolean misses(Runnable reads) {
    return ReadMode.CACHE_ONLY.call(() -> {
      try {
        reads.run();
        return false;
      } catch (StorageException e) {
        return e instanceof StorageException.ReadRefused;
      }
    });
  }
}
