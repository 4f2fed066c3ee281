package io.ringhold.storage;

import io.ringhold.storage.io.ReadMode;

/// Tells a thread that must not wait for the disk whether its reads need a prefetch.
public final class CacheProbe {
  private CacheProbe() {}

  /// Runs `reads` without disk access, and returns whether they needed data that is not in memory.
  /// Any other [StorageException] counts as no miss, and is left for the real read to report.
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
